//! Checks every rendered state of a lesson on a manual clock: `clock.js` and `inspect.js` run in
//! the page, and their results are compared with the lesson's run.

use serde_json::Value;

use super::page::Page;
use super::twin::Twin;

const CLOCK: &str = include_str!("clock.js");
const INSPECT: &str = include_str!("inspect.js");

/// JavaScript that installs the manual clock and the inspection.
pub(super) fn install() -> String {
    format!("{CLOCK}\n{INSPECT}\nreturn true;")
}

/// JavaScript that inspects the next rendered states. Returns the findings once the lesson is over,
/// and null before.
pub(super) const PLAY: &str = "return inspection.play(25);";

/// The rendering problems of a built-in lesson, given the result of [`PLAY`].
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
    /// Switches playback to a manual clock once the lesson is ready for input.
    pub async fn use_manual_clock(&self) {
        self.find("#primary").await;
        self.find("#stage .node").await;
        self.evaluate(&install()).await;
    }

    /// Waits until the page is idle, waiting only for the manual clock or for input.
    pub async fn settle(&self) {
        self.evaluate("return manualClock.settle();").await;
    }

    /// Advances playback to the next event.
    pub async fn tick(&self) {
        self.evaluate("return manualClock.tick();").await;
    }

    /// Plays the open built-in lesson event by event and returns the rendering problems found.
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
