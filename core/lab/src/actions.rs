//! The action log: a learner's state-changing requests, in order.
//!
//! A link must restore exactly the same lab: the lesson's position, the learner's branches and
//! their answers. A lab is deterministic, so its requests are its whole state. An action is a
//! state-changing request plus the displayed time at which it was made; replaying the actions on a
//! new lab reproduces the lab.

use hashslot_base::Span;
use hashslot_sim::step::{Line, Step};
use serde::{Deserialize, Serialize};

use crate::request::Ask;

/// A recorded state-changing request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Deed {
    /// This many consecutive `Continue` requests.
    #[serde(rename = "n")]
    Continue(u32),
    #[serde(rename = "c")]
    Choose(usize),
    #[serde(rename = "a")]
    ChooseAll(Vec<usize>),
    #[serde(rename = "w")]
    WhatIf(usize),
    /// An executed line, with the displayed time if that was in the past. Here `<id 7000>` is two
    /// literal arguments, as in links from the first release.
    #[serde(rename = "d")]
    Do(Option<Span>, String),
    /// An executed line in which `<id 7000>` stands for a node's id. It is stored unresolved, so
    /// that it stays correct if the lesson changes.
    #[serde(rename = "i")]
    DoWithIds(Option<Span>, String),
    /// The simulation ran beyond the present until the next milestone.
    #[serde(rename = "p")]
    PlayOn(Option<Span>),
    #[serde(rename = "b")]
    BackToLesson,
    #[serde(rename = "s")]
    Switch(usize),
    #[serde(rename = "x")]
    Drop(usize),
}

/// A log of actions, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Deeds(Vec<Deed>);

/// The maximum number of actions in a link. It is more than a user performs, and bounds the replay
/// time.
const DEEDS_MAX: usize = 5_000;

impl Deeds {
    /// Records `ask` if it changes state. `past` is the displayed time, or `None` at the present.
    pub fn note(&mut self, ask: &Ask, past: Option<Span>) {
        let deed = match ask {
            Ask::Continue => Deed::Continue(1),
            Ask::Choose { option } => Deed::Choose(*option),
            Ask::ChooseAll { options } => Deed::ChooseAll(options.clone()),
            Ask::WhatIf { option } => Deed::WhatIf(*option),
            Ask::Do { line } if matches!(Line::parse(line), Ok(Line::Ask(_))) => return,
            Ask::Do { line } if has_ids(line) => Deed::DoWithIds(past, line.clone()),
            Ask::Do { line } => Deed::Do(past, line.clone()),
            Ask::PlayOn => Deed::PlayOn(past),
            Ask::BackToLesson => Deed::BackToLesson,
            Ask::Switch { branch } => Deed::Switch(*branch),
            Ask::Drop { branch } => Deed::Drop(*branch),
            _ => return,
        };
        match (self.0.last_mut(), deed) {
            (Some(Deed::Continue(times)), Deed::Continue(_)) => *times += 1,
            (_, deed) => self.0.push(deed),
        }
    }

    /// Returns the requests that replay the log; `None` if there are too many.
    pub fn asks(&self) -> Option<Vec<Ask>> {
        let times = |deed: &Deed| match deed {
            Deed::Continue(times) => *times as usize,
            _ => 2,
        };
        let total = self.0.iter().map(times).try_fold(0_usize, usize::checked_add)?;
        (total <= 2 * DEEDS_MAX).then(|| self.0.iter().flat_map(asks_of).collect())
    }
}

fn has_ids(line: &str) -> bool {
    matches!(Line::parse(line), Ok(Line::Step(Step::Command { ids, .. })) if !ids.is_empty())
}

/// Converts a line recorded by the first release to the current syntax.
fn as_now(line: &str) -> String {
    match Line::parse_recorded(line) {
        Ok(read) if line.contains("<id") => read.to_string(),
        Ok(_) | Err(_) => line.to_owned(),
    }
}

fn asks_of(deed: &Deed) -> Vec<Ask> {
    let at =
        |past: &Option<Span>, ask: Ask| vec![Ask::Seek { elapsed: past.unwrap_or(Span::MAX) }, ask];
    match deed {
        Deed::Continue(times) => vec![Ask::Continue; *times as usize],
        Deed::Choose(option) => vec![Ask::Choose { option: *option }],
        Deed::ChooseAll(options) => vec![Ask::ChooseAll { options: options.clone() }],
        Deed::WhatIf(option) => vec![Ask::WhatIf { option: *option }],
        Deed::Do(past, line) => at(past, Ask::Do { line: as_now(line) }),
        Deed::DoWithIds(past, line) => at(past, Ask::Do { line: line.clone() }),
        Deed::PlayOn(past) => at(past, Ask::PlayOn),
        Deed::BackToLesson => vec![Ask::BackToLesson],
        Deed::Switch(branch) => vec![Ask::Switch { branch: *branch }],
        Deed::Drop(branch) => vec![Ask::Drop { branch: *branch }],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_asked_can_be_asked_again() {
        let mut deeds = Deeds::default();
        deeds.note(&Ask::Continue, None);
        deeds.note(&Ask::Show, None);
        deeds.note(&Ask::Do { line: "$ digest".to_owned() }, None);
        deeds.note(&Ask::Continue, None);
        let kill = Ask::Do { line: "$ kill 7001".to_owned() };
        deeds.note(&kill, Some(Span::from_secs(3)));
        assert_eq!(deeds.0.len(), 2);
        let seek = Ask::Seek { elapsed: Span::from_secs(3) };
        assert_eq!(deeds.asks(), Some(vec![Ask::Continue, Ask::Continue, seek, kill]));
        let text = serde_json::to_string(&deeds).unwrap();
        assert_eq!(serde_json::from_str::<Deeds>(&text).unwrap(), deeds);
    }

    #[test]
    fn the_id_of_a_node_is_one_only_in_links_that_know_it() {
        let line = "7000> CLUSTER FORGET <id 7001>".to_owned();
        let asked = |deeds: &Deeds| deeds.asks().unwrap().pop().unwrap();
        let mut deeds = Deeds::default();
        deeds.note(&Ask::Do { line: line.clone() }, None);
        assert_eq!(asked(&deeds), Ask::Do { line: line.clone() });
        let old: Deeds = serde_json::from_str(&format!(r#"[{{"d":[null,"{line}"]}}]"#)).unwrap();
        let two_words = "7000> CLUSTER FORGET \"<id\" 7001>".to_owned();
        assert_eq!(asked(&old), Ask::Do { line: two_words.clone() });
        deeds.note(&Ask::Do { line: two_words.clone() }, None);
        assert_eq!(asked(&deeds), Ask::Do { line: two_words });
    }

    #[test]
    fn more_than_a_person_does_is_refused() {
        let deeds: Deeds = serde_json::from_str(r#"[{"n":4000000000}]"#).unwrap();
        assert_eq!(deeds.asks(), None);
    }
}
