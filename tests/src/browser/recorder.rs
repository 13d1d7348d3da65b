//! Records the PFAIL and FAIL marks that the stage shows, with their times.
//!
//! The recorder samples once per animation frame after any DOM change, so it misses nothing that a
//! user could have seen. A native `Twin` then verifies the samples.

use std::collections::BTreeSet;

use serde_json::Value;

use super::page::Page;

/// A failure mark on the stage: the marked node's port, the observer's port, and the flag.
pub type Mark = (u16, u16, String);

/// The failure marks shown at one time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StageFrame {
    /// Microseconds since the cluster was formed.
    pub elapsed: u64,
    pub marks: BTreeSet<Mark>,
}

const START: &str = "
    window.pictures = new Map();
    const look = () => {
        window.isLookDue = false;
        const track = document.querySelector('#track');
        const stage = document.querySelector('#stage');
        if (!track || !stage) return;
        const marks = [...stage.querySelectorAll('.node')].flatMap((node) =>
            ['pfail', 'fail'].flatMap((flag) => node.dataset[flag].split(' ').filter(Boolean)
                .map((by) => [Number(node.dataset.port), Number(by), flag])));
        const picture = { elapsed: Number(track.getAttribute('aria-valuenow')), marks };
        window.pictures.set(JSON.stringify(picture), picture);
    };
    new MutationObserver(() => {
        if (window.isLookDue) return;
        window.isLookDue = true;
        requestAnimationFrame(look);
    }).observe(document.body, { subtree: true, childList: true, attributes: true });
    look();
    return true;";

impl Page {
    /// Starts recording the stage.
    pub(super) async fn record(&self) {
        self.evaluate(START).await;
    }

    /// The distinct frames recorded so far.
    pub(super) async fn recorded_frames(&self) -> Vec<StageFrame> {
        let seen = self.evaluate("return [...window.pictures.values()];").await;
        let pictures: BTreeSet<StageFrame> =
            seen.as_array().into_iter().flatten().map(read).collect();
        pictures.into_iter().collect()
    }
}

fn read(picture: &Value) -> StageFrame {
    let port = |value: &Value| value.as_u64().and_then(|port| u16::try_from(port).ok());
    let mark =
        |mark: &Value| Some((port(&mark[0])?, port(&mark[1])?, mark[2].as_str()?.to_owned()));
    let elapsed = picture["elapsed"].as_u64().expect("the timeline says where it is");
    let marks = picture["marks"].as_array().expect("a list");
    let marks = marks.iter().map(|it| mark(it).expect("a mark says of whom and by whom")).collect();
    StageFrame { elapsed, marks }
}
