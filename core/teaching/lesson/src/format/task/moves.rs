//! Moves: what a learner does, by a click or as a line of `solution:`.

use std::fmt;

use hashslot_base::{SLOT_COUNT, Slot, TextError, nearest};
use hashslot_node::Service;
use hashslot_sim::step::{ClientName, Line, Port, Step, VERBS, Verb};
use serde::{Deserialize, Serialize};

use super::gesture::{Gesture, nearest_gesture, spellings, suggestion};
use crate::format::exercise::whole;
use crate::format::predict::read_counter;

/// The prompt of a command that goes to every running node.
pub(crate) const EVERY_NODE: &str = "all";

/// One use of a control.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Move {
    /// A gesture on the stage.
    Gesture(Play),
    /// Presses the button `label`, or sends the field `label` with `text`.
    Press { label: String, text: String },
    /// Selects the 0-based `option` of the choice `name`.
    Choose { name: String, option: usize },
    /// Sends a command, which has the prompt `all>`, to every running node.
    Broadcast(Step),
    /// A typed step.
    Step(Step),
    /// A line for the terminal, as it is typed.
    Typed(String),
    /// The steps or queries of a menu item that has no gesture. A lesson file cannot write this.
    Lines(Vec<Line>),
}

/// A move with its 1-based line number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields are described with the type")]
pub struct WrittenMove {
    pub line: usize,
    pub what: Move,
}

/// A gesture with its operands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Play {
    /// The kind of gesture.
    pub gesture: Gesture,
    /// The node that it acts on.
    pub node: Option<Port>,
    /// Its further operand.
    pub object: Object,
}

/// The operand of a gesture besides its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Object {
    /// There is none.
    None,
    /// A key, quoted as an argument.
    Key(String),
    /// The name of a machine.
    Machine(String),
    /// The master to replicate.
    Master(Port),
    /// The node's lowest `count` slots, which go to `target`.
    Slots { target: Port, count: u32 },
    /// The node's `count` slots from `first` on, which go to `target`.
    Range { target: Port, count: u32, first: Slot },
    /// The other end of a path.
    Peer(Port),
    /// One of the node's two ports.
    Service(Service),
}

impl Move {
    /// Parses a move. `stop` and `start` are gestures; any other text that is both a step and a
    /// gesture, such as `heal`, is a step.
    pub fn parse(text: &str) -> Result<Move, TextError> {
        let named = spellings().find_map(|(name, gesture)| Some((gesture, after(text, name)?)));
        if let Some((gesture @ (Gesture::Stop | Gesture::Start), rest)) = named
            && let Some(play) = Play::parse(gesture, rest)
        {
            return Ok(Move::Gesture(play));
        }

        let error = match read_counter("solution", text) {
            Ok(step) if is_broadcast(&step) => return Ok(Move::Broadcast(step)),
            Ok(step) => return Ok(Move::Step(step)),
            Err(error) => error,
        };
        let needs = |example: String| {
            whole(text, "this move cannot be read", format!("write it as in `{example}`"))
        };
        if let Some(rest) = after(text, "press") {
            let (label, text) = rest.split_once(['|', '｜']).unwrap_or((rest, ""));
            return Ok(Move::Press { label: label.trim().into(), text: text.trim().into() });
        }
        if let Some(rest) = after(text, "choose") {
            let chosen = rest.split_once(' ').and_then(|(name, number)| {
                let option = number.trim().parse::<usize>().ok()?.checked_sub(1)?;
                Some(Move::Choose { name: name.to_owned(), option })
            });
            return chosen.ok_or_else(|| needs("choose NAME 2".to_owned()));
        }
        let Some((gesture, rest)) = named else {
            let word = text.split_whitespace().next().unwrap_or_default();
            let is_verb = nearest(word, verb_names()).is_some() && nearest_gesture(text).is_none();
            let is_step = Line::has_prompt(text) || Verb::named(word).is_some() || is_verb;
            let unknown = whole(text, "this is neither a gesture nor a step", suggestion(text));
            return Err(if is_step { error } else { unknown });
        };
        let play = Play::parse(gesture, rest);
        play.map(Move::Gesture).ok_or_else(|| needs(format!("{gesture}{}", operands(gesture))))
    }

    /// The gesture of this move, if it is one.
    pub fn gesture(&self) -> Option<Gesture> {
        if let Move::Gesture(play) = self { Some(play.gesture) } else { None }
    }

    /// Whether `text` begins with the name of a gesture, `press` or `choose`.
    pub(crate) fn is_named_in(text: &str) -> bool {
        let mut names = spellings().map(|(name, _)| name).chain(["press", "choose"]);
        names.any(|name| after(text, name).is_some())
    }
}

fn verb_names() -> impl Iterator<Item = &'static str> {
    VERBS.iter().map(|verb| verb.name)
}

fn is_broadcast(step: &Step) -> bool {
    let Step::Command { client: ClientName::Named(name), .. } = step else { return false };
    name.as_str() == EVERY_NODE
}

/// The rest of `text` after the leading `words`, in any letter case.
fn after<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    let (head, rest) = text.split_at_checked(words.len())?;
    let is_whole = rest.chars().next().is_none_or(char::is_whitespace);
    (is_whole && head.eq_ignore_ascii_case(words)).then(|| rest.trim())
}

fn word_for(service: Service) -> &'static str {
    match service {
        Service::Client => "client",
        Service::Bus => "bus",
    }
}

/// An example of the operands of `gesture`.
fn operands(gesture: Gesture) -> &'static str {
    match gesture {
        Gesture::MoveSlots => " 7000 7001 5461",
        Gesture::Replicate | Gesture::CutBetween | Gesture::Mend | Gesture::Introduce => {
            " 7004 7001"
        }
        Gesture::ClosePort | Gesture::OpenPort => " 7001 bus",
        Gesture::Place => " 7003 m2",
        Gesture::PowerOff | Gesture::PowerOn => " m1",
        _ if gesture.is_button() => "",
        _ => " 7001",
    }
}

impl Play {
    /// A gesture that concerns no single node.
    pub fn on_cluster(gesture: Gesture) -> Play {
        Play { gesture, node: None, object: Object::None }
    }

    /// A gesture on the node at `port`.
    pub fn on_node(gesture: Gesture, port: u16, object: Object) -> Play {
        Play { gesture, node: Port::new(port), object }
    }

    fn parse(gesture: Gesture, operands: &str) -> Option<Play> {
        use Gesture::*;
        let words: Vec<&str> = operands.split_whitespace().collect();
        let object = match (gesture, &words[..]) {
            _ if gesture.is_button() => return words.is_empty().then(|| Play::on_cluster(gesture)),
            (PowerOff | PowerOn, &[name]) => {
                return Some(Play { gesture, node: None, object: Object::Machine(name.into()) });
            }
            (MoveSlots, [_, target, count, rest @ ..]) => {
                let count = count.parse().ok().filter(|count| (1..=SLOT_COUNT).contains(count))?;
                let (target, count) = (Port::parse(target)?, u32::from(count));
                match rest {
                    [] => Object::Slots { target, count },
                    ["from", first] => {
                        Object::Range { target, count, first: Slot::new(first.parse().ok()?)? }
                    }
                    _ => return None,
                }
            }
            (Replicate, [_, master]) => Object::Master(Port::parse(master)?),
            (CutBetween | Mend | Introduce, [_, peer]) => Object::Peer(Port::parse(peer)?),
            (ClosePort | OpenPort, [_, name]) => {
                let mut services = [Service::Client, Service::Bus].into_iter();
                Object::Service(services.find(|&it| word_for(it).eq_ignore_ascii_case(name))?)
            }
            (Place, &[_, name]) => Object::Machine(name.into()),
            (MoveKey, [node, _, ..]) => Object::Key(operands[node.len()..].trim().into()),
            (MoveSlots | Replicate | Place | CutBetween | Mend | Introduce, _)
            | (ClosePort | OpenPort, _) => return None,
            (_, [_]) => Object::None,
            _ => return None,
        };
        Some(Play { gesture, node: Some(Port::parse(words[0])?), object })
    }
}

impl fmt::Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Move::Gesture(Play { gesture, node, object }) => {
                write!(f, "{gesture}")?;
                node.iter().try_for_each(|node| write!(f, " {node}"))?;
                match object {
                    Object::None => Ok(()),
                    Object::Key(name) | Object::Machine(name) => write!(f, " {name}"),
                    Object::Master(other) | Object::Peer(other) => write!(f, " {other}"),
                    Object::Service(service) => write!(f, " {}", word_for(*service)),
                    Object::Slots { target, count } => write!(f, " {target} {count}"),
                    Object::Range { target, count, first } => {
                        write!(f, " {target} {count} from {first}")
                    }
                }
            }
            Move::Press { label, text } if text.is_empty() => write!(f, "press {label}"),
            Move::Press { label, text } => write!(f, "press {label} | {text}"),
            Move::Choose { name, option } => write!(f, "choose {name} {}", option + 1),
            Move::Broadcast(step) | Move::Step(step) => write!(f, "{step}"),
            Move::Typed(line) => f.write_str(line),
            Move::Lines(lines) => {
                f.write_str(&Vec::from_iter(lines.iter().map(Line::to_string)).join("; "))
            }
        }
    }
}
