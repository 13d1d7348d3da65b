//! The requests layer: a gauge of the node's share of the workload, and the hot key.

use hashslot_message::message;
use hashslot_view::scene::NodeScene;

use super::{Row, Tone, verbatim};
use crate::units::percent;

/// The percentage of all requests at which a node is shown as overloaded.
const OVERLOADED_PERCENT: u64 = 40;

pub fn rows(scene: &NodeScene) -> Vec<Row> {
    let requests = &scene.requests;
    let Some(share) = (requests.answered * 100).checked_div(requests.total) else {
        return Vec::new();
    };
    let tone = if share >= OVERLOADED_PERCENT { Tone::Warn } else { Tone::Own };
    let parts = (requests.answered, requests.total);
    let gauge = Row::gauge(1, message!("requests"), percent(share), parts);
    let hot_key = (requests.hot_key.as_ref())
        .map(|key| Row::pair(4, message!("hot key"), verbatim(key)).or(message!("hot")));
    [gauge.or(message!("load")).toned(tone)].into_iter().chain(hot_key).collect()
}
