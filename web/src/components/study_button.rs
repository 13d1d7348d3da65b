//! The button that opens the sheet Study. The sheet is not in the page's first program: `page.js`
//! loads it, and it gets the run as a text.

use hashslot_core::words::Span;
use wasm_bindgen::prelude::*;
use yew::prelude::*;

use crate::asker::Asker;
use crate::lab::{Answer, Ask};
use crate::model::Action;

#[wasm_bindgen]
extern "C" {
    /// `run` is empty if there is none, and `hint` then says why. `tell` is called with a time to
    /// show, in microseconds, or with a text to say.
    #[wasm_bindgen(js_name = openStudy)]
    fn open_study(run: &str, hint: &str, elapsed_us: f64, tell: JsValue);
}

/// For the run of which this moment is shown.
pub fn study_button(asker: &Asker, elapsed: Span) -> Html {
    let asker = asker.clone();
    let onclick = move |_: MouseEvent| {
        let told = asker.clone();
        let tell = Closure::<dyn FnMut(JsValue)>::new(move |what: JsValue| match what.as_f64() {
            Some(micros) => told.look(Ask::Seek { elapsed: Span::from_micros(micros as u64) }),
            None => told.tell(Action::Notice(what.as_string().map(AttrValue::from))),
        });
        let (micros, tell) = (elapsed.micros() as f64, tell.into_js_value());
        asker.tell(Action::Pause);
        asker.fetch(Ask::SaveRun, move |answer| match answer {
            Answer::Saved { text, .. } => open_study(&text, "", micros, tell),
            Answer::Refused { hint } => open_study("", &hint, micros, tell),
            _ => {}
        });
    };
    html! {
        <button id="study" type="button" title="Messages, experiments and exports" {onclick}>
            { "Study" }
        </button>
    }
}
