//! The scrolling viewport of a diagram. An empty SVG as tall as all rows provides the scroll bar,
//! and the visible rows stick to the top.

use std::rc::Rc;

use hashslot_base::SimDuration;
use web_sys::Element;
use yew::prelude::*;

use super::drawing::{Chart, HEAD, ROW};
use crate::browser::locale::t;
use crate::widgets::stage::use_size;

#[derive(Properties)]
pub struct Props {
    pub chart: Rc<Chart>,
    /// The selected row, as an index into all rows.
    pub chosen: Option<u32>,
    /// The simulated time shown on the stage.
    pub elapsed: SimDuration,
    pub on_choose: Callback<u32>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Props) -> bool {
        Rc::ptr_eq(&self.chart, &other.chart)
            && (self.chosen, self.elapsed) == (other.chosen, other.elapsed)
    }
}

#[component]
pub fn Scroll(props: &Props) -> Html {
    let (chart, chosen) = (&props.chart, props.chosen);
    let (window, first) = (use_node_ref(), use_state_eq(|| 0));
    let height = use_size(&window).map_or(0, |size| size.height as usize);
    let count = height.saturating_sub(HEAD) / ROW;
    let orders =
        use_memo(chosen, |chosen| chosen.map(|place| chart.diagram().orders(place as usize)));
    let wanted = chosen.map_or_else(|| chart.line_at(props.elapsed), |place| chart.line_of(place));
    use_effect_with((wanted, chart.len(), count, window.clone()), move |(.., window)| {
        let Some(window) = window.cast::<Element>() else { return };
        if !(top_of(&window)..top_of(&window) + count.saturating_sub(1)).contains(&wanted) {
            window.set_scroll_top((wanted.saturating_sub(count / 2) * ROW) as i32);
        }
    });
    let setter = first.setter();
    let onscroll = move |event: Event| setter.set(top_of(&event.target_unchecked_into()));
    let first = chart.len().saturating_sub(count).min(*first);
    let (clicked, keyed) = (chart.clone(), chart.clone());
    let onclick = choosing(props, move |event: MouseEvent| {
        let drawing = event.target_unchecked_into::<Element>().closest("#diagram").ok()??;
        let y = f64::from(event.client_y()) - drawing.get_bounding_client_rect().top();
        clicked.place(first + (y as usize).checked_sub(HEAD)? / ROW)
    });
    let onkeydown = choosing(props, move |event: KeyboardEvent| {
        let line = match (event.key().as_str(), chosen) {
            ("ArrowDown" | "ArrowUp", None) => first,
            ("ArrowDown", Some(place)) => keyed.line_of(place + 1),
            ("ArrowUp", Some(place)) => keyed.line_of(place).checked_sub(1)?,
            _ => return None,
        };
        event.prevent_default();
        keyed.place(line)
    });
    html! {
        <div class="window" ref={window} tabindex="0" role="group" {onscroll} {onclick} {onkeydown}
            aria-label={t!("Diagram of messages. The arrow keys choose an event.")}>
            <div>
                { chart.draw(first, count, orders.as_deref()) }
                <svg width="1" height={(HEAD + (chart.len() + 1) * ROW).to_string()} />
            </div>
        </div>
    }
}

/// A callback that selects the row that `row` derives from a DOM event, if any.
fn choosing<E: 'static>(props: &Props, row: impl Fn(E) -> Option<u32> + 'static) -> Callback<E> {
    let on_choose = props.on_choose.clone();
    Callback::from(move |event| row(event).into_iter().for_each(|place| on_choose.emit(place)))
}

/// The first line in view.
fn top_of(window: &Element) -> usize {
    window.scroll_top().max(0) as usize / ROW
}
