//! The Experiments dialog and its tabs. A hidden tab keeps its state and keeps computing.

use hashslot_analysis::SavedRun;
use hashslot_base::SimDuration;
use web_sys::{Element, HtmlDialogElement};
use yew::prelude::*;

use super::compare::Compare;
use super::export::Export;
use super::messages::Messages;
use super::odds::OddsPanel;
use super::search::SearchPanel;
use super::sweep::SweepPanel;
use super::work::error_view;
use crate::browser::locale::t;

#[derive(Properties, PartialEq)]
pub struct Props {
    /// The shown run, or the error that explains why there is none.
    pub run: Result<SavedRun, String>,
    pub elapsed: SimDuration,
    /// Seeks the stage to a time. Each request to open the dialog passes a new callback, which
    /// reopens it.
    pub on_show: Callback<SimDuration>,
}

/// The properties of a tab that studies the shown run.
#[derive(Clone, Properties, PartialEq)]
pub struct RunProps {
    pub run: SavedRun,
    /// The simulated time shown on the stage.
    pub elapsed: SimDuration,
    pub on_show: Callback<SimDuration>,
}

#[component]
pub fn StudySheet(props: &Props) -> Html {
    let (dialog, open) = (use_node_ref(), use_state_eq(|| "messages"));
    use_effect_with((props.on_show.clone(), dialog.clone()), |(_, dialog)| {
        dialog.cast::<HtmlDialogElement>().and_then(|dialog| dialog.show_modal().ok());
    });
    let on_show = use_callback((props.on_show.clone(), dialog.clone()), |at, (on_show, dialog)| {
        close(dialog);
        on_show.emit(at);
    });
    // A link opens a run in the main UI, so close the dialog that covers it.
    let onclick = use_callback(dialog.clone(), |event: MouseEvent, dialog| {
        let target = event.target_dyn_into::<Element>();
        if target.is_some_and(|element| element.matches("a, .close") == Ok(true)) {
            close(dialog);
        }
    });
    let of_run = |panel: fn(RunProps) -> Html| match &props.run {
        Ok(run) => {
            panel(RunProps { run: run.clone(), elapsed: props.elapsed, on_show: on_show.clone() })
        }
        Err(why) => error_view(why),
    };
    let tabs = [
        ("messages", t!("Messages"), of_run(|run| html! { <Messages ..run /> })),
        ("compare", t!("What if?"), of_run(|run| html! { <Compare ..run /> })),
        ("odds", t!("Point of no return"), of_run(|run| html! { <OddsPanel ..run /> })),
        ("search", t!("Find a way to lose data"), html! { <SearchPanel /> }),
        ("sweep", t!("Many runs"), html! { <SweepPanel /> }),
        ("export", t!("Export"), of_run(|run| html! { <Export ..run /> })),
    ];
    let buttons = tabs.each_ref().map(|&(id, ref name, _)| {
        let (is_open, open) = (*open == id, open.setter());
        html! {
            <button id={format!("to-{id}")} type="button" aria-pressed={is_open.to_string()}
                onclick={move |_| open.set(id)}>{ name }</button>
        }
    });
    let panels = tabs.map(|(id, name, panel)| {
        let hidden = *open != id;
        html! { <section id={format!("study-{id}")} aria-label={name} {hidden}>{ panel }</section> }
    });
    html! {
        <dialog ref={dialog} class="study" aria-label={t!("Experiments")} {onclick}>
            <header>
                <nav aria-label={t!("Studies")}>{ for buttons }</nav>
                <button class="close" type="button" aria-label={t!("Close")}>{ "\u{d7}" }</button>
            </header>
            { for panels }
        </dialog>
    }
}

fn close(dialog: &NodeRef) {
    dialog.cast::<HtmlDialogElement>().iter().for_each(HtmlDialogElement::close);
}
