//! The browser lab.
//!
//! One wasm file runs in two places. On the page it draws: `start_page`. In a Web Worker it
//! simulates: `start_worker`. A second file has all commands, and takes the worker's place as soon
//! as one is asked for that the first does not have. Page and worker share no memory and no Rust
//! value; they exchange numbered requests and answers in bytes, so that a long simulation never
//! holds up a click, and so that the same page can watch a cluster that a server runs for real
//! clients.
//!
//! ```text
//! page: components -> app -> carrier  ==requests==>  worker -> lab: worker
//!       components <- app <- carrier  <==answers===  worker <- lab
//!                                     <=WebSocket=>  lab: server
//! ```
//!
//! The second file also has the sheet Study, which is an application of its own (`study`).
//!
//! The page holds no rule of Redis: it sends what a person asked for, and draws what came back.
//! The Content-Security-Policy forbids inline styles, so components use classes and SVG attributes.

// The whole build draws nothing but the sheet Study.
#![cfg_attr(feature = "whole", allow(dead_code))]

mod app;
mod asker;
pub mod carrier;
mod components;
mod files;
mod hooks;
pub mod lab;
mod memory;
mod model;
mod moves;
mod places;
#[cfg(feature = "study")]
mod study;
mod texts;
#[cfg(feature = "study")]
pub mod trial;
mod watching;
pub mod wire;
mod worker;
mod worlds;
mod written;

use wasm_bindgen::prelude::wasm_bindgen;

/// Draws the page into `#app` and starts its worker. Called once, by `page.js`, with what the
/// server has to offer: `cluster`, `lesson` (one that is being written), or nothing else than the
/// `page`; `kept` is a page without a server.
#[cfg(not(feature = "whole"))]
#[wasm_bindgen]
pub fn start_page(offered: &str) {
    memory::show_theme();
    let root =
        gloo::utils::document().get_element_by_id("app").expect("index.html has an element #app");
    let offer = match offered {
        "cluster" => worlds::Offer::Cluster,
        "lesson" => worlds::Offer::Lesson,
        _ => worlds::Offer::PageOnly,
    };
    let props = app::Props { offer, notice: (offered == "kept").then_some(app::KEPT) };
    yew::Renderer::<app::App>::with_root_and_props(root, props).render();
}

/// Makes this worker the one that simulates. Called once, by `worker.js`.
#[wasm_bindgen]
pub fn start_worker() {
    worker::start();
}
