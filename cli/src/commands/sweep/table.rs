//! The text report of a sweep: a block for each quantity, with a line for each value.

use hashslot::terminal::harmless;
use hashslot_core::analysis::{QUANTITIES, Quantity, Series, histogram};

const BARS: usize = 24;
/// The minimum width of the column of medians.
const ROOM_LEAST: usize = 24;
/// The glyphs of a histogram bar, from empty to full.
const SIGNS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

pub fn table(setting: &str, all: &[Series]) -> String {
    let blocks: String = QUANTITIES.iter().map(|quantity| block(quantity, setting, all)).collect();
    let runs = all.first().map_or(0, |series| series.costs.len());
    format!(
        "{blocks}Each line is the median of {runs} runs. In brackets: where the true median is, \
         with a\nprobability of 95 percent. The bars show the single runs. The time of a \
         failover is from\nthe runs that had one.\n"
    )
}

fn block(quantity: &Quantity, setting: &str, all: &[Series]) -> String {
    let (title, digits) = (quantity.title, quantity.digits);
    let Some((least, greatest)) = Series::range(all, quantity) else {
        return format!("{title}: none\n\n");
    };
    let width = all.iter().map(|series| series.value.len()).max().unwrap_or(0);
    let expected = |series: &Series| quantity.expected(&series.costs);
    let room = all.iter().map(|series| expected(series).len()).fold(ROOM_LEAST, usize::max);
    let line = |series: &Series| {
        let bars = picture(histogram(&quantity.of(&series.costs), least, greatest));
        let (value, expected) = (harmless(&series.value), expected(series));
        format!("  {setting} {value:<width$}  {expected:<room$} |{bars}|\n")
    };
    format!(
        "{title}: from {least:.digits$} to {greatest:.digits$}\n{}\n",
        all.iter().map(line).collect::<String>()
    )
}

fn picture(counts: [usize; BARS]) -> String {
    let most = counts.into_iter().max().unwrap_or(1).max(1);
    counts.iter().map(|count| SIGNS[(count * (SIGNS.len() - 1)).div_ceil(most)]).collect()
}
