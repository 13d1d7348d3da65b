//! The `pong_received` times of all nodes during a fast-forward, as matrices.
//!
//! A gossip entry carries the second in which its sender last had a pong from a third node. The
//! receiver adopts it if it is later than its own value and it has no ping pending to that node. So
//! beside the milliseconds there are two matrices of seconds: the values gossiped, and the
//! thresholds they must exceed. Whether one node can learn anything from another is then a
//! comparison of two rows.
//!
//! The comparison is made on arrival, while the message carries the sender's values at send time.
//! These values only grow, so a receiver that can learn nothing from the current row could not have
//! learned from the earlier one. Otherwise an undo log supplies the earlier values.

use hashslot_base::{Dice, Time};
use hashslot_node::{Drawn, draw_told};

use super::timing_wheel::{Heartbeat, LONGEST_US};

/// The maximum representable age of a pong, in seconds.
const MARGIN_S: u64 = 20_000;
/// The threshold for a node with a ping pending: no gossip exceeds it.
const PENDING: i16 = i16::MAX;
/// The gossiped value of a node about itself: it exceeds no threshold.
const NEVER: i16 = i16::MIN;
/// Rows are padded to a multiple of this length, for SIMD comparison.
const STRIDE: usize = 16;

/// Matrices of pong times, with one row per observer and one column per peer. Times are relative to
/// `zero_ms`, which precedes them all.
pub struct Tables {
    width: usize,
    zero_ms: u64,
    /// The sub-second part of the clock when the fast-forward began, in microseconds.
    begins_us: u32,
    pong_ms: Vec<u32>,
    /// The second of the last pong, as sent in gossip.
    told_s: Vec<i16>,
    /// The second that gossip must exceed to be adopted; [`PENDING`] while a ping is pending.
    known_s: Vec<i16>,
    past: Past,
    /// For each row, the version just after its last change.
    changed: Vec<u32>,
    /// For each node, the number of the last message that gossiped about it.
    telling: Vec<u32>,
    message: u32,
}

/// An undo log of the gossiped values, reaching back to the oldest message in flight.
#[derive(Default)]
struct Past {
    /// The number of changes discarded from the front of the log.
    forgotten: u32,
    changes: Vec<Change>,
}

#[derive(Clone, Copy)]
struct Change {
    at_us: u32,
    /// The matrix index of the changed cell; `before_s` is its previous value.
    place: u32,
    before_s: i16,
}

impl Past {
    fn moment(&self) -> u32 {
        self.forgotten + self.changes.len() as u32
    }

    fn add(&mut self, change: Change) {
        if self.changes.len() == self.changes.capacity() {
            // No message stays in flight longer than this.
            let is_old = |old: &Change| old.at_us + LONGEST_US < change.at_us;
            let old = self.changes.partition_point(is_old);
            self.changes.drain(..old);
            self.forgotten += old as u32;
            self.changes.reserve(self.changes.len().max(64));
        }
        self.changes.push(change);
    }
}

impl Tables {
    /// Creates tables for `nodes` nodes whose clocks show `clock`; `None` if that is before
    /// `MARGIN_S` or overflows gossip's 32-bit seconds.
    pub fn new(nodes: usize, clock: Time) -> Option<Tables> {
        u32::try_from(clock.seconds() + MARGIN_S).ok()?;
        let width = nodes.next_multiple_of(STRIDE);
        Some(Tables {
            width,
            zero_ms: clock.seconds().checked_sub(MARGIN_S)? * 1_000,
            begins_us: (clock.micros() % 1_000_000) as u32,
            pong_ms: vec![u32::MAX; nodes * width],
            told_s: vec![NEVER; nodes * width],
            known_s: vec![PENDING; nodes * width],
            past: Past::default(),
            changed: vec![0; nodes],
            telling: vec![0; nodes],
            message: 0,
        })
    }

    /// Converts microseconds since the fast-forward began to table milliseconds.
    pub fn millis(&self, now_us: u32) -> u32 {
        (MARGIN_S * 1_000) as u32 + (self.begins_us + now_us) / 1_000
    }

    /// Converts a node's clock time to table milliseconds; `None` if out of range.
    pub fn ms_of(&self, clock_ms: u64) -> Option<u32> {
        u32::try_from(clock_ms.checked_sub(self.zero_ms)?).ok()
    }

    /// Converts a pong time from before the fast-forward; `None` if it is out of range or, after a
    /// clock change, in the future.
    pub fn past_ms(&self, clock_ms: u64) -> Option<u32> {
        self.ms_of(clock_ms).filter(|&ms| ms <= self.millis(0))
    }

    pub fn clock_of(&self, ms: u32) -> u64 {
        self.zero_ms + u64::from(ms)
    }

    /// Sets the time at which `at` last received a pong from `about`.
    pub fn set_pong(&mut self, at: usize, about: usize, ms: u32) {
        let (place, pong_s) = (at * self.width + about, (ms / 1_000) as i16);
        self.pong_ms[place] = ms;
        self.known_s[place] = pong_s;
        if at != about {
            self.told_s[place] = pong_s;
        }
    }

    /// Records that `at` receives a pong from `about` now.
    pub fn hear_pong(&mut self, at: usize, about: usize, now_us: u32) {
        self.take_up(at, about, self.millis(now_us), now_us);
    }

    fn take_up(&mut self, at: usize, about: usize, ms: u32, now_us: u32) {
        let place = at * self.width + about;
        let before_s = self.told_s[place];
        self.set_pong(at, about, ms);
        if self.told_s[place] != before_s {
            self.past.add(Change { at_us: now_us, place: place as u32, before_s });
            self.changed[at] = self.past.moment();
        }
    }

    /// Marks a ping from `at` to `about` as pending.
    pub fn ping(&mut self, at: usize, about: usize) {
        self.known_s[at * self.width + about] = PENDING;
    }

    pub fn pong_ms(&self, at: usize, about: usize) -> u32 {
        self.pong_ms[at * self.width + about]
    }

    pub fn is_pending(&self, at: usize, about: usize) -> bool {
        self.known_s[at * self.width + about] == PENDING
    }

    /// Returns whether any pong time of `at` is older than `than_ms`.
    pub fn has_older(&self, at: usize, than_ms: u32) -> bool {
        let row = &self.pong_ms[at * self.width..][..self.width];
        // No short-circuit, so that the loop vectorises.
        row.iter().fold(false, |any, &pong_ms| any | (pong_ms < than_ms))
    }

    /// The current version of the gossiped values.
    pub fn moment(&self) -> u32 {
        self.past.moment()
    }

    /// Returns whether gossip from `from` could advance any pong time of `to`.
    pub fn may_teach(&self, from: usize, to: usize) -> bool {
        let told = &self.told_s[from * self.width..][..self.width];
        let known = &self.known_s[to * self.width..][..self.width];
        told.iter().zip(known).fold(false, |any, (told, known)| any | (told > known))
    }

    /// Applies the gossip of an arriving heartbeat. `order` lists the sender's peers in node table
    /// order.
    pub fn teach(&mut self, heartbeat: &Heartbeat, order: &[u16], now_us: u32) {
        let (from, to) = (usize::from(heartbeat.from), usize::from(heartbeat.to));
        self.message = self.message.wrapping_add(1);
        self.telling[from] = self.message;
        draw_told(&mut Dice::of(heartbeat.number), order.len(), |place| {
            let about = usize::from(order[place]);
            let is_first =
                std::mem::replace(&mut self.telling[about], self.message) != self.message;
            let known_s = self.known_s[to * self.width + about];
            if self.told_s[from * self.width + about] > known_s && is_first {
                let told_s = self.told_at(from, heartbeat.moment, about);
                if told_s > known_s {
                    self.take_up(to, about, told_s as u32 * 1_000, now_us);
                }
            }
            if is_first { Drawn::Told } else { Drawn::Again }
        });
    }

    /// Returns the second that `from` gossiped about `about` at a recent version of the tables.
    fn told_at(&self, from: usize, moment: u32, about: usize) -> i16 {
        let place = from * self.width + about;
        // Most rows do not change while a message is in flight.
        if self.changed[from] <= moment {
            return self.told_s[place];
        }
        let mut since = self.past.changes[(moment - self.past.forgotten) as usize..].iter();
        let change = since.find(|change| change.place as usize == place);
        change.map_or(self.told_s[place], |change| change.before_s)
    }
}
