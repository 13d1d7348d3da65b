//! Sample runs for studies, and a helper that opens the Study dialog.

use super::{Browser, FileServer, Page, Screen, Theme, Twin};

/// The steps of a thirty-second run that ends with lost writes.
pub const LOSING_RUN: &str = "$ workload 20/s keys 50
> SET hello world
OK
$ run 25s
$ partition 7001 | 7000 7002 7003 7004 7005
$ run 5s";

/// The steps of a run with more than 100,000 events.
pub const LONG_RUN: &str = "$ workload 500/s\n$ run 40s";

/// Returns the source of a lesson that runs `steps`.
pub fn lesson_of(steps: &str) -> String {
    format!(
        "---\nformat: 1\nredis: \"7.0\"\ntitle: A run\nabout: Steps.\nminutes: 1\n\
         misconception: None.\ncluster: {{ masters: 3, replicas: 1, node-timeout: 2s, seed: 34 }}\n\
         ---\n\n```lab\n{steps}\n```\n"
    )
}

/// Opens the web app at the end of a run of `steps`.
pub async fn open_run(
    browser: &Browser,
    server: &FileServer,
    steps: &str,
    screen: Screen,
    theme: Theme,
) -> Page {
    let mut twin = Twin::of_text(&lesson_of(steps));
    let end = twin.play().present;
    twin.seek(end);
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, screen, theme).await;
    page.find("#the-end").await;
    page
}

/// [`open_run`], with the Study dialog on `tab`.
pub async fn open_study(browser: &Browser, server: &FileServer, steps: &str, tab: &str) -> Page {
    let page = open_run(browser, server, steps, Screen::DESKTOP, Theme::Light).await;
    page.click("#lessons summary").await;
    page.click("#study").await;
    page.find(".study[open] #diagram .event").await;
    page.click(&format!("#to-{tab}")).await;
    page
}
