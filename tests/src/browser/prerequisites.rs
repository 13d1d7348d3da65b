//! Finds the prerequisites of browser tests, and reports a skip if one is missing.

use std::env;
use std::path::PathBuf;

use crate::report::skip;

const BROWSERS: [&str; 3] = ["chromium", "chromium-browser", "google-chrome"];

/// The paths of Chromium and chromedriver.
pub struct Programs {
    pub chromium: PathBuf,
    /// Chromium without its UI, which needs half the CPU time.
    pub headless_shell: Option<PathBuf>,
    pub chromedriver: PathBuf,
}

/// Finds the programs on `PATH`; `HASHSLOT_BROWSER` overrides the browser's path. Returns `None`
/// and reports a skip if one of them or the built site is missing.
pub fn find_programs() -> Option<Programs> {
    let named = env::var_os("HASHSLOT_BROWSER").map(PathBuf::from);
    let chromium = named.clone().or_else(|| BROWSERS.into_iter().find_map(find));
    let chromedriver = find("chromedriver");
    let has_site = super::site().join("index.html").is_file();
    match (chromium, chromedriver) {
        (Some(chromium), Some(chromedriver)) if has_site => {
            let headless_shell = find("chromium-headless-shell").filter(|_| named.is_none());
            return Some(Programs { chromium, headless_shell, chromedriver });
        }
        (None, _) => skip("chromium is not installed: .ci/setup test, or set HASHSLOT_BROWSER"),
        (_, None) => skip("chromedriver is not installed: .ci/setup test"),
        (Some(_), Some(_)) => skip("the page is not built: make site"),
    }
    None
}

pub fn find(program: &str) -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    env::split_paths(&path).map(|folder| folder.join(program)).find(|file| file.is_file())
}
