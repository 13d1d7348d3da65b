//! What a browser test needs, and what it says when that is not there.

use std::env;
use std::path::PathBuf;

use crate::report::skip;

/// Where the two programs are.
pub struct Programs {
    pub chromium: PathBuf,
    /// Chromium without its own interface, which needs half of the processor time.
    pub headless_shell: Option<PathBuf>,
    pub chromedriver: PathBuf,
}

/// The programs; or `None`, said plainly, when something is missing.
pub fn find_programs() -> Option<Programs> {
    let chromium = find("chromium");
    let chromedriver = find("chromedriver");
    let has_site = super::site().join("index.html").is_file();
    match (chromium, chromedriver) {
        (Some(chromium), Some(chromedriver)) if has_site => {
            let headless_shell = find("chromium-headless-shell");
            return Some(Programs { chromium, headless_shell, chromedriver });
        }
        (None, _) => skip("chromium is not installed: .ci/setup test"),
        (_, None) => skip("chromedriver is not installed: .ci/setup test"),
        (Some(_), Some(_)) => skip("the page is not built: make site"),
    }
    None
}

fn find(program: &str) -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    env::split_paths(&path).map(|folder| folder.join(program)).find(|file| file.is_file())
}
