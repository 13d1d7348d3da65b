//! The checklist of an exercise, in the words of the core. A condition on cluster state is drawn as
//! a small node card.

use hashslot_base::SimDuration;
use hashslot_lesson::exercise::Row;
use hashslot_lesson::goal::Check;
use hashslot_lesson::judge::checklist::Wording;
use hashslot_message::{Arg, Message, Piece};
use yew::prelude::*;

use crate::browser::locale::{self, gap, t};
use crate::widgets::prose::{inline_md, mention};
use crate::widgets::stage::duration;

/// Renders the conditions of an exercise, if it lists any.
pub fn checklist(rows: &[Row]) -> Html {
    let item = |row: &Row| {
        let (class, sign, spoken) = match row.check {
            Check::Met => ("met", "\u{2713}", t!("Done:")),
            check if check.is_lost() => ("broken", "\u{2717}", t!("Failed:")),
            _ => ("open", "", t!("Open:")),
        };
        html! {
            <li {class}>
                <span class="box" aria-hidden="true">{ sign }</span>
                <div>
                    <span class="unseen">{ spoken }{ " " }</span>
                    { statement(row) }
                    if row.must_last > SimDuration::ZERO { { progress(row.must_last, row.check) } }
                </div>
            </li>
        }
    };
    html! { if !rows.is_empty() { <ul class="checks">{ for rows.iter().map(item) }</ul> } }
}

fn statement(Row { label, wording, .. }: &Row) -> Html {
    let Wording { title, detail, is_card } = wording;
    html! {
        if *is_card && label.is_none() {
            <span class="target">
                <b>{ mention::message(title) }{ gap() }</b>
                if let Some(row) = detail { <span>{ mention::message(row) }</span> }
            </span>
        } else {
            <span>{ label.as_ref().map_or_else(|| with_code(title), inline_md) }</span>
            if let Some(text) = detail { <span class="remark">{ " " }{ with_code(text) }</span> }
        }
    }
}

/// Renders a message with its nodes coloured, and its commands and replies as code.
fn with_code(message: &Message) -> Html {
    let locale = locale::current();
    let part = |piece| match piece {
        Piece::Text(text) => Html::from(text),
        Piece::Arg(_, Arg::Message(phrase)) => with_code(phrase),
        Piece::Arg(_, code @ Arg::Verbatim(_)) => html! { <code>{ code.render(locale) }</code> },
        Piece::Arg(_, node @ Arg::Node(_)) => mention::words(&node.render(locale)),
        Piece::Arg(_, other) => Html::from(other.render(locale)),
    };
    message.pieces(locale).into_iter().map(part).collect()
}

/// Renders how long a state has lasted, which must be `held` for this time.
fn progress(held: SimDuration, check: Check) -> Html {
    let lasted = match check {
        Check::Holding(lasted) | Check::Broken(lasted) => lasted,
        Check::Met => held,
        Check::Open | Check::Counted(_) | Check::Exceeded(_) => SimDuration::ZERO,
    };
    html! {
        <span class="lasted">
            <progress max={held.millis().to_string()} value={lasted.millis().to_string()}
                aria-label={t!("Time for which it has lasted")} />
            { t!("{lasted} of {needed}", lasted = duration(lasted), needed = duration(held)) }
        </span>
    }
}
