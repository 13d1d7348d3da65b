//! The dock's tab strip. It stays visible when the dock is closed, so that every tab is one click
//! away; on a phone the lesson is the first tab.

use gloo::utils::document;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent, ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

use crate::browser::locale::t;
use crate::lab::client::use_lab_client;
use crate::lab::model::{Action, Tab};

/// The tabs in order. `None` is the lesson, which is a tab only on narrow screens.
const TABS: [Option<Tab>; 6] = [
    None,
    Some(Tab::Events),
    Some(Tab::Beliefs),
    Some(Tab::Why),
    Some(Tab::Slots),
    Some(Tab::Writes),
];

fn name_of(tab: Tab) -> String {
    match tab {
        Tab::Events => t!("Events"),
        Tab::Beliefs => t!("Node views"),
        Tab::Why => t!("Why"),
        Tab::Slots => t!("Slots"),
        Tab::Writes => t!("Data"),
    }
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub open: Option<Tab>,
    /// The tab label of the column beside the stage, on narrow screens.
    pub column: String,
}

#[component]
pub fn Tabs(props: &Props) -> Html {
    let client = use_lab_client();
    let open = props.open;
    let on_key = {
        let client = client.clone();
        move |event: KeyboardEvent| {
            let Some(next) = next_tab(focused(), &event.key(), open.is_some()) else { return };
            event.prevent_default();
            if open.is_some() {
                client.dispatch(Action::OpenTab(next));
            }
            focus(next);
        }
    };
    let on_close = move |_: MouseEvent| {
        client.dispatch(Action::OpenTab(None));
        focus_id("why");
    };
    use_effect_with(open, |open| {
        // On a narrow screen the strip scrolls.
        if let Some(element) = element(*open) {
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Nearest);
            options.set_inline(ScrollLogicalPosition::Nearest);
            element.scroll_into_view_with_scroll_into_view_options(&options);
        }
    });
    html! {
        <div class="dock-strip">
            <div class="dock-tabs" role="tablist" aria-label={t!("Dock")} onkeydown={on_key}>
                { for TABS.iter().map(|&tab| {
                    let name = tab.map_or_else(|| props.column.clone(), name_of);
                    html! { <TabButton {tab} {name} {open} /> }
                }) }
            </div>
            if open.is_some() {
                <button class="close" type="button" aria-label={t!("Close the dock")}
                    onclick={on_close}>{ "\u{d7}" }</button>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct TabButtonProps {
    tab: Option<Tab>,
    name: String,
    open: Option<Tab>,
}

#[component]
fn TabButton(props: &TabButtonProps) -> Html {
    let client = use_lab_client();
    let tab = props.tab;
    let is_selected = props.open == tab;
    // If no tab is open, the first one is the strip's tab stop.
    let is_entry = is_selected || props.open.is_none() && tab == Some(Tab::Events);
    let on_click = move |_: MouseEvent| client.dispatch(Action::OpenTab(tab));
    html! {
        <button id={id_of(tab)} class={classes!(tab.is_none().then_some("lesson-tab"))}
            type="button" role="tab" aria-selected={is_selected.to_string()}
            aria-controls={(is_selected && tab.is_some()).then_some("dock")}
            tabindex={if is_entry { "0" } else { "-1" }} onclick={on_click}>{ &props.name }</button>
    }
}

/// The element ID of a tab's button.
pub fn id_of(tab: Option<Tab>) -> String {
    tab.map_or("tab-lesson".to_owned(), |tab| format!("tab-{tab:?}").to_ascii_lowercase())
}

/// Returns the tab that `key` moves to. The lesson tab is skipped unless its button is visible.
fn next_tab(from: Option<usize>, key: &str, is_open: bool) -> Option<Option<Tab>> {
    let first = usize::from(!is_open || !is_visible(None));
    let (from, last) = (from?, TABS.len() - 1);
    let to = match key {
        "ArrowRight" if from < last => from + 1,
        "ArrowRight" | "Home" => first,
        "ArrowLeft" if from > first => from - 1,
        "ArrowLeft" | "End" => last,
        _ => return None,
    };
    Some(TABS[to])
}

fn element(tab: Option<Tab>) -> Option<HtmlElement> {
    document().get_element_by_id(&id_of(tab))?.dyn_into().ok()
}

fn is_visible(tab: Option<Tab>) -> bool {
    element(tab).is_some_and(|element| element.offset_width() > 0)
}

fn focused() -> Option<usize> {
    let id = document().active_element()?.id();
    TABS.iter().position(|tab| id_of(*tab) == id)
}

fn focus(tab: Option<Tab>) {
    focus_id(&id_of(tab));
}

fn focus_id(id: &str) {
    if let Some(element) =
        document().get_element_by_id(id).and_then(|found| found.dyn_into::<HtmlElement>().ok())
    {
        // Ignore the error: a removed button needs no focus.
        let _ = element.focus();
    }
}
