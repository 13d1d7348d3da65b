//! The arrows for the redirects that real clients of a served cluster have just received.

use hashslot_view::scene::{Message, MessageKind, Party};

use crate::lab::polling::live_status;
use crate::lab::{Redirected, ViewState};

/// The time for which a redirect is shown, in microseconds of real time.
const REDIRECT_SHOWN: u64 = 1_500_000;

/// Adds a recent redirect from each node that sends none of `messages`, if the view is live.
pub fn add_recent(messages: &mut Vec<Message>, shown: &ViewState, redirects: &[Redirected]) {
    let Some(served) = live_status(shown) else { return };
    let age_max = REDIRECT_SHOWN * u64::from(served.speed_percent) / 100;
    let is_fresh = |redirect: &&Redirected| {
        shown.elapsed.micros().saturating_sub(redirect.elapsed.micros()) < age_max
    };
    for redirect in redirects.iter().filter(is_fresh) {
        let Some(card) = &redirect.card else { continue };
        let Some(port) = redirect.by.as_ref().and_then(|by| by.parse().ok()) else { continue };
        let from = Party::Node(port);
        if messages.iter().all(|known| known.from != from) {
            let ends = (from, Party::Client(card.clone()));
            let label = hashslot_message::Message::verbatim(&redirect.text);
            // Keyed by the node: a stream of redirects would otherwise keep restarting the arrow.
            messages.push(Message::new(usize::from(port), ends, MessageKind::Redirect, label));
        }
    }
}
