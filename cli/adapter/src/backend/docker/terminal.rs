//! A program on a terminal in the client container, where every node's address can be reached.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use bollard::models::{ExecConfig, ExecInspectResponse};
use bytes::Bytes;
use futures_util::StreamExt;
use tokio::io::AsyncWriteExt;

use super::container::{self, Exec, Input, Output};
use super::containers::Containers;
use super::engine::{Docker, error_message};
use crate::backend::abilities::RedisCliHost;
use crate::error::LiveError;

/// How long the engine may take to report that a program has started or exited.
const STATE_TIMEOUT: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(10);
const CTRL_C: &[u8] = b"\x03";

/// A running program. One thread may read while others type.
pub struct Terminal {
    docker: Docker,
    id: String,
    input: Mutex<Input>,
    output: Mutex<Output>,
    /// The input that the terminal has yet to echo.
    echo: Mutex<Vec<u8>>,
}

impl RedisCliHost for Containers {
    fn start_redis_cli(&mut self, args: &[Bytes]) -> Result<Terminal, LiveError> {
        self.docker.require_redis_cli()?;
        let mut cmd = vec!["redis-cli".to_owned()];
        for arg in args {
            cmd.push(String::from_utf8(arg.to_vec()).map_err(|_| {
                LiveError::unsupported(
                    "redis-cli in a container takes only UTF-8: use a node's prompt",
                )
            })?);
        }
        // With the engine's default, `xterm`, the output has colours.
        let env = Some(vec!["TERM=dumb".to_owned()]);
        let config = ExecConfig { cmd: Some(cmd), env, tty: Some(true), ..ExecConfig::default() };
        let (client, docker) = (self.client_container()?, self.docker.clone());
        let started = docker.run(container::exec(docker.api(), &client, config));
        let Exec { id, input, output } = started.map_err(|error| {
            LiveError::engine(format!("redis-cli cannot be started: {}", error_message(&error)))
        })?;
        let (input, output) = (Mutex::new(input), Mutex::new(output));
        let terminal = Terminal { docker, id, input, output, echo: Mutex::default() };
        terminal.await_state(|state| state.pid.filter(|&pid| pid > 0).or(exit_code(state)));
        Ok(terminal)
    }
}

impl Terminal {
    /// Waits for more output, without the echo of the input; `None` after the exit.
    pub fn read(&self) -> Option<Vec<u8>> {
        loop {
            let mut chunk = self.docker.run(lock(&self.output).next())?.ok()?.as_ref().to_vec();
            remove_echo(&mut chunk, &mut lock(&self.echo));
            if !chunk.is_empty() {
                return Some(chunk);
            }
        }
    }

    /// Types a line. Control characters, which the terminal would act on, become spaces.
    pub fn type_line(&self, line: &[u8]) {
        let plain = |&byte: &u8| if byte.is_ascii_control() { b' ' } else { byte };
        let line: Vec<u8> = line.iter().map(plain).collect();
        self.press(&[&line[..], b"\n"].concat(), &[&line[..], b"\r\n"].concat());
    }

    /// Presses Ctrl-C. The engine has no other way to signal the program.
    pub fn interrupt(&self) {
        self.press(CTRL_C, b"^C");
    }

    /// Waits for the exit, and returns its code; `None` after a signal.
    pub fn exit_code(&self) -> Option<u8> {
        u8::try_from(self.await_state(exit_code)?).ok().filter(|&code| code < 128)
    }

    fn press(&self, keys: &[u8], echo: &[u8]) {
        lock(&self.echo).extend(echo);
        // If the program has exited, `read` reports that.
        let _ = self.docker.run(lock(&self.input).write_all(keys));
    }

    fn await_state(&self, find: impl Fn(&ExecInspectResponse) -> Option<i64>) -> Option<i64> {
        let begun = Instant::now();
        loop {
            let found = find(&self.docker.run(self.docker.api().inspect_exec(&self.id)).ok()?);
            if found.is_some() || begun.elapsed() > STATE_TIMEOUT {
                return found;
            }
            thread::sleep(POLL);
        }
    }
}

fn exit_code(state: &ExecInspectResponse) -> Option<i64> {
    state.exit_code.filter(|_| state.running == Some(false))
}

/// Removes from both the part of `echo` that `chunk` has: all of it, or its start at the end.
fn remove_echo(chunk: &mut Vec<u8>, echo: &mut Vec<u8>) {
    let is_echo = |&at: &usize| chunk[at..].iter().zip(&*echo).all(|(seen, typed)| seen == typed);
    if let Some(at) = (0..chunk.len()).find(is_echo) {
        let count = echo.len().min(chunk.len() - at);
        chunk.drain(at..at + count);
        echo.drain(..count);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_echo_is_removed_once_however_the_output_is_split() {
        let whole = b"sure? yes\r\nyes\r\n";
        for split in 0..whole.len() {
            let mut echo = b"yes\r\n".to_vec();
            let mut chunks = [whole[..split].to_vec(), whole[split..].to_vec()];
            chunks.iter_mut().for_each(|chunk| remove_echo(chunk, &mut echo));
            assert_eq!(chunks.concat(), b"sure? yes\r\n", "split at {split}");
        }
    }
}
