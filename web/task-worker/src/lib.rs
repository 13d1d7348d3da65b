//! The tools: studies, the doctor and the editor's tests. The page fetches this module on demand,
//! and runs it in workers of its own (`task_worker.js`).

mod doctor;

use hashslot_catalogue::Catalogue;
use hashslot_lab::authoring;
use hashslot_web_tasks::Task;
use serde::Serialize;
use wasm_bindgen::prelude::*;
// Only there for the features that it selects: see its manifest.
use xtask_macros as _;

/// Installs the catalogue of the built-in lessons. Called once, before the first task.
#[wasm_bindgen]
pub fn install_catalogue(encoded: String) {
    Catalogue::decode(encoded.leak()).expect_throw("the site task wrote the catalogue").install();
}

/// Runs an encoded [`Task`], and returns its encoded result. A panic is thrown as an error with its
/// message.
#[wasm_bindgen]
pub fn run_task(task: &[u8]) -> Vec<u8> {
    std::panic::set_hook(Box::new(|panic| wasm_bindgen::throw_str(&panic.to_string())));

    match postcard::from_bytes(task).expect("both ends speak the same version") {
        Task::Study(job) => encode(&job.run()),
        Task::Examine(texts) => encode(&Ok::<_, String>(doctor::examine(&texts))),
        Task::WantedFiles(texts) => encode(&Ok::<_, String>(doctor::wanted_files(&texts))),
        Task::Check(text) => encode(&Ok::<_, String>(authoring::check(&text))),
        Task::Edit { text, line, action } => encode(&authoring::edit(&text, line, &action)),
        Task::Link { file, text } => encode(&authoring::link(&file, &text)),
    }
}

fn encode(result: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(result).expect("a result is plain data")
}
