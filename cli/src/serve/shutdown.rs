//! Server shutdown on Ctrl-C or SIGTERM.

use std::future::Future;
use std::io;
#[cfg(unix)]
use std::time::Duration;

use crate::failure::Failure;

/// Runs `work` until it completes or a shutdown signal arrives.
pub fn run_until_signal(work: impl Future<Output = io::Result<()>>) -> Result<(), Failure> {
    block_on(async {
        // Poll the signal branch first, so that the handlers are installed before the work begins.
        tokio::select! {
            biased;
            ended = told() => ended,
            ended = work => ended,
        }
    })?
    .map_err(failed)
}

/// Runs a future to completion on a new single-threaded runtime.
pub fn block_on<T>(work: impl Future<Output = T>) -> Result<T, Failure> {
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed)?;
    Ok(runtime.block_on(work))
}

/// Returns a future that completes when the current parent process has exited.
#[cfg(unix)]
pub fn orphaned() -> impl Future<Output = ()> {
    const POLL_INTERVAL: Duration = Duration::from_millis(200);
    let parent = rustix::process::getppid();
    async move {
        while rustix::process::getppid() == parent {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// Never completes: this platform cannot detect that the parent has exited.
#[cfg(not(unix))]
pub fn orphaned() -> impl Future<Output = ()> {
    std::future::pending()
}

fn failed(error: io::Error) -> Failure {
    Failure::new(format!("the server stopped: {error}"))
}

#[cfg(unix)]
async fn told() -> io::Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut terminate = signal(SignalKind::terminate())?;
    tokio::select! {
        pressed = tokio::signal::ctrl_c() => pressed,
        _ = terminate.recv() => Ok(()),
    }
}

#[cfg(not(unix))]
async fn told() -> io::Result<()> {
    tokio::signal::ctrl_c().await
}
