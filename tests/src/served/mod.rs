//! `hashslot serve --redis` as a process, on ports that are free; it ends with the test.

#![allow(clippy::unwrap_used)]

mod http;
mod wire;

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, ExitStatus, Stdio};

pub use http::Http;
pub use wire::Wire;

use crate::wait::eventually;
use crate::{binary, ports};

/// Six nodes, and room for some that are added.
const PORTS: u16 = 8;

pub struct Served {
    process: Child,
    /// `http://127.0.0.1:7878/`
    pub url: String,
    pub first_port: u16,
    /// All that it said before it was ready.
    pub greeting: Vec<String>,
}

impl Served {
    /// A cluster on a manual clock: time passes only in `$ run` steps.
    pub fn start(options: &[&str]) -> Served {
        Served::in_real_time(&[&["--speed", "0", "--seed", "7"], options].concat())
    }

    /// A cluster whose clock runs. Only for conformance tests.
    pub fn in_real_time(options: &[&str]) -> Served {
        let first_port = ports::take(PORTS);
        let mut process = Command::new(binary())
            .args(["serve", "--redis", "--no-open", "--port", "0", "--first-port"])
            .arg(first_port.to_string())
            .args(options)
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut output = BufReader::new(process.stdout.take().unwrap());
        let mut greeting = Vec::new();
        while !greeting.iter().any(|line: &String| line.starts_with("Try: ")) {
            let mut line = String::new();
            assert!(output.read_line(&mut line).unwrap() > 0, "it has ended: {greeting:?}");
            greeting.push(line.trim_end().to_owned());
        }
        let mut words = greeting[0].split_whitespace();
        let url = words.find(|word| word.starts_with("http://"));
        let url = url.expect("the first line says where the page is").to_owned();
        Served { process, url, first_port, greeting }
    }

    /// Does a step, which must not be refused.
    pub fn perform(&self, line: &str) {
        let request = serde_json::json!({ "line": line }).to_string();
        let (status, answer) = Http::of(self).post("/api/do", &request);
        assert!(status == 200 && answer.contains("\"refused\":false"), "{line}: {answer}");
    }

    /// The port of a node, counted from 0.
    pub fn port(&self, index: u16) -> u16 {
        self.first_port + index
    }

    pub fn wire(&self, index: u16) -> Wire {
        Wire::open(self.port(index))
    }

    /// The port of the page.
    pub fn page(&self) -> u16 {
        let address = self.url.trim_start_matches("http://").trim_end_matches('/');
        address.rsplit_once(':').unwrap().1.parse().unwrap()
    }

    pub fn id(&self) -> u32 {
        self.process.id()
    }

    /// What the process has in memory now.
    #[cfg(target_os = "linux")]
    pub fn resident_bytes(&self) -> u64 {
        let status = std::fs::read_to_string(format!("/proc/{}/status", self.id())).unwrap();
        let line = status.lines().find(|line| line.starts_with("VmRSS:")).unwrap();
        let kilobytes: u64 = line.split_whitespace().nth(1).unwrap().parse().unwrap();
        kilobytes * 1024
    }

    /// Sends a signal and waits for the end.
    pub fn end_with(mut self, signal: &str) -> ExitStatus {
        let kill = Command::new("kill").args([signal, &self.id().to_string()]).status().unwrap();
        assert!(kill.success());
        eventually("the server ends", || self.process.try_wait().unwrap())
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
