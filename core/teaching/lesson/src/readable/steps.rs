//! Words in place of the step language, for the steps that only the simulator has.

use hashslot_base::SimDuration;
use hashslot_message::{Message, message};
use hashslot_sim::condition::{Condition, Opinion};
use hashslot_sim::step::{DiskState, Party, PathDirection, Step, Verb};
use hashslot_view::typing::command_usage;

use crate::format::{Gesture, Tool};

/// The sentence for a step that only waits; `None` for any other step. `took` is the time that has
/// passed, once the step has run and its condition has come true.
pub fn wait_sentence(step: &Step, took: Option<SimDuration>) -> Option<Message> {
    Some(match (step, took) {
        (Step::Run(time), None) => message!("Wait {time}.", time),
        (Step::Run(time), Some(_)) => message!("{time} pass.", time),
        (Step::RunUntil { condition, .. }, None) => {
            message!("Wait until {event}.", event = event_of(condition))
        }
        (Step::RunUntil { condition, .. }, Some(time)) if time.millis() == 0 => {
            message!("No time passes: {event}.", event = event_of(condition))
        }
        (Step::RunUntil { condition, .. }, Some(time)) => {
            message!("{time} pass, until {event}.", time, event = event_of(condition))
        }
        _ => return None,
    })
}

/// The sentence for a step that starts or stops the workload; `None` for any other step.
pub fn workload_sentence(step: &Step) -> Option<Message> {
    match *step {
        Step::Workload { rate_per_second: rate, .. } => {
            Some(message!("Customers arrive, with {rate} requests per second.", rate))
        }
        Step::WorkloadOff => Some(message!("No more customers arrive.")),
        _ => None,
    }
}

/// The caption for a step with which the learner causes or ends a fault; `None` for any other step.
pub fn fault_sentence(step: &Step) -> Option<Message> {
    Some(match *step {
        Step::Kill(node) | Step::Terminate(node) => message!("You stop {node}.", node),
        Step::Crash(node) => message!("You cut the power of {node}.", node),
        Step::Restart { node, data: DiskState::Keep } => message!("You start {node} again.", node),
        Step::Pause(node) => message!("You freeze {node}.", node),
        Step::Resume(node) => message!("You let {node} go on.", node),
        Step::Cut {
            from: Party::Node(node),
            to: Party::Node(peer),
            way: PathDirection::BothWays,
        } => {
            message!("You cut the link between {node} and {peer}.", node, peer)
        }
        Step::Partition(_) => message!("You split the network."),
        Step::Heal(None) => message!("You repair the network."),
        _ => return None,
    })
}

/// A clause that says that `condition` holds.
fn event_of(condition: &Condition) -> Message {
    match *condition {
        Condition::IsMaster(node) => message!("{node} is a master", node),
        Condition::IsReplica { node, of: None } => message!("{node} is a replica", node),
        Condition::IsReplica { node, of: Some(master) } => {
            message!("{node} is a replica of {master}", node, master)
        }
        Condition::IsLoading(node) => message!("{node} loads its data", node),
        Condition::Linked { replica, master } => {
            message!("{replica} is in sync with {master}", replica, master)
        }
        Condition::Knows { by: node, of: peer } => message!("{node} knows {peer}", node, peer),
        Condition::Sees { by: node, of: peer, what } => match what {
            Opinion::Ok => message!("{node} sees {peer} as fine", node, peer),
            Opinion::Pfail | Opinion::Sdown => message!("{node} suspects {peer}", node, peer),
            Opinion::Fail => message!("{node} marks {peer} as {flag}", node, peer, flag = "FAIL"),
            Opinion::Odown => message!("{node} marks {peer} as {flag}", node, peer, flag = "ODOWN"),
            Opinion::Master => message!("{node} sees {peer} as a master", node, peer),
            Opinion::Replica => message!("{node} sees {peer} as a replica", node, peer),
        },
        Condition::SeesOwner { by: node, owner, slot } => {
            message!("{node} knows that {owner} owns slot {slot}", node, owner, slot)
        }
        Condition::NoOtherOwner { owner, slot } => {
            message!("only {owner} claims slot {slot}", owner, slot)
        }
        Condition::Moves { source: node, slot } => {
            message!("{node} is moving slot {slot}", node, slot)
        }
        Condition::ClusterOk(node) => message!("{node} serves keys", node),
        Condition::ClusterFail(node) => message!("{node} refuses all keys", node),
        Condition::Settled => message!("all nodes agree"),
    }
}

/// How a tool is typed in its simplest form, such as `cut NODE <-> NODE` or `SET key value`.
pub fn syntax_of(tool: &Tool) -> String {
    let usage = match tool {
        Tool::Verb(name) => return Verb::named(name).map_or_else(|| name.clone(), syntax_of_verb),
        Tool::Command(words) => {
            command_usage(&words.iter().map(String::as_str).collect::<Vec<_>>())
        }
        Tool::Gesture(tool) => return format!("{}{}", tool.gesture, operands_of(tool.gesture)),
    };

    // The alternative to MIGRATE's key is the empty word, which only its options need.
    let arguments = without_options(usage.unwrap_or_default()).replace("key| ", "key ");
    let name = tool.to_string();
    let options = DECISIVE_OPTIONS.iter().find(|(command, _)| *command == name);
    let parts = [name.as_str(), &arguments, options.map_or("", |(_, options)| options)];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

/// The options without which a command can answer and yet not do its job.
const DECISIVE_OPTIONS: [(&str, &str); 2] =
    [("CLUSTER FAILOVER", "[FORCE|TAKEOVER]"), ("MIGRATE", "[REPLACE]")];

fn operands_of(gesture: Gesture) -> &'static str {
    match gesture {
        Gesture::MoveSlots => " FROM TO COUNT",
        Gesture::MoveKey => " SOURCE KEY",
        Gesture::HandOver => " SOURCE",
        Gesture::CutBetween | Gesture::Mend | Gesture::Introduce => " NODE NODE",
        Gesture::ClosePort | Gesture::OpenPort => " NODE client|bus",
        Gesture::Replicate => " NODE MASTER",
        Gesture::Place => " NODE MACHINE",
        Gesture::PowerOff | Gesture::PowerOn => " MACHINE",
        _ if gesture.is_button() => "",
        _ => " NODE",
    }
}

fn syntax_of_verb(verb: &Verb) -> String {
    let usage = verb.usage.split(", or:").next().unwrap_or_default();
    required(usage.trim_start_matches("$ ")).replace("->|<->", "<->").replace("PORT", "NODE")
}

/// A usage without its bracketed groups. Options can precede a required argument, as in ZADD.
fn without_options(usage: &str) -> String {
    let mut depth = 0_usize;
    let mut kept = String::new();
    for sign in usage.chars() {
        match sign {
            '[' => depth += 1,
            ']' => depth = depth.saturating_sub(1),
            _ if depth == 0 => kept.push(sign),
            _ => {}
        }
    }
    kept.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The part of a usage before its first option.
fn required(usage: &str) -> &str {
    usage.split('[').next().unwrap_or_default().trim_end()
}
