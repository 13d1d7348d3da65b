//! Drives the web app in a real browser: Debian's Chromium, through WebDriver.
//!
//! ```text
//! test -> Browser -> chromedriver -> chromium -> CommandServer (the binary) or FileServer
//! ```
//!
//! `Page` has the actions and assertions, including pointer, keyboard and file-drop input and axe
//! audits. `play_lesson` plays a lesson in step with a `Twin`, a native lab that gives the expected
//! state. `Served` is a cluster for real clients, and `BuildServer` switches between builds.
//! Rendering is inspected on a manual clock, also in `Firefox`. That and `WebKit` are `Remote`s.
//!
//! A test opens a `Page`, waits for conditions on it, and ends with `assert_clean`: no console
//! errors and no third-party requests. Every process is stopped on drop, also after a panic;
//! only `Browser::pooled` keeps Chromium for the next test, until the test program ends.
//!
//! No test may race the page's clock. Each action and each lookup first waits until the page is
//! idle. A test may wait in real time only for a state that lasts. For one that passes during
//! playback, it calls `use_manual_clock` and `tick_until`.
//!
//! If Chromium, its driver or the built site is missing, a test reports a skip and passes; with
//! CI=true it fails.

mod audit;
mod builds;
mod chromium;
mod clock;
mod download;
mod driver;
mod drop;
mod firefox;
mod input;
mod inspection;
mod keyboard;
mod language;
mod large;
mod offline;
mod page;
mod play;
mod pool;
mod prerequisites;
mod progress;
mod projector;
mod recorder;
mod remote;
mod sandbox;
mod scenes;
mod served;
mod servers;
mod study;
mod twin;
mod unit;
mod wait;
#[cfg(unix)]
mod webkit;

use std::path::{Path, PathBuf};

use hashslot_core_tests::files::{entries, name_of};
use hashslot_manifest::Manifest;

pub(crate) use crate::root;
pub use builds::{Build, BuildServer, Host};
pub use chromium::{Browser, HOST, Storage};
pub use firefox::Firefox;
pub use input::{InputDevice, Point};
pub use keyboard::key;
pub use large::{LARGE, LARGE_NODES, LARGE_TITLE};
pub use page::{Page, Screen, Theme};
pub use play::play_lesson;
pub use remote::{Command, Remote};
pub use sandbox::SandboxUser;
pub use scenes::{SCENES, Scene};
pub use served::{InlineClient, RecordFile, SHORT_WAIT, Served};
pub use servers::{CliServer, FileServer};
pub use study::{LONG_RUN, LOSING_RUN, lesson_of, open_run, open_study};
pub use twin::Twin;
#[cfg(unix)]
pub use webkit::WebKit;

/// The folder to which `make site` writes the web app.
pub fn site() -> PathBuf {
    root().join("target/site")
}

/// The folder of the web app of `make run`.
pub fn quick_site() -> PathBuf {
    root().join("target/quick-site")
}

/// The URL of a file of the web app, which may have a hash, by its name in the sources.
pub fn site_url(name: &str) -> String {
    url_in(&site(), name)
}

/// [`site_url`], for the web app in `folder`.
pub fn url_in(folder: &Path, name: &str) -> String {
    let path = entries(folder).into_iter().find(|path| Manifest::is_file_name(&name_of(path)));
    let json = std::fs::read(path.expect("the page is built")).expect("the file can be read");
    Manifest::from_json(&json).expect("it is a manifest").url(name).to_owned()
}
