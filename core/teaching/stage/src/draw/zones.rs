//! The frames around the nodes of each machine or zone.

use std::collections::BTreeMap;

use hashslot_message::message;
use hashslot_view::ProcessStatus;
use hashslot_view::scene::Location;

use super::shapes::{decorative, group, rect, text};
use crate::geometry::{Point, Rect};
use crate::layout::labels::Labels;
use crate::layout::zones::TITLE_HEIGHT;
use crate::markup::{Attribute, Markup};
use crate::{FailureDomain, Font, Layout, Sources};

pub fn frames(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Markup {
    let (locations, measure) = (&sources.scene.locations, sources.measure);
    let empty = |(name, area): &(String, Rect)| (FailureDomain::Machine(name.clone()), *area);
    let mut areas: BTreeMap<FailureDomain, Rect> = layout.vacancies.iter().map(empty).collect();
    for location in locations {
        if let Some((domain, area)) = FailureDomain::of(location).zip(layout.area(location.port)) {
            areas.entry(domain).and_modify(|all| *all = all.union(area)).or_insert(area);
        }
    }
    let margin = (layout.gutter / 2.0 - 2.0).clamp(2.0, 12.0);
    let size = layout.metrics.font - 1.0;
    let frame = |(domain, area): (&FailureDomain, &Rect)| {
        let area =
            Rect { top: area.top - TITLE_HEIGHT, bottom: layout.floor, ..*area }.grown(margin);
        // Skip the frame if it would overlap a node of another machine or zone, as can happen when
        // the columns wrap.
        let is_foreign =
            |location: &&Location| FailureDomain::of(location).as_ref() != Some(domain);
        let foreign = locations.iter().filter(is_foreign);
        if foreign.filter_map(|location| layout.area(location.port)).any(|card| card.overlaps(area))
        {
            return None;
        }
        let (id, title) = match domain {
            FailureDomain::Machine(name) => {
                (format!("machine {name}"), message!("machine {name}", name))
            }
            FailureDomain::Zone(name) => (format!("zone {name}"), message!("zone {name}", name)),
        };
        let title =
            measure.fit(Font::Bold, &sources.render(&title), size, area.width() - 2.0 * margin);
        let at = Point::new(area.left + margin + 2.0, area.top + (TITLE_HEIGHT + margin) / 2.0);
        let width = measure.width(Font::Bold, &title, size);
        labels.reserve(Rect::at(at.x, at.y - size, width, 2.0 * size));
        let own = locations.iter().filter(|location| !is_foreign(location));
        let states: Vec<_> =
            own.filter_map(|location| sources.truth_of(sources.node(location.port)?)).collect();
        let is_dead =
            !states.is_empty() && states.iter().all(|&state| state == ProcessStatus::Gone);
        let alarmed = if sources.alarmed.contains(domain) { "alarmed" } else { "" };
        let frame = group(&["zone", alarmed, if is_dead { "dead" } else { "" }])
            .with(Attribute::DataZone, id)
            .child(rect("fence", area, 14.0_f64.min(margin * 2.0)))
            .child(text(&title, Font::Bold, size, at, "left"));
        Some(frame)
    };
    decorative(areas.iter().filter_map(frame))
}
