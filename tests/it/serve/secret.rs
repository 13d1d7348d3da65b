//! Authentication and bind addresses of a served cluster.

use std::process::Command;

use hashslot_tests::binary;
use hashslot_tests::ports;
use hashslot_tests::served::{Http, Served};
use tungstenite::client::IntoClientRequest;

fn startup_error(options: &[&str]) -> String {
    let output = Command::new(binary())
        .args(["serve", "--redis", "--no-open", "--port", "0", "--first-port"])
        .arg(ports::take(6).to_string())
        .args(options)
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(2));
    String::from_utf8(output.stderr).unwrap()
}

#[test]
fn other_machines_are_let_in_only_on_purpose() {
    let stderr = startup_error(&["--bind", "0.0.0.0"]);
    assert!(stderr.contains("--password-file") && stderr.contains("--no-auth"), "{stderr}");
    let stderr = startup_error(&["--bind", "0.0.0.0", "--password", ""]);
    assert!(stderr.contains("the password is empty"), "{stderr}");
}

#[test]
fn with_a_password_nodes_and_page_want_it() {
    let served = Served::start(&["--password", "hunter2"]);
    let mut client = served.connect(2);
    assert!(client.command("GET foo").starts_with("NOAUTH"));
    assert!(client.command("AUTH wrong").starts_with("WRONGPASS"));
    assert_eq!(client.command("AUTH hunter2"), "OK");
    assert_eq!(client.command("SET foo bar"), "OK");
    let login = "Basic ZGVmYXVsdDpodW50ZXIy";
    let run = "{\"line\": \"$ run 2s\"}";
    assert_eq!(Http::of(&served).with("Authorization", login).post("/api/do", run).0, 200);
    assert_eq!(client.command("WAIT 1 5000"), "1", "replicas know the password");
    assert_eq!(Http::of(&served).get("/api/status").0, 401);
    assert_eq!(Http::of(&served).get("/live").0, 401);
    assert_eq!(Http::of(&served).with("Authorization", login).get("/api/status").0, 200);
    assert_eq!(Http::of(&served).get("/healthz").0, 200);
    let ctl = |password: &str| {
        let mut command = Command::new(binary());
        command.args(["ctl", "status", "--at", &served.url]).env("HASHSLOT_PASSWORD", password);
        command.output().unwrap().status.code()
    };
    assert_eq!((ctl("hunter2"), ctl("wrong")), (Some(0), Some(1)));
}

#[test]
fn all_addresses_can_be_served_without_a_password_on_purpose() {
    let served = Served::start(&["--bind", "0.0.0.0", "--no-auth"]);
    // Redirects use the address through which the client connected.
    assert_eq!(
        served.connect(0).command("GET foo"),
        format!("MOVED 12182 127.0.0.1:{}", served.port(2))
    );
}

/// Opens the `/live` WebSocket with this header. The error is the HTTP status of a rejection.
fn open_socket(served: &Served, header: (&'static str, &str)) -> Result<(), u16> {
    let url = format!("ws://127.0.0.1:{}/live", served.http_port());
    let mut request = url.into_client_request().unwrap();
    request.headers_mut().insert(header.0, header.1.parse().unwrap());
    match tungstenite::connect(request) {
        Ok(_) => Ok(()),
        Err(tungstenite::Error::Http(answer)) => Err(answer.status().as_u16()),
        Err(error) => panic!("{error}"),
    }
}

#[test]
fn a_browser_that_sends_no_password_with_a_websocket_gets_in_with_a_ticket() {
    let served = Served::start(&["--password", "hunter2"]);
    let login = "Basic ZGVmYXVsdDpodW50ZXIy";
    let cookie = |http: Http| {
        let (head, _) = http.raw_request("GET", "/worlds.json", "");
        let line = head.lines().find_map(|line| line.strip_prefix("set-cookie: "));
        line.and_then(|line| line.split(';').next()).map(str::to_owned)
    };
    assert_eq!(cookie(Http::of(&served)), None, "without the password there is no ticket");
    let ticket = cookie(Http::of(&served).with("Authorization", login)).unwrap();
    assert!(!ticket.contains("hunter2"));
    assert_eq!(open_socket(&served, ("cookie", &ticket)), Ok(()));
    assert_eq!(open_socket(&served, ("authorization", login)), Ok(()), "for programs");
    assert_eq!(open_socket(&served, ("x-none", "")), Err(401));
    let other = Served::start(&["--password", "hunter2"]);
    assert_eq!(open_socket(&other, ("cookie", &ticket)), Err(401), "it is of another server");
    assert_eq!(Http::of(&served).with("Cookie", &ticket).get("/api/status").0, 401);
}
