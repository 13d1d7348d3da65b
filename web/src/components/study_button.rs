//! The button that opens the Experiments sheet with the current run.

use hashslot_core::analysis::SavedRun;
use hashslot_core::base::SimDuration;
use yew::prelude::*;

use crate::lab::{RequestKind, ResponseKind};
use crate::lab_client::LabClient;
use crate::locale::t;
use crate::model::Action;
use crate::study;

/// Renders the Experiments button. `elapsed` is the simulated time shown on the stage.
pub fn study_button(client: &LabClient, elapsed: SimDuration) -> Html {
    let client = client.clone();
    let onclick = move |_: MouseEvent| {
        let on_show = Callback::from({
            let client = client.clone();
            move |elapsed| client.look(RequestKind::Seek { elapsed })
        });
        client.dispatch(Action::Pause);
        client.fetch(RequestKind::SaveRun, move |answer| match answer {
            ResponseKind::Saved { text, .. } => {
                study::open(Ok(SavedRun::new(&text)), elapsed, on_show)
            }
            ResponseKind::Refused { hint } => study::open(Err(hint), elapsed, on_show),
            _ => {}
        });
    };
    html! {
        <button id="study" type="button" title={t!("Messages, experiments and exports")}
            {onclick}>
            { t!("Experiments") }
        </button>
    }
}
