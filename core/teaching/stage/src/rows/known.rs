//! The rows of a node in an open incident: what replies have shown, with the surprises first.

use hashslot_lesson::incident::KnownNode;
use hashslot_message::{Arg, message, plural};

use super::{Row, Tone, key_count, verbatim};
use crate::units::slot_count;

pub fn rows(node: &KnownNode) -> Vec<Row> {
    // The learner has asked for these numbers in order to compare them.
    let mut rows = Vec::new();
    if let Some(seen) = &node.keys {
        rows.push(Row::plain(0, key_count(seen.value)));
    }
    if let Some(seen) = &node.offset {
        rows.push(Row::pair(0, message!("offset"), verbatim(seen.value)));
    }

    for seen in &node.surprises {
        rows.push(Row::tag(0, Tone::Warn, seen.value.text()).or(seen.value.short_text()));
        if seen.by != node.port {
            rows.push(Row::plain(2, message!("says {node}", node = Arg::Node(seen.by))));
        }
    }

    if let Some(seen) = node.slots.as_ref().filter(|seen| !seen.value.is_empty()) {
        let count = slot_count(&seen.value);
        rows.push(Row::plain(1, plural!(count, "{count} slot", "{count} slots")));
    }
    if node.contact.is_none() {
        rows.push(Row::plain(3, message!("not asked yet")).or(message!("not asked")));
    }

    // The header, the frame and the rows above show the rest.
    let mut rest = node.clone();
    (rest.role, rest.slots) = (None, None);
    rows.extend(rest.ordinary_facts().into_iter().map(|seen| Row::plain(10, seen.value)));
    rows
}
