//! The checklist of a goal's conditions. A condition on cluster state is drawn as a small node
//! card.

use hashslot_core::base::SimDuration;
use hashslot_core::lab::Check;
use hashslot_core::lesson::{ConditionKind, GoalCondition};
use hashslot_core::sim::condition::{Condition, Opinion};
use yew::prelude::*;

use super::mention::words;
use super::stage::duration;

pub fn checks(wanted: &[GoalCondition], checks: &[Check]) -> Html {
    let item = |(index, wanted): (usize, &GoalCondition)| {
        let check = checks.get(index).copied().unwrap_or(Check::Open);
        let (class, sign, spoken) = match check {
            Check::Met => ("met", "\u{2713}", "Done: "),
            Check::Broken(_) => ("broken", "\u{2717}", "Failed: "),
            Check::Open | Check::Holding(_) => ("open", "", "Open: "),
        };
        let content = match &wanted.what {
            ConditionKind::State { condition, held } => state(condition, *held, check),
            ConditionKind::Survives(losses) => {
                html! { { format!("The cluster survives the loss of {losses}.") } }
            }
            ConditionKind::Answer { .. } => html! { <code>{ &wanted.text }</code> },
        };
        html! {
            <li {class}>
                <span class="box" aria-hidden="true">{ sign }</span>
                <div><span class="unseen">{ spoken }</span>{ content }</div>
            </li>
        }
    };
    html! { <ul class="checks">{ for wanted.iter().enumerate().map(item) }</ul> }
}

fn state(condition: &Condition, held: SimDuration, check: Check) -> Html {
    let (node, role, row) = target(condition);
    let lasted = match check {
        Check::Holding(lasted) | Check::Broken(lasted) => lasted,
        Check::Met => held,
        Check::Open => SimDuration::ZERO,
    };
    let progress = format!("{} of {}", duration(lasted), duration(held));
    html! {
        <>
            <span class="target">
                <b>{ words(&node) }{ " " }{ role }</b>
                if !row.is_empty() { <span>{ words(&row) }</span> }
            </span>
            if held > SimDuration::ZERO {
                <span class="lasted">
                    <progress max={held.millis().to_string()} value={lasted.millis().to_string()}
                        aria-label="Time for which it has lasted" />
                    { progress }
                </span>
            }
        </>
    }
}

/// The card that illustrates a condition: the node, its role, and one row.
fn target(condition: &Condition) -> (String, &'static str, String) {
    let (node, role, row) = match *condition {
        Condition::IsMaster(node) => (node, "is master", String::new()),
        Condition::IsReplica { node, of } => {
            (node, "is replica", of.map_or(String::new(), |it| format!("of {it}")))
        }
        Condition::Knows { by, of } => (by, "", format!("knows {of}")),
        Condition::Sees { by, of, what } => {
            let flag = match what {
                Opinion::Ok => "fine",
                Opinion::Pfail => "PFAIL",
                Opinion::Fail => "FAIL",
                Opinion::Sdown => "SDOWN",
                Opinion::Odown => "ODOWN",
                Opinion::Master => "a master",
                Opinion::Replica => "a replica",
            };
            (by, "", format!("sees {of} as {flag}"))
        }
        Condition::SeesOwner { by, owner, slot } => {
            (by, "", format!("knows that {owner} owns slot {slot}"))
        }
        Condition::NoOtherOwner { owner, slot } => {
            (owner, "", format!("stays the only owner of slot {slot}"))
        }
        Condition::ClusterOk(node) => (node, "", "serves keys: cluster ok".to_owned()),
        Condition::ClusterFail(node) => (node, "", "refuses keys: cluster down".to_owned()),
        Condition::Linked { replica, master } => {
            (replica, "is replica", format!("in sync with {master}"))
        }
        Condition::IsLoading(node) => (node, "is loading", String::new()),
        Condition::Moves { source, slot } => (source, "", format!("is moving slot {slot}")),
        Condition::Settled => return ("All nodes".to_owned(), "agree", String::new()),
    };
    (node.to_string(), role, row)
}
