//! The view state of a workshop: its prompt, checks, transcript and script.

use hashslot_shell::Files;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::step::{ClientName, Port};
use hashslot_view::is_stranger;

use super::output_of;
use crate::Player;
use crate::format::TaskCondition;
use crate::guide::Guide;
use crate::judge::checklist::{Wording, of_count};
use crate::task::{ActionKind, evidence};
use crate::workshop::{Check, Printout, Prompt, WorkshopRequest};

impl Player {
    /// The files, variables and containers that the shell lines so far have left.
    #[doc(hidden)]
    pub fn guide(&self) -> &Guide {
        &self.guide
    }

    /// The prompt of a workshop's terminal, at the end of the run.
    pub fn prompt(&self) -> Prompt {
        let world = self.session.branch().world();
        if world.is_asked_by_redis_cli() {
            return Prompt::Question;
        }

        let address = self.guide.client().and_then(|client| match client {
            ClientName::Node(port) => world.addr_of(*port).map(endpoint_of),
            name => world.client(name).map(|(_, client)| client.at()),
        });
        if let Some(name) = self.guide.open_file_name() {
            return Prompt::File(name.to_owned());
        }
        match (address, self.guide.container()) {
            (Some(address), _) => Prompt::Client(address.to_string()),
            (None, Some(container)) => Prompt::Shell(container.to_owned()),
            (None, None) => Prompt::Shell(Files::displayed(self.guide.shell().files.directory())),
        }
    }

    /// The conditions of the task `block`, at the displayed time.
    pub fn checks(&self, block: usize) -> Vec<Check> {
        let later = self.actions_in(block);
        let actions = &later[..later.partition_point(|action| action.block == block)];
        let evidence = evidence(&self.session, actions);

        let check = |wanted: &TaskCondition| {
            let is_met = evidence.holds(wanted);
            match wanted {
                TaskCondition::Goal(wanted) => {
                    Check { wording: Wording::of(wanted).sentence(), is_met, value: None }
                }
                TaskCondition::Count(count) => {
                    let value = (!is_met).then(|| evidence.present_value(count.measure));
                    Check { wording: of_count(count), is_met, value }
                }
            }
        };
        self.lesson().task(block).iter().flat_map(|task| &task.wanted).map(check).collect()
    }

    /// The lines that have built the workshop's cluster, with their output.
    pub fn transcript(&self) -> Vec<Printout> {
        let start = self.actions().iter().rposition(|action| {
            action.entry.as_ref().is_some_and(|entry| entry.request == WorkshopRequest::Rebuild)
        });
        output_of(&self.actions()[start.unwrap_or(0)..])
    }

    /// The output of `history`: the lines of the transcript, with their numbers.
    pub(super) fn history(&self) -> Vec<String> {
        let typed = self.transcript().into_iter().filter_map(|part| match part {
            Printout::Typed(Prompt::Shell(_), text) => Some(text),
            _ => None,
        });
        let numbered = (1..).zip(typed).map(|(number, text)| format!("{number:>5}  {text}"));
        numbered.flat_map(|entry| Vec::from_iter(entry.lines().map(str::to_owned))).collect()
    }

    /// The student's lines so far, as a bash script for real servers on loopback.
    pub fn script(&self) -> String {
        self.guide.script.render(&self.lesson().front.title, self.session.branch().world())
    }

    /// The node that Why is about in a workshop: the one that the last line has reached or named,
    /// or else a member of the cluster.
    pub fn subject(&self) -> Option<Port> {
        let world = self.session.branch().world();
        let actions = self.actions().iter().rev().take_while(|last| last.kind != ActionKind::Skip);
        let last = actions.flat_map(|action| action.steps.iter().rev()).next();
        let named = last.into_iter().flat_map(|done| {
            let asked = done.exchanges().iter().rev().filter_map(|exchange| exchange.node);
            asked.chain(done.step.ports())
        });

        let running = world.servers().filter(|(.., server)| server.is_running());
        let member = running.min_by_key(|(.., server)| is_stranger(&server.node));
        named.chain(member.map(|(_, port, _)| port)).find(|&port| world.find(port).is_some())
    }
}
