//! Propagation of consumer group changes.
//!
//! The rule (Redis 7.0, `t_stream.c: streamPropagateXCLAIM, streamPropagateGroupID,
//! streamPropagateConsumerCreation`): which consumer gets an entry depends on who reads first, so
//! replicas never run XREADGROUP. They get one XCLAIM per entry with its full PEL state; deliveries
//! that do not become pending are propagated as XGROUP SETID.

use bytes::Bytes;

use super::group::{ConsumerGroup, Pending};
use super::id::Id;
use crate::Args;

/// Collects the commands that replicate the changes to one consumer group.
pub(super) struct GroupPropagation<'a> {
    pub key: &'a Bytes,
    pub group: &'a Bytes,
    pub commands: Vec<Args>,
}

impl<'a> GroupPropagation<'a> {
    pub fn new(key: &'a Bytes, group: &'a Bytes) -> GroupPropagation<'a> {
        GroupPropagation { key, group, commands: Vec::new() }
    }

    /// Adds an XCLAIM that sets the PEL entry `id` to `pending` and the group's last delivered ID
    /// to `last`.
    pub fn claim(&mut self, id: Bytes, pending: &Pending, last: Id) {
        let word = Bytes::from_static;
        self.commands.push(Args::from([
            word(b"XCLAIM"),
            self.key.clone(),
            self.group.clone(),
            pending.consumer.clone(),
            word(b"0"),
            id,
            word(b"TIME"),
            pending.delivered_ms.to_string().into(),
            word(b"RETRYCOUNT"),
            (pending.delivery_count as i64).to_string().into(),
            word(b"FORCE"),
            word(b"JUSTID"),
            word(b"LASTID"),
            last.text(),
        ]));
    }

    /// Adds an XGROUP SETID with the group's last delivered ID and `entries-read`.
    pub fn set_id(&mut self, group: &ConsumerGroup) {
        let read = group.entries_read.unwrap_or(-1).to_string().into();
        let more = [group.last_delivered.text(), Bytes::from_static(b"ENTRIESREAD"), read];
        self.xgroup(b"SETID", &more);
    }

    /// Adds an XGROUP CREATECONSUMER.
    pub fn create_consumer(&mut self, name: &Bytes) {
        self.xgroup(b"CREATECONSUMER", std::slice::from_ref(name));
    }

    fn xgroup(&mut self, subcommand: &'static [u8], more: &[Bytes]) {
        let mut call = [&b"XGROUP"[..], subcommand].map(Bytes::from_static).to_vec();
        call.extend([self.key.clone(), self.group.clone()]);
        call.extend_from_slice(more);
        self.commands.push(call.into());
    }
}
