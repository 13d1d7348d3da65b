//! The Chromium process.
//!
//! Each `Browser` has a driver, a Chromium and a profile to itself, so tests can run in parallel.
//! The flags turn off Chromium's background requests, and no host name but loopback resolves: a
//! request that should not be made fails.

use serde_json::json;
use thirtyfour::common::capabilities::chromium::ChromiumLikeCapabilities;
use thirtyfour::{CapabilitiesHelper, ChromeCapabilities, LoggingPrefsLogLevel, WebDriver};

use super::clock::CLOCK;
use super::driver::Driver;
use super::page::{Page, Screen, Theme};
use super::pool;
use super::prerequisites::{self, Programs};
use crate::user::is_root;
use crate::wait::TIMEOUT;

/// A hostname that resolves to loopback but that browsers do not treat as localhost, so its HTTP
/// pages are not a secure context.
pub const HOST: &str = "lab.test";

/// Whether pages may use browser storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// Storage, but no service worker: the copy of the site costs as much CPU time as a short test.
    Open,
    /// Storage and the service worker, as in a user's browser.
    WithOfflineCache,
    /// No storage, as if all cookies were blocked.
    Blocked,
}

const FLAGS: [&str; 13] = [
    "--headless=new",
    // The browser exits when this pipe closes, even if the driver can kill only its launcher
    // script.
    "--remote-debugging-pipe",
    // Smooth scrolling would make keyboard scrolling take several frames.
    "--disable-smooth-scrolling",
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    // Chromium's own UI pages would take half the time of a short test.
    "--disable-features=InitialWebUI,PreloadTopChromeWebUI,SpareRendererForSitePerProcess,\
     WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,WebUIOmniboxPopup,WebUIReloadButton",
    "--disable-extensions",
    "--disable-component-extensions-with-background-pages",
    "--host-resolver-rules=MAP lab.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

/// Chromium starts as root only with its sandbox disabled.
const ROOT_FLAG: &str = "--no-sandbox";

/// A Chromium process with its driver and session.
pub(super) struct Chromium {
    pub session: WebDriver,
    driver: Driver,
}

impl Chromium {
    pub async fn launch(
        driver: Driver,
        programs: &Programs,
        storage: Storage,
        flags: &[&str],
    ) -> Chromium {
        let url = format!("http://127.0.0.1:{}", driver.port);
        let session = WebDriver::new(url, capabilities(programs, storage, flags))
            .await
            .expect("chromedriver starts Chromium");
        Chromium { session, driver }
    }

    /// Closes the current tab. Returns the number of remaining tabs, or `None` after an error.
    pub fn close_tab(&self) -> Option<usize> {
        let path = format!("/session/{}/window", self.session.session_id());
        self.driver.request("DELETE", &path).ok()?["value"].as_array().map(Vec::len)
    }
}

/// Exclusive use of a Chromium.
pub struct Browser {
    /// `None` only during the drop.
    chromium: Option<Chromium>,
    is_pooled: bool,
}

impl Browser {
    /// Like [`Browser::start`], but reuses a process in which the wasm module is already compiled.
    /// Not for measurements, or for tests of the clipboard or the storage quota.
    pub async fn pooled() -> Option<Browser> {
        let chromium = Some(pool::acquire(&prerequisites::find_programs()?).await);
        Some(Browser { chromium, is_pooled: true }.with_scripts(Storage::Open).await)
    }

    /// Starts Chromium. Returns `None` and reports a skip if it is not available.
    pub async fn start() -> Option<Browser> {
        Browser::start_with(Storage::Open).await
    }

    /// Starts Chromium with this kind of storage. Returns `None` if it is not available.
    pub async fn start_with(storage: Storage) -> Option<Browser> {
        let programs = prerequisites::find_programs()?;
        let driver = Driver::start(&programs.chromedriver);
        let chromium = Some(Chromium::launch(driver, &programs, storage, &[]).await);
        Some(Browser { chromium, is_pooled: false }.with_scripts(storage).await)
    }

    async fn with_scripts(self, storage: Storage) -> Browser {
        self.run_in_every_document(CLOCK).await;
        if storage == Storage::Open {
            self.run_in_every_document("delete Navigator.prototype.serviceWorker;").await;
        }
        self
    }

    fn chromium(&self) -> &Chromium {
        self.chromium.as_ref().expect("the browser is not dropped")
    }

    async fn run_in_every_document(&self, script: &str) {
        let (cdp, params) = (self.chromium().session.cdp(), json!({ "source": script }));
        let sent = cdp.send_raw("Page.addScriptToEvaluateOnNewDocument", params).await;
        sent.expect("Chromium accepts a script");
    }

    /// Opens a blank page with this screen size and theme.
    pub async fn blank(&self, screen: Screen, theme: Theme) -> Page {
        Page::blank(self.chromium().session.clone(), screen, theme).await
    }

    /// The PID of chromedriver, the ancestor of Chromium's processes.
    pub(crate) fn driver_id(&self) -> u32 {
        self.chromium().driver.process.id()
    }

    /// Opens a URL with this screen size and theme.
    pub async fn open(&self, url: &str, screen: Screen, theme: Theme) -> Page {
        Page::open(self.chromium().session.clone(), url, screen, theme).await
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if let Some(chromium) = self.chromium.take().filter(|_| self.is_pooled) {
            pool::release(chromium);
        }
    }
}

/// Leaves the session for the driver to end. The session's own cleanup would block for two minutes
/// on a connection whose runtime has stopped.
impl Drop for Chromium {
    fn drop(&mut self) {
        // An error means that the session has ended already.
        let _ = self.session.clone().leak();
    }
}

/// Builds the session capabilities. The driver creates a fresh profile and deletes it at the end.
fn capabilities(programs: &Programs, storage: Storage, flags: &[&str]) -> ChromeCapabilities {
    let mut wanted = ChromeCapabilities::new();
    let reason = "capabilities are plain JSON";
    for flag in FLAGS.iter().chain(flags).copied().chain(is_root().then_some(ROOT_FLAG)) {
        wanted.add_arg(flag).expect(reason);
    }
    if storage == Storage::Blocked {
        let settings = json!({ "profile.default_content_setting_values.cookies": 2 });
        wanted.add_experimental_option("prefs", settings).expect(reason);
    }
    // The headless shell does not support preferences.
    let shell = programs.headless_shell.as_ref().filter(|_| storage != Storage::Blocked);
    wanted.set_binary(&shell.unwrap_or(&programs.chromium).to_string_lossy()).expect(reason);
    wanted.set("timeouts", json!({ "script": TIMEOUT.as_millis() })).expect(reason);
    wanted.set_browser_log_level(LoggingPrefsLogLevel::All).expect(reason);
    wanted.set_logging_prefs("performance", LoggingPrefsLogLevel::All).expect(reason);
    wanted
}
