//! Filters the events of `redis-cli --cluster` for the story.
//!
//! A reshard sends tens of thousands of commands. Only the first command of each kind is kept,
//! which is enough to show how one slot moves.

use bytes::Bytes;
use hashslot_base::ActorId;
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::redis_cli::ProcessNote;
use hashslot_sim::step::Step;

/// A stateful filter for `redis-cli --cluster` events. It must see every event, in trace order.
#[derive(Clone, Debug, Default)]
pub(super) struct ManagerStory {
    /// Whether the last step ran `redis-cli --cluster`.
    is_starting: bool,
    /// The client processes that run `redis-cli --cluster`.
    processes: Vec<ActorId>,
    /// The kinds of commands sent since `redis-cli --cluster` last started.
    seen: Vec<Vec<Bytes>>,
}

impl ManagerStory {
    /// Whether to keep `event`. Drops redis-cli process events, and the replies and repeated
    /// commands of `redis-cli --cluster`.
    pub fn admits(&mut self, event: &Event) -> bool {
        let note = match &event.kind {
            EventKind::Client(note) => &**note,
            EventKind::Step(step) => {
                let is_manager = |args: &[Bytes]| args.iter().any(|arg| arg == "--cluster");
                self.is_starting =
                    matches!(&**step, Step::RedisCli(call) if is_manager(&call.args));
                return true;
            }
            _ => return true,
        };
        let owner = event.id.owner;
        match note {
            ClientNote::Process(ProcessNote::Started) => {
                self.processes.retain(|&known| known != owner);
                if self.is_starting {
                    self.processes.push(owner);
                    self.seen.clear();
                }
                false
            }
            ClientNote::Process(_) => false,
            _ if !self.processes.contains(&owner) => true,
            ClientNote::Asked { args, .. } => self.is_first_of_kind(args),
            _ => matches!(note, ClientNote::Failed { .. }),
        }
    }

    fn is_first_of_kind(&mut self, args: &[Bytes]) -> bool {
        let kind = match args {
            [name, ..] if name == "INFO" || name == "AUTH" => return false,
            [_, subcommand, _, state, ..] if subcommand == "SETSLOT" => vec![state.clone()],
            _ => args.iter().take(2).cloned().collect(),
        };
        let is_first = !self.seen.contains(&kind);
        if is_first {
            self.seen.push(kind);
        }
        is_first
    }
}
