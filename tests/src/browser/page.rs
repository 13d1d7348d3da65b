//! A browser page: the actions of a test and its final assertions.

use std::fs;

use serde_json::{Value, json};
use thirtyfour::error::WebDriverErrorInner;
use thirtyfour::prelude::*;
use thirtyfour::session::scriptret::ScriptRet;

use super::root;

/// A viewport size in CSS pixels.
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
    /// A phone of 390 by 664 at 200 %, on which a CSS pixel is twice as large for a finger.
    pub const ZOOMED_PHONE: Screen = Screen { width: 195, height: 332 };
    /// A classroom projector.
    pub const PROJECTOR: Screen = Screen { width: 1920, height: 1080 };
}

/// The emulated `prefers-color-scheme`.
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

/// JavaScript that returns the center of `element` if a click there hits it, and else `false`. Only
/// then is WebDriver's own click needed, which takes twice the time: it scrolls, knows the position
/// of a frame, and waits for the page that a link opens. It would leave an element of a lesson
/// behind the sticky controls, so this script scrolls to those.
const CLICK_TARGET: &str = "
    if (!element.getClientRects()[0] || window !== top || element.closest('a')) return false;
    const center = () => {
        const box = element.getClientRects()[0];
        return [box.left + box.width / 2, box.top + box.height / 2];
    };
    const hit = () => document.elementFromPoint(...center());
    const target = () => element.contains(hit()) && center();
    if (target() || !element.closest('main.lesson')) return target();
    element.scrollIntoView({ block: 'center', behavior: 'instant' });
    return pageClock.settleLayout().then(target);";

/// JavaScript that brings `element` onto the fixed screen of a phone, as a person would: through
/// the menu, with Next, or in the whole text.
const REACH: &str = "
    const one = (selector) => document.querySelector(selector);
    const isHidden = () => element.isConnected && !element.checkVisibility();
    const press = (selector) => {
        window.reader?.look();
        one(selector).click();
        return pageClock.settleLayout();
    };
    if (one('.paged')) {
        if (one('[data-whole]') && !element.closest('main')) await press('#whole-text');
        if (isHidden() && element.closest('#lessons')) one('#lessons').open = true;
        const isCovered = () => element.closest('main .text') && one('.terminal.with-output');
        if (isCovered() && !element.closest('[data-row]')) await press('#output-switch');
        if (element.closest('main, .terminal, .says')) {
            while (isHidden() && one('#read-on').checkVisibility()) await press('#read-on');
        }
        if (isHidden() && element.closest('main .text')) await press('#whole-text');
    }";

/// An open browser page.
pub struct Page {
    session: WebDriver,
    url: String,
    pub(super) is_crash_expected: bool,
}

impl Page {
    pub(super) async fn open(session: WebDriver, url: &str, screen: Screen, theme: Theme) -> Page {
        let mut page = Page::blank(session, screen, theme).await;
        page.url = url.to_owned();
        page.goto(url).await;
        page
    }

    /// Opens `about:blank` with this screen size and theme.
    pub(super) async fn blank(session: WebDriver, screen: Screen, theme: Theme) -> Page {
        let page = Page { session, url: "about:blank".to_owned(), is_crash_expected: false };
        page.resize(screen).await;
        page.set_theme(theme).await;
        page.goto("about:blank").await;
        page
    }

    /// Emulates the system's color scheme preference.
    pub async fn set_theme(&self, theme: Theme) {
        // An element cannot be clicked during smooth scrolling.
        let media = json!([
            { "name": "prefers-color-scheme", "value": theme.name() },
            { "name": "prefers-reduced-motion", "value": "reduce" },
        ]);
        self.cdp("Emulation.setEmulatedMedia", json!({ "features": media })).await;
    }

    /// Navigates to a URL.
    pub async fn goto(&self, url: &str) {
        self.session.goto(url).await.expect("the server answers");
    }

    /// Goes back by one entry. A script cannot do so: ChromeDriver repeats it if its document is
    /// gone before it has returned.
    pub async fn back(&self) {
        self.session.back().await.expect("there is an earlier entry");
    }

    /// Switches to the iframe that `selector` matches.
    pub async fn enter_frame(&self, selector: &str) {
        let frame = self.find(selector).await;
        frame.enter_frame().await.expect("it is a frame");
    }

    /// Switches back to the top-level page.
    pub async fn leave_frames(&self) {
        self.session.enter_default_frame().await.expect("the page is open");
    }

    /// Sets the origin's storage quota in bytes. It does not apply to `localStorage`.
    pub async fn limit_storage(&self, bytes: u32) {
        let params = json!({ "origin": origin(&self.url), "quotaSize": bytes });
        self.cdp("Storage.overrideQuotaForOrigin", params).await;
    }

    /// Pastes the clipboard into the focused element.
    pub async fn paste(&self) {
        let press = json!({ "type": "keyDown", "modifiers": 2, "key": "v", "commands": ["paste"] });
        self.cdp("Input.dispatchKeyEvent", press).await;
    }

    /// Emulates print media.
    pub async fn print(&self) {
        self.settle().await;
        self.cdp("Emulation.setEmulatedMedia", json!({ "media": "print" })).await;
        self.evaluate("dispatchEvent(new Event('beforeprint')); return true;").await;
    }

    /// Reloads the page once it is idle, and so has stored its progress.
    pub async fn reload(&self) {
        self.settle().await;
        self.session.refresh().await.expect("somebody answers, if only the page's own worker");
    }

    /// Sets the viewport size.
    pub async fn resize(&self, screen: Screen) {
        self.resize_as(screen, json!(false)).await;
    }

    /// Sets the viewport size; `mobile` enables Chromium's mobile emulation.
    pub(super) async fn resize_as(&self, screen: Screen, mobile: Value) {
        let Screen { width, height } = screen;
        let params = json!({
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": mobile,
        });
        self.cdp("Emulation.setDeviceMetricsOverride", params).await;
    }

    /// Waits until the page is idle and has an element that a CSS selector matches.
    pub async fn find(&self, selector: &str) -> WebElement {
        let found = self.query(selector, "return element;").await;
        found.element().expect("the script returns an element")
    }

    /// Waits like [`Page::find`], and turns to the page of a phone that has the element.
    pub async fn reach(&self, selector: &str) {
        self.query(selector, &format!("{REACH} return true;")).await;
    }

    /// Waits like [`Page::find`], and runs a script on that `element`.
    async fn query(&self, selector: &str, script: &str) -> ScriptRet {
        let script = format!(
            "return Promise.resolve(window.pageClock?.settle()).then(async () => {{
                const element = document.querySelector({});
                if (!element) return null;
                {script}
            }});",
            json!(selector)
        );
        // The script fails if the page navigates meanwhile.
        self.poll(async || match self.session.execute(&script, Vec::new()).await {
            Ok(found) if found.json().is_null() => Err(format!("{selector} is not on the page")),
            found => found.map_err(|error| format!("{selector} cannot be looked up: {error}")),
        })
        .await
    }

    /// Clicks an element with the mouse. Panics if it is covered.
    pub async fn click(&self, selector: &str) {
        let center = self.query(selector, &format!("{REACH}{CLICK_TARGET}")).await;
        match serde_json::from_value(center.json().clone()) {
            Ok(point) => self.click_at(point).await,
            Err(_) => self.with_element(selector, async |element| element.click().await).await,
        }
    }

    /// Types text into an element.
    pub async fn type_into(&self, selector: &str, text: &str) {
        self.reach(selector).await;
        self.with_element(selector, async |element| element.send_keys(text).await).await;
    }

    /// Applies an action to an element, looking it up again if the reference has gone stale.
    async fn with_element(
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

    /// Presses a key, such as `.`, on the focused element, once the page is idle.
    pub async fn press(&self, key: &str) {
        self.settle().await;
        self.press_at_once(key).await;
    }

    /// Presses a key that the browser handles itself, such as Tab.
    pub(super) async fn press_at_once(&self, key: &str) {
        let keys = self.session.action_chain().send_keys(key);
        keys.perform().await.unwrap_or_else(|error| panic!("{key} cannot be pressed: {error}"));
    }

    pub(super) async fn press_with_shift(&self, key: &str) {
        const SHIFT: char = '\u{e008}';
        let keys = self.session.action_chain().key_down(SHIFT).send_keys(key).key_up(SHIFT);
        keys.perform().await.unwrap_or_else(|error| panic!("{key} cannot be pressed: {error}"));
    }

    /// Runs `script` as the body of a JavaScript function and returns its result.
    pub async fn evaluate(&self, script: &str) -> Value {
        let answer = self.session.execute(script, Vec::new()).await;
        answer.unwrap_or_else(|error| panic!("{script}: {error}")).json().clone()
    }

    /// Saves a screenshot to `target/screenshots`.
    pub async fn screenshot(&self, name: &str) {
        self.screenshot_to("target/screenshots", name).await;
    }

    /// Saves a screenshot to `folder`, relative to the repository root.
    pub async fn screenshot_to(&self, folder: &str, name: &str) {
        let folder = root().join(folder);
        fs::create_dir_all(&folder).expect("target can be written");
        let picture = self.session.screenshot_as_png().await.expect("Chromium takes pictures");
        fs::write(folder.join(format!("{name}.png")), picture).expect("target can be written");
    }

    /// Asserts that the page does not overflow horizontally.
    pub async fn assert_fits(&self) {
        let script = "const e = document.scrollingElement; return e.scrollWidth - e.clientWidth";
        assert_eq!(self.evaluate(script).await, json!(0), "pixels beyond the screen's edge");
    }

    /// Asserts that the console has no warnings or errors and that no request went to another
    /// origin.
    pub async fn assert_clean(&self) {
        self.settle().await;
        let log = self.session.browser_log().await.expect("the log is switched on");
        let bad: Vec<String> = log
            .iter()
            .filter(|entry| ["SEVERE", "WARNING"].contains(&entry.level.as_str()))
            .map(|entry| format!("{}: {}", entry.level, entry.message))
            .collect();
        assert!(bad.is_empty(), "the console has errors: {bad:#?}");

        let home = origin(&self.url);
        let urls = self.requested().await;
        let address = self.url.split('#').next().unwrap_or_default().to_owned();
        assert!(urls.contains(&address), "requests are seen at all: {urls:?}");
        let third_party: Vec<&String> =
            urls.iter().filter(|url| url.contains("://") && origin(url) != home).collect();
        assert!(third_party.is_empty(), "the page asked others: {third_party:#?}");
    }

    /// The URLs requested since the last call.
    async fn requested(&self) -> Vec<String> {
        let log = self.session.get_log("performance").await.expect("the log is switched on");
        log.iter()
            .filter(|entry| entry.message.contains("Network.requestWillBeSent"))
            .filter_map(|entry| serde_json::from_str::<Value>(&entry.message).ok())
            .filter(|entry| entry["message"]["method"] == "Network.requestWillBeSent")
            .filter_map(|entry| {
                entry["message"]["params"]["request"]["url"].as_str().map(str::to_owned)
            })
            .collect()
    }

    /// Sends a Chrome DevTools Protocol command.
    pub async fn cdp(&self, name: &str, params: Value) -> Value {
        let sent = self.session.cdp().send_raw(name, params).await;
        sent.unwrap_or_else(|error| panic!("Chromium knows {name}: {error}"))
    }
}

/// The scheme, host and port of a URL.
fn origin(url: &str) -> &str {
    let host = url.find("://").map_or(0, |at| at + 3);
    let end = url[host..].find('/').map_or(url.len(), |at| host + at);
    &url[..end]
}
