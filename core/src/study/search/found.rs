//! A find, as a lesson that plays again.

use serde::{Deserialize, Serialize};

use super::Story;
use crate::explore::{Act, Find, Quarry};
use crate::study::export::lesson::{head, played};
use crate::study::link_to;
use crate::view::is_news;
use crate::words::Span;
use crate::world::step::Step;
use crate::world::{Level, Setup, Trace, World};

const COLUMNS: usize = 110;
/// At least so many events are shown with a hazard.
const EVENTS_MIN: usize = 3;

/// What was found, for people and for programs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Found {
    pub trouble: Quarry,
    pub seed: u64,
    /// How many of the steps are faults.
    pub faults: usize,
    pub steps: Vec<String>,
    pub lesson: String,
    /// What opens the lesson, behind the `#` of the page's address.
    pub fragment: String,
}

impl Found {
    pub(super) fn of(setup: &Setup, find: &Find) -> Result<Found, String> {
        let story = Story::of(find.quarry);
        let steps = steps(find);
        let proof = match find.quarry {
            Quarry::Invariant => "$ invariants".to_owned(),
            Quarry::Condition(condition) => format!("$ run until {condition}\n$ events last 5"),
            hazard => format!("$ events last {}", events_back_to(hazard, setup, &steps)),
        };
        let steps: Vec<String> = steps.iter().map(Step::to_string).collect();
        let block = match steps.is_empty() {
            true => String::new(),
            false => format!("```lab\n{}\n```\n\n", steps.join("\n")),
        };
        let lesson = played(&format!(
            "{}hashslot found this run.\n\n{block}Now it has happened.\n\n\
             ```lab\n{proof}\n```\n\n## Why?\n\n{}\n",
            head(story, setup),
            filled(story.reason)
        ))?;
        let fragment = link_to(&format!("{}.md", find.quarry), &lesson)?;
        Ok(Found {
            trouble: find.quarry,
            seed: setup.seed,
            faults: find.faults(),
            steps,
            lesson,
            fragment,
        })
    }

    /// Adds a find to those with which the same is easiest to follow: one for each trouble.
    pub fn keep_best(self, best: &mut Vec<Found>) {
        let effort = |found: &Found| (found.faults, found.steps.len(), found.seed);
        match best.iter_mut().find(|known| known.trouble == self.trouble) {
            Some(known) if effort(&self) < effort(known) => *known = self,
            Some(_) => {}
            None => best.push(self),
        }
    }
}

/// The steps and the pauses between them.
fn steps(find: &Find) -> Vec<Step> {
    let pause = |span: Span| (span > Span::ZERO).then_some(Step::Run(span));
    let act = |act: &Act| pause(act.pause).into_iter().chain([act.step.clone()]);
    find.acts.iter().flat_map(act).chain(pause(find.then)).collect()
}

/// How many of the last events one must read to see the hazard.
fn events_back_to(hazard: Quarry, setup: &Setup, steps: &[Step]) -> usize {
    let (mut world, mut trace) = (World::formed(setup.clone()), Trace::new(Level::Facts));
    for step in steps {
        world.apply(step, &mut trace);
    }
    let mut news = trace.from(0).rev().filter(|event| is_news(event));
    let later = news.position(|event| Quarry::of(&event.kind) == Some(hazard));
    EVENTS_MIN.max(1 + later.expect("the same steps give the same run"))
}

/// A text in lines of a width that is read well.
fn filled(text: &str) -> String {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("there is a first line");
        match line.len() {
            0 => line.push_str(word),
            len if len + 1 + word.len() <= COLUMNS => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.join("\n")
}
