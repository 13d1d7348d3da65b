//! The one owner of signals.
//!
//! No other code installs a handler. Code that can stop in good order gets a [`Token`] from
//! [`cancel_on`], and polls or awaits it. Code that must remove something even from a process that
//! is about to exit, such as containers, registers with [`before_exit`]. A signal that neither has
//! asked for keeps its default action.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::{io, process, thread};

use tokio::runtime::{Builder, Handle};
use tokio::sync::{mpsc, watch};

/// A signal that asks the process to end. Windows has only `Interrupt`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// SIGINT, or Ctrl-C.
    Interrupt,
    /// SIGTERM.
    Terminate,
    /// SIGHUP: the terminal has gone.
    Hangup,
}

impl Signal {
    pub const ALL: [Signal; 3] = [Signal::Interrupt, Signal::Terminate, Signal::Hangup];

    /// Returns the exit code that a shell reports for this signal: 128 plus its number.
    pub fn exit_code(self) -> u8 {
        match self {
            Signal::Hangup => 129,
            Signal::Interrupt => 130,
            Signal::Terminate => 143,
        }
    }
}

/// The effect of a Ctrl-C that comes after an earlier signal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecondCtrlC {
    /// The shutdown is short and must complete, because it writes a file or stops a child.
    IsIgnored,
    /// The process runs the hooks of [`before_exit`], and exits.
    Exits,
}

/// A cancellation flag. Its clones share it.
#[derive(Clone, Debug, Default)]
pub struct Token(Arc<watch::Sender<bool>>);

impl Token {
    pub fn cancel(&self) {
        self.0.send_replace(true);
    }

    pub fn is_cancelled(&self) -> bool {
        *self.0.borrow()
    }

    /// Completes when the token is cancelled.
    pub async fn cancelled(&self) {
        // This cannot fail, since `self` keeps the sender alive.
        let _ = self.0.subscribe().wait_for(|&is_cancelled| is_cancelled).await;
    }
}

/// Makes each of `signals` cancel `token` instead of ending the process. The handlers are installed
/// when this returns.
pub fn cancel_on(signals: &[Signal], token: &Token, second: SecondCtrlC) -> io::Result<()> {
    let mut owner = owner();
    owner.catch(signals)?;
    owner.policy.listeners.push(Listener {
        signals: signals.to_vec(),
        token: token.clone(),
        second,
    });
    Ok(())
}

/// Runs `hook` before a signal ends the process. It runs on a thread without an async runtime,
/// while the other threads continue.
pub fn before_exit(hook: fn()) -> io::Result<()> {
    let mut owner = owner();
    owner.catch(&Signal::ALL)?;
    owner.exit_hooks.push(hook);
    Ok(())
}

/// Returns the last signal that has cancelled a token.
pub fn received() -> Option<Signal> {
    owner().policy.received
}

/// Decides what a caught signal does.
struct Policy {
    listeners: Vec<Listener>,
    received: Option<Signal>,
}

struct Listener {
    signals: Vec<Signal>,
    token: Token,
    second: SecondCtrlC,
}

#[derive(Debug, PartialEq, Eq)]
enum Response {
    Continue,
    Exit,
}

impl Policy {
    const fn new() -> Policy {
        Policy { listeners: Vec::new(), received: None }
    }

    fn respond(&mut self, signal: Signal) -> Response {
        let is_second_ctrl_c = signal == Signal::Interrupt && self.received.is_some();

        // Without a listener, the signal was caught only for the sake of the exit hooks.
        let mut response = Response::Exit;
        for listener in self.listeners.iter().filter(|one| one.signals.contains(&signal)) {
            if is_second_ctrl_c && listener.second == SecondCtrlC::Exits {
                return Response::Exit;
            }
            self.received = Some(signal);
            listener.token.cancel();
            response = Response::Continue;
        }
        response
    }
}

/// The process-wide state. A handler cannot be removed, so it only grows.
struct Owner {
    policy: Policy,
    exit_hooks: Vec<fn()>,
    caught: Vec<Signal>,
    /// Started with the first handler.
    thread: Option<SignalThread>,
}

fn owner() -> MutexGuard<'static, Owner> {
    static OWNER: Mutex<Owner> = Mutex::new(Owner {
        policy: Policy::new(),
        exit_hooks: Vec::new(),
        caught: Vec::new(),
        thread: None,
    });
    OWNER.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Owner {
    /// Installs the handlers of those signals that have none yet.
    fn catch(&mut self, signals: &[Signal]) -> io::Result<()> {
        let thread = match &self.thread {
            Some(thread) => thread,
            None => self.thread.insert(SignalThread::spawn()?),
        };
        for &signal in signals {
            if !self.caught.contains(&signal) {
                thread.forward(signal)?;
                self.caught.push(signal);
            }
        }
        Ok(())
    }
}

/// The thread that responds to signals, so that no caller needs a runtime of its own.
struct SignalThread {
    runtime: Handle,
    queue: mpsc::UnboundedSender<Signal>,
}

impl SignalThread {
    fn spawn() -> io::Result<SignalThread> {
        let runtime = Builder::new_current_thread().enable_io().build()?;
        let handle = runtime.handle().clone();
        let (queue, mut signals) = mpsc::unbounded_channel();

        thread::Builder::new().name("signals".to_owned()).spawn(move || {
            while let Some(signal) = runtime.block_on(signals.recv()) {
                on_signal(signal);
            }
        })?;
        Ok(SignalThread { runtime: handle, queue })
    }

    /// Installs a handler that passes `signal` to the thread.
    fn forward(&self, signal: Signal) -> io::Result<()> {
        let _context = self.runtime.enter();

        #[cfg(unix)]
        let mut stream = {
            use tokio::signal::unix::{self, SignalKind};
            unix::signal(match signal {
                Signal::Interrupt => SignalKind::interrupt(),
                Signal::Terminate => SignalKind::terminate(),
                Signal::Hangup => SignalKind::hangup(),
            })?
        };
        #[cfg(windows)]
        let mut stream = match signal {
            Signal::Interrupt => tokio::signal::windows::ctrl_c()?,
            Signal::Terminate | Signal::Hangup => return Ok(()),
        };

        let queue = self.queue.clone();
        self.runtime.spawn(async move {
            while stream.recv().await.is_some() && queue.send(signal).is_ok() {}
        });
        Ok(())
    }
}

fn on_signal(signal: Signal) {
    if owner().policy.respond(signal) == Response::Continue {
        return;
    }

    // The hooks run without the lock, because they wait for threads that may want it.
    let hooks = owner().exit_hooks.clone();
    for hook in hooks {
        hook();
    }
    process::exit(signal.exit_code().into());
}

#[cfg(test)]
mod tests {
    use super::Response::{Continue, Exit};
    use super::Signal::{Hangup, Interrupt, Terminate};
    use super::*;

    fn listening(signals: &[Signal], second: SecondCtrlC) -> (Policy, Token) {
        let token = Token::default();
        let mut policy = Policy::new();
        policy.listeners.push(Listener { signals: signals.to_vec(), token: token.clone(), second });
        (policy, token)
    }

    #[test]
    fn a_signal_cancels_only_the_tokens_that_asked_for_it() {
        let (mut policy, token) = listening(&[Interrupt], SecondCtrlC::Exits);
        assert_eq!(policy.respond(Terminate), Exit);
        assert!(!token.is_cancelled());
        assert_eq!(policy.respond(Interrupt), Continue);
        assert!(token.is_cancelled());
    }

    #[test]
    fn only_ctrl_c_cuts_a_shutdown_short() {
        let (mut policy, _) = listening(&Signal::ALL, SecondCtrlC::Exits);
        let responses = [Terminate, Terminate, Hangup, Interrupt].map(|one| policy.respond(one));
        assert_eq!(responses, [Continue, Continue, Continue, Exit]);
    }

    #[test]
    fn a_shutdown_that_must_complete_ignores_a_second_ctrl_c() {
        let (mut policy, _) = listening(&[Interrupt], SecondCtrlC::IsIgnored);
        assert_eq!([Interrupt, Interrupt].map(|one| policy.respond(one)), [Continue, Continue]);
    }
}
