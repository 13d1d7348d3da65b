//! A page in the browser: the actions of a test, and the checks at its end.

use std::fs;

use serde_json::{Value, json};
use thirtyfour::error::WebDriverErrorInner;
use thirtyfour::prelude::*;

use super::root;

/// A size in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Screen {
    pub width: u32,
    pub height: u32,
}

impl Screen {
    pub const DESKTOP: Screen = Screen { width: 1440, height: 900 };
    pub const LAPTOP: Screen = Screen { width: 1366, height: 650 };
    pub const TABLET: Screen = Screen { width: 1024, height: 768 };
    pub const PHONE: Screen = Screen { width: 390, height: 844 };
    /// What a beamer shows.
    pub const HALL: Screen = Screen { width: 1920, height: 1080 };
}

/// What the person's system prefers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    Light,
    Dark,
}

impl Theme {
    pub fn name(self) -> &'static str {
        match self {
            Theme::Light => "light",
            Theme::Dark => "dark",
        }
    }
}

/// An open page.
pub struct Page {
    session: WebDriver,
    url: String,
    pub(super) is_crash_expected: bool,
}

impl Page {
    pub(super) async fn open(session: WebDriver, url: &str, screen: Screen, theme: Theme) -> Page {
        let mut page = Page::blank(session, screen, theme).await;
        page.url = url.to_owned();
        page.go(url).await;
        page
    }

    /// An empty page, from which another one is still to be opened.
    pub(super) async fn blank(session: WebDriver, screen: Screen, theme: Theme) -> Page {
        let page = Page { session, url: "about:blank".to_owned(), is_crash_expected: false };
        page.resize(screen).await;
        page.prefer(theme).await;
        page.go("about:blank").await;
        page
    }

    /// Has the system prefer a theme from now on.
    pub async fn prefer(&self, theme: Theme) {
        // What scrolls smoothly cannot be clicked at the same time.
        let media = json!([
            { "name": "prefers-color-scheme", "value": theme.name() },
            { "name": "prefers-reduced-motion", "value": "reduce" },
        ]);
        self.command("Emulation.setEmulatedMedia", json!({ "features": media })).await;
    }

    /// Goes to another address.
    pub async fn go(&self, url: &str) {
        self.session.goto(url).await.expect("the server answers");
    }

    /// From now on, works within a frame of the page.
    pub async fn enter_frame(&self, selector: &str) {
        let frame = self.find(selector).await;
        frame.enter_frame().await.expect("it is a frame");
    }

    /// From now on, works in the top page again.
    pub async fn leave_frames(&self) {
        self.session.enter_default_frame().await.expect("the page is open");
    }

    /// How many bytes the pages of this address may keep, besides `localStorage`.
    pub async fn limit_storage(&self, bytes: u32) {
        let wanted = json!({ "origin": origin(&self.url), "quotaSize": bytes });
        self.command("Storage.overrideQuotaForOrigin", wanted).await;
    }

    /// Pastes what was copied, where the focus is.
    pub async fn paste(&self) {
        let press = json!({ "type": "keyDown", "modifiers": 2, "key": "v", "commands": ["paste"] });
        self.command("Input.dispatchKeyEvent", press).await;
    }

    /// Shows the page as it is on paper.
    pub async fn print(&self) {
        self.command("Emulation.setEmulatedMedia", json!({ "media": "print" })).await;
        self.evaluate("dispatchEvent(new Event('beforeprint')); return true;").await;
    }

    /// Loads the page once more.
    pub async fn reload(&self) {
        self.session.refresh().await.expect("somebody answers, if only the page's own worker");
    }

    /// Shows the page on a screen of another size.
    pub async fn resize(&self, screen: Screen) {
        self.resize_as(screen, json!(false)).await;
    }

    /// The same; `mobile` is whether it is a phone's browser, as far as Chromium can play one.
    pub(super) async fn resize_as(&self, screen: Screen, mobile: Value) {
        let Screen { width, height } = screen;
        let wanted = json!({
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": mobile,
        });
        self.command("Emulation.setDeviceMetricsOverride", wanted).await;
    }

    /// The element that a CSS selector names, as soon as there is one.
    pub async fn find(&self, selector: &str) -> WebElement {
        self.poll(async || match self.session.find(By::Css(selector)).await {
            Ok(element) => Ok(element),
            Err(error) => Err(format!("{selector} is not on the page: {error}")),
        })
        .await
    }

    pub async fn click(&self, selector: &str) {
        self.touch_element(selector, async |element| element.click().await).await;
    }

    /// Types into a field.
    pub async fn enter(&self, selector: &str, text: &str) {
        self.touch_element(selector, async |element| element.send_keys(text).await).await;
    }

    /// Does something with an element. One that the page has drawn anew since it was found is found
    /// again.
    async fn touch_element(
        &self,
        selector: &str,
        touch: impl AsyncFn(WebElement) -> WebDriverResult<()>,
    ) {
        self.poll(async || {
            let Err(error) = touch(self.find(selector).await).await else { return Ok(()) };
            let message = format!("{selector} cannot be touched: {error}");
            assert!(matches!(*error, WebDriverErrorInner::StaleElementReference(..)), "{message}");
            Err(message)
        })
        .await;
    }

    /// Presses a key, such as `.`, where the focus is.
    pub async fn press(&self, key: &str) {
        let keys = self.session.action_chain().send_keys(key);
        keys.perform().await.unwrap_or_else(|error| panic!("{key} cannot be pressed: {error}"));
    }

    /// What a script gives; `script` is the body of a function.
    pub async fn evaluate(&self, script: &str) -> Value {
        let answer = self.session.execute(script, Vec::new()).await;
        answer.unwrap_or_else(|error| panic!("{script}: {error}")).json().clone()
    }

    /// Waits until the page has stopped to change: two looks in a row see the same.
    pub async fn still(&self) {
        let look = "return new Promise((found) => setTimeout(() => found(
            document.body.innerHTML.length + document.body.textContent), 120));";
        let mut before = self.evaluate(look).await;
        for _ in 0..20 {
            let now = self.evaluate(look).await;
            if now == before {
                return;
            }
            before = now;
        }
    }

    /// Writes a picture of the page to `target/screenshots`.
    pub async fn screenshot(&self, name: &str) {
        self.picture("target/screenshots", name).await;
    }

    /// Writes a picture of the page to a folder of the repository.
    pub async fn picture(&self, folder: &str, name: &str) {
        let folder = root().join(folder);
        fs::create_dir_all(&folder).expect("target can be written");
        let picture = self.session.screenshot_as_png().await.expect("Chromium takes pictures");
        fs::write(folder.join(format!("{name}.png")), picture).expect("target can be written");
    }

    /// Nothing is wider than the screen.
    pub async fn assert_fits(&self) {
        let script = "const e = document.scrollingElement; return e.scrollWidth - e.clientWidth";
        assert_eq!(self.evaluate(script).await, json!(0), "pixels beyond the screen's edge");
    }

    /// The console has no warning and no error, and nothing was asked of anybody else.
    pub async fn assert_clean(&self) {
        let log = self.session.browser_log().await.expect("the log is switched on");
        let bad: Vec<String> = log
            .iter()
            .filter(|entry| ["SEVERE", "WARNING"].contains(&entry.level.as_str()))
            .map(|entry| format!("{}: {}", entry.level, entry.message))
            .collect();
        assert!(bad.is_empty(), "the console has errors: {bad:#?}");

        let home = origin(&self.url);
        let asked = self.requested().await;
        let address = self.url.split('#').next().unwrap_or_default().to_owned();
        assert!(asked.contains(&address), "requests are seen at all: {asked:?}");
        let strangers: Vec<&String> =
            asked.iter().filter(|url| url.contains("://") && origin(url) != home).collect();
        assert!(strangers.is_empty(), "the page asked others: {strangers:#?}");
    }

    /// The addresses that were requested since the last look.
    async fn requested(&self) -> Vec<String> {
        let log = self.session.get_log("performance").await.expect("the log is switched on");
        log.iter()
            .filter_map(|entry| serde_json::from_str::<Value>(&entry.message).ok())
            .filter(|entry| entry["message"]["method"] == "Network.requestWillBeSent")
            .filter_map(|entry| {
                entry["message"]["params"]["request"]["url"].as_str().map(str::to_owned)
            })
            .collect()
    }

    /// Asks Chromium itself; see the Chrome DevTools Protocol.
    pub async fn command(&self, name: &str, params: Value) -> Value {
        let sent = self.session.cdp().send_raw(name, params).await;
        sent.unwrap_or_else(|error| panic!("Chromium knows {name}: {error}"))
    }
}

/// Scheme, host and port of an address.
fn origin(url: &str) -> &str {
    let host = url.find("://").map_or(0, |at| at + 3);
    let end = url[host..].find('/').map_or(url.len(), |at| host + at);
    &url[..end]
}
