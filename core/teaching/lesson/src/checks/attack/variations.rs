//! Plays wrong ways that are close to a solution. None of them may win.

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::{Slot, quote_arg};
use hashslot_node::spec_of;
use hashslot_sim::step::{ClientName, Port, Step};

use super::{Attack, Effort, lines_of};
use crate::format::{Gesture, Move, Object, Play, WrittenMove, is_free_step};
use crate::player::Trial;

/// The number of other nodes that a quick test tries in the place of each named one.
const OTHER_NODES_MAX: usize = 3;

/// Something that a solution acts on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Operand {
    Node(Port),
    Id(Port),
    Key(Bytes),
    Slot(Slot),
    /// An argument that is a word in lowercase, such as a value or the name of a member.
    Word(String),
}

impl Attack<'_, '_> {
    /// Tries the variations of the solution, whose own trial is `own`.
    pub(super) fn try_variations(&mut self, own: &Trial) {
        self.try_swaps();
        self.try_early_reads(own);
    }

    /// Replaces each operand that the instruction names, everywhere in the solution.
    fn try_swaps(&mut self) {
        let moves: Vec<&Move> = self.exercise.solution.iter().map(|it| &it.what).collect();
        let operands: BTreeSet<Operand> = moves.iter().flat_map(|it| operands_of(it)).collect();
        let text = self.exercise.text.plain_text();

        // An author declares that an operand does not matter by listing a right way without it.
        let right_ways = self.exercise.ways.also.iter().chain(&self.exercise.ways.shortcuts);
        let matters = |operand: &&Operand| {
            let uses = |written: &WrittenMove| operands_of(&written.what).contains(*operand);
            is_named(&text, &operand.name())
                && right_ways.clone().all(|way| way.moves.iter().any(uses))
        };

        for named in operands.iter().filter(matters) {
            // A swap for another thing that the exercise is about is another exercise.
            let is_new =
                |other: &Operand| !operands.contains(other) && !is_named(&text, &other.name());
            let most = if self.effort == Effort::Quick { OTHER_NODES_MAX } else { usize::MAX };
            for other in self.others_than(named).into_iter().filter(is_new).take(most) {
                let lines: Vec<String> =
                    moves.iter().map(|what| swapped(what, named, &other).to_string()).collect();
                if self.player.try_lines(&lines).stars > 0 {
                    self.warn_of_swap(named, &lines);
                    break;
                }
            }
        }
    }

    fn others_than(&self, operand: &Operand) -> Vec<Operand> {
        let ports = self.player.session().world().servers().map(|(_, port, _)| port);
        match operand {
            Operand::Node(_) => ports.map(Operand::Node).collect(),
            Operand::Id(_) => ports.map(Operand::Id).collect(),
            Operand::Slot(slot) => {
                Vec::from_iter(Slot::new(u64::from(slot.number() ^ 1)).map(Operand::Slot))
            }
            Operand::Word(word) => vec![Operand::Word(format!("{word}x"))],
            // The other key is in the same slot, so that no redirect decides the trial.
            Operand::Key(key) => {
                let name = String::from_utf8_lossy(key);
                let other =
                    if name.contains('{') { format!("{name}:2") } else { format!("{{{name}}}:2") };
                vec![Operand::Key(other.into())]
            }
        }
    }

    fn warn_of_swap(&mut self, named: &Operand, lines: &[String]) {
        let (kind, name) = (self.exercise.kind, named.name());
        let own = lines_of(self.exercise.solution);
        let changed = lines.iter().find(|line| !own.contains(line)).unwrap_or(&lines[0]);
        let message = format!("this {kind} names {name}, but `{changed}` meets it too");

        let help = match self.exercise.solution {
            [WrittenMove { what: Move::Gesture(play), .. }] => {
                format!("write `tools: {} {name}`, or name {name} in `when:`", play.gesture)
            }
            _ => format!("name {name} in `when:`, or list this way under `also:`"),
        };
        self.warn(message, help);
    }

    /// Moves each read that proves the solution's work to its start, where it proves nothing.
    fn try_early_reads(&mut self, own: &Trial) {
        let moves = self.exercise.solution;
        let is_read = |what: &Move| match what {
            Move::Step(step) => step.sent_command().is_some() && is_free_step(step),
            _ => false,
        };
        let is_work = |what: &Move| !matches!(what, Move::Step(step) if is_free_step(step));
        let Some(first_work) = moves.iter().position(|it| is_work(&it.what)) else { return };

        for (index, written) in moves.iter().enumerate().skip(first_work) {
            let is_proof = || {
                let done = own.steps.iter().find(|it| Move::Step(it.step.clone()) == written.what);
                done.is_some_and(|done| self.player.is_wanted(done))
            };
            if !is_read(&written.what) || !is_proof() {
                continue;
            }

            let mut lines = lines_of(moves);
            lines[..=index].rotate_right(1);
            if self.player.try_lines(&lines).stars > 0 {
                let message = "this reply counts even if it is asked for before the other steps";
                let help =
                    "write `then:` for its `when:`, below the conditions that must come first";
                self.diagnostics.add_line(written.line, message, help);
            }
        }
    }
}

impl Operand {
    /// The operand as an instruction writes it.
    fn name(&self) -> String {
        match self {
            Operand::Node(port) | Operand::Id(port) => port.to_string(),
            Operand::Key(key) => String::from_utf8_lossy(key).into_owned(),
            Operand::Slot(slot) => slot.number().to_string(),
            Operand::Word(word) => word.clone(),
        }
    }
}

/// Whether `name` is a whole word of `text`, in any case: the story's Finn is the value `finn`.
fn is_named(text: &str, name: &str) -> bool {
    let is_edge = |sign: char| !sign.is_ascii_alphanumeric() && !"{}".contains(sign);
    let is_gap = |sign: char| sign.is_whitespace() || !sign.is_ascii() && !name.contains(sign);
    text.split(is_gap).any(|word| word.trim_matches(is_edge).eq_ignore_ascii_case(name))
}

fn operands_of(what: &Move) -> Vec<Operand> {
    let mut operands = Vec::new();
    visit(what, |operand| {
        operands.push(operand.clone());
        operand
    });
    operands
}

fn swapped(what: &Move, from: &Operand, to: &Operand) -> Move {
    visit(what, |operand| if operand == *from { to.clone() } else { operand })
}

/// Returns `what` with each of its operands replaced by the result of `replace`.
fn visit(what: &Move, mut replace: impl FnMut(Operand) -> Operand) -> Move {
    match what {
        Move::Step(step) if !step.only_waits() => Move::Step(visit_step(step, &mut replace)),
        Move::Gesture(play) if play.gesture != Gesture::Wait => {
            Move::Gesture(visit_play(play, &mut replace))
        }
        _ => what.clone(),
    }
}

fn visit_play(play: &Play, replace: &mut impl FnMut(Operand) -> Operand) -> Play {
    let mut play = play.clone();
    if let Some(node) = &mut play.node {
        *node = port_in(replace(Operand::Node(*node)), *node);
    }
    match &mut play.object {
        Object::Master(node)
        | Object::Peer(node)
        | Object::Slots { target: node, .. }
        | Object::Range { target: node, .. } => {
            *node = port_in(replace(Operand::Node(*node)), *node)
        }
        Object::Key(key) => {
            if let Operand::Key(other) = replace(Operand::Key(key.clone().into()))
                && other != key.as_bytes()
            {
                *key = quote_arg(&other);
            }
        }
        Object::None | Object::Machine(_) | Object::Service(_) => {}
    }
    play
}

fn visit_step(step: &Step, replace: &mut impl FnMut(Operand) -> Operand) -> Step {
    let Step::Command { client, args, ids } = step else { return visit_text(step, replace) };
    let (mut client, mut args, mut ids) = (client.clone(), args.clone(), ids.clone());

    if let ClientName::Node(node) = &mut client {
        *node = port_in(replace(Operand::Node(*node)), *node);
    }
    for (&index, node) in &mut ids {
        *node = port_in(replace(Operand::Id(*node)), *node);
        args[index] = format!("<id {node}>").into();
    }

    let spec = spec_of(&args);
    let keys: Vec<Bytes> = spec.into_iter().flat_map(|it| it.keys_of(&args)).cloned().collect();
    let has_slots = spec.is_some_and(|spec| spec.name.starts_with("cluster|"))
        && spec.is_some_and(|spec| spec.name != "cluster|meet");
    for arg in args.iter_mut().skip(1) {
        let slot = str::from_utf8(arg).ok().and_then(|text| Slot::new(text.parse().ok()?));
        let operand = match slot.filter(|_| has_slots) {
            Some(slot) => Operand::Slot(slot),
            None if !arg.is_empty() && keys.contains(arg) => Operand::Key(arg.clone()),
            // A single letter is a filler, and any instruction has the word "a".
            None if arg.len() > 1 && arg.iter().all(u8::is_ascii_lowercase) => {
                Operand::Word(String::from_utf8_lossy(arg).into_owned())
            }
            None => continue,
        };
        *arg = match replace(operand) {
            Operand::Key(key) => key,
            other => other.name().into(),
        };
    }
    Step::Command { client, args, ids }
}

/// Replaces the nodes of a verb, or the ids in a call of redis-cli. Steps have no setter for
/// these, so they are replaced in the step's text.
fn visit_text(step: &Step, replace: &mut impl FnMut(Operand) -> Operand) -> Step {
    let has_ids = matches!(step, Step::RedisCli(_) | Step::Answer(_));
    let mut text = step.to_string();
    for node in BTreeSet::from_iter(step.ports()) {
        let id = format!("<id {node}>");
        text = if !has_ids {
            let other = port_in(replace(Operand::Node(node)), node).to_string();
            let word = |word| if Port::parse(word) == Some(node) { &*other } else { word };
            text.split(' ').map(word).collect::<Vec<_>>().join(" ")
        } else if text.contains(&id) {
            text.replace(&id, &format!("<id {}>", port_in(replace(Operand::Id(node)), node)))
        } else {
            text
        };
    }
    Step::parse(&text).unwrap_or_else(|_| step.clone())
}

fn port_in(operand: Operand, otherwise: Port) -> Port {
    match operand {
        Operand::Node(port) | Operand::Id(port) => port,
        Operand::Key(_) | Operand::Slot(_) | Operand::Word(_) => otherwise,
    }
}
