//! The pictures of a finding in a recording: its keys on the bar of slots, and the masters' shares.

use hashslot_base::SLOT_COUNT;
use hashslot_report::{KeySlot, Shares, Text, Traffic};
use hashslot_view::Incompatibility;
use yew::prelude::*;

use super::finding::sentence;
use crate::browser::locale::{self, t};

/// The name and the colour of each master. The content security policy forbids the attribute
/// `style`, so elements set the property, with `~style`.
const MASTERS: [(&str, &str); 3] = [
    ("A", "--master: var(--shard-a)"),
    ("B", "--master: var(--shard-b)"),
    ("C", "--master: var(--shard-c)"),
];

/// Renders the keys of one request, and the result with each kind of client.
pub fn effects(traffic: &Traffic<Text>) -> Html {
    html! {
        <>
            if !traffic.keys.is_empty() {
                <h3>{ t!("Keys of one request, on a cluster of three masters") }</h3>
                { slot_bar(&traffic.keys) }
            }
            <h3>{ t!("With a plain client") }</h3>
            <p>{ sentence(&traffic.plain_client) }</p>
            <h3>{ t!("With a cluster client") }</h3>
            <p>{ sentence(&traffic.cluster_client) }</p>
        </>
    }
}

/// Renders the price of advice that renames keys.
pub fn price(traffic: &Traffic<Text>) -> Html {
    html! {
        if let (Some(price), Some(shares)) = (&traffic.price, traffic.shares) {
            <h3>{ t!("The price of this change") }</h3>
            <p>{ sentence(price) }</p>
            <table class="master-shares">
                <thead>
                    <tr>
                        <td />
                        <th scope="col">{ t!("Requests before") }</th>
                        <th scope="col">{ t!("Requests after") }</th>
                    </tr>
                </thead>
                <tbody>{ for (0..MASTERS.len()).map(|master| share_row(master, shares)) }</tbody>
            </table>
        }
    }
}

/// Renders the link to the answer that explains recordings.
pub fn answer_link() -> Html {
    html! {
        <p class="application-answer">
            <a href={locale::language().path(Incompatibility::ANSWER)} target="_blank">
                { t!("Will my application work on a cluster?") }
            </a>
        </p>
    }
}

/// Each key has a row of its own, so that labels never overlap. A stem joins it to the bar.
fn slot_bar(keys: &[KeySlot]) -> Html {
    let is_right = |key: &KeySlot| key.slot.number() >= SLOT_COUNT / 2;
    // Labels point to the middle. With the outer keys on top, few stems cross a label.
    let mut keys = Vec::from_iter(keys);
    keys.sort_by_key(|key| key.slot.number().abs_diff(SLOT_COUNT / 2));

    let pin = |key: &KeySlot| {
        let (_, colour) = MASTERS[Shares::master_of(key.slot)];
        let percent = f64::from(key.slot.number()) * 100.0 / f64::from(SLOT_COUNT);
        html! {
            <li class={is_right(key).then_some("right")}
                ~style={format!("{colour}; --at: {percent:.2}%")}>
                <span>
                    <b>{ &key.pattern }</b>{ ' ' }
                    <small>{ t!("slot {slot}", slot = key.slot) }</small>
                </span>
            </li>
        }
    };
    let ranges = MASTERS.into_iter().zip(Shares::RANGES).map(|((name, colour), (first, last))| {
        html! { <span ~style={colour}><b>{ name }</b>{ format!(" {first}-{last}") }</span> }
    });
    html! {
        <div class="key-slots">
            <ul>{ for keys.into_iter().rev().map(pin) }</ul>
            <p>{ for ranges }</p>
        </div>
    }
}

fn share_row(master: usize, shares: Shares) -> Html {
    let (name, colour) = MASTERS[master];
    let cell = |counts| {
        let share = format!("{}%", Shares::percent(counts)[master]);
        html! { <td><span ~style={format!("--share: {share}")}>{ &share }</span></td> }
    };
    html! {
        <tr ~style={colour}>
            <th scope="row">{ t!("Master {name}", name) }</th>
            { cell(shares.before) }{ cell(shares.after) }
        </tr>
    }
}
