//! The paragraph of a named moment. A click on it takes the picture back there.

use hashslot_lab::exhibit::ExhibitState;
use hashslot_lab::task::TaskRequest;
use hashslot_lesson::format::{Block, Markdown};
use hashslot_lesson::revisit::Focus;
use yew::prelude::*;

use crate::browser::dom::element;
use crate::browser::locale::t;
use crate::lab::Lesson;
use crate::lab::client::{LabClient, use_lab_client};
use crate::widgets::prose::Prose;

/// The part of the text that the picture shows. Unlike the exhibit, it stays the same in playback.
#[derive(Clone, Copy, PartialEq)]
pub struct Pictured {
    pub focus: Focus,
    pub is_looking_back: bool,
}

impl Pictured {
    pub fn of(exhibit: &ExhibitState) -> Pictured {
        Pictured { focus: exhibit.focus, is_looking_back: exhibit.is_looking_back }
    }
}

/// The index of the `look` block that names the moment of the prose in `block`, if one does.
pub fn look_of(lesson: &Lesson, block: usize) -> Option<usize> {
    block.checked_sub(1).filter(|&look| is_moment(&lesson.blocks[look]))
}

fn is_moment(block: &Block) -> bool {
    block.moment().is_some() && block.revisits()
}

/// The moments before and after `look` that are about the same run, and lie before `open`.
pub fn neighbours(lesson: &Lesson, look: usize, open: usize) -> [Option<usize>; 2] {
    let revisits = lesson.experiment_above(look).into_iter().flat_map(|it| lesson.revisits_of(it));
    let passed: Vec<usize> = revisits.filter(|&at| at < open).collect();

    let before = passed.iter().rfind(|&&at| at < look);
    let after = passed.iter().find(|&&at| at > look);
    [before, after].map(|at| at.copied().filter(|&at| is_moment(&lesson.blocks[at])))
}

/// Whether the paragraph of the pictured moment is still hidden, because its event is to come.
pub fn is_text_waiting() -> bool {
    element("main[data-playing=true] .moment.pictured").is_some()
}

/// A handler that shows `moment` again, or with `None` the learner's place in the text.
pub fn revisit(client: &LabClient, moment: Option<usize>) -> Callback<MouseEvent> {
    let (client, request) = (client.clone(), TaskRequest::Revisit(moment));
    Callback::from(move |_| client.act(request.clone()))
}

/// Renders the button that leads to the moment `before`. It follows Next, which so keeps its place.
pub fn back_button(client: &LabClient, before: Option<usize>) -> Html {
    html! {
        if before.is_some() {
            <button id="moment-back" type="button" onclick={revisit(client, before)}>
                { t!("\u{2190} Back") }
            </button>
        }
    }
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub text: Markdown,
    /// The index of the `look` block.
    pub look: usize,
    pub neighbours: [Option<usize>; 2],
    pub pictured: Option<Pictured>,
}

#[component]
pub fn MomentText(&Props { ref text, look, neighbours, pictured }: &Props) -> Html {
    let client = use_lab_client();
    let own = pictured.filter(|it| it.focus == Focus::Moment(look));
    let onclick = own.is_none().then(|| revisit(&client, Some(look)));
    let [before, after] = neighbours;

    html! {
        <>
            <div class={classes!("moment", own.map(|_| "pictured"))} {onclick}
                aria-current={own.map(|_| "step")}>
                <Prose text={text.clone()} />
            </div>
            if own.is_some_and(|it| it.is_looking_back) {
                <p class="go-on">
                    <button id="moment-on" class="primary" type="button"
                        onclick={revisit(&client, after)}>{ t!("Next \u{2192}") }</button>
                    { back_button(&client, before) }
                </p>
            }
        </>
    }
}
