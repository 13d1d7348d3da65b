//! The buttons that clear network faults.

use hashslot_core::view::Stage;
use yew::prelude::*;

use crate::components::header::close_menu;
use crate::lab::RequestKind;
use crate::lab_client::LabClient;

/// Renders one button for each kind of fault that is in effect.
pub fn buttons(stage: &Stage, client: &LabClient) -> Html {
    let repair = |line: &'static str| {
        let client = client.clone();
        move |_: MouseEvent| {
            close_menu();
            client.act(RequestKind::Do { line: line.to_owned() });
        }
    };
    html! {
        <>
            if stage.faults.iter().any(|it| it.is_cut || it.latency.is_some()) {
                <button type="button" id="heal" onclick={repair("$ heal")}
                    title="End all cuts and delays">{ "Repair network" }</button>
            }
            if stage.faults.iter().any(|it| !it.drops.is_empty()) {
                <button type="button" id="undrop" onclick={repair("$ drop none")}
                    title="Stop dropping messages">{ "Stop dropping" }</button>
            }
        </>
    }
}
