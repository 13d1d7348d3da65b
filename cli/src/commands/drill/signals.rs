//! Cancellation of a drill, so that each trial stops its program before hashslot exits.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{future, io, thread};

use hashslot::failure::Failure;

#[derive(Clone, Default)]
pub struct Cancel(Arc<AtomicBool>);

impl Cancel {
    /// Returns a flag that Ctrl-C, SIGTERM and SIGHUP set.
    pub fn on_signal() -> io::Result<Cancel> {
        let cancel = Cancel::default();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(async { cancel.listen() })?;
        thread::spawn(move || runtime.block_on(future::pending::<()>()));
        Ok(cancel)
    }

    #[cfg(unix)]
    fn listen(&self) -> io::Result<()> {
        use tokio::signal::unix::{SignalKind, signal};
        for kind in [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()] {
            let (mut signals, cancel) = (signal(kind)?, self.clone());
            tokio::spawn(async move { signals.recv().await.map(|()| cancel.request()) });
        }
        Ok(())
    }

    #[cfg(not(unix))]
    fn listen(&self) -> io::Result<()> {
        let cancel = self.clone();
        tokio::spawn(async move { tokio::signal::ctrl_c().await.map(|()| cancel.request()) });
        Ok(())
    }

    pub fn request(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    pub fn check(&self) -> Result<(), Failure> {
        if self.0.load(Ordering::Relaxed) { Err(Failure::Interrupted) } else { Ok(()) }
    }
}
