//! The time for 300 nodes to form a cluster in the browser, by the page's clock: from dropping the
//! file until the lesson is shown.

use super::{Goal, Measurement};
use crate::browser::{Browser, CliServer, LARGE, LARGE_TITLE, Screen, Theme};

/// JavaScript that records the time until the large lesson's title is shown.
fn timing_script() -> String {
    format!(
        "const begun = performance.now();
        const look = () => {{
            const title = document.querySelector('.top .lesson-title');
            if (title?.textContent.includes('{LARGE_TITLE}')) {{
                window.formedAfter = (performance.now() - begun) / 1000;
            }} else requestAnimationFrame(look);
        }};
        look();
        return true;"
    )
}

/// Runs the cluster formation benchmark; `None` if no browser is available.
pub async fn measure(server: &CliServer) -> Option<Measurement> {
    let browser = Browser::start().await?;
    let url = format!("{}#lesson=first-five-minutes", server.url);
    let page = browser.open(&url, Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    page.find("#primary").await;
    page.evaluate(&timing_script()).await;
    page.drop_file("large.md", LARGE).await;
    let seconds = page.wait_for_value("return window.formedAfter ?? null;").await;
    let seconds = seconds.as_f64().expect("a time is a number");
    Some(Measurement::new("founding 300 nodes in the page", seconds, "s", Goal::Under(10.0)))
}
