//! Polls a served cluster, which advances on its own.
//!
//! A poll is sent only when no request is pending and the tab is visible, so a slow server or a
//! hidden tab causes no needless load. Nothing is polled while a past state is shown.

use gloo::timers::callback::Interval;
use gloo::utils::document;
use hashslot_core::base::Span;
use hashslot_core::view::Traffic;
use yew::prelude::*;

use crate::lab::{Ask, Served, Shown, Watched};
use crate::lab_client::Asker;
use crate::model::{FarEnd, Model};
use crate::worlds::{World, Worlds};

/// The polling interval, in ms.
const LOOK_EVERY_MS: u32 = 100;

/// The status of the served cluster if its live state is shown; otherwise `None`.
pub fn present(shown: &Shown) -> Option<&Served> {
    let live = shown.live.as_ref().filter(|live| live.view == Watched::Live);
    live.map(|live| &live.served)
}

/// The view settings to restore after a reconnection.
#[derive(Clone, Debug, Default, PartialEq)]
struct Post {
    seen_by: Option<u16>,
    traffic: Traffic,
    /// The past time that was shown; `None` if the view was live.
    past: Option<Span>,
}

impl Post {
    fn of(shown: &Shown) -> Post {
        Post {
            seen_by: shown.stage.seen_by,
            traffic: shown.traffic,
            past: present(shown).is_none().then_some(shown.elapsed),
        }
    }

    /// The requests that restore this view, starting from the live state.
    fn asks(&self) -> Vec<Ask> {
        let see = self.seen_by.map(|by| Ask::See { by: Some(by) });
        let traffic = (self.traffic != Traffic::default())
            .then_some(Ask::ShowTraffic { traffic: self.traffic });
        let past = self.past.map(|elapsed| Ask::Seek { elapsed });
        [see, traffic, past].into_iter().flatten().collect()
    }
}

/// Hook: attaches to the served cluster on every (re)connection, and then polls it.
#[hook]
pub fn use_watching(model: &UseReducerHandle<Model>, asker: &Asker, worlds: &Worlds) {
    let is_shown = worlds.shown == World::Served;
    use_effect_with((is_shown, asker.clone()), move |(is_shown, asker)| {
        if *is_shown {
            asker.connect();
        }
    });
    let is_here = model.far_end == FarEnd::Here;
    let post = model.shown.as_ref().map(|shown| Post::of(shown)).unwrap_or_default();
    use_effect_with((is_here, asker.clone()), move |(is_here, asker)| {
        if *is_here {
            asker.play(Ask::Version);
            asker.play(Ask::Watch);
            post.asks().into_iter().for_each(|ask| asker.play(ask));
        }
    });
    let goes_on = model.shown.as_ref().is_some_and(|shown| present(shown).is_some());
    let is_looking = is_shown && is_here && goes_on;
    use_effect_with((is_looking, asker.clone()), move |(is_looking, asker)| {
        let asker = asker.clone();
        let look = move || {
            if !document().hidden() && !asker.is_waiting() {
                asker.watch();
            }
        };
        let interval = is_looking.then(|| Interval::new(LOOK_EVERY_MS, look));
        move || drop(interval)
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_was_away_finds_the_same_eyes_and_the_same_past_again() {
        assert_eq!(Post::default().asks(), []);
        let past = Some(Span::from_secs(3));
        let post = Post { seen_by: Some(7000), traffic: Traffic::All, past };
        let asks = post.asks();
        assert_eq!(asks[0], Ask::See { by: Some(7000) });
        assert_eq!(asks[2], Ask::Seek { elapsed: Span::from_secs(3) });
    }
}
