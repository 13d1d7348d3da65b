//! The speed of a large reshard in the sandbox.

use super::{Goal, Measurement};
use crate::browser::{Browser, CliServer, Screen, Theme, key};

/// DEBUG POPULATE ignores who owns a slot, so 5,000 slots get 100,000 of these keys.
const POPULATE: &str = "7000> DEBUG POPULATE 328000";
const RESHARD: &str = "redis-cli --cluster reshard 127.0.0.1:7000 --cluster-from <id 7000> \
                       --cluster-to <id 7001> --cluster-slots 5000 --cluster-yes";

/// JavaScript that presses Full speed, and resolves to the seconds until the tool has ended, the
/// number of different progress texts, and the longest time between two frames in ms.
const RUSH: &str = "return new Promise((done) => {
    const [start, texts] = [performance.now(), new Set()];
    const work = () => document.querySelector('#work');
    let [last, longest] = [start, 0];
    document.querySelector('#rush').click();
    const look = () => {
        const now = performance.now();
        [last, longest] = [now, Math.max(longest, now - last)];
        texts.add(work().textContent);
        if (work().dataset.state === 'working') requestAnimationFrame(look);
        else done([(now - start) / 1000, texts.size, longest]);
    };
    look();
});";

/// JavaScript that resolves to the frames per second in the next three seconds.
const FRAME_RATE: &str = "return new Promise((done) => {
    const start = performance.now();
    const count = (frames) => {
        const seconds = (performance.now() - start) / 1000;
        if (seconds < 3) requestAnimationFrame(() => count(frames + 1));
        else done(frames / seconds);
    };
    count(0);
});";

/// Moves 5,000 slots with 100,000 keys; `None` if no browser is available.
pub async fn measure(server: &CliServer) -> Option<Vec<Measurement>> {
    let browser = Browser::start().await?;
    let page =
        browser.open(&format!("{}#sandbox", server.url), Screen::DESKTOP, Theme::Light).await;
    page.click("#traffic-switch[aria-checked=true]").await;
    page.type_into("#terminal-line", &format!("{POPULATE}{}", key::ENTER)).await;
    page.wait_for_text("#terminal-log", "OK").await;
    page.type_into("#terminal-line", &format!("{RESHARD}{}", key::ENTER)).await;
    page.find("#rush").await;
    let figures = page.evaluate(RUSH).await;
    page.wait_for_text("#terminal-log", "Moving slot 4999").await;
    page.click("#traffic-switch").await;
    let rate = page.evaluate(FRAME_RATE).await.as_f64().expect("a number");
    let [seconds, updates, frame] = [0, 1, 2].map(|at| figures[at].as_f64().expect("a number"));
    Some(vec![
        Measurement::new("moving 5,000 slots with 100,000 keys", seconds, "s", Goal::Under(5.0)),
        Measurement::new("updates of its progress", updates, "", Goal::AtLeast(10.0)),
        Measurement::new("its longest frame", frame, "ms", Goal::Under(200.0)),
        Measurement::new("frames a second after it", rate, "", Goal::AtLeast(58.0)),
    ])
}
