//! The Sentinel timer, and TILT mode for when the clock is unreliable.
//!
//! The problem: after a pause or a jump of the clock, every server seems to have been silent.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelTimer, sentinelCheckTiltCondition`): if the clock has
//! gone back between two timer runs, or forward by more than two seconds, the Sentinel decides
//! nothing for 30 seconds. It keeps monitoring. The timer fires 10 to 19 times a second, at random,
//! so that two Sentinels rarely request votes at the same time.

use hashslot_base::{SimDuration, SimRng};

use crate::io::alert::{Alert, Signal};

const TILT_TRIGGER_MS: u64 = 2_000;
const TILT_PERIOD_MS: u64 = 30_000;

#[derive(Clone, Debug)]
pub(super) struct Tilt {
    ticked_ms: u64,
    since_ms: Option<u64>,
}

impl Tilt {
    pub fn new(now_ms: u64) -> Tilt {
        Tilt { ticked_ms: now_ms, since_ms: None }
    }

    pub fn since_ms(&self) -> Option<u64> {
        self.since_ms
    }

    /// Checks the clock in a timer run (`sentinelCheckTiltCondition`). Returns the event if TILT
    /// begins or ends.
    pub fn on_tick(&mut self, now_ms: u64) -> Option<Alert> {
        let gap_ms = now_ms.checked_sub(std::mem::replace(&mut self.ticked_ms, now_ms));
        if gap_ms.is_none_or(|gap_ms| gap_ms > TILT_TRIGGER_MS) {
            self.since_ms = Some(now_ms);
            return Some(Alert::new(Signal::Tilt, None, "#tilt mode entered"));
        }
        self.since_ms.take_if(|since_ms| now_ms - *since_ms >= TILT_PERIOD_MS)?;
        Some(Alert::new(Signal::TiltOver, None, "#tilt mode exited"))
    }
}

/// Samples the time until the next timer run, for a frequency of 10 to 19 Hz.
pub fn sample_timer_period(rng: &mut SimRng) -> SimDuration {
    SimDuration::from_millis(1_000 / (10 + rng.range(10)))
}
