//! The data that a repair can lose in the real cluster.
//!
//! The simulated cluster lacks the real keys, so a loss is stated by slots, and by the key counts
//! in the pasted text.

use hashslot_diagnosis::action::{ActionGroup, Failover, NodeAction};
use hashslot_diagnosis::{Action, slot_ranges};
use hashslot_message::{Arg, Message, message, plural};
use hashslot_sim::step::Port;

use super::{Draft, Proposal};
use crate::case::Case;
use crate::copy::layout::Layout;
use crate::copy::script::port;
use crate::copy::snapshot::slot_set;

/// Describes the data that each action of the proposed repair can lose.
pub fn of(case: &Case, draft: &Draft, proposal: &Proposal) -> Vec<Message> {
    let of_actions = proposal.plan.groups().filter_map(|group| of_action(case, draft, &group));
    let mut losses: Vec<_> = of_actions.chain(of_failover(case, &proposal.promoted)).collect();
    losses.dedup();
    losses
}

fn of_action(case: &Case, draft: &Draft, group: &ActionGroup) -> Option<Message> {
    let (layout, slots) = (&case.layout, draft.problem.slots());
    Some(match group.action {
        Action::On(_, NodeAction::Failover(Failover::Force | Failover::Takeover)) => {
            of_failover(case, &group.nodes)?
        }
        Action::On(_, NodeAction::Restart | NodeAction::Resume) => message!(
            "A master that starts without its data files is empty, and its replicas then delete \
             their copies. That would lose the data in {data}.",
            data = data_of(layout, &case.indices(&group.nodes))?
        ),
        Action::Cover { .. } if !slots.is_empty() => {
            message!(
                "If no master has the keys of {slots}, they are gone.",
                slots = slot_ranges(&slots)
            )
        }
        Action::Heal
        | Action::Undrop
        | Action::On(_, NodeAction::OpenPort(_) | NodeAction::Meet(_) | NodeAction::Locate(_)) => {
            message!(
                "The old master of {data} drops the writes that it accepted after it was cut off.",
                data = data_of(layout, &layout.promoted)?
            )
        }
        _ => return None,
    })
}

fn of_failover(case: &Case, replicas: &[Port]) -> Option<Message> {
    let layout = &case.layout;
    let master_of = |node: usize| layout.index_of(layout.row(node).master?);
    let masters: Vec<usize> = case.indices(replicas).into_iter().filter_map(master_of).collect();
    Some(message!(
        "Of the data in {data}, only what is on {replicas} now remains. Check it with INFO \
         keyspace first, and make sure that no client still writes to {masters}.",
        data = data_of(layout, &masters)?,
        replicas = Arg::abridged(replicas),
        masters = Arg::abridged(masters.iter().map(|&master| port(master)))
    ))
}

/// Describes the slots of `nodes`, with their key count if known; `None` if they own no slots.
fn data_of(layout: &Layout, nodes: &[usize]) -> Option<Message> {
    let rows = || nodes.iter().map(|&node| layout.row(node)).filter(|row| !row.slots.is_empty());
    rows().next()?;
    let slots = slot_ranges(&slot_set(rows().flat_map(|row| &row.slots)));
    Some(match rows().try_fold(0_u64, |sum, row| Some(sum.saturating_add(row.keys?))) {
        Some(keys) => plural!(keys, "{slots} ({count} key)", "{slots} ({count} keys)", slots),
        None => slots,
    })
}
