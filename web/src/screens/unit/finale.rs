//! The screen at the end of the path: what the learner can now explain, and three ways on.

use std::rc::Rc;

use hashslot_lab::path::{self, PATH, Question};
use hashslot_lab::reading::{Collection, PageId};
use hashslot_message::Message;
use yew::prelude::*;

use crate::browser::locale::{course_page, language, lesson_list, plain, practice_list, render, t};
use crate::lab::client::use_lab_client;
use crate::lab::course::{self, Entry, Part};
use crate::lab::model::Action;
use crate::lab::records;
use crate::lab::route::Route;
use crate::widgets::sheet::SheetPanel;
use crate::widgets::{link_field, stars};

/// The number of chapters in one line of the text for a chat.
const CHAPTERS_PER_LINE: usize = 5;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub course: Rc<Vec<Entry>>,
}

#[component]
pub fn Finale(Props { course }: &Props) -> Html {
    let client = use_lab_client();
    let leave = Callback::from(move |_: MouseEvent| client.dispatch(Action::OpenSheet(None)));
    let counts = stars::of_units(course::part(course, Part::Path), "", None);

    let is_answered = |question: &Question| records::is_done(question.chapter);
    let card = |(question, &count): (&Question, &u8)| {
        let answer = match is_answered(question) {
            true => render(&Message::plain(question.answer)),
            false => t!("This chapter is still open."),
        };
        html! {
            <li>
                <a href={Route::Lesson(question.chapter.to_owned()).href()} onclick={&leave}>
                    <b>{ plain(&question.title()) }</b><small>{ answer }</small>
                    { stars::row(count) }
                </a>
            </li>
        }
    };
    let title = match PATH.iter().all(is_answered) {
        true => t!("You have invented Redis Cluster"),
        false => t!("That was the last chapter"),
    };

    let incident = course::part(course, Part::Incident).next();
    let workshop = course::part(course, Part::Workshop).next();
    let connect = PageId::new(Collection::Answers, "connect-from-python");
    html! {
        <SheetPanel id="finale" {title}>
            <p class="praise">
                { t!("This is what you can now explain:") }
            </p>
            <ol class="answered">{ for PATH.iter().zip(&counts).map(card) }</ol>
            <div class="ways-on">
                <section>
                    <h3>{ t!("If you will run a cluster") }</h3>
                    <p>{ t!("Build a cluster with the real commands, break it and grow it.") }</p>
                    <a class="primary" onclick={&leave} href={workshop.map(|it| it.route.href())}>
                        { t!("Start the workshop \u{2192}") }
                    </a>
                    <p>{ t!("Then find and repair outages with nothing but those commands.") }</p>
                    <a onclick={&leave} href={incident.map(|first| first.route.href())}>
                        { t!("Be on call for a broken shop") }
                    </a>
                </section>
                <section>
                    <h3>{ t!("Go further") }</h3>
                    <p>{ t!("Check a chapter on real Redis, on your own computer:") }</p>
                    <code>{ "hashslot replay chapter-5" }</code>
                    <a href={language().path(&connect.path())}>{ t!("Connect a program") }</a>
                    <a href={practice_list()}>{ t!("Practise in short levels") }</a>
                    <a href={lesson_list()}>{ t!("All other lessons") }</a>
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
    let line = |chapters: &[u8]| chapters.iter().map(row).collect::<Vec<String>>().join(" ");
    let digit = |id| records::stars(id).min(stars::STARS).to_string();
    let digits: String = path::starred().map(digit).collect();
    let link = link_field::public_url(&course_page(), &format!("stars={digits}"));

    let title = t!("Redis Cluster: {stars}", stars = stars::label(counts));
    let lines: Vec<String> =
        [title].into_iter().chain(counts.chunks(CHAPTERS_PER_LINE).map(line)).chain(link).collect();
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
