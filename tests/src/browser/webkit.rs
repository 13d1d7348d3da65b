//! WebKitGTK, driven through `WebKitWebDriver` on a display of its own. It has the engine of
//! Safari, but not its user interface or its rules for storage.
//!
//! Every address but loopback goes to a proxy at a closed port.

use std::net::TcpStream;
use std::os::unix::process::CommandExt;
use std::process::{self, Child, Stdio};

use serde_json::{Value, json};

use super::prerequisites;
use super::remote::{Command, Remote, poll};
use crate::ports;
use crate::report::skip;
use crate::served::Http;

/// A running WebKit with a fresh profile.
pub struct WebKit {
    http: Http,
    /// The path of the WebDriver session.
    session: String,
    /// The leader of a process group with the display, the driver and the browser.
    group: Child,
}

impl WebKit {
    /// Starts WebKit. Returns `None` and reports a skip if it is not installed.
    pub fn start() -> Option<WebKit> {
        if ["xvfb-run", "WebKitWebDriver"].iter().any(|it| prerequisites::find(it).is_none()) {
            skip("webkit2gtk-driver or xvfb is not installed: .ci/setup conformance");
            return None;
        }

        let (port, closed) = (ports::take(1), format!("127.0.0.1:{}", ports::take(1)));
        let mut command = process::Command::new("xvfb-run");
        command.args(["-a", "-s", "-screen 0 1600x1200x24", "WebKitWebDriver"]);
        command.arg(format!("--port={port}")).env("NO_AT_BRIDGE", "1").process_group(0);
        let group = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        let group = group.expect("xvfb-run is installed");
        let mut webkit = WebKit { http: Http::at(port), session: "/session".to_owned(), group };
        poll("WebKitWebDriver", || TcpStream::connect(("127.0.0.1", port)).ok());

        // Without a binary, the driver starts the MiniBrowser of its own package.
        let proxy = json!({
            "proxyType": "manual", "httpProxy": closed, "sslProxy": closed,
            "noProxy": ["127.0.0.1"],
        });
        let wanted = json!({ "capabilities": { "alwaysMatch": { "proxy": proxy } } });
        let id = webkit.post("", &wanted)["sessionId"].take();
        webkit.session = format!("/session/{}", id.as_str().expect("a session has an ID"));
        Some(webkit)
    }

    fn post(&self, path: &str, body: &Value) -> Value {
        let (status, text) = self.http.post(&format!("{}{path}", self.session), &body.to_string());
        assert_eq!(status, 200, "{path}: {text}");
        serde_json::from_str::<Value>(&text).expect("a response is JSON")["value"].take()
    }
}

impl Remote for WebKit {
    fn send(&mut self, command: Command, parameters: Value) -> Value {
        let path = match command {
            Command::Navigate => "/url",
            Command::ExecuteScript => "/execute/sync",
            Command::PerformActions => "/actions",
            Command::SetWindowRect => "/window/rect",
        };
        self.post(path, &parameters)
    }
}

impl Drop for WebKit {
    fn drop(&mut self) {
        // These fail only if the processes have ended already.
        let kill = format!("kill -s TERM -- -{}", self.group.id());
        let _ = process::Command::new("sh").args(["-c", &kill]).status();
        let _ = self.group.wait();
    }
}
