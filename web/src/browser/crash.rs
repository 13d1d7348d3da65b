//! Crash reports. After a panic the wasm module cannot render any more, so `boot.js` shows the
//! report.

use gloo::console;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    /// Shows the error, and a button that reloads the page. The history entry has the lab after
    /// the last action. Only the first report is shown.
    #[wasm_bindgen(js_name = reportCrash)]
    pub fn report(error: &str);

    /// Like [`report`], while the page itself still works. The button then sends [`GO_ON`].
    #[wasm_bindgen(js_name = reportWorkerCrash)]
    pub fn report_in_worker(error: &str);
}

/// The event on `window` with which the user goes on after the crash of a worker.
pub const GO_ON: &str = "goon";

/// Installs a hook that reports every panic of the main thread. It goes through Yew, which would
/// replace a hook that is set directly.
pub fn install_panic_hook() {
    yew::set_custom_panic_hook(Box::new(|panic| {
        let error = panic.to_string();
        console::error!(&error);
        report(&error);
    }));
}
