//! When, as each node believes, each other one last answered: all tables side by side.
//!
//! A gossip entry says in which second its sender last had a pong of a third node. The receiver
//! takes that over if it is later than what it knows and no ping of its own is pending. So next to
//! the milliseconds stand the seconds, once as they are told and once as they would have to be
//! exceeded: whether somebody can learn anything from somebody else is one look along two rows.
//!
//! That look is taken when a message arrives, while the message tells what its sender believed when
//! it left. The sender can only have heard of later pongs since then, so whoever can learn nothing
//! from it now could not have learned anything then. Otherwise the past of its row tells what stood
//! there.

use super::flights::{Heartbeat, LONGEST_US};
use crate::node::{Drawn, draw_told};
use crate::words::{Dice, Time};

/// How far back a pong may lie, in seconds.
const MARGIN_S: u64 = 20_000;
/// Of a node whose answer is awaited, nobody can tell anything new.
const PENDING: i16 = i16::MAX;
/// Nobody tells of itself.
const NEVER: i16 = i16::MIN;
/// Rows have lengths that a processor can compare in strides.
const STRIDE: usize = 16;

/// One row for each node, in which each node has a place. Times count from a second before all of
/// them.
pub struct Tables {
    width: usize,
    zero_ms: u64,
    /// How far into its second the lull began.
    begins_us: u32,
    pong_ms: Vec<u32>,
    /// The second of the last pong, as gossip tells it.
    told_s: Vec<i16>,
    /// The second that gossip must exceed to be believed; [`PENDING`] while a ping is.
    known_s: Vec<i16>,
    past: Past,
    /// The moment right after the last change of each row.
    changed: Vec<u32>,
    /// The number of the last message that told of each node.
    telling: Vec<u32>,
    message: u32,
}

/// What stood in the rows when those messages left that are still under way.
#[derive(Default)]
struct Past {
    /// How many changes are forgotten.
    forgotten: u32,
    changes: Vec<Change>,
}

#[derive(Clone, Copy)]
struct Change {
    at_us: u32,
    /// The place in all rows, and what stood there.
    place: u32,
    before_s: i16,
}

impl Past {
    fn moment(&self) -> u32 {
        self.forgotten + self.changes.len() as u32
    }

    fn add(&mut self, change: Change) {
        if self.changes.len() == self.changes.capacity() {
            // Nothing is under way for longer.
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
    /// Tables of so many nodes whose clocks show this time; none if it is too early, or if gossip
    /// cannot tell it any more.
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

    /// The time that is so many microseconds after the beginning of the lull.
    pub fn millis(&self, now_us: u32) -> u32 {
        (MARGIN_S * 1_000) as u32 + (self.begins_us + now_us) / 1_000
    }

    /// A time of a node's clock, if it can be told here.
    pub fn ms_of(&self, clock_ms: u64) -> Option<u32> {
        u32::try_from(clock_ms.checked_sub(self.zero_ms)?).ok()
    }

    /// When a pong came before the lull. A clock that was changed may have it in the future, which
    /// cannot be told here.
    pub fn past_ms(&self, clock_ms: u64) -> Option<u32> {
        self.ms_of(clock_ms).filter(|&ms| ms <= self.millis(0))
    }

    pub fn clock_of(&self, ms: u32) -> u64 {
        self.zero_ms + u64::from(ms)
    }

    /// The last pong of `about` came to `at` at this time.
    pub fn set_pong(&mut self, at: usize, about: usize, ms: u32) {
        let (place, pong_s) = (at * self.width + about, (ms / 1_000) as i16);
        self.pong_ms[place] = ms;
        self.known_s[place] = pong_s;
        if at != about {
            self.told_s[place] = pong_s;
        }
    }

    /// A pong of `about` comes to `at`.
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

    /// `at` pings `about`.
    pub fn ping(&mut self, at: usize, about: usize) {
        self.known_s[at * self.width + about] = PENDING;
    }

    pub fn pong_ms(&self, at: usize, about: usize) -> u32 {
        self.pong_ms[at * self.width + about]
    }

    pub fn is_pending(&self, at: usize, about: usize) -> bool {
        self.known_s[at * self.width + about] == PENDING
    }

    /// Whether any pong that `at` had is older than that.
    pub fn has_older(&self, at: usize, than_ms: u32) -> bool {
        let row = &self.pong_ms[at * self.width..][..self.width];
        // Without an early end, the processor compares many at once.
        row.iter().fold(false, |any, &pong_ms| any | (pong_ms < than_ms))
    }

    /// A word for what everybody would tell now.
    pub fn moment(&self) -> u32 {
        self.past.moment()
    }

    /// Whether `to` might learn anything from what `from` has heard.
    pub fn may_teach(&self, from: usize, to: usize) -> bool {
        let told = &self.told_s[from * self.width..][..self.width];
        let known = &self.known_s[to * self.width..][..self.width];
        told.iter().zip(known).fold(false, |any, (told, known)| any | (told > known))
    }

    /// A heartbeat arrives; `order` says whom its sender knows at which place.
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

    /// What `from` told of `about` at a moment that is not long ago.
    fn told_at(&self, from: usize, moment: u32, about: usize) -> i16 {
        let place = from * self.width + about;
        // Most rows do not change while a message is under way.
        if self.changed[from] <= moment {
            return self.told_s[place];
        }
        let mut since = self.past.changes[(moment - self.past.forgotten) as usize..].iter();
        let change = since.find(|change| change.place as usize == place);
        change.map_or(self.told_s[place], |change| change.before_s)
    }
}
