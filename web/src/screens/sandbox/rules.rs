//! The switches of the rules. Each that is off is a design, which runs beside Redis.

use hashslot_lesson::format::Move;
use hashslot_message::Message;
use hashslot_sim::step::Step;
use hashslot_view::designs::{Designs, RULES, Rule};
use yew::prelude::*;

use crate::browser::locale::{render, t};
use crate::browser::site::is_in_class;
use crate::lab::client::use_lab_client;
use crate::lab::route::Route;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The designs at the displayed time.
    pub designs: Designs,
}

#[component]
pub fn RuleSwitches(&Props { designs }: &Props) -> Html {
    let client = use_lab_client();
    let follow = |designs: Designs| {
        let client = client.clone();
        move |_: MouseEvent| client.play_move(Move::Step(Step::Design(designs)))
    };

    let row = |rule: &Rule| {
        let is_on = !designs.has(rule.design);
        let href = Route::Lesson(rule.lesson.to_owned()).href();
        html! {
            <li>
                <button type="button" role="switch" aria-checked={is_on.to_string()}
                    data-design={rule.design.name()} onclick={follow(designs.toggled(rule.design))}>
                    { render(&Message::plain(rule.statement)) }
                </button>
                if !is_on {
                    <p class="dim">
                        { t!("Off: {rule}.", rule = Message::plain(rule.instead)) }{ " " }
                        if !is_in_class() { <a {href}>{ t!("Why the rule?") }</a> }
                    </p>
                }
            </li>
        }
    };
    html! {
        <section id="rules" aria-label={t!("The rules")}>
            <div>
                if designs.is_redis() {
                    <p class="dim">
                        { t!("Switch a rule off, and find the fault that it was there for.") }
                    </p>
                } else {
                    <p class="dim">{ t!("Break our design. Each fault happens on both sides.") }</p>
                    <button id="back-to-redis" type="button" onclick={follow(Designs::REDIS)}>
                        { t!("Back to Redis") }
                    </button>
                }
            </div>
            <ul>{ for RULES.iter().map(row) }</ul>
        </section>
    }
}
