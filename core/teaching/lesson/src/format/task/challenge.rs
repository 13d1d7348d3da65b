//! The `level-challenge` block: a task with a cluster of its own, a day, and three stars.

use std::borrow::Cow;

use hashslot_base::{SimDuration, Slot, TextError};
use hashslot_sim::Setup;
use hashslot_sim::step::Step;
use hashslot_view::Layers;
use serde::{Deserialize, Serialize};

use super::{TaskCondition, WrittenMove};
use crate::format::predict::read_counter;
use crate::format::{FrontMatter, Markdown, Stage, setup_of};

/// The fields that make a task a challenge.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Challenge {
    /// The initial nodes, if they differ from the lesson's.
    pub cluster: Option<Stage>,
    /// The layers of the stage, if they differ from the lesson's.
    pub layers: Option<Layers>,
    /// The steps before the first move.
    pub setup: Vec<HiddenStep>,
    /// The time that passes after each move, if the learner *operates* an open shop. Otherwise
    /// they *prepare* the day, and the cluster comes to rest after each move.
    pub pace: Option<SimDuration>,
    /// The maximum number of moves.
    pub limit: u32,
    /// The steps that follow the move with this number.
    pub after: Vec<(u32, HiddenStep)>,
    /// The steps after the last move.
    pub day: Vec<HiddenStep>,
    /// The questions whose answers become part of the day's steps.
    pub choices: Vec<Decision>,
    /// The stars. Without the first, there is none.
    pub stars: Vec<Star>,
    /// Whether each star also needs the one before it.
    #[serde(default)]
    pub has_ordered_stars: bool,
    /// Whether the result also shows the day without moves, and with the first option of each
    /// choice. The author makes that the day of Redis with its usual settings.
    #[serde(default)]
    pub is_beside_redis: bool,
    /// Whether the result offers the settings of the day as a redis.conf.
    #[serde(default)]
    pub exports_settings: bool,
    /// Further solutions.
    pub also: Vec<Way>,
    /// Tempting ways that miss a star.
    pub wrong: Vec<Way>,
    /// The places of the fault, of which each try has the next. They make the challenge a *call*.
    #[serde(default)]
    pub victims: Vec<Victim>,
}

/// One place of a call's fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Victim {
    /// The 1-based line number.
    pub line: usize,
    /// The values of `<victim>`, `<victim 2>` and so on in the hidden steps.
    pub values: Vec<String>,
    /// Its solution. That of the first victim is the solution of the task.
    pub moves: Vec<WrittenMove>,
}

/// A star of a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Star {
    /// The star's description.
    pub text: Markdown,
    /// The conditions, which must all hold at the end.
    pub wanted: Vec<TaskCondition>,
}

/// A way to play a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Way {
    /// The 1-based line number.
    pub line: usize,
    /// The author's name for it.
    pub name: String,
    /// Its moves.
    pub moves: Vec<WrittenMove>,
}

/// A `choice:` of a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Decision {
    /// The name of its variable, without the angle brackets.
    pub name: String,
    /// The question.
    pub question: Markdown,
    /// The options; the first is the default.
    pub options: Vec<DecisionOption>,
}

/// An option of a `choice:`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DecisionOption {
    /// The option's label.
    pub label: Markdown,
    /// The value of the choice's variable.
    pub text: String,
}

/// The template of a step that the challenge runs by itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HiddenStep {
    /// The 1-based line number.
    pub line: usize,
    /// The step, with variables for choices and roles.
    pub text: String,
}

/// The node or machine that a variable such as `<master of SLOT>` stands for.
#[derive(Clone, Copy)]
pub(crate) enum SlotRole {
    Master,
    Replica,
    /// The machine of the master.
    Machine,
}

const ROLES: [(&str, SlotRole); 3] = [
    ("<master of ", SlotRole::Master),
    ("<replica of ", SlotRole::Replica),
    ("<machine of ", SlotRole::Machine),
];

impl Challenge {
    /// The number of stars.
    pub const STARS: usize = 3;

    /// Whether this is a call: the picture shows only what the learner has asked the nodes.
    pub fn is_call(&self) -> bool {
        !self.victims.is_empty()
    }

    /// The challenge of the try with this 0-based number, whose victim is in the hidden steps.
    pub(crate) fn in_round(&self, round: usize) -> Cow<'_, Challenge> {
        let Some(index) = round.checked_rem(self.victims.len()) else { return Cow::Borrowed(self) };
        let mut filled = self.clone();

        let after = filled.after.iter_mut().map(|(_, step)| step);
        for step in filled.setup.iter_mut().chain(after).chain(&mut filled.day) {
            for (number, value) in (1..).zip(&self.victims[index].values) {
                step.text = step.text.replace(&Victim::variable(number), value);
            }
        }
        Cow::Owned(filled)
    }

    /// The cluster that the challenge begins with. Its seed is added to the lesson's, so that a
    /// test with other seeds varies it too.
    pub(crate) fn setup_in(&self, front: &FrontMatter) -> Setup {
        let Some(own) = &self.cluster else { return setup_of(front) };
        let cluster = Stage { seed: own.seed.wrapping_add(front.cluster.seed), ..own.clone() };
        setup_of(&FrontMatter { cluster, ..front.clone() })
    }

    /// Fills in the `chosen` options and the nodes of roles. `None` if that leaves the line empty,
    /// or if no node has a role.
    pub(crate) fn step_of(
        &self,
        hidden: &HiddenStep,
        chosen: &[usize],
        mut name_of: impl FnMut(SlotRole, Slot) -> Option<String>,
    ) -> Result<Option<Step>, TextError> {
        let mut text = hidden.text.clone();
        for (choice, &option) in self.choices.iter().zip(chosen) {
            text = text.replace(&choice.variable(), &choice.options[option].text);
        }
        for (opening, role) in ROLES {
            while let Some((before, rest)) = text.split_once(opening)
                && let Some((slot, rest)) = rest.split_once('>')
                && let Some(slot) = slot.parse().ok().and_then(Slot::new)
            {
                let Some(node) = name_of(role, slot) else { return Ok(None) };
                text = format!("{before}{node}{rest}");
            }
        }
        let text = text.trim();
        (!text.is_empty()).then(|| read_counter("day", text)).transpose()
    }
}

impl Decision {
    pub(super) fn variable(&self) -> String {
        format!("<{}>", self.name)
    }
}

impl Victim {
    /// The variable for the value with this 1-based number.
    pub(super) fn variable(number: usize) -> String {
        if number == 1 { "<victim>".to_owned() } else { format!("<victim {number}>") }
    }
}
