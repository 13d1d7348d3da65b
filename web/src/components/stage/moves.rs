//! Draws atomic slot migrations as broad arrows from the source to the target.

use hashslot_core::view::scene::{AtomicMove, MigrationPhase};
use yew::prelude::*;

use super::geometry::Route;
use super::labels::Labels;
use super::layers::{Sources, slots_name};
use super::layout::Layout;
use super::routes;

/// Further migrations are only in the rows of their cards.
const ARROWS_MAX: usize = 2;

pub fn routed<'a>(sources: &Sources<'a>, layout: &Layout) -> Vec<(&'a AtomicMove, Route)> {
    let route = |found: &'a AtomicMove| {
        let (source, target) =
            layout.spots.get(&found.source).zip(layout.spots.get(&found.target))?;
        let route = routes::below(layout, *source, *target);
        Some((found, route.unwrap_or_else(|| routes::between(layout, *source, *target))))
    };
    sources.scene.moves.iter().filter_map(route).take(ARROWS_MAX).collect()
}

/// Returns the arrows and their labels separately.
pub fn draw(moves: &[(&AtomicMove, Route)], labels: &mut Labels) -> (Html, Html) {
    let (mut arrows, mut pills) = (Vec::new(), Vec::new());
    for (found, route) in moves {
        let slots = slots_name(&found.slots);
        let (words, class) = match found.phase {
            MigrationPhase::Starting => (format!("{slots} will move"), "tone-accent pending"),
            MigrationPhase::Copying => (format!("{slots}: copying all keys"), "tone-accent"),
            MigrationPhase::Handover => (format!("{slots}: all keys at once"), "tone-accent solid"),
            MigrationPhase::Done => (format!("{slots}: the move is done"), "tone-good solid"),
            MigrationPhase::Failed => (format!("{slots}: the move failed"), "tone-bad pending"),
            MigrationPhase::Cancelled => (format!("{slots}: cancelled"), "tone-plain pending"),
        };
        arrows.push(html! {
            <g class={classes!("move", class)}>
                <path class="line" d={route.shortened(10.0).path()} />
                <path class="tip" d={route.head(15.0)} />
            </g>
        });
        let pill = labels.pill(&words, route);
        pills.extend(
            pill.map(|pill| html! { <g class={classes!("move", class)}>{ pill.draw() }</g> }),
        );
    }
    (
        html! { <g aria-hidden="true">{ for arrows }</g> },
        html! { <g aria-hidden="true">{ for pills }</g> },
    )
}
