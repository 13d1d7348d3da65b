//! The HTTP routes of a served cluster still return the released fields.

use std::collections::BTreeSet;

use hashslot_tests::served::{Http, Served};
use hashslot_tests::shape;

use super::assert_still_there;

/// Sends each released request and returns its status and the JSON paths in its response.
fn fields(served: &Served) -> BTreeSet<String> {
    let http = Http::of(served);
    let mut found = BTreeSet::new();
    let mut add = |what: &str, (status, body): (u16, String)| {
        found.insert(format!("{what} {status}"));
        let value = serde_json::from_str(&body).unwrap_or_default();
        found.extend(shape::of(&value).into_iter().map(|path| format!("{what} {path}")));
        body
    };
    let kill = format!("{{\"line\": \"$ kill {}\"}}", served.port(1));
    add("POST /api/do", http.post("/api/do", &kill));
    add("POST /api/do (wrong)", http.post("/api/do", "{\"line\": \"$ kil\"}"));
    add("POST /api/clock", http.post("/api/clock", "{\"paused\": false, \"speed\": 0}"));
    served.perform("$ run 3s");
    add("GET /api/status", http.get("/api/status"));
    add("GET /api/stage", http.get("/api/stage"));
    let events = add("GET /api/events", http.get("/api/events?since=0&limit=50&all=true"));
    let events: serde_json::Value = serde_json::from_str(&events).unwrap();
    let position = &events["events"][5]["position"];
    add("GET /api/why", http.get(&format!("/api/why?position={position}")));
    for path in ["/api/run", "/metrics", "/healthz", "/live", "/worlds.json"] {
        let (status, _) = http.get(path);
        found.insert(format!("GET {path} {status}"));
    }
    found
}

#[test]
fn released_routes_and_their_fields_stay() {
    let served = Served::start(&["--node-timeout", "500ms"]);
    assert_still_there("http.txt", &fields(&served));
}
