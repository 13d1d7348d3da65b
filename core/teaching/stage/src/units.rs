//! Short forms of durations, sizes and slot ranges. Unit symbols are the same in every language.

use hashslot_base::{SimDuration, SlotRange};
use hashslot_message::{Arg, Message, format_bytes, message, plural};

/// Formats a duration as `0.4 s`, `12 s` or `5 min`: coarse enough that a card seldom changes.
///
/// Tenths are cut off as in `format_ms`, so that a picture and a text give the same time.
pub fn duration(span: SimDuration) -> String {
    match span.millis() {
        millis @ ..10_000 if millis / 100 % 10 != 0 => {
            format!("{}.{} s", millis / 1_000, millis / 100 % 10)
        }
        millis @ ..600_000 => format!("{} s", (millis + 500) / 1_000),
        millis => format!("{} min", millis / 60_000),
    }
}

/// Formats a size, without decimals below 1 GB.
pub(crate) fn bytes(count: u64) -> String {
    match count {
        ..1_024 => format!("{count} B"),
        1_024..1_048_576 => format!("{} KB", count >> 10),
        1_048_576..1_073_741_824 => format!("{} MB", (count + (1 << 19)) >> 20),
        _ => format_bytes(count),
    }
}

pub(crate) fn percent(percent: u64) -> Message {
    message!("{percent} %", percent)
}

pub(crate) fn slot_count<'a>(ranges: impl IntoIterator<Item = &'a SlotRange>) -> u32 {
    ranges.into_iter().map(|range| u32::from(range.last.number() - range.first.number()) + 1).sum()
}

/// Names slots as `slot 7`, `slots 7-9`, or by their number if they are not one range.
pub(crate) fn slots_name(slots: &[SlotRange]) -> Message {
    match slots {
        [range] if range.first == range.last => message!("slot {slot}", slot = range.first),
        [range] => message!("slots {range}", range = Arg::verbatim(range)),
        _ => plural!(slot_count(slots), "{count} slot", "{count} slots"),
    }
}

#[cfg(test)]
mod tests {
    use hashslot_message::format_ms;

    use super::*;

    #[test]
    fn a_picture_and_a_text_give_the_same_tenths() {
        for millis in 1_000..10_000 {
            let in_text = format_ms(millis).replace(".0", "");
            assert_eq!(duration(SimDuration::from_millis(millis)), in_text);
        }
    }
}
