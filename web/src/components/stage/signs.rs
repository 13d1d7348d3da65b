//! What the signs of the stage and of the timeline mean. They are drawn with the stage's own style.

use hashslot_core::view::Moment;
use yew::prelude::*;

use super::kinds::Kind;
use crate::asker::Asker;
use crate::components::sheet::SheetPanel;
use crate::components::track::meaning;
use crate::model::{Action, Sheet};

/// In a corner of the stage: the sign that nobody can guess, and the way to all others.
pub fn hint(asker: &Asker) -> Html {
    let asker = asker.clone();
    let onclick = move |_: MouseEvent| asker.tell(Action::OpenSheet(Some(Sheet::Signs)));
    html! {
        <p class="corner hint">
            <span>{ "Small marks: what the other nodes think of a node" }</span>
            <button id="signs" type="button" {onclick}>{ "Signs" }</button>
        </p>
    }
}

pub fn signs() -> Html {
    let message = |kind: Kind| {
        let (line, line_ink) = kind.stroke().map_or(("", ""), |(line, ink)| (line, ink.class()));
        let (ink, shape, meaning) = (kind.ink().class(), kind.shape(), kind.meaning());
        format!(
            "<li><svg><g class='message'><path class='glyph {ink}' d='{shape}'/>\
             <path class='stroke {line_ink}' d='{line}'/></g></svg>{meaning}"
        )
    };
    let moment = |moment: Moment| format!("<li><b>{}</b>{}", moment.letter(), meaning(moment));
    // All of this text is the program's own.
    let markup = include_str!("signs.html")
        .replace("MESSAGES", &Kind::ALL.map(message).concat())
        .replace("MOMENTS", &Moment::ALL.map(moment).concat())
        .replace("<svg>", "<svg viewBox='-22 -19 44 38' aria-hidden='true'>");
    html! {
        <SheetPanel id="signs-sheet" title="What the signs mean">
            { Html::from_html_unchecked(markup.into()) }
        </SheetPanel>
    }
}
