//! The checklist of a goal, in the words of the core. A condition on cluster state is drawn as a
//! small node card.

use hashslot_base::SimDuration;
use hashslot_lesson::format::{Comparison, ConditionKind, Goal, GoalCondition};
use hashslot_lesson::goal::Check;
use hashslot_lesson::judge::checklist::Wording;
use hashslot_message::{Arg, Message, Piece};
use yew::prelude::*;

use crate::browser::locale::{self, gap, t};
use crate::widgets::prose::{inline_md, mention};
use crate::widgets::stage::duration;

/// Renders the conditions of a goal, each with its state in `checks`.
pub fn checks(goal: &Goal, checks: &[Check]) -> Html {
    let item = |(index, wanted): (usize, &GoalCondition)| {
        let check = checks.get(index).copied().unwrap_or(Check::Open);
        let (class, sign, spoken) = match check {
            Check::Met => ("met", "\u{2713}", t!("Done:")),
            _ if check.is_lost() => ("broken", "\u{2717}", t!("Failed:")),
            _ => ("open", "", t!("Open:")),
        };
        html! {
            <li {class}>
                <span class="box" aria-hidden="true">{ sign }</span>
                <div>
                    <span class="unseen">{ spoken }{ " " }</span>
                    { statement(goal, wanted, check) }
                    { progress(wanted, check) }
                </div>
            </li>
        }
    };
    html! { <ul class="checks">{ for goal.wanted.iter().enumerate().map(item) }</ul> }
}

fn statement(goal: &Goal, wanted: &GoalCondition, check: Check) -> Html {
    let Wording { title, detail, is_card } = Wording::in_goal(goal, wanted, check);
    let remark = |detail: &Message| {
        html! { <span class="remark">{ " " }{ with_code(detail) }</span> }
    };
    match &wanted.label {
        // The author's words replace ours. The present value of a count means something only
        // beside the number that it has to reach.
        Some(label) => {
            let shows_bound = match &wanted.what {
                ConditionKind::Count(count) => states_bound(&label.source, count),
                _ => false,
            };
            let value = detail.as_ref().filter(|_| shows_bound);
            html! { <><span>{ inline_md(label) }</span>{ for value.map(remark) }</> }
        }
        None if is_card => html! {
            <span class="target">
                <b>{ mention::message(&title) }{ gap() }</b>
                if let Some(row) = &detail { <span>{ mention::message(row) }</span> }
            </span>
        },
        None => {
            html! { <><span>{ with_code(&title) }</span>{ for detail.as_ref().map(remark) }</> }
        }
    }
}

/// Whether `label` has a bound of `count` among its words.
fn states_bound(label: &str, count: &Comparison) -> bool {
    let numbers = label.split(|sign: char| !sign.is_ascii_digit());
    let mut numbers = numbers.filter_map(|number| number.parse::<u64>().ok());
    numbers.any(|number| number == *count.range.start() || number == *count.range.end())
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

/// Renders how long a state has lasted, if it must last.
fn progress(wanted: &GoalCondition, check: Check) -> Html {
    let held = match wanted.what {
        ConditionKind::State { held, .. } if held > SimDuration::ZERO => held,
        _ => return Html::default(),
    };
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
