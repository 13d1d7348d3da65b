//! An incident: a node has executed writes, but their client got no reply.

use hashslot_base::Time;
use hashslot_message::{Message, Sentence, plural, sentence};
use hashslot_sim::requests::UnknownWrite;
use hashslot_sim::step::{Party, Port};

use super::{Class, Rules};
use crate::evidence::Context;
use crate::{Wording, cause, wording};

/// Clients cannot know that `node` has executed their writes.
#[derive(Clone, Debug)]
pub struct RepliesLost {
    pub(super) node: Port,
    clients: Message,
    pub(crate) count: usize,
    last: UnknownWrite,
}

/// Finds the unanswered writes of the node that had the last one.
pub fn in_record(Context { cluster, past, .. }: Context) -> Option<RepliesLost> {
    let record = cluster.world.requests();
    let last = *record.unknown_writes().rfind(|write| cluster.contains(write.node))?;
    let writes = || record.unknown_writes().filter(|write| write.node == last.node);
    let clients = wording::clients(writes().map(|write| write.client), past);
    Some(RepliesLost { node: last.node, clients, count: writes().count(), last })
}

impl RepliesLost {
    /// The time at which the last of the writes was executed.
    pub(crate) fn last_at(&self) -> Time {
        self.last.at
    }
}

impl Rules for RepliesLost {
    fn class(&self) -> Class {
        Class::separate("clients-in-production")
    }

    fn sentence(&self, _: Wording) -> Sentence {
        sentence!(
            "problem-replies-lost",
            "{node} executed {writes} of {clients}, but no reply arrived. The last was {command}.",
            node = self.node,
            writes = plural!(self.count, "{count} write", "{count} writes"),
            clients = self.clients,
            command = wording::command(self.last.request.command, self.last.request.key)
        )
    }

    fn causes(&self, Context { cluster, subject, past }: Context) -> Option<Vec<usize>> {
        let is_real = cluster.world.requests().client(self.last.client).is_real();
        let from = is_real.then_some(Party::Outside);
        Some(cause::of_no_delivery(from, subject, &past.until(self.last.at)))
    }
}
