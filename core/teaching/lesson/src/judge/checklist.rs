//! The conditions of an exercise, worded for a student.

use hashslot_message::{Arg, Message, ToArg, message};
use hashslot_sim::condition::{Condition, Opinion};
use hashslot_sim::step::{ClientName, Port};

use crate::format::{
    Comparison, ConditionKind, ExpectedLine, Goal, GoalCondition, Measure, Pattern,
};
use crate::goal::Check;

/// One line of a checklist. The arguments `command` and `reply` of its messages are code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wording {
    /// The statement, or the node that `detail` is about.
    pub title: Message,
    /// The rest of the statement, or a remark on it.
    pub detail: Option<Message>,
    /// Whether `detail` continues the sentence of `title`, as the row of a node's card does.
    pub is_card: bool,
}

impl Wording {
    /// Words a condition.
    pub fn of(wanted: &GoalCondition) -> Wording {
        match &wanted.what {
            ConditionKind::State { condition, .. } => {
                let (title, detail) = of_state(condition);
                Wording { title, detail, is_card: true }
            }
            ConditionKind::Survives(losses) => Wording::plain(message!(
                "The cluster survives the loss of {losses}.",
                losses = losses.message()
            )),
            ConditionKind::Count(comparison) => Wording::plain(of_count(comparison)),
            ConditionKind::Answer { client, words, output } => {
                let command: Vec<String> = words.iter().map(|word| shown_word(word)).collect();
                let mut wording = of_reply(client.as_ref(), &command.join(" "), output);
                if !wanted.after.is_empty() {
                    wording.title = message!("After that: {sentence}", sentence = wording.title);
                }
                wording
            }
        }
    }

    /// Words a condition of `goal` that has the status `check`.
    pub fn in_goal(goal: &Goal, wanted: &GoalCondition, check: Check) -> Wording {
        match (&wanted.what, check) {
            (ConditionKind::Count(_), Check::Counted(count) | Check::Exceeded(count)) => {
                Wording { detail: Some(message!("now {count}", count)), ..Wording::of(wanted) }
            }
            (ConditionKind::Answer { client: None, words, output }, _)
                if check != Check::Met && gives_away(goal, words, output) =>
            {
                of_reply(None, &words[0], output)
            }
            _ => Wording::of(wanted),
        }
    }

    /// The whole line as one message.
    pub fn sentence(self) -> Message {
        match (self.title, self.detail) {
            (title, None) => title,
            (node, Some(row)) if self.is_card => message!("{node} {row}", node, row),
            (sentence, Some(remark)) => message!("{sentence} ({remark})", sentence, remark),
        }
    }

    fn plain(title: Message) -> Wording {
        Wording { title, detail: None, is_card: false }
    }
}

/// Whether the goal is to find a command that fails, and `words` are that command.
fn gives_away(goal: &Goal, words: &[String], output: &[ExpectedLine]) -> bool {
    let [only] = &goal.solution[..] else { return false };
    let is_solution = words.len() > 1 && only.step.to_string().ends_with(&words.join(" "));
    is_solution && output.iter().any(|line| line.text.starts_with("(error) "))
}

/// Quotes an argument as it is typed. `<id 7000>` is one argument without quotes.
fn shown_word(word: &str) -> String {
    match word.starts_with("<id ") {
        true => word.to_owned(),
        false => hashslot_base::quote_arg(word.as_bytes()),
    }
}

fn of_reply(client: Option<&ClientName>, command: &str, output: &[ExpectedLine]) -> Wording {
    let node = match client {
        Some(ClientName::Node(node)) => node.to_arg(),
        _ => message!("A node").to_arg(),
    };
    let sender = match client {
        Some(ClientName::Named(name)) => {
            Some(message!("at the prompt {prompt}", prompt = format!("{}>", name.as_str())))
        }
        _ => None,
    };

    let lines = output.iter().filter(|line| line.pattern != Pattern::Lines);
    let words: Vec<&str> = lines.flat_map(|line| line.text.split_whitespace()).collect();
    let reply = words.join(" ");
    let is_excerpt = output.iter().any(|line| line.pattern == Pattern::Lines);

    let title = match words[..] {
        ["(error)", reply @ ("MOVED" | "ASK"), _, address] => {
            let title = message!("{node} sends you to {target}", node, target = target(address));
            let detail = sender.or(Some(message!("{command} gets {reply}", command, reply)));
            return Wording { title, detail, is_card: false };
        }
        // An error is matched by its code alone.
        ["(error)", reply, ..] => {
            message!("{node} refuses {command} with {reply}", node, command, reply)
        }
        ["Could", "not", "connect", ..] => {
            message!("You cannot reach {node} with {command}", node, command)
        }
        [] | ["<any>" | "\"<any>\""] => message!("{node} answers {command}", node, command),
        _ if is_excerpt => {
            message!("{node} shows {reply} in its answer to {command}", node, reply, command)
        }
        _ => message!("{node} answers {command} with {reply}", node, command, reply),
    };
    Wording { title, detail: sender, is_card: false }
}

/// The node at a redirect's address, or else the address itself, which is then the point.
fn target(address: &str) -> Arg {
    let port = address.strip_prefix("127.0.0.1:").and_then(Port::parse);
    port.map_or_else(|| Arg::verbatim(address), |port| port.to_arg())
}

pub(crate) fn of_count(wanted: &Comparison) -> Message {
    let name = name_of(wanted.measure);
    if let Measure::Stopped(node) = wanted.measure {
        return match wanted.range.contains(&1) {
            true => message!("{node} is stopped", node),
            false => message!("{node} is running", node),
        };
    }

    match (*wanted.range.start(), *wanted.range.end()) {
        (0, 0) => message!("{name}: none", name),
        (0, count) => message!("{name}: at most {count}", name, count),
        (count, u64::MAX) => message!("{name}: at least {count}", name, count),
        (count, _) => message!("{name}: exactly {count}", name, count),
    }
}

fn name_of(measure: Measure) -> Message {
    match measure {
        Measure::Nodes => message!("Running nodes"),
        Measure::Servers => message!("Nodes, running or stopped"),
        Measure::Masters => message!("Running masters"),
        Measure::Replicas => message!("Running replicas"),
        Measure::StoppedNodes => message!("Stopped nodes"),
        Measure::StoppedMasters => message!("Stopped masters"),
        Measure::StoppedReplicas => message!("Stopped replicas"),
        Measure::MastersWithoutSlots => message!("Masters without slots"),
        Measure::MastersWithoutKeys => message!("Masters without keys"),
        Measure::MastersWithoutReplica => message!("Masters without a replica"),
        Measure::Failovers => message!("Replicas that became masters"),
        Measure::Votes => message!("Votes that were cast"),
        Measure::HiddenKeys => message!("Keys outside their owner"),
        Measure::Undos => message!("Moves that you took back"),
        Measure::Questions => message!("Questions before your first move"),
        Measure::QuestionsTo(node) => message!("Questions to {node} before your first move", node),
        Measure::CutLinks => message!("Links that are cut"),
        Measure::OpenSlots => message!("Slots that are still open"),
        Measure::Machines => message!("Machines in use"),
        Measure::MostMemory => message!("Memory used on the fullest node, in %"),
        Measure::MostRequests => message!("Requests on the busiest node, in %"),
        Measure::Sold => message!("Customers who were served"),
        Measure::TurnedAway => message!("Customers who were turned away"),
        Measure::Unconfirmed => message!("Orders that were not confirmed"),
        Measure::Lost => message!("Orders that were lost"),
        Measure::Moves => message!("Your steps"),
        Measure::Redirects => message!("Redirects that you get"),
        Measure::MovedKeys => message!("Keys that you moved"),
        Measure::WritesBehind => message!("Writes that a replica lacks"),
        Measure::SpreadMillis => message!("Milliseconds until all nodes had the news"),
        Measure::PingsPerSecond => message!("Pings per second"),
        Measure::Members => message!("Nodes that the cluster lists"),
        Measure::UnservedSlots => message!("Slots without a running master"),
        Measure::FewestSlots => message!("Slots on the smallest master"),
        Measure::Keys => message!("Keys in the cluster"),
        Measure::MostKeysInSlot => message!("Keys in the fullest slot"),
        Measure::HighestEpoch => message!("The highest config epoch"),
        Measure::KeysOn(node) => message!("Keys on {node}", node),
        Measure::SlotsOn(node) => message!("Slots on {node}", node),
        Measure::RestartsOf(node) => message!("Restarts of {node}", node),
        Measure::Stopped(node) => message!("Stopped processes of {node}", node),
    }
}

/// The labels of the card that illustrates a condition: a title that names the node, and one row.
fn of_state(condition: &Condition) -> (Message, Option<Message>) {
    let (node, row) = match *condition {
        Condition::IsMaster(node) => return (message!("{node} is master", node), None),
        Condition::IsReplica { node, of } => {
            let row = of.map(|master| message!("of {master}", master));
            return (message!("{node} is replica", node), row);
        }
        Condition::Linked { replica: node, master } => {
            let row = message!("in sync with {master}", master);
            return (message!("{node} is replica", node), Some(row));
        }
        Condition::IsLoading(node) => return (message!("{node} is loading", node), None),
        Condition::Settled => return (message!("All nodes agree"), None),
        Condition::Knows { by, of: peer } => (by, message!("knows {peer}", peer)),
        Condition::Sees { by, of: peer, what } => (by, sees(peer, what)),
        Condition::SeesOwner { by, owner, slot } => {
            (by, message!("knows that {owner} owns slot {slot}", owner, slot))
        }
        Condition::NoOtherOwner { owner, slot } => {
            (owner, message!("stays the only owner of slot {slot}", slot))
        }
        Condition::ClusterOk(node) => (node, message!("serves keys: cluster ok")),
        Condition::ClusterFail(node) => (node, message!("refuses keys: cluster down")),
        Condition::Moves { source, slot } => (source, message!("is moving slot {slot}", slot)),
    };
    (message!("{node}", node), Some(row))
}

fn sees(peer: Port, opinion: Opinion) -> Message {
    let flag = match opinion {
        Opinion::Ok => return message!("sees {peer} as fine", peer),
        Opinion::Master => return message!("sees {peer} as a master", peer),
        Opinion::Replica => return message!("sees {peer} as a replica", peer),
        Opinion::Pfail => "PFAIL",
        Opinion::Fail => "FAIL",
        Opinion::Sdown => "SDOWN",
        Opinion::Odown => "ODOWN",
    };
    message!("sees {peer} as {flag}", peer, flag)
}
