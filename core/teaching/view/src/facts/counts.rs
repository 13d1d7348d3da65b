//! Count phrases for event descriptions. Each is one JSON field, such as `"have": "2 masters"`.

use hashslot_message::{Message, plural};

pub(super) fn keys(count: u64) -> Message {
    plural!(count, "{count} key", "{count} keys")
}

pub(super) fn masters(count: u64) -> Message {
    plural!(count, "{count} master", "{count} masters")
}

pub(super) fn slots(count: u16) -> Message {
    plural!(count, "{count} slot", "{count} slots")
}

pub(super) fn votes(count: u64) -> Message {
    plural!(count, "{count} vote", "{count} votes")
}
