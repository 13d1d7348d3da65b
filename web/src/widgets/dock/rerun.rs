//! The run without a step, which Why's experiment has described, and the way back from it.

use hashslot_diagnosis::report::Diagnosis;
use hashslot_message::{Arg, Message, Piece};
use yew::prelude::*;

use crate::browser::locale::{current, node_names, t};
use crate::lab::client::LabClient;

/// Renders a sentence of an experiment. Its steps are code, with the names that the cards show.
pub fn sentence(message: &Message) -> Html {
    message.pieces(current()).into_iter().map(piece).collect()
}

fn piece(piece: Piece) -> Html {
    match piece {
        // A terminal needs the quotes around a step, and the page does not.
        Piece::Text(text) => text.replace('`', "").into(),
        Piece::Arg("line", Arg::Verbatim(line)) => html! { <code>{ step_text(line) }</code> },
        Piece::Arg(_, Arg::Message(inner)) => sentence(inner),
        Piece::Arg(_, arg) => arg.render(current()).into(),
    }
}

fn step_text(line: &str) -> String {
    let has_prompt = line.split(' ').next().is_some_and(|first| first.ends_with('>'));
    match has_prompt {
        true => node_names().in_step(line),
        false => node_names().in_step(&format!("$ {line}")).split_off("$ ".len()),
    }
}

/// Renders the button that opens the experiment's run. `branch` is that of the diagnosis.
pub fn open_button(diagnosis: &Diagnosis, branch: usize, client: &LabClient) -> Option<Html> {
    let run = diagnosis.experiment.as_ref()?.run.clone()?;
    let (client, diagnosis) = (client.clone(), Box::new(diagnosis.clone()));
    let onclick = move |_: MouseEvent| client.open_rerun(run.clone(), diagnosis.clone(), branch);
    Some(
        html! { <button type="button" id="show-run" {onclick}>{ t!("Show me that run") }</button> },
    )
}

/// Renders the note on the open run, with the way back to the diagnosis on `branch`.
pub fn view(diagnosis: &Diagnosis, branch: usize, client: &LabClient) -> Html {
    let claim = diagnosis.experiment.as_ref().and_then(|found| found.sentences.first());
    let (client, node, elapsed) = (client.clone(), diagnosis.node, diagnosis.elapsed);
    let onclick = move |_: MouseEvent| client.leave_rerun(branch, node, elapsed);
    html! {
        <div id="rerun" class="finding" role="status">
            <h3>{ t!("You are looking at the other run") }</h3>
            <p>{ for claim.map(|claim| sentence(claim.message())) }</p>
            <button type="button" {onclick}>{ t!("Back to my run") }</button>
        </div>
    }
}
