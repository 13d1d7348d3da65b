//! The buttons that clear network faults.

use hashslot_sim::step::Step;
use hashslot_view::Stage;
use yew::prelude::*;

use crate::browser::dom::close_menu;
use crate::browser::locale::t;
use crate::lab::RequestKind;
use crate::lab::client::LabClient;

/// Renders one button for each kind of fault that is in effect.
pub fn buttons(stage: &Stage, client: &LabClient) -> Html {
    let repair = |step: Step| {
        let client = client.clone();
        move |_: MouseEvent| {
            close_menu();
            client.act(RequestKind::Do { line: step.to_string() });
        }
    };
    html! {
        <>
            if stage.faults.iter().any(|fault| fault.is_cut || fault.latency.is_some()) {
                <button type="button" id="heal" onclick={repair(Step::Heal(None))}
                    title={t!("End all cuts and delays")}>{ t!("Repair network") }</button>
            }
            if stage.faults.iter().any(|fault| !fault.drops.is_empty()) {
                <button type="button" id="undrop" onclick={repair(Step::Undrop)}
                    title={t!("Stop dropping messages")}>{ t!("Stop dropping") }</button>
            }
        </>
    }
}
