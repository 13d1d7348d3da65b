//! Extracts values from a log message, as arguments for its description in the report's timeline.

use hashslot_message::{Arg, ToArg, message};

use super::logs::{Event, History, Instance, Role, reason_or_none};

/// A log event, together with the log that contains it.
pub struct Line<'a> {
    pub history: &'a History<'a>,
    pub event: Event<'a>,
}

impl Line<'_> {
    pub(super) fn address(&self) -> Arg {
        or_unnamed(self.event.address().name)
    }

    /// The name of the node whose id occurs in the log message.
    pub(super) fn peer(&self) -> Arg {
        or_unnamed(self.history.node_in(&self.event).name)
    }

    pub(super) fn reason(&self) -> Arg {
        reason_or_none(self.event.reason())
    }

    pub(super) fn code(&self) -> Arg {
        or_unnamed(self.event.error_code())
    }

    /// The master, replica or Sentinel that a Sentinel event is about, with its role.
    pub(super) fn instance(&self) -> Arg {
        let with_role = |Instance { role, node, .. }| {
            let address = node.name?;
            Some(match role {
                Role::Master => message!("the master {address}", address),
                Role::Replica => message!("the replica {address}", address),
                Role::Sentinel => message!("the sentinel {address}", address),
            })
        };
        or_unnamed(self.event.instance().and_then(with_role))
    }

    /// The new master in a Sentinel's `+switch-master` event.
    pub(super) fn new_master(&self) -> Arg {
        or_unnamed(self.event.instance().and_then(|instance| instance.node.name))
    }
}

fn or_unnamed(value: Option<impl ToArg>) -> Arg {
    value.map_or_else(|| message!("(unnamed)").to_arg(), |value| value.to_arg())
}
