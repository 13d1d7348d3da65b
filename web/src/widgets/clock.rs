//! Simulated time in words and figures.

use hashslot_base::SimDuration;

/// Formats a duration for display: `6.31 s`, or below 10 ms, `0.29 ms`.
pub fn format_time(span: SimDuration) -> String {
    match span.micros() {
        0 => "0 s".to_owned(),
        micros @ 1..1_000 => format!("0.{:02} ms", micros / 10),
        micros @ 1_000..10_000 => format!("{}.{} ms", micros / 1_000, micros % 1_000 / 100),
        micros => format!("{}.{:02} s", micros / 1_000_000, micros % 1_000_000 / 10_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_are_said_as_finely_as_they_need() {
        let said = |micros| format_time(SimDuration::from_micros(micros));
        assert_eq!(said(0), "0 s");
        assert_eq!(said(289), "0.28 ms");
        assert_eq!(said(2_660), "2.6 ms");
        assert_eq!(said(32_302), "0.03 s");
        assert_eq!(said(6_319_108), "6.31 s");
    }
}
