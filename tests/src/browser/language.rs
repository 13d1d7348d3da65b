//! Pages in another language, and the checks of their text.

use serde_json::json;

use super::{Browser, Page, Screen, Theme};

const SCRIPTS: [&str; 2] = [include_str!("inspect.js"), include_str!("language.js")];

impl Browser {
    /// Opens a URL as a browser whose language is `tag`. It keeps that language for later pages.
    pub async fn open_in(&self, tag: &str, url: &str, screen: Screen) -> Page {
        let blank = self.blank(screen, Theme::Light).await;
        let agent = blank.evaluate("return navigator.userAgent;").await;
        let settings = json!({ "userAgent": agent, "acceptLanguage": tag });
        blank.cdp("Emulation.setUserAgentOverride", settings).await;
        self.open(url, screen, Theme::Light).await
    }
}

impl Page {
    /// Describes each text that is cut off, or covered on the stage.
    pub async fn clipped_texts(&self) -> Vec<String> {
        self.language_check("clipped()").await
    }

    /// Describes each text of a page in the pseudo-language that is English. `data` are regular
    /// expressions for what no language translates, such as commands.
    pub async fn english_texts(&self, data: &[&str]) -> Vec<String> {
        self.language_check(&format!("english({})", json!(data))).await
    }

    async fn language_check(&self, call: &str) -> Vec<String> {
        self.wait_until_stable().await;
        let script = format!("{}\nreturn languageCheck.{call};", SCRIPTS.concat());
        serde_json::from_value(self.evaluate(&script).await).expect("the script gives texts")
    }
}
