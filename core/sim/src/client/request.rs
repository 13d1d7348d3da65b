//! The state of one pending client command.

use hashslot_base::{ConnId, Span, Time};
use hashslot_store::{Flags, row};

use super::io::{Args, Endpoint, Failure, Timing};

/// The default time a command may go unanswered before `(waiting)` is printed.
pub const PATIENCE: Span = Span::from_secs(1);
/// The connect and reply timeout of an aware client. It does not apply to the reply of a blocking
/// command.
pub(super) const TIMEOUT: Span = Span::from_secs(2);

/// The reply that a request is currently waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Errand {
    /// The reply to the command itself.
    Command,
    /// The OK to ASKING, which precedes the command.
    Asking,
    /// The reply to CLUSTER SLOTS.
    Refresh,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Patience {
    Until(Time),
    /// `(waiting)` has been printed.
    Lost,
}

/// A request's current round trip: its target node, phase and start time.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stage {
    pub node: Endpoint,
    pub errand: Errand,
    pub since: Time,
    /// The connection on which it was sent; `None` while connecting.
    pub sent_on: Option<ConnId>,
}

#[derive(Clone, Debug)]
pub(super) struct Request {
    pub args: Args,
    /// Whether the command is a blocking one, such as BLPOP.
    pub may_block: bool,
    pub asked_at: Time,
    /// The current round trip; `None` while the request is queued.
    pub stage: Option<Stage>,
    pub round_trips: u32,
    pub redirects: u32,
    /// The nodes that have failed this request, each with its failure.
    pub failed: Vec<(Endpoint, Failure)>,
    patience: Patience,
}

impl Request {
    pub fn new(args: Args, now: Time, patience: Span) -> Request {
        let row = args.first().and_then(|name| row(name));
        Request {
            args,
            may_block: row.is_some_and(|row| row.flags.contains(Flags::BLOCKING)),
            asked_at: now,
            stage: None,
            round_trips: 0,
            redirects: 0,
            failed: Vec::new(),
            patience: Patience::Until(now + patience),
        }
    }

    /// Returns the current round trip if it was sent on `conn`.
    pub fn stage_on(&self, conn: ConnId) -> Option<Stage> {
        self.stage.filter(|stage| stage.sent_on == Some(conn))
    }

    /// The time at which to print `(waiting)`; `None` once it has been printed.
    pub fn patience_ends(&self) -> Option<Time> {
        match self.patience {
            Patience::Until(end) => Some(end),
            Patience::Lost => None,
        }
    }

    pub fn lose_patience(&mut self) {
        self.patience = Patience::Lost;
    }

    pub fn timing(&self) -> Timing {
        match self.patience {
            Patience::Until(_) => Timing::InTime,
            Patience::Lost => Timing::Late,
        }
    }
}
