//! The requests layer: a gauge of the node's share of the workload, and the hot key.

use hashslot_core::view::scene::NodeScene;

use crate::components::stage::rows::{Row, Tone};

/// The share of all requests from which a node counts as overloaded.
const OVERLOADED_PERCENT: u64 = 40;

pub fn rows(scene: &NodeScene) -> Vec<Row> {
    let requests = &scene.requests;
    let Some(percent) = (requests.answered * 100).checked_div(requests.total) else {
        return Vec::new();
    };
    let tone = if percent >= OVERLOADED_PERCENT { Tone::Warn } else { Tone::Own };
    let parts = (requests.answered, requests.total);
    let gauge = Row::gauge(1, "requests", format!("{percent} %"), parts).or("load").toned(tone);
    let hot_key = requests.hot_key.as_ref().map(|key| Row::pair(4, "hot key", key).or("hot"));
    [gauge].into_iter().chain(hot_key).collect()
}
