//! The screen after the last level: the learner's stars and skills, and three ways on.

use std::rc::Rc;

use hashslot_lab::reading::{Collection, PageId};
use yew::prelude::*;

use crate::browser::locale::{course_page, language, plain, t};
use crate::lab::client::use_lab_client;
use crate::lab::course::{self, Entry, Part};
use crate::lab::model::Action;
use crate::widgets::sheet::SheetPanel;
use crate::widgets::{link_field, stars};

const REPLAY: &str = "hashslot replay level-6";
/// The number of levels in one line of the text for a chat.
const LEVELS_PER_LINE: usize = 6;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub course: Rc<Vec<Entry>>,
}

#[component]
pub fn Finale(Props { course }: &Props) -> Html {
    let client = use_lab_client();
    let leave = Callback::from(move |_: MouseEvent| client.dispatch(Action::OpenSheet(None)));
    let counts = stars::of_levels(course::part(course, Part::Level), "", None);
    let level = |(level, &count): (&Entry, &u8)| {
        html! {
            <li>
                <a href={level.route.href()} onclick={&leave}>
                    { stars::row(count) }<b>{ plain(&level.title) }</b>
                    <small>{ plain(&level.about) }</small>
                </a>
            </li>
        }
    };
    let praise = match counts.iter().min() {
        Some(&stars::STARS) => t!("Congratulations! You have every star of every level."),
        Some(1..) => t!("Congratulations! You have won every level. Can you get all stars?"),
        _ => t!("That was the last level. Choose any level to play for more stars."),
    };
    let incident = course::part(course, Part::Incident).next();
    let connect = PageId::new(Collection::Answers, "connect-from-python");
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
                        href={incident.map(|first| first.route.href())}>
                        { t!("Take the first call \u{2192}") }
                    </a>
                </section>
                <section>
                    <h3>{ t!("The same on real Redis") }</h3>
                    if let Some(workshop) = course::part(course, Part::Workshop).next() {
                        <p><a href={workshop.route.href()} onclick={&leave}>
                            { t!("Workshop: {title}", title = plain(&workshop.title)) }
                        </a></p>
                    }
                    <p>{ t!("This command repeats the failover of level 6 on real servers. \
                             Install hashslot first, and either Redis or Docker.") }</p>
                    <pre>{ REPLAY }</pre>
                    <a href={language().path(&connect.path())}>{ t!("Connect a program") }</a>
                </section>
                <section>
                    <h3>{ t!("Share your stars") }</h3>
                    <StarsText counts={counts.clone()} />
                </section>
            </div>
        </SheetPanel>
    }
}

#[derive(Properties, PartialEq)]
struct StarsTextProps {
    counts: Vec<u8>,
}

/// A few lines to paste into a chat. They have the link only if others can open it.
#[component]
fn StarsText(StarsTextProps { counts }: &StarsTextProps) -> Html {
    let (field, is_copied) = (use_node_ref(), use_state(|| false));
    let row = |&count: &u8| (0..stars::STARS).map(|at| stars::sign(at < count)).collect();
    let line = |levels: &[u8]| levels.iter().map(row).collect::<Vec<String>>().join(" ");
    let digits: String = counts.iter().map(u8::to_string).collect();
    let link = link_field::public_url(&course_page(), &format!("stars={digits}"));

    let title = t!("Redis Cluster: {stars}", stars = stars::label(counts));
    let lines: Vec<String> =
        [title].into_iter().chain(counts.chunks(LEVELS_PER_LINE).map(line)).chain(link).collect();
    let onclick = {
        let (field, is_copied) = (field.clone(), is_copied.setter());
        move |_: MouseEvent| is_copied.set(link_field::copy(&field))
    };
    html! {
        <>
            <textarea id="stars-text" ref={field} readonly=true rows="4"
                aria-label={t!("Share your stars")} value={lines.join("\n")} />
            <button type="button" aria-live="polite" {onclick}>
                { if *is_copied { t!("Copied.") } else { t!("Copy") } }
            </button>
        </>
    }
}
