//! The buttons that clear network faults.

use hashslot_lab::menu::{heal_all, stop_dropping};
use hashslot_lesson::format::Move;
use hashslot_view::Stage;
use yew::prelude::*;

use crate::browser::dom::close_menu;
use crate::browser::locale::t;
use crate::lab::client::LabClient;

/// Renders one button for each kind of fault that is in effect.
pub fn buttons(stage: &Stage, client: &LabClient) -> Html {
    let repair = |what: Move| {
        let client = client.clone();
        move |_: MouseEvent| {
            close_menu();
            client.play_move(what.clone());
        }
    };
    html! {
        <>
            if let Some(what) = heal_all(stage) {
                <button type="button" id="heal" onclick={repair(what)}
                    title={t!("End all cuts and delays")}>{ t!("Repair network") }</button>
            }
            if let Some(what) = stop_dropping(stage) {
                <button type="button" id="undrop" onclick={repair(what)}
                    title={t!("Stop dropping messages")}>{ t!("Stop dropping") }</button>
            }
        </>
    }
}
