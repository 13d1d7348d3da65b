//! The page of a real cluster, for `hashslot watch` and `hashslot replay --open`.
//!
//! The CLI polls the nodes and keeps the history; this page asks it for a moment and draws it. It
//! has no lab. Any other URL fragment replaces the page with the simulator, under a banner, so that
//! real and simulated nodes are never on the screen together.

mod client;
mod copy;
mod events;
mod header;
mod page;
mod replay;
mod stage;
mod timeline;
mod why;

pub use copy::{banner, open_copy};
pub use page::RealPage;

/// Formats Unix milliseconds as the local time of day: `14:02:31`.
fn time_of_day(time_ms: u64) -> String {
    let date = js_sys::Date::new(&(time_ms as f64).into());
    format!("{:02}:{:02}:{:02}", date.get_hours(), date.get_minutes(), date.get_seconds())
}
