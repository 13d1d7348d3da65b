//! The Chromium and chromedriver processes.
//!
//! Each `Browser` has its own driver, Chromium and profile, so tests can run in parallel. The flags
//! turn off Chromium's background requests, and no host name but loopback resolves: a request that
//! should not be made fails.

use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde_json::json;
use thirtyfour::common::capabilities::chromium::ChromiumLikeCapabilities;
use thirtyfour::{CapabilitiesHelper, ChromeCapabilities, LoggingPrefsLogLevel, WebDriver};

use super::clock::CLOCK;
use super::page::{Page, Screen, Theme};
use super::prerequisites::{self, Programs};
use crate::ports;
use crate::user::is_root;
use crate::wait::TIMEOUT;

/// A hostname that resolves to loopback but that browsers do not treat as localhost, so its HTTP
/// pages are not a secure context.
pub const HOST: &str = "lab.test";

/// Whether pages may use browser storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// Storage, but no service worker: its copy of the site costs as much CPU time as a short test.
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

const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// A running Chromium.
pub struct Browser {
    session: WebDriver,
    driver: Driver,
}

impl Browser {
    /// Starts Chromium. Returns `None` and reports a skip if it is not available.
    pub async fn start() -> Option<Browser> {
        Browser::start_with(Storage::Open).await
    }

    /// Starts Chromium with this kind of storage. Returns `None` if it is not available.
    pub async fn start_with(storage: Storage) -> Option<Browser> {
        let programs = prerequisites::find_programs()?;
        let driver = Driver::start(&programs.chromedriver);
        let url = format!("http://127.0.0.1:{}", driver.port);
        let session = WebDriver::new(url, capabilities(&programs, storage))
            .await
            .expect("chromedriver starts Chromium");
        let browser = Browser { session, driver };
        browser.run_in_every_document(CLOCK).await;
        if storage == Storage::Open {
            browser.run_in_every_document("delete Navigator.prototype.serviceWorker;").await;
        }
        Some(browser)
    }

    async fn run_in_every_document(&self, script: &str) {
        let (cdp, params) = (self.session.cdp(), json!({ "source": script }));
        let sent = cdp.send_raw("Page.addScriptToEvaluateOnNewDocument", params).await;
        sent.expect("Chromium accepts a script");
    }

    /// Opens a blank page with this screen size and theme.
    pub async fn blank(&self, screen: Screen, theme: Theme) -> Page {
        Page::blank(self.session.clone(), screen, theme).await
    }

    /// The PID of chromedriver, the ancestor of Chromium's processes.
    pub(crate) fn driver_id(&self) -> u32 {
        self.driver.process.id()
    }

    /// Opens a URL with this screen size and theme.
    pub async fn open(&self, url: &str, screen: Screen, theme: Theme) -> Page {
        Page::open(self.session.clone(), url, screen, theme).await
    }
}

/// Leaves the session for the driver to end. The session's own cleanup would block for two minutes
/// on a connection whose runtime has stopped.
impl Drop for Browser {
    fn drop(&mut self) {
        // An error means that the session has ended already.
        let _ = self.session.clone().leak();
    }
}

/// Builds the session capabilities. The driver creates a fresh profile and deletes it at the end.
fn capabilities(programs: &Programs, storage: Storage) -> ChromeCapabilities {
    let mut wanted = ChromeCapabilities::new();
    let reason = "capabilities are plain JSON";
    for flag in FLAGS.into_iter().chain(is_root().then_some(ROOT_FLAG)) {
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

/// Builds a command that runs `program` without `CAP_SYS_NICE`. As root, Chromium would raise its
/// priority and distort the timing of real servers that run next to it.
fn without_sys_nice(program: &Path) -> Command {
    const SETPRIV: &str = "/usr/bin/setpriv";
    if !is_root() || !Path::new(SETPRIV).exists() {
        return Command::new(program);
    }
    let mut command = Command::new(SETPRIV);
    command.arg("--bounding-set=-sys_nice").arg(program);
    command
}

/// A chromedriver process, shut down on drop.
struct Driver {
    process: Child,
    port: u16,
}

impl Driver {
    fn start(program: &Path) -> Driver {
        let port = ports::take(1);
        let mut process = without_sys_nice(program)
            .arg(format!("--port={port}"))
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("chromedriver can be started");
        let output = process.stdout.take().expect("its output is piped");
        let driver = Driver { process, port };
        let mut lines = BufReader::new(output).lines().map_while(Result::ok);
        assert!(lines.any(|line| line.contains("started successfully")), "chromedriver has ended");
        driver
    }

    /// Tells the driver to stop Chromium, delete the profile, and exit.
    fn shut_down(&self) -> io::Result<()> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port))?;
        stream.set_read_timeout(Some(SHUTDOWN_TIMEOUT))?;
        stream.write_all(b"GET /shutdown HTTP/1.1\r\nHost: localhost\r\n\r\n")?;
        io::copy(&mut stream, &mut io::sink())?;
        Ok(())
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // If the shutdown request fails, killing the process is the fallback.
        let _ = self.shut_down();
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
