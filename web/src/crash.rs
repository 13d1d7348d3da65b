//! Crash reports. After a panic the module cannot draw any more, so `boot.js` shows the report.

use gloo::console;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    /// Shows the error and a button that reloads the page. Only the first report is shown.
    #[wasm_bindgen(js_name = reportCrash)]
    pub fn report(error: &str);
}

/// Reports every panic of the page's own thread. Yew would replace a hook that is set directly.
pub fn install_panic_hook() {
    yew::set_custom_panic_hook(Box::new(|panic| {
        let error = panic.to_string();
        console::error!(&error);
        report(&error);
    }));
}
