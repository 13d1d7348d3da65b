//! Parser for the keys that a `level-challenge` block has beyond those of a task.

use hashslot_base::{SimDuration, TextError, narrowed};
use hashslot_sim::step::{Name, Port};
use hashslot_view::Layer;

use super::read::condition;
use super::{
    Challenge, Decision, DecisionOption, HiddenStep, Move, SlotRole, Star, Victim, WrittenMove,
};
use crate::format::blocks::SourceLine;
use crate::format::diagnostic::Diagnostics;
use crate::format::exercise::whole;
use crate::format::front_matter::{STAGE_KEYS, read_stage, split_list};
use crate::format::settings::{self, Keys};
use crate::format::{Markdown, Stage, normalize};

pub const KEY_NAMES: [&str; 15] = [
    "cluster", "layers", "setup", "pace", "limit", "after", "day", "choice", "star", "stars",
    "beside", "also", "wrong", "victim", "export",
];
pub(super) const LIMIT_DEFAULT: u32 = 20;
const LIMIT_MAX: u32 = 99;
const PACE_MAX: SimDuration = SimDuration::from_secs(60);
/// The maximum number of combinations of options. Each is parsed when the lesson is read.
const COMBINATIONS_MAX: usize = 256;

impl Challenge {
    pub(super) fn read_value(
        &mut self,
        key: &str,
        row: SourceLine,
        value: &str,
    ) -> Result<(), TextError> {
        match key {
            "cluster" => self.cluster = Some(parse_stage(value)?),
            "layers" => {
                let layer = |name: &String| {
                    let help = format!("write some of: {}", Layer::ALL.map(Layer::name).join(", "));
                    Layer::named(name)
                        .ok_or_else(|| whole(value, format!("there is no layer `{name}`"), help))
                };
                self.layers = Some(split_list(value).iter().map(layer).collect::<Result<_, _>>()?);
            }
            "pace" => {
                let is_valid = |pace: &SimDuration| *pace > SimDuration::ZERO && *pace <= PACE_MAX;
                let wrong = || whole(value, "this is not a pace", "write up to 60s, as in `2s`");
                self.pace = Some(narrowed(value).parse().ok().filter(is_valid).ok_or_else(wrong)?);
            }
            "limit" => self.limit = move_number(value)?,
            "after" => {
                let (number, step) = halves(value, "after: 4 | kill 7001")?;
                self.after.push((move_number(number)?, hidden(row, step)));
            }
            "choice" => {
                let (name, question) = halves(value, "choice: NAME | QUESTION")?;
                if Name::parse(name).is_none() || self.choices.iter().any(|old| old.name == name) {
                    let help = "write one word that no other choice has";
                    return Err(whole(name, "this cannot be the name of a choice", help));
                }
                let (name, question) = (name.to_owned(), Markdown::parse(question));
                self.choices.push(Decision { name, question, options: Vec::new() });
            }
            "victim" => {
                let (line, values) = (row.number, split_list(value));
                self.victims.push(Victim { line, values, moves: Vec::new() });
            }
            "star" => self.stars.push(Star { text: Markdown::parse(value), wanted: Vec::new() }),
            "stars" if value.eq_ignore_ascii_case("in order") => self.has_ordered_stars = true,
            "stars" => {
                let help = "write `stars: in order`, or `star: TEXT` for one star";
                return Err(whole(value, "this is no rule for the stars", help));
            }
            "beside" if value.eq_ignore_ascii_case("redis") => self.is_beside_redis = true,
            "beside" => {
                let help = "write `beside: redis`";
                return Err(whole(value, "a day can only be compared with Redis", help));
            }
            "export" if value.eq_ignore_ascii_case("redis.conf") => self.exports_settings = true,
            "export" => {
                let help = "write `export: redis.conf`";
                return Err(whole(value, "a challenge can only export its settings", help));
            }
            _ => return self.read_item(key, row, value),
        }
        Ok(())
    }

    /// Reads an indented line below `key`. It is dropped if the key's own line had an error.
    pub(super) fn read_item(
        &mut self,
        key: &str,
        row: SourceLine,
        text: &str,
    ) -> Result<(), TextError> {
        match key {
            "setup" => self.setup.push(hidden(row, text)),
            "day" => self.day.push(hidden(row, text)),
            "after" => {
                let next = self.after.last().map(|&(number, _)| (number, hidden(row, text)));
                self.after.extend(next);
            }
            "choice" => {
                let (label, text) = halves(text, "LABEL | TEXT")?;
                if let Some(choice) = self.choices.last_mut() {
                    let label = Markdown::parse(label);
                    choice.options.push(DecisionOption { label, text: text.to_owned() });
                }
            }
            "star" => {
                if let Some(star) = self.stars.last_mut() {
                    star.wanted.push(condition(row, text)?);
                }
            }
            "victim" => {
                let what = Move::parse(text)?;
                if let Some(victim) = self.victims.last_mut() {
                    victim.moves.push(WrittenMove { line: row.number, what });
                }
            }
            _ => return Err(whole(text, format!("`{key}:` has only one line"), "join the lines")),
        }
        Ok(())
    }

    /// Checks that the challenge on `line` is complete.
    pub(super) fn check(&self, line: usize, diagnostics: &mut Diagnostics) {
        let is_unused =
            |choice: &Decision| !self.day.iter().any(|step| step.text.contains(&choice.variable()));
        let is_empty = |star: &Star| star.wanted.is_empty() || star.text.nodes.is_empty();
        let counts = || self.choices.iter().map(|choice| choice.options.len());
        let combinations = counts().fold(1, usize::saturating_mul);
        let faults = [
            (
                self.stars.len() != Challenge::STARS,
                "needs three stars",
                "write `star: TEXT` three times, with the goal first",
            ),
            (
                self.stars.iter().any(is_empty),
                "has a star without a text or condition",
                "write `star: TEXT`, and below it, indented, a condition such as `lost = 0`",
            ),
            (
                self.wrong.is_empty(),
                "has no wrong way",
                "write `wrong: NAME`, and below it, indented, the moves of a tempting mistake",
            ),
            (
                self.pace.is_none() && self.day.is_empty(),
                "has no day",
                "write its steps after `day:`, or let time pass after each move with `pace: 2s`",
            ),
            (
                counts().any(|count| count < 2),
                "has a choice with fewer than two options",
                "write each below it, indented, as `LABEL | TEXT`",
            ),
            (
                self.choices.iter().any(is_unused),
                "has a choice that changes nothing",
                "write its name in a step of `day:`, as `<NAME>`",
            ),
            (
                self.is_beside_redis && self.pace.is_some(),
                "has no day that Redis could play by itself",
                "remove `beside:` or `pace:`",
            ),
            (
                self.is_call() && (self.pace.is_some() || self.is_beside_redis),
                "is a call, which has neither a pace nor a day on Redis",
                "remove `pace:` and `beside:`",
            ),
            (combinations > COMBINATIONS_MAX, "has too many options", "remove a choice"),
        ];
        for (_, what, help) in faults.into_iter().filter(|(is_fault, ..)| *is_fault) {
            diagnostics.add_line(line, format!("this challenge {what}"), help);
        }

        self.check_victims(diagnostics);
        for round in 0..self.victims.len().max(1) {
            self.in_round(round).check_steps(combinations, diagnostics);
        }
    }

    fn check_victims(&self, diagnostics: &mut Diagnostics) {
        let is_used = |number: usize| {
            let mut steps = self.setup.iter().chain(&self.day);
            steps.any(|step| step.text.contains(&Victim::variable(number)))
        };

        for (index, victim) in self.victims.iter().enumerate() {
            let count = victim.values.len();
            let (what, help) = if count == 0 || count != self.victims[0].values.len() {
                ("has the wrong number of values", "give each victim as many, as in `victim: 7003`")
            } else if !(1..=count).all(is_used) {
                ("changes nothing", "write `<victim>`, `<victim 2>` and so on in `setup:`")
            } else if index == 0 && !victim.moves.is_empty() {
                ("is the first, and has the challenge's solution", "write it after `solution:`")
            } else if index > 0 && victim.moves.is_empty() {
                ("has no solution", "write its moves below it, indented")
            } else {
                continue;
            };
            diagnostics.add_line(victim.line, format!("this victim {what}"), help);
        }
    }

    /// Parses the hidden steps, with each of the `combinations` of options.
    fn check_steps(&self, combinations: usize, diagnostics: &mut Diagnostics) {
        let early = self.setup.iter().chain(self.after.iter().map(|(_, step)| step));
        let early = early.map(|step| (step, self.error_in(step, &[])));
        let day = self.day.iter().map(|step| {
            let has_choice = self.choices.iter().any(|one| step.text.contains(&one.variable()));
            let mut numbers = 0..combinations.min(if has_choice { COMBINATIONS_MAX } else { 1 });
            (step, numbers.find_map(|number| self.error_in(step, &self.combination(number))))
        });
        for (step, error) in early.chain(day) {
            if let Some(error) = error {
                diagnostics.add_line(step.line, error.message, error.help);
            }
        }
    }

    /// The options of the combination with this number.
    fn combination(&self, mut number: usize) -> Vec<usize> {
        let digit = |choice: &Decision| {
            let option = number % choice.options.len();
            number /= choice.options.len();
            option
        };
        self.choices.iter().map(digit).collect()
    }

    fn error_in(&self, step: &HiddenStep, chosen: &[usize]) -> Option<TextError> {
        let mut distinct = (1..=Port::MAX).rev().map(|port| port.to_string());
        let sample = |role, _| match role {
            SlotRole::Machine => Some("m1".to_owned()),
            SlotRole::Master | SlotRole::Replica => distinct.next(),
        };
        self.step_of(step, chosen, sample).err()
    }
}

/// Parses the value of `cluster:`, as in the front matter.
pub(super) fn parse_stage(value: &str) -> Result<Stage, TextError> {
    const EXAMPLE: &str = "cluster: { masters: 3, replicas: 1 }";
    const KEYS: Keys = &[("cluster", EXAMPLE)];
    let text = normalize::front_matter(&[&format!("cluster: {value}")]).concat();
    let mut diagnostics = Diagnostics::new("", &text);
    let stage = settings::read(&text, KEYS).and_then(|mut settings| {
        let cluster = settings.settings("cluster", STAGE_KEYS)?;
        cluster.map_or(Ok(None), |cluster| read_stage(cluster, &mut diagnostics))
    });
    match (stage, diagnostics.finish().pop()) {
        (Err(wrong), _) => Err(whole(value, wrong.error.message, wrong.error.help)),
        (_, Some(wrong)) => Err(whole(value, wrong.message, wrong.help)),
        (Ok(stage), None) => {
            stage.ok_or_else(|| whole(value, "this names no nodes", format!("write `{EXAMPLE}`")))
        }
    }
}

fn hidden(row: SourceLine, text: &str) -> HiddenStep {
    HiddenStep { line: row.number, text: text.to_owned() }
}

fn halves<'a>(text: &'a str, form: &str) -> Result<(&'a str, &'a str), TextError> {
    let halves = text.split_once(['|', '｜']).map(|(left, right)| (left.trim(), right.trim()));
    halves.ok_or_else(|| whole(text, "a `|` is missing", format!("write `{form}`")))
}

fn move_number(text: &str) -> Result<u32, TextError> {
    let number = narrowed(text).parse().ok().filter(|number| (1..=LIMIT_MAX).contains(number));
    let help = format!("write a number from 1 to {LIMIT_MAX}");
    number.ok_or_else(|| whole(text, format!("`{text}` is not a number of moves"), help))
}
