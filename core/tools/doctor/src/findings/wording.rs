//! Sentences about the real cluster.
//!
//! A sentence of Why keeps its key, and gets real names. Where Why knows more than a table shows,
//! such as that a network is cut, the text here says only what the table shows. A problem has both
//! wordings in its own module.

use hashslot_base::SimDuration;
use hashslot_diagnosis::action::{ActionGroup, NodeAction};
use hashslot_diagnosis::evidence::MoveStage;
use hashslot_diagnosis::{Action, Advice, Obstacle, Problem, Wording, slot_ranges};
use hashslot_message::{Arg, Message, Sentence, message, plural, sentence};
use hashslot_sim::step::Port;

use super::{Draft, shell};
use crate::ContainerState;
use crate::case::Case;
use crate::copy::migrations;
use crate::copy::script::port;
use crate::nodes::client_port;
use crate::report::{Certainty, Statement, Text};

/// Joins `messages` into one report text, with real node names in place of simulated ports.
pub fn text(case: &Case, messages: impl IntoIterator<Item = Message>) -> Text {
    messages.into_iter().map(|message| case.with_real_names(message)).collect()
}

/// Builds a report `Statement` with the key of `sentence`, and the messages `more` appended.
pub fn statement(
    case: &Case,
    sentence: Sentence,
    more: impl IntoIterator<Item = Message>,
) -> Statement<Text> {
    let kind = sentence.key.clone();
    Statement { kind, text: text(case, [sentence.into()].into_iter().chain(more)) }
}

/// States the problem of a finding, and the further nodes and slots that have the same problem.
pub fn problem(case: &Case, draft: &Draft) -> Statement<Text> {
    let (others, slots) = (draft.others.iter().map(|&node| port(node)), draft.problem.slots());
    let others = (!draft.others.is_empty())
        .then(|| message!("The same is true for {nodes}.", nodes = Arg::abridged(others)));
    let open = (matches!(draft.problem, Problem::SlotOpen(_)) && slots.len() > 1)
        .then(|| message!("In all, {slots} are open.", slots = slot_ranges(&slots)));
    let sentence = replaced(case, draft).or_else(|| stale_owner(case, draft));
    let sentence = sentence.unwrap_or_else(|| draft.problem.sentence(Wording::Paste));
    statement(case, sentence, others.into_iter().chain(open))
}

/// States the loss of a master as one node's belief, if that node imports all its slots.
fn stale_owner(case: &Case, draft: &Draft) -> Option<Sentence> {
    let main = *draft.nodes.first()?;
    if !draft.is_lost_master() || case.layout.successor_of(main).is_none() {
        return None;
    }

    let slots = draft.problem.slots();
    let mut marks = migrations::marks(&case.layout);
    let (importer, _) = marks.find(|(_, open)| open.is_importing && slots.contains(open.slot))?;
    Some(sentence!(
        "problem-master-ended",
        "{node} lists {peer} as the owner of {slots}, and {peer} does not answer.",
        node = port(importer),
        peer = port(main),
        slots = slot_ranges(&slots)
    ))
}

/// Says that a silent node is a master that was replaced. A table only hints at that, but someone
/// who has watched the cluster knows it.
fn replaced(case: &Case, draft: &Draft) -> Option<Sentence> {
    let (layout, main) = (&case.layout, *draft.nodes.first()?);
    let row = matches!(draft.problem, Problem::Absent(_)).then_some(layout.row(main))?;
    let successor = layout.snapshot.paste.successors.get(&row.id);
    let successor = successor.and_then(|id| layout.select(|other| other.id == *id).pop());

    let node = port(main);
    match successor {
        Some(successor) => Some(sentence!(
            "problem-absent",
            "{node} does not answer, and {peer} has replaced it as the master.",
            node,
            peer = port(successor)
        )),
        None => row.master.is_none().then(|| {
            sentence!(
                "problem-absent",
                "{node} does not answer. It is a master without slots, as after a replica has \
                 replaced it.",
                node
            )
        }),
    }
}

/// Words `cause` for the report, and appends the optional sentence `more`.
pub fn cause(case: &Case, cause: &Obstacle, more: Option<Message>) -> Statement<Text> {
    let (sentence, moved) = match cause {
        Obstacle::OldAddress { node, peer, .. } => {
            let row = case.index(*peer).map(|peer| case.layout.row(peer));
            let old =
                row.map(|row| format!("{}:{}", row.host, client_port(row))).unwrap_or_default();
            let sentence = sentence!(
                "obstacle-old-address",
                "{node} looks for {peer} at {old}.",
                node,
                peer,
                old
            );
            (sentence, Some(new_address(case, *peer)))
        }
        Obstacle::AddressDropped { node, peer, .. } => {
            let sentence = sentence!(
                "obstacle-address-dropped",
                "{node} found another node at the old address of {peer}, and dropped this address.",
                node,
                peer
            );
            (sentence, Some(new_address(case, *peer)))
        }
        other => (obstacle(other), None),
    };
    statement(case, sentence, moved.into_iter().chain(more))
}

/// Puts the forecast [`heals`] before any other `advice`.
pub fn heals_before(span: SimDuration, advice: Option<Advice>) -> Advice {
    let forecast = heals(span);
    Advice::Specific(match advice.map(|advice| advice.sentence()) {
        Some(own) => Sentence::keyed(own.key.clone(), Message::from(forecast).then(own.into())),
        None => forecast,
    })
}

/// Says that the problem has ended in the simulated cluster after `span`.
pub fn heals(span: SimDuration) -> Sentence {
    sentence!("outlook-heals", "This may end by itself. In the copy, it ends after {span}.", span)
}

/// Words the advice of a finding. Unlike a simulated cluster, a real one can have more databases.
pub fn advice(case: &Case, draft: &Draft, advice: &Advice) -> Statement<Text> {
    let changes_owners =
        matches!(advice, Advice::FixSlots) || matches!(draft.problem, Problem::SlotOpen(_));
    let mut more = Vec::from_iter(changes_owners.then(other_databases));
    if let Advice::BringBack(nodes) = advice {
        let commands = nodes.iter().filter_map(|&node| shell::start_container(case, node));
        more.extend(commands.map(|command| message!("Run `{command}`.", command)));
    }
    statement(case, advice.sentence(), more)
}

/// The warning for a repair that changes the owner of a slot.
pub fn other_databases() -> Message {
    message!(
        "Valkey 9 can have several databases. Then redis-cli --cluster can lose keys, because it \
         sees only database 0. Move slots with valkey-cli 9. Before you assign a slot by hand, \
         look for its keys in every database."
    )
}

/// Describes a group of actions, in one or more messages.
pub fn action(case: &Case, group: &ActionGroup) -> Vec<Message> {
    match group.action {
        Action::On(_, NodeAction::Restart | NodeAction::Resume) => bring_back(case, &group.nodes),
        Action::FinishMoves { moves, left_open: 0 }
            if moves.iter().all(|open| open.stage == MoveStage::Released) =>
        {
            vec![message!(
                "Tell the target that it owns {slots}, with CLUSTER SETSLOT NODE. The keys have \
                 already moved.",
                slots = slot_ranges(&moves.iter().map(|open| open.slot).collect())
            )]
        }
        &Action::FinishMoves { ref moves, left_open } => {
            let guessed = moves.iter().find(|open| open.stage == MoveStage::OwnerGuessed);
            let closing = guessed.map(|open| {
                message!(
                    "First end the outage with SETSLOT STABLE at {node}, which then hears of the \
                     new owner. Do not stop there: the keys that have moved would stay out of \
                     reach.",
                    node = open.target.port
                )
            });
            let errors = message!(
                "If MIGRATE fails, the owner stays the same. After NOAUTH, add AUTH and the \
                 password before KEYS. After BUSYKEY, both nodes have a key: compare the values. \
                 REPLACE before KEYS keeps that of the source. Check first that the target has \
                 enough memory: a full node can evict keys."
            );
            let rest = plural!(
                left_open,
                "This leaves {count} open slot, so diagnose again afterwards.",
                "This leaves {count} open slots, so diagnose again afterwards."
            );
            closing
                .into_iter()
                .chain([group.sentence().into(), errors])
                .chain((left_open > 0).then_some(rest))
                .collect()
        }
        _ => vec![group.sentence().into()],
    }
}

/// Says how to bring back `nodes`. Only Docker knows why a node is silent; a table does not.
fn bring_back(case: &Case, nodes: &[Port]) -> Vec<Message> {
    let mut messages = Vec::new();
    let mut unexplained = Vec::new();
    for &node in nodes {
        match case.index(node).and_then(|index| case.layout.container_state(index)) {
            Some(ContainerState::Stopped) => {
                messages.push(message!("The container of {node} is stopped. Start it.", node));
            }
            Some(ContainerState::Paused) => {
                messages.push(message!("The container of {node} is paused. Unpause it.", node));
            }
            Some(ContainerState::Running) | None => unexplained.push(node),
        }
    }
    if !unexplained.is_empty() {
        messages.push(message!(
            "Start {node} again. If a process still runs, repair its network.",
            node = Arg::abridged(&unexplained)
        ));
    }
    messages
}

fn obstacle(obstacle: &Obstacle) -> Sentence {
    match obstacle {
        Obstacle::Closed { node, peer, .. } => sentence!(
            "obstacle-closed",
            "{node} cannot connect to the bus of {peer}: a firewall closes the port, or {peer} \
             announces a wrong one.",
            node,
            peer
        ),
        Obstacle::Cut { node, peer } => sentence!(
            "obstacle-cut",
            "Messages between {node} and {peer} do not arrive. The network is cut, a firewall \
             closes the bus port, or the nodes have new addresses.",
            node,
            peer
        ),
        Obstacle::Firewall => sentence!(
            "obstacle-firewall",
            "A firewall closes the port, or the node announces a wrong one."
        ),
        Obstacle::Importing { node, peer } => sentence!(
            "obstacle-importing",
            "{peer} has taken over in the middle of a move. {node} is importing the slot, so it \
             ignores the new owner. Clients do not find the keys that have moved.",
            node,
            peer
        ),
        Obstacle::MoveInterrupted => sentence!(
            "obstacle-slot-open",
            "A reshard was interrupted, unless it is still running. Nodes do not finish or cancel \
             a move by themselves."
        ),
        Obstacle::NextProblem(problem) => problem.sentence(Wording::Paste),
        _ => obstacle.sentence(),
    }
}

fn new_address(case: &Case, node: Port) -> Message {
    match case.index(node).and_then(|node| case.layout.members[node].moved.as_ref()) {
        Some(moved) if moved.certainty != Certainty::Possible => {
            message!("But that node is at {host} now.", host = moved.host)
        }
        Some(moved) => message!(
            "But no host in the list has this address now, and {host} is in no table.",
            host = moved.host
        ),
        None => message!("But no host in the list has this address now."),
    }
}
