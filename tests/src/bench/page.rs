//! How soon a first visit can read and act, in a real browser on a line of 10 Mbit/s.
//!
//! Each visit has a fresh profile, so nothing is cached or compiled. Times are the page's own, from
//! the start of the navigation; a script checks once per frame.

use serde_json::json;

use super::{Goal, Measure, median};
use crate::browser::{Browser, CommandServer, Screen, Theme};

const VISITS: usize = 5;
const BYTES_PER_SECOND: u32 = 10_000_000 / 8;
const ROUND_TRIP_MS: u32 = 40;

/// Notes when the text shows, presses the first step as soon as it can, and notes its output.
const WATCH: &str = "
    let textAt, isPressed;
    const watch = () => {
        if (document.querySelector('.lesson-block p')) textAt ??= performance.now();
        const step = document.querySelector('#primary');
        if (step && !isPressed) { isPressed = true; step.click(); }
        if (!document.querySelector('.transcript .output')) return requestAnimationFrame(watch);
        window.times = [textAt, performance.now()];
    };
    requestAnimationFrame(watch);";

/// The rows of this file; none where there is no browser.
pub async fn measure(server: &CommandServer) -> Option<[Measure; 2]> {
    let (mut text, mut step) = (Vec::new(), Vec::new());
    for _ in 0..VISITS {
        let browser = Browser::start().await?;
        let page = browser.blank(Screen::DESKTOP, Theme::Light).await;
        let line = json!({
            "offline": false, "latency": ROUND_TRIP_MS,
            "downloadThroughput": BYTES_PER_SECOND, "uploadThroughput": BYTES_PER_SECOND,
        });
        page.command("Network.emulateNetworkConditions", line).await;
        page.command("Page.addScriptToEvaluateOnNewDocument", json!({ "source": WATCH })).await;
        page.go(&format!("{}#lesson=first-five-minutes", server.url)).await;
        let times = page.wait_for_value("return window.times ?? null;").await;
        text.extend(times[0].as_f64());
        step.extend(times[1].as_f64());
    }
    Some([
        Measure::new("first visit at 10 Mbit/s: text", median(text), "ms", Goal::Under(1000.0)),
        Measure::new(
            "first visit at 10 Mbit/s: first step",
            median(step),
            "ms",
            Goal::Under(3000.0),
        ),
    ])
}
