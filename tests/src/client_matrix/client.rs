//! A client library wrapped in a program that writes keys in an endless loop.
//!
//! The program gets the port of one node. For each command it prints `ok` or `error`, the duration
//! in milliseconds, and the error if there is one.

use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};
use std::thread::{self, JoinHandle, sleep};
use std::time::{Duration, Instant};

use redis::Commands;
use redis::cluster::ClusterClient;

use super::command;
use crate::compat::program::{node, page, python};
use crate::root;

/// The pause between two writes, and the number of keys.
const PAUSE: Duration = Duration::from_millis(20);
const KEYS: u32 = 100;

pub struct Client {
    /// The library's name and version, as its program reports them.
    pub name: String,
    make: Box<dyn Fn() -> io::Result<Command>>,
}

/// The outcome of one write.
pub struct WriteOutcome {
    pub ended: Instant,
    pub took: Duration,
    pub error: Option<String>,
}

/// A running client program and the thread that collects its results.
pub struct RunningClient {
    child: Child,
    calls: JoinHandle<Vec<WriteOutcome>>,
}

impl Client {
    /// The installed clients, plus those in `further`, each given as `NAME=COMMAND`.
    pub fn all(further: &[String]) -> io::Result<Vec<Client>> {
        let program = |command: Command, file: &'static str| {
            let name = command.get_program().to_owned();
            let vars: Vec<_> = command
                .get_envs()
                .filter_map(|(name, value)| Some((name.to_owned(), value?.to_owned())))
                .collect();
            Box::new(move || {
                let mut command = Command::new(&name);
                command.envs(vars.iter().map(|(name, value)| (name, value))).arg(page(file));
                Ok(command)
            })
        };
        let mut found: Vec<Box<dyn Fn() -> io::Result<Command>>> = Vec::new();
        found.extend(python().map(|one| program(one, "steady.py") as Box<_>));
        found.extend(node().map(|one| program(one, "steady.mjs") as Box<_>));
        let own = std::env::current_exe()?;
        found.push(Box::new(move || {
            let mut command = Command::new(&own);
            command.arg("--write");
            Ok(command)
        }));
        let mut clients = Vec::new();
        for make in found {
            let output = make()?.arg("--version").output()?;
            let name = String::from_utf8_lossy(&output.stdout).trim().to_owned();
            clients.push(Client { name, make });
        }
        for text in further {
            let (name, words) = text
                .split_once('=')
                .ok_or_else(|| io::Error::other(format!("write NAME=COMMAND, not {text}")))?;
            let words = words.to_owned();
            clients.push(Client { name: name.to_owned(), make: Box::new(move || command(&words)) });
        }
        Ok(clients)
    }

    pub fn start(&self, port: u16) -> io::Result<RunningClient> {
        let mut command = (self.make)()?;
        let mut child = command
            .arg(port.to_string())
            .env("PYTHONDONTWRITEBYTECODE", "1")
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let output = BufReader::new(child.stdout.take().expect("its output is piped"));
        let lines = output.lines().map_while(Result::ok);
        let calls =
            thread::spawn(move || lines.filter_map(|line| WriteOutcome::read(&line)).collect());
        Ok(RunningClient { child, calls })
    }
}

impl WriteOutcome {
    fn read(line: &str) -> Option<WriteOutcome> {
        let mut words = line.splitn(3, ' ');
        let is_error = words.next()? == "error";
        let took = Duration::from_millis(words.next()?.parse().ok()?);
        let error = is_error.then(|| words.next().unwrap_or("?").to_owned());
        Some(WriteOutcome { ended: Instant::now(), took, error })
    }
}

impl RunningClient {
    /// Kills the client and returns the outcomes of its writes.
    pub fn stop(mut self) -> Vec<WriteOutcome> {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
        self.calls.join().expect("a reader has no reason to fail")
    }
}

/// The client program for the `redis` crate. Prints the crate's version if `port` is `--version`.
pub fn write_with_redis_rs(port: &str) -> io::Result<()> {
    if port == "--version" {
        let lock = fs::read_to_string(root().join("Cargo.lock"))?;
        let version = lock.split("name = \"redis\"\nversion = \"").nth(1);
        let version = version.and_then(|rest| rest.split('"').next()).unwrap_or_default();
        println!("redis-rs {version}");
        return Ok(());
    }
    let address = format!("redis://127.0.0.1:{port}/");
    let client = ClusterClient::new(vec![address]).map_err(io::Error::other)?;
    let mut connection = client.get_connection().map_err(io::Error::other)?;
    for number in (0..KEYS).cycle() {
        let begun = Instant::now();
        let set: redis::RedisResult<()> = connection.set(format!("rust:{number}"), number);
        let took = begun.elapsed().as_millis();
        let mut out = io::stdout();
        match set {
            Ok(()) => writeln!(out, "ok {took}")?,
            Err(error) => writeln!(out, "error {took} {:?}", error.kind())?,
        }
        sleep(PAUSE);
    }
    Ok(())
}
