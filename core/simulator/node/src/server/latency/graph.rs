//! LATENCY GRAPH: an ASCII sparkline of an event's samples.
//!
//! The rule (Redis 7.0, `latency.c: latencyCommandGenSparkeline`, `sparkline.c`): four rows of
//! three steps each span the range from the smallest sample to the largest. Each column is labeled
//! vertically with the sample's age. The graph wraps after 80 columns.

use super::{Sample, Series};

const COLUMNS_MAX: usize = 80;
const ROWS: usize = 4;
const STEPS: [char; 3] = ['_', 'o', '#'];

pub(super) fn graph(event: &str, series: &Series, now_s: u64) -> String {
    let samples: Vec<Sample> = series.samples.iter().copied().collect();
    let low = samples.iter().map(|sample| sample.latency_ms).min().unwrap_or(0);
    let high = samples.iter().map(|sample| sample.latency_ms).max().unwrap_or(0);
    let parts = samples.chunks(COLUMNS_MAX).map(|part| columns(part, (low, high), now_s));
    format!(
        "{event} - high {high} ms, low {low} ms (all time high {} ms)\n{}\n{}",
        series.max_ms,
        "-".repeat(COLUMNS_MAX),
        parts.collect::<Vec<_>>().join("\n"),
    )
}

fn columns(samples: &[Sample], (low, high): (u64, u64), now_s: u64) -> String {
    let steps = ROWS * STEPS.len();
    let height = |sample: &Sample| {
        let height = (sample.latency_ms - low) * steps as u64 / (high - low).max(1);
        (height as usize).min(steps - 1)
    };
    let labels: Vec<Vec<char>> =
        samples.iter().map(|sample| age(now_s.saturating_sub(sample.at_s))).collect();
    let mut text = String::new();
    for row in (0..ROWS).rev() {
        text.extend(samples.iter().map(|sample| step(height(sample), row * STEPS.len())));
        text.push('\n');
    }
    text.extend(std::iter::repeat_n(' ', samples.len()).chain(['\n']));
    let longest = labels.iter().map(Vec::len).max().unwrap_or(0);
    for place in 0..longest {
        text.extend(labels.iter().map(|label| label.get(place).copied().unwrap_or(' ')));
        text.push('\n');
    }
    text
}

/// Returns the character for a column of `height` steps in the row that starts at step `row`.
fn step(height: usize, row: usize) -> char {
    match height.checked_sub(row) {
        None => ' ',
        Some(above) => STEPS.get(above).copied().unwrap_or('|'),
    }
}

fn age(seconds: u64) -> Vec<char> {
    let (number, unit) = match seconds {
        0..60 => (seconds, 's'),
        60..3_600 => (seconds / 60, 'm'),
        3_600..86_400 => (seconds / 3_600, 'h'),
        _ => (seconds / 86_400, 'd'),
    };
    number.to_string().chars().chain([unit]).collect()
}
