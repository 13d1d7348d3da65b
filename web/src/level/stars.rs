//! The stars of the levels: their signs, and the user's best of each level.

use yew::prelude::*;

use crate::course::Entry;
use crate::locale::t;
use crate::model::Model;
use crate::storage;

/// The stars of a level.
pub const STARS: u8 = 3;

pub fn sign(is_earned: bool) -> &'static str {
    if is_earned { "\u{2605}" } else { "\u{2606}" }
}

/// Renders three stars, of which `count` are filled.
pub fn row(count: u8) -> Html {
    let star = |at| html! { <i class={(at < count).then_some("earned")}>{ sign(at < count) }</i> };
    html! {
        <span class="star-row" role="img" aria-label={label(&[count])}>
            { for (0..STARS).map(star) }
        </span>
    }
}

/// Renders the sum of the stars of all levels.
pub fn total(levels: &[u8]) -> Html {
    html! {
        <span class="star-total" role="img" aria-label={label(levels)}>
            <i>{ sign(true) }</i>{ sum(levels) }
        </span>
    }
}

/// The sum of the stars of these levels, in words.
pub fn label(levels: &[u8]) -> String {
    t!("{stars} of {total} stars", stars = sum(levels), total = levels.len() * usize::from(STARS))
}

fn sum(levels: &[u8]) -> usize {
    levels.iter().copied().map(usize::from).sum()
}

/// The best stars of each level. Those `earned` in the `open` one may not be stored yet.
pub fn of_levels<'a>(
    levels: impl Iterator<Item = &'a Entry>,
    open: &str,
    earned: Option<u8>,
) -> Vec<u8> {
    let now = |level: &Entry| earned.filter(|_| level.key == open).unwrap_or(0);
    levels.map(|level| storage::stars(&level.key).max(now(level)).min(STARS)).collect()
}

/// The best stars in the open level, once the stage has shown them, if it is the user's own work.
pub fn earned(model: &Model) -> Option<u8> {
    let level = model.shown.as_ref()?.level.as_ref().filter(|level| !level.is_day)?;
    let is_own = model.arrival.is_own() && model.mode.is_learning();
    level.challenge.as_ref().map(|state| state.best).filter(|&best| is_own && best > 0)
}

/// Hook: stores the best stars of the open level. Starting the level again keeps them.
#[hook]
pub fn use_best(model: &Model) {
    use_effect_with(model.key.clone().zip(earned(model)), |earned| {
        if let Some((level, count)) = earned {
            storage::save_stars(level, *count);
        }
    });
}
