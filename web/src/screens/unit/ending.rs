//! The end of a unit: what the learner has done, and the way on.

use hashslot_lab::path;
use hashslot_lab::record::TaskKind;
use yew::prelude::*;

use super::Unit;
use crate::browser::files;
use crate::browser::locale::{self, lesson_hreflang, path_page, plain, t, tn};
use crate::lab::client::{LabClient, use_lab_client};
use crate::lab::course::{self, Entry, Part};
use crate::lab::model::{Action, Sheet};
use crate::lab::navigation::start_again;
use crate::lab::query;
use crate::widgets::arrival::start_again_button;

/// Renders the last card of a unit that does not end with a challenge.
pub fn card(unit: &Unit, client: &LabClient) -> Html {
    let lesson = &unit.lesson;
    let Some(marks) = &unit.marks else { return Html::default() };

    // A guess earns no point.
    let tally = |is_question: bool| {
        let all = marks
            .tasks
            .iter()
            .filter(|task| task.kind.is_question() == is_question && task.kind != TaskKind::Guess);
        (all.clone().filter(|task| task.has_point()).count(), all.count())
    };
    let ((done, tasks), (right, questions)) = (tally(false), tally(true));

    let sentences = [
        (tasks > 0).then(|| {
            tn!(tasks, "You did {done} of {count} task.", "You did {done} of {count} tasks.", done)
        }),
        (questions > 0).then(|| {
            tn!(
                questions,
                "You got {right} of {count} question right.",
                "You got {right} of {count} questions right.",
                right
            )
        }),
    ];
    let is_perfect = tasks + questions > 0 && done + right == tasks + questions;

    // A task is done after any number of wrong tries, so that is not "everything right".
    let heading = if is_perfect && tasks == 0 {
        t!("Everything right!")
    } else if tasks > 0 && done == tasks {
        t!("Well done!")
    } else {
        t!("That was the last step.")
    };

    html! {
        <section class={classes!("ending", "card", is_perfect.then_some("perfect"))} id="the-end"
            aria-label={t!("Result")}>
            <h3>{ heading }</h3>
            <p>{ locale::sentences(sentences.into_iter().flatten()) }</p>
            if !marks.is_done && done == 0 && tasks > 0 {
                <p>{ t!("The lesson counts as done once you have solved a task yourself.") }</p>
            }
            if lesson.is_workshop() { { script(client) }{ hand_in(client) } }
            <p class="buttons">{ next(unit, true) }</p>
            if let Some(next) = following(unit) { <p class="dim about">{ plain(&next.about) }</p> }
            <p>{ again(unit, client) }</p>
        </section>
    }
}

fn script(client: &LabClient) -> Html {
    let client = client.clone();
    let onclick = move |_: MouseEvent| {
        client.ask(query::script(), |answer| {
            answer.iter().for_each(|script| files::save(&script.file, &script.text));
        });
    };
    html! {
        <>
            <p>{ t!("Take your cluster home. This script repeats your lines with real Redis, on \
                     your own computer. Start it with: bash my-cluster.sh") }</p>
            <p>
                <button id="save-script" type="button" {onclick}>{ t!("Save my script") }</button>
            </p>
        </>
    }
}

fn hand_in(client: &LabClient) -> Html {
    let client = client.clone();
    let onclick = move |_: MouseEvent| client.dispatch(Action::OpenSheet(Some(Sheet::Share)));
    html! {
        <>
            <p>{ t!("To hand this in, send your teacher the link. The same dialog has the \
                     command that repeats your steps on real servers.") }</p>
            <p>
                <button id="share-workshop" type="button" {onclick}>
                    { t!("Hand in, or replay") }
                </button>
            </p>
        </>
    }
}

/// Renders the button that starts the unit again.
fn again(unit: &Unit, client: &LabClient) -> Html {
    // Every chapter and level has a challenge today, so stored progress has opened an earlier text.
    let key = unit.place.as_deref().unwrap_or_default();
    if !course::has_stars(key) || unit.lesson.challenge().is_some() {
        return start_again_button(client);
    }

    let words = match path::question_of(key) {
        Some(_) => t!("Play the new chapter, and win its stars"),
        None => t!("Play the new challenge"),
    };
    let client = client.clone();
    let onclick = move |_: MouseEvent| start_again(&client);
    html! {
        <button id="new-challenge" type="button" data-once="" {onclick}>{ words }</button>
    }
}

/// Renders the links to the levels that practise this chapter, if the course has them.
pub fn practice(unit: &Unit) -> Option<Html> {
    let (_, question) = path::question_of(unit.place.as_deref()?)?;
    let is_practice = |entry: &&Entry| question.practice.contains(&entry.key.as_str());
    let link = |entry: &Entry| html! { <a href={entry.route.href()}>{ plain(&entry.title) }</a> };

    let links = Vec::from_iter(unit.course.iter().filter(is_practice).map(link));
    (!links.is_empty()).then(|| {
        html! { <p class="aside practice">{ t!("To practise:") }{ for links }</p> }
    })
}

fn following(unit: &Unit) -> Option<&Entry> {
    course::next(&unit.course, unit.place.as_deref().unwrap_or_default(), &unit.lesson.front.title)
}

/// Renders the way on: to the next unit or, at the end of the path, to the last screen.
pub fn next(unit: &Unit, is_primary: bool) -> Html {
    let next = following(unit);
    let words = match next.map(|next| (next.part, plain(&next.title))) {
        Some((Part::Workshop, _)) => return html! { <ToFinale {is_primary} /> },
        Some((_, title)) => t!("Next: {title} \u{2192}", title),
        None => t!("Back to the course"),
    };

    let href = next.map_or_else(path_page, |next| next.route.href());
    let hreflang = next.and_then(|next| lesson_hreflang(&next.key));
    let primary = is_primary.then_some("primary");
    html! {
        <a id={primary} class={classes!(primary, "next")} data-once="" {href} {hreflang}>
            { words }
        </a>
    }
}

#[derive(Properties, PartialEq)]
struct ToFinaleProps {
    is_primary: bool,
}

#[component]
fn ToFinale(props: &ToFinaleProps) -> Html {
    let client = use_lab_client();
    let onclick = move |_: MouseEvent| client.dispatch(Action::OpenSheet(Some(Sheet::Finale)));
    let primary = props.is_primary.then_some("primary");
    html! {
        <button id={primary} class={classes!(primary, "next")} type="button" data-once="" {onclick}>
            { t!("Continue \u{2192}") }
        </button>
    }
}
