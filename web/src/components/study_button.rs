//! The button that opens the Experiments sheet with the current run.

use hashslot_core::analysis::Run;
use hashslot_core::base::Span;
use yew::prelude::*;

use crate::lab::{Answer, Ask};
use crate::lab_client::Asker;
use crate::model::Action;
use crate::study;

/// Renders the Experiments button. `elapsed` is the simulated time shown on the stage.
pub fn study_button(asker: &Asker, elapsed: Span) -> Html {
    let asker = asker.clone();
    let onclick = move |_: MouseEvent| {
        let on_show = Callback::from({
            let asker = asker.clone();
            move |elapsed| asker.look(Ask::Seek { elapsed })
        });
        asker.tell(Action::Pause);
        asker.fetch(Ask::SaveRun, move |answer| match answer {
            Answer::Saved { text, .. } => study::open(Ok(Run::new(&text)), elapsed, on_show),
            Answer::Refused { hint } => study::open(Err(hint), elapsed, on_show),
            _ => {}
        });
    };
    html! {
        <button id="study" type="button" title="Messages, experiments and exports" {onclick}>
            { "Experiments" }
        </button>
    }
}
