//! The sentence about the latest event of a level. It uses no term that the levels do not teach.

use hashslot_base::SimDuration;
use hashslot_lesson::format::Gesture;
use hashslot_message::{Arg, Message, message};
use hashslot_node::{Design, Designs, Health};
use hashslot_sim::event::EventKind;
use hashslot_sim::step::{Domain, DomainAction, MachineStep, Port, Step};
use hashslot_view::scene::things::{Crown, Succession};
use hashslot_view::{Actor, Milestone, Names, ProcessStatus, RoleOnStage, describe_event};

use crate::{ViewState, Workspace};

/// The simulated time for which the sentence about an event stays during playback.
const AGE_MAX: SimDuration = SimDuration::from_secs(5);

impl Workspace {
    /// The sentence about the latest event or, at the end of the run, about the last action.
    pub(super) fn caption(&self, shown: &ViewState) -> Option<Message> {
        let session = self.player.session();
        let (trace, names) = (session.trace(), Names::of(session.world()));
        let action = self.actions_on_stage().iter().rfind(|last| last.span.0 <= self.cursor.at)?;
        let events = trace.at(action.span.0)..shown.until;
        let marks = shown.marks.iter().rev().filter(|mark| events.contains(&mark.position));
        let actor = |at| describe_event(trace, at, self.origin(), &names).map(|event| event.actor);
        let running =
            || shown.picture.stage.nodes.iter().filter(|node| node.truth == ProcessStatus::Running);
        let designs = shown.picture.scene.designs;
        if shown.is_caught_up {
            if action.moves.iter().any(|it| it.gesture() == Some(Gesture::Introduce)) {
                return Some(message!("You have sent CLUSTER MEET. The answer is OK."));
            }

            let has_cluster = shown.picture.stage.nodes.iter().any(|node| !node.slots.is_empty());
            if has_cluster && running().all(|node| node.health == Health::Fail) {
                return Some(message!("The cluster is down."));
            }

            let is_new_rival = |it: &&Crown| it.has_rival && it.succession != Succession::Founded;
            let rivals =
                Vec::from_iter(shown.picture.scene.things.crowns.iter().filter(is_new_rival));
            if let [one, other] = rivals[..] {
                let (one, other) = (Arg::Node(one.port), Arg::Node(other.port));
                return Some(message!("{one} and {other} have both taken over.", one, other));
            }

            // A winner may have stepped back since, or a rival may have won after it.
            let latest = marks.take_while(|mark| mark.moment != Milestone::Step);
            let wins = latest.filter(|mark| mark.moment == Milestone::Won);
            let is_master = |port: Port| {
                running().any(|node| node.port == port.number() && node.role == RoleOnStage::Master)
            };
            let mut winners = wins.filter_map(|mark| actor(mark.position));
            let node = winners.find(|winner| winner.port().is_some_and(is_master))?;
            let has_sentinels =
                shown.picture.stage.nodes.iter().any(|node| node.role == RoleOnStage::Sentinel);
            return Some(match designs {
                _ if has_sentinels => message!("{node} has taken over.", node),
                _ if !designs.has_votes() => {
                    message!("{node} has taken over. It asked nobody.", node)
                }
                _ if designs.has(Design::CountsTheLiving)
                    || designs.has(Design::OneVote)
                    || designs.changes_fail_quorum() =>
                {
                    message!("{node} has taken over.", node)
                }
                _ => message!("{node} has taken over. Most masters voted for it.", node),
            });
        }
        let is_refusing = running().any(|node| node.health == Health::Fail);
        marks.take_while(|mark| mark.elapsed + AGE_MAX > shown.elapsed).find_map(
            |mark| match &trace.get(mark.position)?.kind {
                EventKind::Step(step) => of_fault(step),
                _ if mark.moment == Milestone::Down && !is_refusing => None,
                _ if mark.moment == Milestone::TwoMasters && !shows_two_owners(shown) => None,
                _ => of_milestone(mark.moment, &actor(mark.position)?, designs),
            },
        )
    }
}

/// Whether two nodes in the picture claim the same slot.
fn shows_two_owners(shown: &ViewState) -> bool {
    let mut claims: Vec<_> =
        shown.picture.stage.nodes.iter().flat_map(|node| &node.slots).collect();
    claims.sort_by_key(|range| range.first);
    claims.windows(2).any(|pair| pair[1].first <= pair[0].last)
}

/// The sentence about a step that causes or ends a fault.
pub(super) fn of_fault(step: &Step) -> Option<Message> {
    let arg = |port: &Port| Arg::Node(port.number());
    Some(match step {
        Step::Kill(node) | Step::Terminate(node) | Step::Crash(node) => {
            message!("{node} has stopped.", node = arg(node))
        }
        Step::Restart { node, .. } => message!("{node} starts again.", node = arg(node)),
        Step::Pause(node) => message!("{node} freezes.", node = arg(node)),
        Step::Resume(node) => message!("{node} runs again.", node = arg(node)),
        Step::Cut { from, to, .. } => {
            let (one, other) = (from.to_string(), to.to_string());
            message!("The link between {one} and {other} is broken.", one, other)
        }
        Step::Partition(_) => message!("The network splits."),
        Step::Heal(_) => message!("The network works again."),
        Step::Machine(MachineStep::Act { action, domain, .. }) => {
            // A zone's name is often one letter, which would read as a word of the sentence.
            let name = match domain {
                Domain::Machine(name) => Message::verbatim(name.to_string()),
                Domain::Zone(name) => message!("Zone {name}", name = name.to_string()),
            };
            match action {
                DomainAction::Crash => message!("{name} loses power, with all its servers.", name),
                DomainAction::Isolate => message!("The network splits."),
                DomainAction::Restore => message!("{name} is back.", name),
            }
        }
        _ => return None,
    })
}

fn of_milestone(moment: Milestone, node: &Actor, designs: Designs) -> Option<Message> {
    Some(match moment {
        Milestone::Won if !designs.has_votes() => {
            message!("{node} has taken over. It asked nobody.", node)
        }
        Milestone::Fail if designs.has(Design::OneWitness) => {
            message!("One master misses this server, and that is enough.")
        }
        Milestone::Fail if designs.has(Design::CountsTheLiving) => {
            message!("The masters that {node} can hear agree that this server is gone.", node)
        }
        Milestone::Fail if designs.has(Design::AllWitnesses) => {
            message!("All other masters agree that this server is gone.")
        }
        Milestone::Fail => message!("Most masters agree that this server is gone."),
        Milestone::Down => message!("{node} refuses all keys.", node),
        Milestone::Handover => message!("{node} hands its role over.", node),
        Milestone::Election => message!("The masters vote on {node}.", node),
        Milestone::Won => message!("{node} has enough votes. It is a master now.", node),
        Milestone::Lost => message!("A write that got OK is lost."),
        Milestone::TwoMasters => message!("Two masters now think that they own the same slots."),
        _ => return None,
    })
}
