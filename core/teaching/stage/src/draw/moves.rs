//! Draws atomic slot migrations as broad arrows from the source to the target.

use hashslot_message::message;
use hashslot_view::scene::{AtomicMove, MigrationPhase};

use super::shapes::{decorative, group, path, pill};
use crate::geometry::Route;
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::units::slots_name;
use crate::{Layout, Markup, Sources};

/// The maximum number of migrations drawn as arrows. Others appear only as rows on node cards.
const ARROWS_MAX: usize = 2;

pub fn routed<'a>(sources: &Sources<'a>, layout: &Layout) -> Vec<(&'a AtomicMove, Route)> {
    let route = |migration: &'a AtomicMove| {
        let (source, target) =
            layout.spots.get(&migration.source).zip(layout.spots.get(&migration.target))?;
        let route = routes::below(layout, *source, *target);
        Some((migration, route.unwrap_or_else(|| routes::between(layout, *source, *target))))
    };
    sources.scene.moves.iter().filter_map(route).take(ARROWS_MAX).collect()
}

/// Returns the arrows and their labels separately.
pub fn draw(
    sources: &Sources,
    moves: &[(&AtomicMove, Route)],
    labels: &mut Labels,
) -> (Markup, Markup) {
    let (mut arrows, mut pills) = (Vec::new(), Vec::new());
    for (migration, route) in moves {
        let slots = slots_name(&migration.slots);
        let (label, class) = match migration.phase {
            MigrationPhase::Starting => {
                (message!("{slots} will move", slots), "tone-accent pending")
            }
            MigrationPhase::Copying => {
                (message!("{slots}: copying all keys", slots), "tone-accent")
            }
            MigrationPhase::Handover => {
                (message!("{slots}: all keys at once", slots), "tone-accent solid")
            }
            MigrationPhase::Done => {
                (message!("{slots}: the move is done", slots), "tone-good solid")
            }
            MigrationPhase::Failed => {
                (message!("{slots}: the move failed", slots), "tone-bad pending")
            }
            MigrationPhase::Cancelled => {
                (message!("{slots}: cancelled", slots), "tone-plain pending")
            }
        };
        let line = path(&["line"], route.shortened(10.0).path());
        arrows.push(group(&["move", class]).child(line).child(path(&["tip"], route.head(15.0))));
        let placed = labels.pill(&sources.render(&label), route);
        pills.extend(placed.map(|placed| group(&["move", class]).child(pill(&placed))));
    }
    (decorative(arrows), decorative(pills))
}
