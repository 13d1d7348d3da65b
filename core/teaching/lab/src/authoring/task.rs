//! Generates a `level-task` block from recorded steps.
//!
//! The steps are played in a probe: a task that offers everything and never ends. Steps that a
//! gesture would run become that gesture, other commands are typed, and the rest get a button.

use hashslot_lesson::checks::samples::TASK;
use hashslot_lesson::format::{Lesson, Measure, Move};
use hashslot_lesson::task::Offer;
use hashslot_lesson::{Observation, Player, RunnerRequest};
use hashslot_sim::redis_cli::{Mode, Subcommand};
use hashslot_sim::step::{ClientName, Line, Step};

use super::goal::Answer;
use super::place::Place;
use super::{Edit, NO_STEPS, fenced, keyed, runs};

const KIND: &str = "level-task";
const TOOLS: &str = "tools: add master, add replica, balance, move slots, stop, start, fail over, \
    replicate, remove, cut link, cut off, heal, move key, hand over, place, power off, power on";
const NO_TASK: &str = "This is not a task yet: nothing that a level can check has changed. For \
                       example, stop a node, add a replica, or end with a command.";
const NO_PLACE: &str = "This task does not fit here. In a workshop, every task needs \
                        `tools: terminal`, and an incident has no tasks.";

/// The measures that may become a condition, the most significant first, with their names.
const MEASURES: [(Measure, &str); 10] = [
    (Measure::Failovers, "failovers"),
    (Measure::StoppedMasters, "stopped masters"),
    (Measure::StoppedNodes, "stopped nodes"),
    (Measure::Masters, "masters"),
    (Measure::MastersWithoutSlots, "masters without slots"),
    (Measure::MastersWithoutReplica, "masters without replica"),
    (Measure::Replicas, "replicas"),
    (Measure::CutLinks, "cut links"),
    (Measure::OpenSlots, "open slots"),
    (Measure::Machines, "machines"),
];

type Values = [u64; MEASURES.len()];

pub fn of_recording(place: &Place, lines: &[Line]) -> Result<Edit, String> {
    // A level waits by itself after each move.
    let step = |line: &Line| match line {
        Line::Step(step) if !step.only_waits() => Some(at_prompt(step).unwrap_or(step.clone())),
        _ => None,
    };
    let steps: Vec<Step> = lines.iter().filter_map(step).collect();
    steps.first().ok_or(NO_STEPS)?;
    let mut player = probe(place, &steps)?;
    let values = |player: &Player| MEASURES.map(|(measure, _)| player.measure(measure));
    let start = values(&player);
    let (mut before_last, mut moves, mut rest, mut answer) = (start, Vec::new(), &steps[..], None);
    while !rest.is_empty() {
        let (what, count) = first_move(&player, rest);
        before_last = values(&player);
        let printed = player.play_move(&what).map_err(|why| format!("{what}: {why}."))?;
        answer = Answer::of(&rest[0], &printed, player.session().world())
            .filter(|_| matches!(what, Move::Step(_)));
        moves.push(what);
        rest = &rest[count..];
    }
    // The change of the last move keeps the task open until then.
    let mut changes = Vec::from_iter([start, before_last].map(|old| change(old, values(&player))));
    changes.dedup();
    let mut rows = vec![TASK.to_owned()];
    rows.extend(controls(&moves));
    rows.extend(changes.into_iter().flatten().chain(answer.map(|answer| answer.condition())));
    rows.extend(moves.iter().map(|what| keyed("solution", what)));

    let block = fenced(KIND, &rows);
    let level = ending_with(place, &block).ok_or(NO_TASK)?;
    let tested = Player::test(level.into());
    let mistakes = tested.lesson().mistakes_among(tested.findings(), false);
    if mistakes.iter().any(|mistake| mistake.line > place.before.lines().count()) {
        return Err(NO_TASK.to_owned());
    }
    Ok(place.insert(&block, Some(&rows[0])))
}

/// Parses the text before `place`, followed by `block`.
fn ending_with(place: &Place, block: &str) -> Option<Lesson> {
    Lesson::parse("", &Place { before: place.before, after: "" }.insert(block, None).text).ok()
}

/// Returns a player that has solved the tasks before `place`, and may now run `steps`.
fn probe(place: &Place, steps: &[Step]) -> Result<Player, String> {
    runs::lesson_before(place.before)?;
    let head = ["Probe.", TOOLS, "when: nodes = 0", "when: nodes = 1", "solution: heal"];
    let rows = head.map(str::to_owned).into_iter().chain(steps.iter().map(button));
    let level = ending_with(place, &fenced(KIND, rows)).ok_or(NO_PLACE)?;
    let last = level.blocks.len() - 1;
    let mut player = Player::try_new(level.into()).ok_or(runs::NO_CLUSTER)?;
    while player.block() < last {
        let block = player.block();
        let goes_on = match player.next() {
            RunnerRequest::Task { .. } => player.solve_task().is_ok() && player.block() > block,
            RunnerRequest::Quiz { .. } => player.answer(Observation::ChosenAll(vec![0])).is_ok(),
            _ => player.answer(Observation::Seen).is_ok(),
        };
        if !goes_on {
            let line = player.lesson().blocks[block].line();
            return Err(format!("First correct the block in line {line}."));
        }
    }
    Ok(player)
}

/// Returns the move with which `steps` begin, and the number of its steps.
fn first_move(player: &Player, steps: &[Step]) -> (Move, usize) {
    let matching = |Offer { what, steps: mut own, .. }| {
        own.retain(|step| !step.only_waits());
        let is_gesture = matches!(what, Move::Gesture(_)) && !own.is_empty();
        let is_start = steps.get(..own.len())?.iter().zip(&own).all(is_alike);
        (is_gesture && is_start).then_some((what, own.len()))
    };
    let longest = player.offers().into_iter().filter_map(matching).max_by_key(|(_, count)| *count);
    longest.unwrap_or_else(|| {
        let drag = player.move_of(&steps[..1]).filter(|what| matches!(what, Move::Gesture(_)));
        (drag.unwrap_or_else(|| Move::Step(steps[0].clone())), 1)
    })
}

/// Whether two steps differ at most in the member through which a node joins.
fn is_alike((one, other): (&Step, &Step)) -> bool {
    let joining = |step: &Step| {
        let Step::RedisCli(call) = step else { return None };
        let options = call.options().ok()?;
        let Mode::Cluster(Subcommand::AddNode { new, .. }) = options.mode else { return None };
        Some((new, options.cluster, step.ports()))
    };
    one == other || joining(one).is_some_and(|own| Some(own) == joining(other))
}

/// Rewrites `redis-cli -p PORT COMMAND`, which a node's menu sends, as `PORT> COMMAND`.
fn at_prompt(step: &Step) -> Option<Step> {
    let text = step.to_string();
    let (port, command) = text.strip_prefix("$ redis-cli -p ")?.split_once(' ')?;
    let is_plain = !command.starts_with('-') && !command.contains(" | ");
    Step::parse(&format!("{port}> {command}")).ok().filter(|_| is_plain)
}

/// The `when:` line for the most significant measure that has changed.
fn change(old: Values, new: Values) -> Option<String> {
    let index = (0..MEASURES.len()).find(|&index| old[index] != new[index])?;
    let operator = match new[index] {
        0 => "=",
        value if value > old[index] => ">=",
        _ => "<=",
    };
    Some(format!("when: {} {operator} {}", MEASURES[index].1, new[index]))
}

/// The lines that offer `moves` to the learner.
fn controls(moves: &[Move]) -> Vec<String> {
    let (mut tools, mut rows) = (Vec::new(), Vec::new());
    for what in moves {
        let (list, entry) = match what {
            Move::Gesture(play) => (&mut tools, play.gesture.to_string()),
            Move::Step(step) => (&mut rows, command(step).unwrap_or_else(|| button(step))),
            _ => {
                continue;
            }
        };
        if !list.contains(&entry) {
            list.push(entry);
        }
    }
    let tools = (!tools.is_empty()).then(|| keyed("tools", tools.join(", ")));
    tools.into_iter().chain(rows).collect()
}

/// The `command:` line for `step`; `None` if it is not typed at one of the learner's prompts, or
/// if an argument would be read as a list of alternatives.
fn command(step: &Step) -> Option<String> {
    let text = Some(step.to_string()).filter(|text| !text.contains(" ("))?;
    match step {
        Step::Command { client: ClientName::Cli, .. } => Some(keyed("command", text)),
        Step::Command { client: ClientName::Node(_), .. } => {
            Some(keyed("command", text.split_once("> ")?.1))
        }
        _ => None,
    }
}

fn button(step: &Step) -> String {
    let text = step.to_string();
    let text = text.trim_start_matches("$ ");
    format!("button: {text}\n  {text}")
}
