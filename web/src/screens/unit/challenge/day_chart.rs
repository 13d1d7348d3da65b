//! The small charts of a win: the customers of this day, beside those of the learner's first try.

use hashslot_lesson::task::DayBar;
use yew::prelude::*;

use crate::browser::locale::{t, tn};

/// Renders the charts on one scale; nothing if the challenge has no shop.
pub fn beside(first: Option<&[DayBar]>, now: &[DayBar]) -> Html {
    let bars = || first.unwrap_or_default().iter().chain(now);
    let Some(top) = bars().map(height).max() else { return Html::default() };
    html! {
        <div class="days">
            { for first.map(|first| chart(t!("Your first try"), first, top)) }
            { chart(t!("Today"), now, top) }
        </div>
    }
}

fn height(bar: &DayBar) -> u64 {
    bar.sold + bar.lost + bar.refused
}

fn chart(title: String, bars: &[DayBar], top: u64) -> Html {
    let part = |class: &'static str, index: usize, below: u64, count: u64| {
        html! {
            <rect {class} x={index.to_string()} width="0.8" height={count.to_string()}
                y={(top - below - count).to_string()} />
        }
    };
    let bar = |(index, bar): (usize, &DayBar)| {
        let (confirmed, turned_away) = (bar.sold + bar.lost, bar.refused - bar.unconfirmed);
        [
            part("sold", index, 0, bar.sold),
            part("lost", index, bar.sold, bar.lost),
            part("unconfirmed", index, confirmed, bar.unconfirmed),
            part("refused", index, confirmed + bar.unconfirmed, turned_away),
        ]
    };

    let sold: u64 = bars.iter().map(|bar| bar.sold).sum();
    let lost: u64 = bars.iter().map(|bar| bar.lost).sum();
    let all: u64 = bars.iter().map(height).sum();
    html! {
        <figure>
            <svg viewBox={format!("0 0 {} {}", bars.len(), top.max(1))} preserveAspectRatio="none"
                aria-hidden="true">
                { for bars.iter().enumerate().flat_map(bar) }
            </svg>
            <figcaption>
                <b>{ title }</b><br />{ t!("{sold} of {all} served", sold, all) }
                if lost > 0 {
                    <br /><b>{ tn!(lost, "{count} order lost", "{count} orders lost") }</b>
                }
            </figcaption>
        </figure>
    }
}
