//! Reuses Chromium between tests.
//!
//! Starting Chromium costs less than compiling the wasm module in it. V8 shares a module's machine
//! code within a process while any reference to it lives, so a pooled browser has one renderer, and
//! its first tab holds the module.
//!
//! Each test gets a new tab, and with it new emulation, injected scripts, history and session
//! storage. The other storage, the HTTP cache, the download folder and the logs are reset.

use std::cell::RefCell;
use std::sync::{Mutex, PoisonError};

use serde_json::json;
use thirtyfour::error::WebDriverResult;

use super::chromium::{Chromium, Storage};
use super::driver::Driver;
use super::prerequisites::Programs;
use super::servers::FileServer;
use super::site_url;

const FLAGS: [&str; 4] = [
    "--renderer-process-limit=1",
    "--disable-site-isolation-trials",
    "--in-process-gpu",
    "--enable-features=NetworkServiceInProcess2",
];

const HOLD_MODULE: &str = "return WebAssembly.compileStreaming(fetch(arguments[0]))
    .then((module) => { window.heldModule = module; });";

/// A stack, so that the warmest browsers do most of the work.
static IDLE: Mutex<Vec<Chromium>> = Mutex::new(Vec::new());

/// The browsers that this thread has released. Their HTTP connections belong to the test's runtime,
/// so other threads get them only when this one ends.
struct Released(Vec<Chromium>);

thread_local! {
    static RELEASED: RefCell<Released> = const { RefCell::new(Released(Vec::new())) };
}

impl Drop for Released {
    fn drop(&mut self) {
        IDLE.lock().unwrap_or_else(PoisonError::into_inner).append(&mut self.0);
    }
}

/// An idle or new browser, on a new tab.
pub async fn acquire(programs: &Programs) -> Chromium {
    let own = RELEASED.with_borrow_mut(|released| released.0.pop());
    let idle = own.or_else(|| IDLE.lock().unwrap_or_else(PoisonError::into_inner).pop());
    let chromium = match idle {
        Some(chromium) => chromium,
        None => launch(programs).await.expect("Chromium compiles the module"),
    };
    reset(&chromium).await.expect("Chromium can be reset");
    chromium
}

/// Closes the test's tab and keeps the browser, unless the test has panicked or opened more tabs.
pub fn release(chromium: Chromium) {
    if !std::thread::panicking() && chromium.close_tab() == Some(1) {
        RELEASED.with_borrow_mut(|released| released.0.push(chromium));
    }
}

async fn launch(programs: &Programs) -> WebDriverResult<Chromium> {
    let driver = Driver::start_supervised(&programs.chromedriver);
    let chromium = Chromium::launch(driver, programs, Storage::Open, &FLAGS).await;
    let server = FileServer::start().await;
    chromium.session.goto(format!("{}{}", server.url, site_url("favicon.svg"))).await?;
    chromium.session.execute(HOLD_MODULE, vec![json!(site_url("hashslot_bg.wasm"))]).await?;
    Ok(chromium)
}

async fn reset(Chromium { session, .. }: &Chromium) -> WebDriverResult<()> {
    session.switch_to_window(session.windows().await?.remove(0)).await?;
    session.switch_to_window(session.new_tab().await?).await?;
    for (command, params) in [
        ("Storage.clearDataForOrigin", json!({ "origin": "*", "storageTypes": "all" })),
        ("Network.clearBrowserCache", json!({})),
        ("Browser.setDownloadBehavior", json!({ "behavior": "default" })),
        // The request log needs no copies of the responses.
        ("Network.enable", json!({ "maxTotalBufferSize": 1, "maxResourceBufferSize": 1 })),
    ] {
        session.cdp().send_raw(command, params).await?;
    }
    session.browser_log().await?;
    session.get_log("performance").await?;
    Ok(())
}
