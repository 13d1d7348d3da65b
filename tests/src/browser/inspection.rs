//! Inspects every picture of a lesson on a manual clock: `clock.js` and `inspect.js` in the page,
//! and the comparison of what they saw with the lesson's run.

use serde_json::Value;

use super::page::Page;
use super::twin::Twin;

const CLOCK: &str = include_str!("clock.js");
const INSPECT: &str = include_str!("inspect.js");

/// A script that installs the manual clock and the inspection.
pub(super) fn install() -> String {
    format!("{CLOCK}\n{INSPECT}\nreturn true;")
}

/// A script that inspects some pictures; it gives the findings once the lesson is over.
pub(super) const PLAY: &str = "return inspection.play(25);";

/// What is wrong with the pictures of a built-in lesson, given the result of [`PLAY`].
pub(super) fn faults(lesson: &str, seen: &Value) -> Vec<String> {
    let list = |name: &str| seen[name].as_array().expect("the script gives two lists").iter();
    let mut faults: Vec<String> =
        list("faults").filter_map(|it| it.as_str().map(str::to_owned)).collect();
    let done = Twin::of_lesson(lesson).play().lesson.done.clone();
    let revealed: Vec<(usize, u64)> = list("revealed")
        .map(|pair| (pair[0].as_u64().unwrap_or(0) as usize, pair[1].as_u64().unwrap_or(0)))
        .collect();
    assert_eq!(revealed.last().map(|it| it.0), Some(done.len()), "{lesson} shows all its steps");
    for (outputs, stage_micros) in revealed {
        let last = outputs.checked_sub(1).map(|index| &done[index]);
        let early = last.filter(|step| step.elapsed.micros() > stage_micros);
        faults.extend(
            early.map(|step| format!("`{}` is printed before the stage shows it", step.step)),
        );
    }
    faults.into_iter().map(|fault| format!("{lesson}: {fault}")).collect()
}

impl Page {
    /// Stops the playback's clock, once the lesson waits for the learner.
    pub async fn use_manual_clock(&self) {
        self.find("#primary").await;
        self.find("#stage .node").await;
        self.evaluate(&install()).await;
    }

    /// Waits until the page waits only for the manual clock or the learner.
    pub async fn settle(&self) {
        self.evaluate("return manualClock.settle();").await;
    }

    /// Shows the next event of the playback.
    pub async fn tick(&self) {
        self.evaluate("return manualClock.tick();").await;
    }

    /// Plays the built-in lesson that is open, event by event; what is wrong with its pictures.
    pub async fn inspect_lesson(&self, lesson: &str) -> Vec<String> {
        self.use_manual_clock().await;
        loop {
            let seen = self.evaluate(PLAY).await;
            if !seen.is_null() {
                return faults(lesson, &seen);
            }
        }
    }
}
