//! The unmet condition of a missed star, in the learner's own values, if no failed request
//! explains it.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_sim::condition::Condition;

use crate::format::{Comparison, Measure, Star};
use crate::judge::{Criterion, Evidence};

/// Describes the first condition of `star` that fails, if it has a description. `plan` is the
/// cluster before the day.
pub(super) fn of(star: &Star, (plan, end): (&Evidence, &Evidence)) -> Option<Message> {
    star.wanted.iter().map(Criterion::from).find_map(|wanted| match wanted {
        Criterion::Survives(losses) => losses.shortfall(plan.session.world()),
        _ if end.holds(wanted) => None,
        Criterion::Count(comparison) => of_count(comparison, end),
        Criterion::State(&Condition::SeesOwner { by, owner, slot }) => Some(message!(
            "At the end, {by} did not name {owner} as the owner of slot {slot}.",
            by,
            owner,
            slot
        )),
        Criterion::State(_) | Criterion::Exchange(_) | Criterion::Reply(_) => None,
    })
}

fn of_count(wanted: &Comparison, end: &Evidence) -> Option<Message> {
    let count = end.measure(wanted.measure);
    let servers = || end.session.world().servers();
    Some(match wanted.measure {
        Measure::Moves => plural!(count, "You made {count} move.", "You made {count} moves."),
        Measure::Undos if count > 0 => {
            message!("You took a move back. A real cluster would not have let you.")
        }
        Measure::Questions if count == 0 => message!("You acted before you had asked anything."),
        Measure::QuestionsTo(node) if count == 0 => {
            message!("You acted before you had asked {node}.", node)
        }
        Measure::Servers => {
            plural!(count, "You used {count} server.", "You used {count} servers.")
        }
        Measure::MovedKeys => {
            plural!(count, "You moved {count} key.", "You moved {count} keys.")
        }
        Measure::Redirects => plural!(
            count,
            "You asked a wrong server {count} time.",
            "You asked a wrong server {count} times."
        ),
        Measure::MostMemory => message!("The fullest server is {count} % full.", count),
        Measure::KeysOn(node) => plural!(
            count,
            "At the end, {node} had {count} key.",
            "At the end, {node} had {count} keys.",
            node
        ),
        Measure::SlotsOn(node) => plural!(
            count,
            "At the end, {node} had {count} slot.",
            "At the end, {node} had {count} slots.",
            node
        ),
        Measure::MastersWithoutKeys if count > 0 => {
            let masters = servers().filter(|(.., server)| server.node.is_master());
            let empty = masters.filter(|(.., server)| server.node.keyspace().is_empty());
            message!("No key has landed on {node}.", node = Arg::nodes(empty.map(|one| one.1)))
        }
        Measure::RestartsOf(node) if count == 0 => {
            message!("{node} was not stopped and started again.", node)
        }
        Measure::OpenSlots if count > 0 => message!("At the end, a slot was still moving."),
        Measure::StoppedNodes if count == 0 => message!("At the end, no server was stopped."),
        Measure::StoppedNodes => {
            let stopped = servers().filter(|(.., server)| !server.is_running());
            let node = Arg::nodes(stopped.map(|(_, port, _)| port));
            plural!(
                count,
                "At the end, {node} was stopped.",
                "At the end, {node} were stopped.",
                node
            )
        }
        _ => return None,
    })
}
