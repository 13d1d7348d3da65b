//! The screen after the last level: the learner's stars, and three ways on.

use std::rc::Rc;

use hashslot_lab::reading::{Collection, PageId};
use yew::prelude::*;

use super::stars;
use crate::components::link_field::LinkField;
use crate::components::sheet::SheetPanel;
use crate::course::{self, Entry, Part};
use crate::lab_client::use_lab_client;
use crate::locale::{course_page, language, plain, t};
use crate::model::Action;

const REPLAY: &str = "hashslot replay level-6";
const SERVE: &str = "hashslot serve --redis";
const PROGRAM: &str = "from redis import RedisCluster
shop = RedisCluster(\"127.0.0.1\", 7000)
shop.set(\"order:1\", \"paid\")";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub course: Rc<Vec<Entry>>,
}

#[component]
pub fn Finale(Props { course }: &Props) -> Html {
    let client = use_lab_client();
    let leave = Callback::from(move |_: MouseEvent| client.dispatch(Action::OpenSheet(None)));
    let counts = stars::of_levels(course::part(course, Part::Level), "", None);
    let digits: String = counts.iter().map(u8::to_string).collect();
    let level = |(level, &count): (&Entry, &u8)| {
        html! {
            <li>
                <a href={format!("#{}", level.address)} onclick={&leave}>
                    { stars::row(count) }{ plain(&level.title) }
                </a>
            </li>
        }
    };
    let praise = match counts.iter().min() {
        Some(&stars::STARS) => t!("Congratulations! You have every star of every level."),
        Some(1..) => t!("Congratulations! You have won every level. Can you get the other stars?"),
        _ => t!("That was the last level. Choose any level to play for more stars."),
    };
    let incident = course::part(course, Part::Incident).next();
    let routing = PageId::new(Collection::Answers, "how-a-client-routes");
    html! {
        <SheetPanel id="finale" title={stars::label(&counts)}>
            <p class="praise">{ praise }</p>
            <ol class="won-levels">
                { for course::part(course, Part::Level).zip(&counts).map(level) }
            </ol>
            <div class="ways-on">
                <section>
                    <h3>{ t!("You are on call") }</h3>
                    <p>{ t!("The shop is broken, and nobody knows why. The first three incidents \
                             need only what you have learned here.") }</p>
                    <a class="primary" onclick={&leave}
                        href={incident.map(|first| format!("#{}", first.address))}>
                        { t!("Take the first call \u{2192}") }
                    </a>
                </section>
                <section>
                    <h3>{ t!("The same on real Redis") }</h3>
                    <p>{ t!("This command starts real servers, and plays the failover of level 6. \
                             It needs the program hashslot, and Redis or Docker.") }</p>
                    <pre>{ REPLAY }</pre>
                </section>
                <section>
                    <h3>{ t!("Connect a program") }</h3>
                    <p>{ t!("Start a cluster. Then use a cluster client, here in Python.") }</p>
                    <pre>{ SERVE }</pre>
                    <pre>{ PROGRAM }</pre>
                    <a href={language().path(&routing.path())}>
                        { t!("How a client finds the right server") }
                    </a>
                </section>
            </div>
            <details>
                <summary>{ t!("Share your stars") }</summary>
                <LinkField page={course_page()} fragment={format!("stars={digits}")} />
            </details>
        </SheetPanel>
    }
}
