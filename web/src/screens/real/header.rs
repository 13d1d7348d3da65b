//! The header of the real cluster's page.

use gloo::utils::document;
use yew::prelude::*;

use crate::browser::locale::{course_page, t};
use crate::widgets::brand::brand;
use crate::widgets::language;

/// The most segments of the progress bar.
const SEGMENTS_MAX: u32 = 10;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The title of the replayed lesson.
    pub lesson: Option<String>,
    /// The numbers of its played and of all its steps.
    pub progress: Option<(u32, u32)>,
}

#[component]
pub fn Header(props: &Props) -> Html {
    use_effect_with((), |()| document().set_title(&format!("{} - hashslot", t!("Real cluster"))));
    html! {
        <header class="top">
            { brand(Some(course_page())) }
            <p class="title">
                <span class={props.lesson.as_ref().map(|_| "to-course")}>
                    { t!("Real cluster") }
                </span>
                <span class="lesson-title">{ props.lesson.clone() }</span>
            </p>
            <div class="progress-bar">{ for props.progress.map(progress) }</div>
            <div class="tools">
                <a class="to-sandbox" href="#sandbox">{ t!("Sandbox") }</a>
                { language::switch(None) }
            </div>
        </header>
    }
}

fn progress((done, total): (u32, u32)) -> Html {
    let segments = total.min(SEGMENTS_MAX);
    let segment =
        |at: u32| html! { <i class={(at * total <= done * segments).then_some("done")} /> };
    html! {
        <span class="part" role="img"
            aria-label={t!("Steps played: {done} of {total}", done, total)}>
            { for (1..=segments).map(segment) }
        </span>
    }
}
