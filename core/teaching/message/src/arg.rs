//! The typed arguments of messages.

use std::collections::BTreeSet;

use hashslot_base::{Port, SimDuration, Slot, SlotSet};
use serde::{Deserialize, Serialize};

use crate::{Locale, Message, Sentence, format_bytes, format_ms, message, plural};

/// The most items that an abridged list names before it ends with a count.
const NAMED_MAX: usize = 5;

/// The typed value of a `{name}` parameter in a message template.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Arg {
    /// Text that is never translated: a key, a command, a reply, a setting, a name.
    Verbatim(String),
    /// A number without a unit.
    Number(i128),
    /// A node, by its port in the simulator. `Locale::node` supplies the displayed name.
    Node(u16),
    /// A duration in milliseconds.
    Millis(u64),
    /// A size in bytes.
    Bytes(u64),
    /// A phrase, such as a count with its noun.
    Message(Box<Message>),
    /// An enumeration: `a, b and c`.
    List(Vec<Arg>),
}

impl Arg {
    /// Lists distinct nodes in order. A long list ends with a count.
    pub fn nodes(ports: impl IntoIterator<Item = Port>) -> Arg {
        let sorted: BTreeSet<Port> = ports.into_iter().collect();
        Arg::abridged(sorted)
    }

    /// Lists `items` in their order. A long list ends with a count.
    pub fn abridged(items: impl IntoIterator<Item = impl ToArg>) -> Arg {
        let mut items: Vec<Arg> = items.into_iter().map(|item| item.to_arg()).collect();
        if items.len() > NAMED_MAX + 1 {
            let rest = items.split_off(NAMED_MAX).len();
            items.push(plural!(rest, "{count} more", "{count} more").to_arg());
        }
        Arg::List(items)
    }

    /// Lists `items` in their order.
    pub fn list(items: impl IntoIterator<Item = impl ToArg>) -> Arg {
        Arg::List(items.into_iter().map(|item| item.to_arg()).collect())
    }

    /// Wraps the text of a value that is never translated, such as a step or a version.
    pub fn verbatim(value: impl ToString) -> Arg {
        Arg::Verbatim(value.to_string())
    }

    pub(crate) fn name_nodes(&mut self, name: &dyn Fn(u16) -> String) {
        match self {
            Arg::Node(port) => *self = Arg::Verbatim(name(*port)),
            Arg::Message(message) => message.name_nodes(name),
            Arg::List(items) => items.iter_mut().for_each(|item| item.name_nodes(name)),
            Arg::Verbatim(_) | Arg::Number(_) | Arg::Millis(_) | Arg::Bytes(_) => {}
        }
    }

    /// Renders the value.
    pub fn render(&self, locale: &dyn Locale) -> String {
        match self {
            Arg::Verbatim(text) => text.clone(),
            Arg::Number(number) => number.to_string(),
            Arg::Node(port) => locale.node(*port),
            Arg::Millis(millis) => format_ms(*millis),
            Arg::Bytes(bytes) => format_bytes(*bytes),
            Arg::Message(message) => message.render(locale),
            Arg::List(items) => match &items[..] {
                [] => String::new(),
                [only] => only.render(locale),
                [others @ .., last] => {
                    let others: Vec<_> = others.iter().map(|item| item.render(locale)).collect();
                    let others = others.join(locale.list_separator());
                    message!("{others} and {last}", others, last).render(locale)
                }
            },
        }
    }
}

/// A value that can be the argument of a message.
pub trait ToArg {
    /// Converts the value into a typed message argument.
    fn to_arg(&self) -> Arg;
}

impl<T: ToArg + ?Sized> ToArg for &T {
    fn to_arg(&self) -> Arg {
        (**self).to_arg()
    }
}

macro_rules! to_arg {
    ($($($type:ty),+ => $convert:expr;)+) => {$($(
        impl ToArg for $type {
            fn to_arg(&self) -> Arg {
                let convert: fn(&$type) -> Arg = $convert;
                convert(self)
            }
        }
    )+)+};
}

// `u16` has no `ToArg` on purpose: callers must choose `Arg::Node` (a port) or `Arg::Number`.
to_arg! {
    Arg => Arg::clone;
    str, String => |text| Arg::Verbatim(text.to_owned());
    u8, u32, u64, i32, i64 => |number| Arg::Number((*number).into());
    usize => |number| Arg::Number(*number as i128);
    Port => |port| Arg::Node(port.number());
    SimDuration => |duration| Arg::Millis(duration.millis());
    Slot => |slot| Arg::Number(slot.number().into());
    SlotSet => |slots| describe_slots(slots).to_arg();
    Message => |message| Arg::Message(Box::new(message.clone()));
    Sentence => |sentence| sentence.message().to_arg();
}

/// Describes one slot by its number (`slot 5061`), and several by their count (`5462 slots`).
fn describe_slots(slots: &SlotSet) -> Message {
    match (slots.iter().next(), slots.len()) {
        (Some(slot), 1) => message!("slot {slot}", slot),
        (_, count) => plural!(count, "{count} slot", "{count} slots"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::English;

    #[test]
    fn a_list_of_nodes_is_sorted_and_a_long_one_ends_with_a_count() {
        let list = |count: u16| {
            Arg::nodes((7000..7000 + count).rev().filter_map(Port::new)).render(&English)
        };
        assert_eq!([0, 1, 2].map(list), ["", "7000", "7000 and 7001"]);
        assert_eq!(list(6), "7000, 7001, 7002, 7003, 7004 and 7005");
        assert_eq!(list(7), "7000, 7001, 7002, 7003, 7004 and 2 more");
    }
}
