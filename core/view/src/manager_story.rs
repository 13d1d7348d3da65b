//! Selects the few events of `redis-cli --cluster` that belong to the story.
//!
//! A reshard sends tens of thousands of commands. The story has the first of each kind, which shows
//! how one slot moves.

use bytes::Bytes;
use hashslot_base::ActorId;
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::redis_cli::ProcessNote;
use hashslot_sim::step::Step;

/// The state of the selection, which reads every event in order.
#[derive(Clone, Debug, Default)]
pub(super) struct ManagerStory {
    /// Whether the last step has started the cluster manager.
    is_starting: bool,
    /// The processes that run it.
    processes: Vec<ActorId>,
    /// The kinds of commands that were sent since it last started.
    seen: Vec<Vec<Bytes>>,
}

impl ManagerStory {
    /// Returns false for an event that the story leaves out.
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
