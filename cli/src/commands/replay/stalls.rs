//! Measures whether this machine holds up its programs during a replay.
//!
//! A thread sleeps briefly, again and again, and notes how late it wakes. A Redis server mostly
//! sleeps too, so this says more about its timers than the load average does.

use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

const NAP: Duration = Duration::from_millis(20);

/// A time in which the thread wanted to run, and could not.
struct Stall {
    /// When it began, since the start of the measurement.
    at: Duration,
    length: Duration,
}

pub struct StallMeter {
    /// Dropping this ends the thread.
    running: Sender<()>,
    thread: JoinHandle<Vec<Stall>>,
}

/// The result of a measurement.
pub struct Stalls(Vec<Stall>);

impl StallMeter {
    pub fn start() -> StallMeter {
        let (running, ended) = mpsc::channel();
        let thread = thread::spawn(move || measure(&ended));
        StallMeter { running, thread }
    }

    pub fn stop(self) -> Stalls {
        drop(self.running);
        Stalls(self.thread.join().unwrap_or_default())
    }
}

fn measure(ended: &mpsc::Receiver<()>) -> Vec<Stall> {
    let start = Instant::now();
    let mut stalls = Vec::new();
    let mut at = Duration::ZERO;
    while ended.recv_timeout(NAP) == Err(RecvTimeoutError::Timeout) {
        let now = start.elapsed();
        let length = (now - at).saturating_sub(NAP);
        if length > NAP {
            stalls.push(Stall { at, length });
        }
        at = now;
    }
    stalls
}

impl Stalls {
    /// Returns the longest stall that began before `end`.
    pub fn longest_before(&self, end: Duration) -> Duration {
        let earlier = self.0.iter().filter(|stall| stall.at < end);
        earlier.map(|stall| stall.length).max().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_stall_is_no_evidence() {
        let ms = Duration::from_millis;
        let stalls = Stalls(vec![
            Stall { at: ms(1_000), length: ms(30) },
            Stall { at: ms(5_000), length: ms(900) },
        ]);
        assert_eq!(stalls.longest_before(ms(500)), ms(0));
        assert_eq!(stalls.longest_before(ms(4_000)), ms(30));
        assert_eq!(stalls.longest_before(ms(6_000)), ms(900));
    }
}
