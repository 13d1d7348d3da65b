//! Starts the page's workers. `workers.js` knows their scripts, and posts each its wasm module.

use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::Worker;

#[wasm_bindgen]
extern "C" {
    /// Starts the worker that simulates. Fails if the browser allows none.
    #[wasm_bindgen(js_namespace = workers, js_name = startLab, catch)]
    pub fn start_lab() -> Result<Worker, JsValue>;

    /// Starts a worker for tasks, which it accepts at once. If the tools cannot be fetched, it gets
    /// a plain `error` event, as if its script were missing.
    #[wasm_bindgen(js_namespace = workers, js_name = startTasks, catch)]
    pub fn start_tasks() -> Result<Worker, JsValue>;

    /// Begins to fetch the tools, for a screen that is going to need them.
    #[wasm_bindgen(js_namespace = workers, js_name = preloadTools)]
    pub fn preload_tools();
}
