//! The placement layer: one card for each rule that can place the run's keys. It covers the
//! picture.

use std::rc::Rc;
use std::sync::Arc;

use hashslot_core::base::SLOT_COUNT;
use hashslot_core::view::counted;
use hashslot_core::view::scene::{DETAILED_NODES_MAX, HashRing, KeyPlacement, PlacedKey};
use yew::prelude::*;

use super::columns::{Columns, hue_class};
use super::rows::Tone;
use crate::lab::{Lesson, ViewState};

#[derive(Properties, PartialEq)]
pub struct Props {
    pub shown: Rc<ViewState>,
    pub lesson: Arc<Lesson>,
}

/// The contents of one card.
struct Rule<'a> {
    id: &'static str,
    name: &'static str,
    summary: &'static str,
    keys: &'a [PlacedKey],
    headline: (String, Tone),
    sentence: String,
}

#[component]
pub fn PlacementPanel(props: &Props) -> Html {
    let has_virtual_nodes = use_state_eq(|| false);
    let Some(placement) = &props.shown.scene.placement else {
        let text = format!(
            "This layer shows where keys live. It needs a cluster with 1 to {} keys and at most \
             {DETAILED_NODES_MAX} nodes, and the view \"reality\".",
            KeyPlacement::KEYS_MAX
        );
        return html! { <div id="placement"><p class="legend">{ text }</p></div> };
    };
    let servers = servers(props, placement);
    let onchange = {
        let state = has_virtual_nodes.clone();
        move |_: Event| state.set(!*state)
    };
    let switch = html! {
        <label>
            if !*has_virtual_nodes { { circle(&placement.ring, &servers) } }
            <input type="checkbox" id="virtual-nodes" checked={*has_virtual_nodes} {onchange} />
            { format!("{} pieces", KeyPlacement::VIRTUAL_NODES) }
            <span class="detail">{ "for each server" }</span>
        </label>
    };
    let keys = counted(placement.slots.len() as u64, "key");
    let legend = match placement.newest {
        Some(port) => format!("{keys}, three rules. An outline marks a key that moves for {port}."),
        None => format!("{keys}, three rules. Each dot is a key, in the colour of its server."),
    };
    html! {
        <div id="placement" role="group" aria-label="Three rules that place keys">
            <p class="legend">{ legend }</p>
            { card(&modulo(placement), &servers, Html::default()) }
            { card(&ring(placement, *has_virtual_nodes), &servers, switch) }
            { card(&slots(placement, &props.shown), &servers, Html::default()) }
        </div>
    }
}

/// Each master's port with its colour class. One without slots has the colour that they will bring.
fn servers(Props { shown, lesson }: &Props, placement: &KeyPlacement) -> Vec<(u16, &'static str)> {
    let founding = &lesson.front.cluster;
    let columns = Columns::of(shown, founding);
    let first = shown.ports.first().copied().unwrap_or_default();
    let replicas = founding.masters.saturating_mul(founding.replicas);
    let server = |(index, &port): (usize, &u16)| {
        let future = match shown.sandbox {
            Some(_) => index as u16,
            None => port.saturating_sub(first).saturating_sub(replicas),
        };
        (port, hue_class(columns.hue(port).or(Some(future))))
    };
    placement.masters.iter().enumerate().map(server).collect()
}

fn modulo(placement: &KeyPlacement) -> Rule<'_> {
    let (keys, count) = (&placement.modulo, placement.masters.len());
    let sentence = match placement.newest {
        Some(newest) => format!(
            "Now it divides by {count}, so {newest} gets {}, and the old servers swap {} more.",
            counted(count_on(keys, newest), "key"),
            keys.iter().filter(|key| key.has_moved && key.master != newest).count()
        ),
        None => format!(
            "Turn the key into a number, its hash. Divide by {count}: the remainder picks the \
             server."
        ),
    };
    Rule {
        id: "modulo",
        name: "Modulo",
        summary: "hash % number of servers",
        keys,
        headline: headline(placement, keys),
        sentence,
    }
}

fn ring(placement: &KeyPlacement, has_virtual_nodes: bool) -> Rule<'_> {
    let HashRing { keys, shares } =
        if has_virtual_nodes { &placement.virtual_ring } else { &placement.ring };
    let lead = match (has_virtual_nodes, placement.newest) {
        (true, _) => "Many pieces (virtual nodes) even it out.".to_owned(),
        (false, Some(newest)) => format!("Keys move only to {newest}, but chance decides."),
        (false, None) => "Each server owns one piece of a circle.".to_owned(),
    };
    let most = shares.iter().max_by_key(|(_, share)| share);
    let least = shares.iter().min_by_key(|(_, share)| share);
    let sentence = match most.zip(least).filter(|(most, least)| most != least) {
        Some(((large, most), (small, least))) => {
            format!(
                "{lead} {large} owns {most}\u{a0}% of the circle, and {small} owns {least}\u{a0}%."
            )
        }
        None => lead,
    };
    Rule {
        id: "ring",
        name: "Ring",
        summary: "consistent hashing: the next server on a circle",
        keys,
        headline: headline(placement, keys),
        sentence,
    }
}

/// Draws each server's share of the ring.
fn circle(ring: &HashRing, servers: &[(u16, &'static str)]) -> Html {
    let arcs = ring.shares.iter().scan(0, |start: &mut u32, &(port, share)| {
        let hue = servers.iter().find(|(known, _)| *known == port).map(|&(_, hue)| hue);
        let offset = format!("-{start}");
        *start += u32::from(share);
        Some(html! {
            <circle class={classes!(hue)} r="8" pathLength="100"
                stroke-dasharray={format!("{share} 100")} stroke-dashoffset={offset} />
        })
    });
    html! { <svg class="circle" viewBox="-10 -10 20 20" aria-hidden="true">{ for arcs }</svg> }
}

fn slots<'a>(placement: &'a KeyPlacement, shown: &ViewState) -> Rule<'a> {
    let keys = &placement.slots;
    let owned = |port: u16| -> u64 {
        let arcs = shown.stage.ring.iter().filter(|arc| arc.owner == Some(port));
        arcs.map(|arc| u64::from(arc.slots.last.number() - arc.slots.first.number()) + 1).sum()
    };
    let mut headline = headline(placement, keys);
    let sentence = match placement.newest.map(|port| (port, owned(port))) {
        Some((port, 0)) => {
            if !keys.iter().any(|key| key.has_moved) {
                headline.0 += ", until you say so";
            }
            format!("{port} has no slots yet. You decide which slots it gets, and when.")
        }
        Some((port, count)) => {
            format!("{port} has {} now. A key moves only with its slot.", counted(count, "slot"))
        }
        None => format!("Each key is in one of {SLOT_COUNT} slots. Redis Cluster uses this rule."),
    };
    let summary = "a table says who owns each slot";
    Rule { id: "slots", name: "Hash slots", summary, keys, headline, sentence }
}

/// Says how many keys move, or, before any master has joined, how they are spread.
fn headline(placement: &KeyPlacement, keys: &[PlacedKey]) -> (String, Tone) {
    if placement.newest.is_none() {
        let counts = || placement.masters.iter().map(|&port| count_on(keys, port));
        let (least, most) = (counts().min().unwrap_or(0), counts().max().unwrap_or(0));
        let from = if least == most { String::new() } else { format!("{least} to ") };
        return (format!("{from}{} on each server", counted(most, "key")), Tone::Plain);
    }
    let moved = keys.iter().filter(|key| key.has_moved).count();
    let text = match moved {
        0 => "no key moves".to_owned(),
        1 => "1 key moves".to_owned(),
        _ => format!("{moved} keys move"),
    };
    (text, if moved * 2 > keys.len() { Tone::Bad } else { Tone::Good })
}

fn count_on(keys: &[PlacedKey], port: u16) -> u64 {
    keys.iter().filter(|key| key.master == port).count() as u64
}

fn card(rule: &Rule, servers: &[(u16, &'static str)], control: Html) -> Html {
    let describe = |key: &PlacedKey| {
        let verb = if key.has_moved { "moves to" } else { "is on" };
        format!("{} {verb} {}.", key.name, key.master)
    };
    let dot = |key: &PlacedKey| {
        let hue = servers.iter().find(|(port, _)| *port == key.master).map(|&(_, hue)| hue);
        let class = classes!(hue, key.has_moved.then_some("moved"));
        html! { <span {class} title={describe(key)} /> }
    };
    let count = |&(port, hue): &(u16, &'static str)| {
        let count = count_on(rule.keys, port);
        html! {
            <li class={hue}>
                <b>{ port }</b>{ format!(": {count}") }
                <span class="detail">{ if count == 1 { " key" } else { " keys" } }</span>
            </li>
        }
    };
    let label = rule.keys.iter().map(describe).collect::<Vec<_>>().join(" ");
    let (headline, tone) = &rule.headline;
    html! {
        <div class="rule" data-rule={rule.id} role="group" aria-label={rule.name}>
            <p class="heading">
                <b>{ rule.name }</b>
                <span class="detail">{ rule.summary }</span>
                <strong class={tone.class()}>{ headline.clone() }</strong>
            </p>
            <div class="dots" role="img" aria-label={label}>{ for rule.keys.iter().map(dot) }</div>
            <div class="counts"><ul>{ for servers.iter().map(count) }</ul>{ control }</div>
            <p class="sentence">{ rule.sentence.clone() }</p>
        </div>
    }
}
