//! The bar of 16,384 slots, the funnels that join it to the masters, and the pins of keys.

use hashslot_core::base::{Layer, Slot};
use hashslot_core::view::scene::{KeyFocus, MessageKind, MigrationPhase};
use hashslot_core::view::{ProcessStatus, SlotArc, owner_in};
use yew::prelude::*;

use super::columns::hue_class;
use super::geometry::{Point, Rect, px};
use super::labels::{Labels, rect, text};
use super::layers::{Sources, slots_name};
use super::layout::Layout;
use super::text::Font;

/// The minimum width of a slot range, in pixels, so that a single slot is visible.
const RANGE_WIDTH_MIN: f64 = 4.0;
const FUNNELS_MAX: usize = 24;
const PINS_MAX: usize = 3;

pub fn bar(sources: &Sources, layout: &Layout, labels: &Labels) -> Html {
    let ring = &sources.stage.ring;
    if sources.offers.is_some_and(|offers| offers.hides_slots) {
        let (size, centre) = (layout.metrics.font - 0.5, layout.bar.centre());
        let words = "who owns which slots?";
        let width = Font::Bold.width(words, size);
        let is_clear = !labels.is_crossed(Rect::around(centre, width, size), None);
        return html! {
            <g class="hidden-slots" aria-hidden="true">
                { rect("run", layout.bar, 5.0) }
                if is_clear { { text(words, Font::Bold, size, centre, "middle") } }
            </g>
        };
    }
    let has_funnels = layout.is_one_band && !layout.has_zones && ring.len() <= FUNNELS_MAX;
    let width = |arc: &&SlotArc| arc.slots.last.number() - arc.slots.first.number();
    let mut arcs: Vec<&SlotArc> = ring.iter().collect();
    // Narrow ranges are drawn last, on top of their neighbours.
    arcs.sort_by_key(|arc| std::cmp::Reverse(width(arc)));
    let runs = arcs.into_iter().map(|arc| slot_range(sources, layout, labels, arc, has_funnels));
    let dot = |slot: &Slot| {
        let hue = owner_in(ring, *slot).and_then(|owner| layout.hue(owner));
        let (x, y) = (px(layout.slot_x(slot.number().into())), px(layout.bar.top - 10.0));
        html! { <circle class={classes!("dot", hue_class(hue))} cx={x} cy={y} r="4.5" /> }
    };
    let dots = sources.offers.iter().flat_map(|offers| &offers.key_slots).map(dot);
    html! { <g class="slots" aria-hidden="true">{ for runs }{ for dots }</g> }
}

fn slot_range(
    sources: &Sources,
    layout: &Layout,
    labels: &Labels,
    arc: &SlotArc,
    has_funnel: bool,
) -> Html {
    let (first, last) = (arc.slots.first.number(), arc.slots.last.number());
    let (left, right) = (layout.slot_x(first.into()), layout.slot_x(u32::from(last) + 1));
    let area = Rect::around(
        Rect { left, right, ..layout.bar }.centre(),
        (right - left - 2.0).max(RANGE_WIDTH_MIN),
        layout.bar.height(),
    );
    let owner = arc.owner.and_then(|owner| sources.node(owner));
    let is_down = owner.is_some_and(|node| sources.truth_of(node) == Some(ProcessStatus::Gone));
    let (class, state) = match owner {
        None => (Some("unowned"), ": no owner"),
        Some(_) if is_down => (Some("unowned"), ": owner is down"),
        Some(_) => (None, ""),
    };
    let (range, size) = (format!("{first}\u{2013}{last}"), layout.metrics.font - 0.5);
    let wordings = [format!("slots {range}{state}"), format!("{range}{state}"), range];
    let fitting = || {
        let widths = wordings.iter().map(|words| (words, Font::Bold.width(words, size) + 8.0));
        widths.filter(|&(_, width)| width <= area.width())
    };
    let clear = fitting().find_map(|(words, width)| {
        let mut places = [0.0, -0.2, 0.2, -0.4, 0.4, -0.7, 0.7, -1.0, 1.0]
            .into_iter()
            .map(|shift| area.centre().plus(shift * (area.width() - width) / 2.0, 0.0));
        let place =
            places.find(|&place| !labels.is_crossed(Rect::around(place, width, size), None));
        Some((words, place?))
    });
    // A label that an arrow would cross is left out, unless it warns.
    let label =
        clear.or_else(|| class.and(fitting().next()).map(|(words, _)| (words, area.centre())));
    let funnel =
        arc.owner.and_then(|owner| layout.spots.get(&owner)).filter(|it| has_funnel && it.row == 0);
    let funnel = funnel.map(|spot| {
        let card = spot.area;
        let corners = [
            (area.left, area.bottom),
            (area.right, area.bottom),
            (card.right - 6.0, card.top),
            (card.left + 6.0, card.top),
        ];
        format!("M{}z", corners.map(|(x, y)| format!("{} {}", px(x), px(y))).join(" "))
    });
    html! {
        <g class={classes!("slots-run", hue_class(arc.owner.and_then(|it| layout.hue(it))), class)}>
            if let Some(d) = funnel { <path class="funnel" {d} /> }
            { rect("run", area, 5.0_f64.min(area.width() / 2.0)) }
            { for label.map(|(words, place)| text(words, Font::Bold, size, place, "middle")) }
        </g>
    }
}

/// Marks the slots of the shown command's keys, and the slots that are moving.
pub fn pins(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Html {
    let mut pins: Vec<(Slot, [String; 2])> = Vec::new();
    let open =
        sources.scene.nodes.iter().flat_map(|node| node.keys.open.iter().map(|it| (node.port, it)));
    let moving = open.filter_map(|(port, open)| {
        let target = if open.is_importing { port } else { open.peer? };
        Some((
            open.slot,
            [
                sources.aliases.rename(&format!("slot {} is moving to {target}", open.slot)),
                format!("slot {}", open.slot),
            ],
        ))
    });
    let atomic = sources.scene.moves.iter().filter(|found| found.phase > MigrationPhase::Done);
    let moving = moving.chain(atomic.filter_map(|found| {
        let name = slots_name(&found.slots);
        Some((
            found.slots.first()?.first,
            [format!("{name}: on the way to {}", found.target), name],
        ))
    }));
    let is_exchange = sources.scene.messages.iter().any(|it| it.kind == MessageKind::Command);
    let has_keys = sources.offers.is_some() || is_exchange && sources.layers.has(Layer::Keys);
    let keys = sources.scene.focus.iter().filter(|_| has_keys);
    for pin in moving.chain(keys.map(|key| (key.slot, wordings(key, &sources.scene.focus)))) {
        if pins.len() < PINS_MAX && pins.iter().all(|known| known.0 != pin.0) {
            pins.push(pin);
        }
    }
    let size = layout.metrics.font;
    let head = |slot: &Slot| Point::new(layout.slot_x(slot.number().into()), layout.bar.top - 10.0);
    pins.iter().for_each(|(slot, _)| labels.reserve(Rect::around(head(slot), 8.0, 8.0)));
    let pin = |(slot, wordings): &(Slot, [String; 2])| {
        let head = head(slot);
        let choices = wordings.iter().skip(usize::from(layout.is_narrow()));
        // A shorter wording is better than one that an arrow crosses.
        let mut tries = [true, false]
            .into_iter()
            .flat_map(|clear| choices.clone().map(move |wording| (clear, wording)));
        let label = tries.find_map(|(is_clear, wording)| {
            let wording = Font::Bold.fit(wording, size, layout.bar.width() * 0.7);
            let width = Font::Bold.width(&wording, size);
            let beside = [1.0, -1.0].map(|side| head.plus(side * (width / 2.0 + 9.0), -1.0));
            let fits = |it: &Point| (width / 2.0..layout.size.width - width / 2.0).contains(&it.x);
            let places = beside.into_iter().filter(fits).chain([head.plus(0.0, -size - 6.0)]);
            let area = match is_clear {
                true => labels.place_clear((width, size + 4.0), places, None),
                false => labels.place((width, size + 4.0), places),
            }?;
            Some(text(&wording, Font::Bold, size, area.centre(), "middle"))
        });
        html! {
            <g class="pin" data-slot={slot.to_string()}>
                <path d={format!("M{} {}v12m0 {}v7", px(head.x), px(head.y),
                    px(layout.bar.height() - 4.0))} />
                <circle cx={px(head.x)} cy={px(head.y)} r="4" />
                { label.unwrap_or_default() }
            </g>
        }
    };
    html! { <g aria-hidden="true">{ for pins.iter().map(pin) }</g> }
}

fn wordings(key: &KeyFocus, all: &[KeyFocus]) -> [String; 2] {
    let KeyFocus { name, slot, crc, .. } = key;
    let hashed = key.tag.as_ref().unwrap_or(name);
    let shares_slot = all.iter().any(|other| other.slot == *slot && other.name != *name);
    let long = match &key.tag {
        _ if key.is_asked => format!("CRC16({hashed}) = {crc}, mod 16384 = slot {slot}"),
        Some(tag) if shares_slot => format!("all keys with {{{tag}}} are in slot {slot}"),
        _ => format!("{name} is in slot {slot}"),
    };
    [long, format!("{hashed}: {slot}")]
}
