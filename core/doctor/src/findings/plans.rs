//! The repairs that do not come from Why, as steps for the copy.

use hashslot_message::Sentence;

use super::tables::ports;
use super::{Draft, Plan, trial};
use crate::case::Case;
use crate::copy::layout::{Layout, port};
use crate::copy::migrations;
use crate::copy::snapshot::is_failing;

pub fn restart(nodes: &[usize]) -> Plan {
    let steps = nodes.iter().map(|&node| format!("$ restart {}", port(node))).collect();
    untried(Sentence::new("action-restart").with("node", ports(nodes)), steps)
}

pub fn heal() -> Plan {
    untried(Sentence::new("action-heal"), vec!["$ heal".to_owned()])
}

pub fn open_bus(node: usize) -> Plan {
    let action = Sentence::new("action-open-port").with("kind", "bus").with("node", port(node));
    untried(action, vec![format!("$ open {} bus", port(node))])
}

pub fn force(replica: usize) -> Plan {
    let step = format!("{}> CLUSTER FAILOVER FORCE", port(replica));
    untried(Sentence::new("action-force").with("node", port(replica)), vec![step])
}

pub fn takeover(replica: usize) -> Plan {
    let step = format!("{}> CLUSTER FAILOVER TAKEOVER", port(replica));
    untried(Sentence::new("action-takeover").with("node", port(replica)), vec![step])
}

/// Tells `node` the address of each node that has moved.
pub fn meet_moved(layout: &Layout, node: usize) -> Plan {
    let has_moved = |&peer: &usize| peer != node && layout.members[peer].moved.is_some();
    let peers: Vec<usize> = (0..layout.members.len()).filter(has_moved).collect();
    let meet = |&peer: &usize| {
        let address = layout.last_address(peer);
        format!("{}> CLUSTER MEET {} {}", port(node), address.ip(), address.port())
    };
    let action = Sentence::new("action-new-address").with("node", port(node));
    untried(action.with("peer", ports(&peers)), peers.iter().map(meet).collect())
}

pub fn forget(layout: &Layout, nodes: &[usize]) -> Plan {
    let address = layout.last_address(layout.myself());
    let call = |&node: &usize| {
        format!("$ redis-cli --cluster call {address} CLUSTER FORGET {}", layout.row(node).id)
    };
    untried(
        Sentence::new("action-forget").with("peer", ports(nodes)),
        nodes.iter().map(call).collect(),
    )
}

/// Leaves the assignment of slots to `redis-cli --cluster fix`, which looks for their keys. Why
/// knows where the keys are, but the copy has none. Returns `None` if a slot is open, because `fix`
/// would also close that, and can lose its keys.
pub fn with_fix(case: &Case, mut plan: Plan) -> Option<Plan> {
    let is_assignment = |step: &String| step.contains("SLOTSRANGE ");
    let Some(first) = plan.steps.iter().position(is_assignment) else { return Some(plan) };
    migrations::open_slots(&case.layout).is_empty().then_some(())?;
    let address = case.layout.last_address(case.layout.myself());
    plan.steps.retain(|step| !is_assignment(step));
    plan.steps.insert(first, format!("$ yes yes | redis-cli --cluster fix {address}"));
    plan.steps.push(format!("$ run {}", case.layout.timeout()));
    for action in plan.actions.iter_mut().filter(|action| action.key == "action-assign") {
        *action = Sentence::new("action-cover");
    }
    Some(Plan { is_tried: trial::heals(case, &plan.steps), ..plan })
}

/// Advises to start the failing nodes of an outage that its repair works without.
pub fn remainder(case: &Case, draft: &Draft) -> Option<Sentence> {
    let plan = draft.plan.as_ref()?;
    let is_left = |&node: &usize| {
        let starts = ["restart", "resume"].map(|verb| format!("$ {verb} {}", port(node)));
        is_failing(case.layout.row(node)) && !plan.steps.iter().any(|step| starts.contains(step))
    };
    let left: Vec<usize> = draft.nodes.iter().copied().filter(is_left).collect();
    let is_partial = ["action-restart", "action-resume", "action-force", "action-takeover"];
    let is_partial = plan.actions.iter().any(|action| is_partial.contains(&action.key.as_str()));
    (is_partial && !left.is_empty())
        .then(|| Sentence::new("advice-rest").with("node", ports(&left)))
}

fn untried(action: Sentence, steps: Vec<String>) -> Plan {
    Plan { actions: vec![action], steps, is_tried: false, migrations: Vec::new() }
}
