//! A search result, written as a replayable lesson.

use hashslot_base::Span;
use hashslot_lab::view::is_news;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Setup, Trace, World};
use serde::{Deserialize, Serialize};

use super::Story;
use crate::export::lesson::{head, played};
use crate::{Act, Find, Quarry, link_to};

const COLUMNS: usize = 110;
/// The minimum number of events shown for a hazard.
const EVENTS_MIN: usize = 3;

/// A search result: a minimal run and its generated lesson.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Found {
    /// The property that the run exhibits.
    pub trouble: Quarry,
    /// The seed of the run.
    pub seed: u64,
    /// The number of steps that are faults.
    pub faults: usize,
    /// The steps of the run, as text.
    pub steps: Vec<String>,
    /// The generated lesson, in Markdown.
    pub lesson: String,
    /// The URL fragment that opens the lesson in the web app.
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

    /// Merges this result into `best`, which keeps the simplest one per property: fewest faults,
    /// then fewest steps.
    pub fn keep_best(self, best: &mut Vec<Found>) {
        let effort = |found: &Found| (found.faults, found.steps.len(), found.seed);
        match best.iter_mut().find(|known| known.trouble == self.trouble) {
            Some(known) if effort(&self) < effort(known) => *known = self,
            Some(_) => {}
            None => best.push(self),
        }
    }
}

/// Returns the steps of a run, with its pauses as `run` steps.
fn steps(find: &Find) -> Vec<Step> {
    let pause = |span: Span| (span > Span::ZERO).then_some(Step::Run(span));
    let act = |act: &Act| pause(act.pause).into_iter().chain([act.step.clone()]);
    find.acts.iter().flat_map(act).chain(pause(find.then)).collect()
}

/// Returns how many of the last events must be shown to include the hazard.
fn events_back_to(hazard: Quarry, setup: &Setup, steps: &[Step]) -> usize {
    let (mut world, mut trace) = (World::formed(setup.clone()), Trace::new(Level::Facts));
    for step in steps {
        world.apply(step, &mut trace);
    }
    let mut news = trace.from(0).rev().filter(|event| is_news(event));
    let later = news.position(|event| Quarry::of(&event.kind) == Some(hazard));
    EVENTS_MIN.max(1 + later.expect("the same steps give the same run"))
}

/// Wraps text at `COLUMNS` columns.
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
