//! Retypes a solution in the other forms that mean the same. Each must earn all stars.

use hashslot_base::quote_arg;
use hashslot_node::spec_of;
use hashslot_sim::World;
use hashslot_sim::step::{ClientName, Port, Step};

use super::{Attack, lines_of, what_happened};
use crate::format::{Gesture, Move, Object, Play};
use crate::judge::StepOutcome;
use crate::player::Trial;
use crate::task::Operator;

/// Rewrites one step of a solution; `None` leaves it as it is.
type Form = fn(&Step, &World) -> Option<String>;

const AS_GESTURE: &str = "as a gesture";

/// The forms of a step, each with its description.
const FORMS: [(&str, Form); 5] = [
    ("without `$`", without_dollar),
    ("with a port for each id", with_ports),
    (AS_GESTURE, as_gesture),
    ("at the prompt `>`", at_default_prompt),
    ("through redis-cli", through_redis_cli),
];

impl Attack<'_, '_> {
    /// Tries each form of the solution, whose own trial is `own`.
    pub(super) fn try_forms(&mut self, own: &Trial) {
        let written = lines_of(self.exercise.solution);
        let world = self.player.session().world();
        let retype = |&(name, form): &(&'static str, Form)| {
            let moves = self.exercise.solution.iter().map(|written| &written.what);
            let line = |what: &Move| match what {
                Move::Step(step) => form(step, world).unwrap_or_else(|| what.to_string()),
                _ => what.to_string(),
            };
            (name, moves.map(line).collect::<Vec<_>>())
        };
        let mut forms: Vec<_> = FORMS.iter().map(retype).collect();

        // A task that hands a command over does not speak of gestures.
        if self.player.task().is_some_and(|it| it.tools.is_empty() && !it.commands.is_empty()) {
            forms.retain(|(name, _)| *name != AS_GESTURE);
        }

        // A challenge counts a gesture as one move, and announces that.
        let has_gesture = self.exercise.solution.iter().any(|it| !matches!(it.what, Move::Step(_)));
        if has_gesture && self.exercise.kind != "challenge" {
            let typed = own.steps.iter().map(|done| done.with_id_args.to_string());
            forms.push(("typed in place of its gestures", typed.collect()));
        }

        for (name, lines) in forms.into_iter().filter(|(_, lines)| *lines != written) {
            let trial = self.player.try_lines(&lines);
            if !trial.has_all_stars() && self.is_equivalent(&trial, own) {
                let message = format!("the solution does not get three stars {name}");
                self.warn(message, format!("{}:\n{}", what_happened(&trial), lines.join("\n")));
            }
        }
    }

    /// Whether a form was refused, or has got all the replies that the solution got. A form can
    /// also do something else: MULTI and WAIT belong to one connection, for example.
    fn is_equivalent(&self, trial: &Trial, own: &Trial) -> bool {
        let redirects = |trial: &Trial| trial.steps.iter().map(StepOutcome::redirects).sum::<u32>();
        let counts_redirects = self.player.counts_redirects();
        if counts_redirects && (trial.refusal.is_some() || redirects(trial) > redirects(own)) {
            return false;
        }

        let has_replies_of = |(done, wanted): (&StepOutcome, &StepOutcome)| {
            let got = done.exchanges();
            done.printed.len() >= wanted.printed.len()
                && wanted.exchanges().iter().all(|exchange| got.contains(exchange))
        };
        trial.steps.iter().zip(&own.steps).all(has_replies_of)
    }
}

fn without_dollar(step: &Step, _: &World) -> Option<String> {
    let text = step.to_string();
    match step {
        Step::Answer(answer) => Some(answer.clone()),
        _ => text.strip_prefix("$ ").map(str::to_owned),
    }
}

fn with_ports(step: &Step, _: &World) -> Option<String> {
    let replace =
        |text: String, port: Port| text.replace(&format!("<id {port}>"), &port.to_string());
    Some(step.ports().into_iter().fold(step.to_string(), replace))
}

/// The gesture whose only step is `step`.
fn as_gesture(step: &Step, world: &World) -> Option<String> {
    use Gesture::*;
    let ports = step.ports();
    let node = ports.first().copied();
    let key = step.sent_command().and_then(|args| Some(Object::Key(quote_arg(args.get(3)?))));
    let master = ports.last().copied().map(Object::Master);

    let plain = [Stop, Start, FailOver, CutOff].map(|gesture| (gesture, Some(Object::None)));
    let plays = plain.into_iter().chain([(MoveKey, key), (Replicate, master)]);
    let mut moves = plays.filter_map(|(gesture, object)| {
        Some(Move::Gesture(Play { gesture, node, object: object? }))
    });
    let has_step =
        |what: &Move| Operator::of(world).steps_of(what).is_ok_and(|steps| steps == [step.clone()]);
    moves.find(has_step).map(|what| what.to_string())
}

/// A command with a key finds its node by itself, if the nodes form a cluster.
fn at_default_prompt(step: &Step, world: &World) -> Option<String> {
    let Step::Command { client: ClientName::Node(port), args, .. } = step else { return None };
    let spec = spec_of(args).filter(|spec| spec.name != "migrate")?;
    spec.keys_of(args)
        .next()
        .filter(|_| world.node(*port).is_some_and(|it| !it.is_standalone()))?;
    Some(command_of(step))
}

fn through_redis_cli(step: &Step, world: &World) -> Option<String> {
    let Step::Command { client: ClientName::Node(port), args, ids } = step else { return None };
    let address = world.addr_of(*port)?;

    // Quotes keep a shell from reading `>`, `*` or braces.
    let word = |(index, arg): (usize, &bytes::Bytes)| {
        let text = String::from_utf8_lossy(arg);
        match text.contains('\'') {
            _ if ids.contains_key(&index) => text.into_owned(),
            true => quote_arg(arg),
            false => format!("'{text}'"),
        }
    };
    let words: Vec<String> = args.iter().enumerate().map(word).collect();
    Some(format!("redis-cli -h {} -p {} {}", address.ip, address.port, words.join(" ")))
}

/// A command without its prompt.
fn command_of(step: &Step) -> String {
    let text = step.to_string();
    text.split_once("> ").map_or(text.clone(), |(_, command)| command.to_owned())
}
