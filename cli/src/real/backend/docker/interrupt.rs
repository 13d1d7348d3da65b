//! Removes containers on SIGINT, SIGTERM and SIGHUP.
//!
//! Containers outlive the process that created them. So while a run has containers, this process
//! catches the terminating signals, removes what it created, and then exits. A caller that shuts
//! down its clusters gracefully on Ctrl-C can claim the first one; the second then triggers this
//! cleanup.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};
use std::thread;

use bollard::Docker;
use tokio::runtime::Builder;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::{RwLock, RwLockReadGuard};

use super::sweep::remove_run;
use crate::errln;

/// The active runs of this process, each with its Docker client.
static RUNS: Mutex<BTreeMap<String, Docker>> = Mutex::new(BTreeMap::new());
static WATCH: Once = Once::new();
/// Shared while a container or network is created, and exclusive from the cleanup until the exit.
static CREATION: RwLock<()> = RwLock::const_new(());

/// Whether the caller handles the first Ctrl-C itself.
static GRACEFUL: AtomicBool = AtomicBool::new(false);

/// Leaves the first Ctrl-C to the caller, which must then drop its clusters promptly.
pub fn leave_first_interrupt() {
    GRACEFUL.store(true, Ordering::Relaxed);
}

/// Registers a run for removal if the process is interrupted.
pub fn register(run: &str, api: &Docker) {
    runs().insert(run.to_owned(), api.clone());
    WATCH.call_once(|| {
        // If the thread cannot start, a signal ends the process and `hashslot clean` removes the
        // leftovers.
        let _ = thread::Builder::new().name("interrupt".to_owned()).spawn(watch);
    });
}

/// Unregisters a run that has ended.
pub fn unregister(run: &str) {
    runs().remove(run);
}

/// Returns a guard to hold while creating a container or network, so that the cleanup cannot miss
/// it. Never returns once the cleanup has begun.
pub async fn creation_guard() -> RwLockReadGuard<'static, ()> {
    CREATION.read().await
}

fn runs() -> MutexGuard<'static, BTreeMap<String, Docker>> {
    RUNS.lock().unwrap_or_else(PoisonError::into_inner)
}

fn watch() {
    let Ok(runtime) = Builder::new_current_thread().enable_all().build() else { return };
    runtime.block_on(async {
        let kinds = [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()];
        let [Ok(mut interrupt), Ok(mut terminate), Ok(mut hangup)] = kinds.map(signal) else {
            return;
        };
        let mut number = first(&mut interrupt, &mut terminate, &mut hangup).await;
        let is_left = number == SignalKind::interrupt().as_raw_value();
        if is_left && GRACEFUL.load(Ordering::Relaxed) {
            number = first(&mut interrupt, &mut terminate, &mut hangup).await;
        }
        let _exclusive = CREATION.write().await;
        let all = runs().clone();
        for (run, api) in all {
            if let Err(err) = remove_run(&api, &run).await {
                errln!("{err}; run `hashslot clean`");
            }
        }
        // The shell convention for termination by a signal.
        std::process::exit(128 + number);
    });
}

async fn first(interrupt: &mut Signal, terminate: &mut Signal, hangup: &mut Signal) -> i32 {
    std::future::poll_fn(|context| {
        let signals: [(&mut Signal, SignalKind); 3] = [
            (&mut *interrupt, SignalKind::interrupt()),
            (&mut *terminate, SignalKind::terminate()),
            (&mut *hangup, SignalKind::hangup()),
        ];
        for (signal, kind) in signals {
            if signal.poll_recv(context).is_ready() {
                return std::task::Poll::Ready(kind.as_raw_value());
            }
        }
        std::task::Poll::Pending
    })
    .await
}
