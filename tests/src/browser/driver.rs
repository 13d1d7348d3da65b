//! The chromedriver process.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde_json::Value;

use crate::ports;
use crate::user::is_root;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs its arguments until stdin closes, then deletes their temporary files. Chromium inherits the
/// pipe to `cat`, which so waits for it.
const SUPERVISOR: &str = r#"
    trap '' INT
    TMPDIR=$(mktemp -d) || exit
    export TMPDIR
    exec 3<&0
    { "$@" & exec >&-; read -r _ <&3; kill $!; wait; } | cat &
    exec >&-
    wait
    rm -rf "$TMPDIR"
"#;

/// Builds a command that runs `program` without `CAP_SYS_NICE`. As root, Chromium would raise its
/// priority and distort the timing of real servers that run next to it.
fn without_sys_nice(program: &Path) -> Command {
    const SETPRIV: &str = "/usr/bin/setpriv";
    if !is_root() || !Path::new(SETPRIV).exists() {
        return Command::new(program);
    }
    let mut command = Command::new(SETPRIV);
    command.arg("--bounding-set=-sys_nice").arg(program);
    command
}

/// A chromedriver process, shut down on drop.
pub struct Driver {
    pub process: Child,
    pub port: u16,
}

impl Driver {
    pub fn start(program: &Path) -> Driver {
        Driver::spawn(&mut without_sys_nice(program))
    }

    /// Starts a driver that ends with this process even if it is never dropped, as in a static.
    pub fn start_supervised(program: &Path) -> Driver {
        let mut shell = without_sys_nice(Path::new("sh"));
        Driver::spawn(shell.args(["-c", SUPERVISOR, "sh"]).arg(program).stdin(Stdio::piped()))
    }

    fn spawn(command: &mut Command) -> Driver {
        let port = ports::take(1);
        let mut process = command
            .arg(format!("--port={port}"))
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("chromedriver can be started");
        let output = process.stdout.take().expect("its output is piped");
        let driver = Driver { process, port };
        let mut lines = BufReader::new(output).lines().map_while(Result::ok);
        assert!(lines.any(|line| line.contains("started successfully")), "chromedriver has ended");
        driver
    }

    fn send(&self, method: &str, path: &str) -> io::Result<TcpStream> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port))?;
        stream.set_read_timeout(Some(REQUEST_TIMEOUT))?;
        let head = format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\n\r\n");
        stream.write_all(head.as_bytes())?;
        Ok(stream)
    }

    fn shut_down(&self) -> io::Result<u64> {
        io::copy(&mut self.send("GET", "/shutdown")?, &mut io::sink())
    }

    /// Sends a blocking request, for destructors, and returns the body of the response.
    pub fn request(&self, method: &str, path: &str) -> io::Result<Value> {
        let mut reader = BufReader::new(self.send(method, path)?);
        reader.by_ref().lines().map_while(Result::ok).find(String::is_empty);
        let body = serde_json::Deserializer::from_reader(reader).into_iter().next();
        Ok(body.ok_or(io::ErrorKind::UnexpectedEof)??)
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // The driver stops Chromium and deletes the profile. Killing it is the fallback.
        let _ = self.shut_down();
        if self.process.stdin.take().is_none() {
            let _ = self.process.kill();
        }
        let _ = self.process.wait();
    }
}
