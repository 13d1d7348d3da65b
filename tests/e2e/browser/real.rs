//! The page of a real cluster, on recorded polls that the test feeds to the CLI's server. Tests on
//! running nodes are in the conformance suite.

use std::fs::File;
use std::io::{BufRead, BufReader, Lines};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};

use hashslot::serve::real::{ReplayControl, ReplayServer};
use hashslot_tests::browser::{Browser, Page, Screen, Theme, key};
use hashslot_watch::{EventKind, History, Item, Output, Phase, PlayedStep, Poll, Verdict};
use serde_json::json;

const FAILOVER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/recordings/watch/failover.jsonl");
const HOSTILE: &str = "<u>kv</u>";

/// A server with the polls of a recording that it has yet to see.
struct Watch {
    listener: TcpListener,
    history: Arc<Mutex<History>>,
    polls: Lines<BufReader<File>>,
}

impl Watch {
    fn new() -> Watch {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let polls = BufReader::new(File::open(FAILOVER).unwrap()).lines();
        Watch { listener, history: Arc::default(), polls }
    }

    fn url(&self) -> String {
        format!("http://{}/", self.listener.local_addr().unwrap())
    }

    fn serve(&self, replay: Option<Arc<ReplayControl>>) -> ReplayServer {
        let listener = self.listener.try_clone().unwrap();
        ReplayServer::spawn(listener, self.history.clone(), replay).unwrap()
    }

    fn poll_until(&mut self, kind: EventKind) {
        let mut history = self.history.lock().unwrap();
        for line in &mut self.polls {
            let mut poll: Poll = serde_json::from_str(&line.unwrap()).unwrap();
            for node in &mut poll.nodes {
                node.name = Some(format!("{HOSTILE}{}", &node.id.to_string()[..3]));
            }
            history.record(&poll);
            if history.frame(None).unwrap().events.iter().any(|event| event.kind == kind) {
                return;
            }
        }
        panic!("the recording has no {kind:?}");
    }
}

async fn count(page: &Page, selector: &str) -> u64 {
    let script = format!("return document.querySelectorAll({}).length;", json!(selector));
    page.evaluate(&script).await.as_u64().unwrap()
}

/// Asserts that no text of a server is markup, and that everybody can use the page.
async fn inspect(page: &Page, name: &str) {
    assert_eq!(count(page, "u").await, 0, "{name}");
    for (screen, theme) in [(Screen::PHONE, Theme::Dark), (Screen::DESKTOP, Theme::Light)] {
        page.set_theme(theme).await;
        page.resize(screen).await;
        page.wait_until_stable().await;
        page.assert_fits().await;
        assert_eq!(page.audit(name).await, [""; 0]);
    }
}

#[tokio::test]
async fn a_failover_is_watched_rewound_explained_and_copied() {
    const MASTERS: &str = "#stage .node[data-role=master][data-truth=running]";
    let Some(browser) = Browser::pooled().await else { return };
    let mut watch = Watch::new();
    let _server = watch.serve(None);
    let page = browser.open(&watch.url(), Screen::DESKTOP, Theme::Light).await;
    page.find("#real-status[data-state=connecting]").await;
    watch.poll_until(EventKind::Silent);
    page.wait_for_text("#real-status.troubled[data-state=live]", "5 of 6 nodes").await;
    page.find(&format!("#stage .node[data-truth=silent][aria-label^='{HOSTILE}']")).await;

    page.press(" ").await;
    page.find("#real-status[data-state=past]").await;
    watch.poll_until(EventKind::NewMaster);
    page.find("#track .ahead[data-label='new master']").await;
    assert_eq!(count(&page, MASTERS).await, 2, "the picture is held");
    page.click("#back-to-live").await;
    page.find("#track [data-label='new master']:not(.ahead)").await;
    assert_eq!(count(&page, MASTERS).await, 3);
    page.wait_for_text("#seen", HOSTILE).await;
    inspect(&page, "watch").await;

    page.click("#why").await;
    page.wait_for_text("#report .finding", HOSTILE).await;
    inspect(&page, "why").await;
    page.press(",").await;
    page.find("#outdated").await;
    page.escape().await;
    page.find("#seen").await;
    assert!(page.has_focus("#why").await);
    page.find("#track .ahead[data-label='new master']").await;
    assert_eq!(count(&page, MASTERS).await, 2);
    page.click("#seen button").await;
    page.find("#track [data-label='new master']:not(.ahead)").await;

    page.click("#what-if").await;
    page.find(&format!(".in-sandbox .node[data-truth=gone][aria-description*='{HOSTILE}']")).await;
    page.wait_for_text("#copy-banner", "Simulated copy").await;
    assert_eq!(count(&page, "#real-status").await, 0);
    inspect(&page, "copy").await;
    // The recorded replica on port 7005, which has another port in the simulator.
    let name = format!("{HOSTILE}36b");
    page.type_into("#terminal-line", &format!("kill {name}{}", key::ENTER)).await;
    page.find(&format!(".node[data-truth=gone][aria-description*='{name}']")).await;
    page.wait_for_text("#terminal-log", &format!("kill {name}")).await;
    let stored = "return Object.keys(localStorage).filter((key) => key.endsWith('sandbox'));";
    assert_eq!(page.evaluate(stored).await, json!([]), "the user's own sandbox stays");
    page.click("#back-to-real").await;
    page.find("#real-status[data-state=live]").await;
    page.assert_clean().await;

    page.evaluate("window.online = fetch; window.fetch = () => Promise.reject(new Error());").await;
    page.wait_for_text("#real-status[data-state=lost]", "not live").await;
    assert_eq!(count(&page, "#what-if").await, 0);
    page.evaluate("window.fetch = online;").await;
    page.find("#real-status[data-state=live]").await;
}

#[tokio::test]
async fn a_replay_shows_both_replies_as_text_and_ends() {
    let Some(browser) = Browser::pooled().await else { return };
    let mut watch = Watch::new();
    watch.poll_until(EventKind::Silent);
    let control = Arc::new(ReplayControl::new("A lesson".to_owned()));
    let line = "> GET foo".to_owned();
    control.update(|replay| {
        replay.items.push(Item::Text("Read **the key**.".to_owned()));
        (replay.steps, replay.phase) = (1, Phase::Waiting { step: 1, line: line.clone() });
    });
    let _server = watch.serve(Some(control.clone()));
    let page = browser.open(&watch.url(), Screen::DESKTOP, Theme::Light).await;
    page.wait_for_text("#steps strong", "the key").await;
    page.wait_for_text("#next-line", "GET foo").await;
    page.click("#primary").await;
    page.wait_for_text("#primary[aria-disabled=true]", "Running").await;

    control.update(|replay| {
        let [real, simulated] = [HOSTILE, "(nil)"].map(|text| Output::Lines(vec![text.into()]));
        let step = PlayedStep { line, real, simulated, verdict: Verdict::Different };
        replay.items.push(Item::Step(step));
        (replay.steps_done, replay.phase) = (1, Phase::Played);
    });
    page.wait_for_text("[data-verdict=different] .real-reply", HOSTILE).await;
    page.wait_for_text(".simulated-reply", "(nil)").await;
    inspect(&page, "replay").await;

    page.click("#end-replay").await;
    page.wait_for_text("#primary", "Cleaning up").await;
    control.update(|replay| replay.phase = Phase::Ended { summary: Vec::new() });
    page.wait_for_text("#real-status[data-state=ended]", "not live").await;
    page.assert_clean().await;
}
