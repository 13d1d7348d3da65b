//! The progress that the page stores in the browser.

use hashslot_core::lesson::RunnerRequest;
use serde_json::json;

use super::page::Page;
use super::twin::Twin;
use crate::wait::TIMEOUT;

impl Page {
    /// Waits until the stored progress is at the point where the lesson waits for `step`, and
    /// returns it. `lesson` is the lesson's key or a prefix of it.
    pub async fn progress_at(&self, lesson: &str, step: &str) -> String {
        let read = format!(
            "return Object.entries(localStorage).find(([key]) => key.includes({}))?.[1];",
            json!(format!("/ lesson {lesson}"))
        );
        self.settle().await;
        let poll = async {
            loop {
                let stored = self.wait_for_value(&read).await;
                let stored = stored.as_str().expect("the storage holds text");
                let (_, link) = stored.split_once(' ').expect("a state, and a link");
                if let RunnerRequest::Perform { action, .. } = Twin::of_text(link).next_action()
                    && action.to_string().contains(step)
                {
                    return stored.to_owned();
                }
            }
        };
        let stored = tokio::time::timeout(TIMEOUT, poll).await;
        stored.unwrap_or_else(|_| panic!("the place before {step} is not stored"))
    }
}
