//! The speed of the core in the browser: the native benchmark's run, timed inside a web worker.

use serde_json::Value;

use super::world::WORKLOAD;
use super::{Goal, Measurement};
use crate::browser::{Browser, FileServer, Screen, Theme, site_url};

/// A worker script that times a ten-minute run and a thousand seeks in it.
const WORKER: &str = r#"
let Trial;

const RUN_MS = 600_000;
const SEEKS = 1_000;

function speed(workload) {
  const speeds = [];
  for (let round = 0; round < 3; round += 1) {
    const trial = new Trial();
    if (workload) trial.run_line(workload);
    const start = performance.now();
    trial.run(RUN_MS);
    speeds.push(RUN_MS / (performance.now() - start));
    trial.free();
  }
  return speeds.sort((a, b) => a - b)[1];
}

function seekP95(workload) {
  const trial = new Trial();
  if (workload) trial.run_line(workload);
  trial.run(RUN_MS);
  let seed = 1;
  const times = [];
  for (let count = 0; count < SEEKS; count += 1) {
    seed = (seed * 48_271) % 2_147_483_647;
    const moment = seed % RUN_MS;
    const start = performance.now();
    trial.seek(moment);
    times.push(performance.now() - start);
  }
  trial.free();
  return times.sort((a, b) => a - b)[Math.floor(SEEKS * 0.95)];
}

function thousand(memory) {
  const trial = Trial.large(1_000);
  const start = performance.now();
  trial.run(15_000);
  return [15_000 / (performance.now() - start), memory.buffer.byteLength / 1e6];
}

addEventListener("unhandledrejection", ({ reason }) => postMessage(String(reason)));

addEventListener("message", async ({ data: [bindings, module, workload] }) => {
  const lab = await import(`./${bindings}`);
  const { memory } = await lab.default({ module_or_path: module });
  Trial = lab.Trial;
  const small = [speed(null), speed(workload), seekP95(null), seekP95(workload)];
  postMessage([...small, ...thousand(memory)]);
});
"#;

/// JavaScript that starts the worker. `ANSWER` polls for its result.
fn start_script() -> String {
    let [bindings, module] = ["hashslot.js", "hashslot_bg.wasm"].map(site_url);
    format!(
        "const worker = new Worker('trial.js', {{ type: 'module' }});
        worker.onmessage = ({{ data }}) => {{ window.trial = data; }};
        worker.onerror = (error) => {{ window.trial = error.message ?? 'it did not load'; }};
        worker.postMessage(['{bindings}', '{module}', '{WORKLOAD}']);"
    )
}

const SECONDS_MAX: u32 = 600;
const POLL_RESULT: &str = "return window.trial ?? null;";

/// Runs the worker benchmarks; empty if no browser is available.
pub async fn measure() -> Vec<Measurement> {
    let Some(browser) = Browser::start().await else {
        return Vec::new();
    };
    let server = FileServer::start_with("trial.js", WORKER).await;
    let url = format!("{}#lesson=first-five-minutes", server.url);
    let page = browser.open(&url, Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    page.evaluate(&start_script()).await;
    // A thousand nodes take longer than the timeout of a single wait.
    for _ in 0..SECONDS_MAX {
        if !page.evaluate(POLL_RESULT).await.is_null() {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    }
    let answer = page.wait_for_value(POLL_RESULT).await;
    let value = |index: usize| match &answer[index] {
        Value::Number(number) => number.as_f64().unwrap_or(f64::NAN),
        _ => panic!("the trial broke: {answer}"),
    };
    let fast = Goal::AtLeast(500.0);
    let quick = Goal::Under(16.0);
    vec![
        Measurement::new("Chromium, trace on", value(0), "x", Goal::AtLeast(10_000.0)),
        Measurement::new("Chromium, trace on, workload 20/s", value(1), "x", fast),
        Measurement::new("Chromium seek, 95th", value(2), "ms", quick),
        Measurement::new("Chromium seek, 95th, workload 20/s", value(3), "ms", quick),
        Measurement::new("Chromium, 1000 nodes, trace on facts", value(4), "x", Goal::AtLeast(1.0)),
        Measurement::new("Chromium, memory for 1000 nodes", value(5), "MB", Goal::Under(500.0)),
    ]
}
