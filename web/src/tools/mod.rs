//! The work of the tools: studies, the doctor and the editor's tests. It runs in workers of its
//! own (`study.js`), which the page starts through [`crate::lab::task`].
//!
//! No other module calls the doctor, so the page can be built without it.

mod doctor;

use hashslot_lab::authoring;
use wasm_bindgen::prelude::*;

use crate::lab::task::Task;
use crate::lab::wire;

/// Runs one task; called by `study.js`. A panic is thrown as an error with its message.
#[wasm_bindgen]
pub fn run_job(task: &JsValue) -> JsValue {
    std::panic::set_hook(Box::new(|panic| wasm_bindgen::throw_str(&panic.to_string())));
    match wire::decode(task) {
        Task::Study(job) => wire::encode(&job.run()),
        Task::Examine(texts) => wire::encode(&Ok::<_, String>(doctor::examine(&texts))),
        Task::WantedFiles(texts) => wire::encode(&Ok::<_, String>(doctor::wanted_files(&texts))),
        Task::Check(text) => wire::encode(&Ok::<_, String>(authoring::check(&text))),
        Task::Edit { text, line, action } => wire::encode(&authoring::edit(&text, line, &action)),
        Task::Link { file, text } => wire::encode(&authoring::link(&file, &text)),
    }
}
