//! SDOWN: one Sentinel considers an instance down.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelCheckSubjectivelyDown, sentinelPingReplyCallback`):
//! 1. An instance is down if a ping has had no valid reply for `down-after-milliseconds`. Without a
//!    connection and without such a ping, the time counts from the last valid reply. Valid replies
//!    are PONG, LOADING and MASTERDOWN.
//! 2. A master is also down if it has reported the replica role for `down-after-milliseconds` plus
//!    20 seconds.
//! 3. A connection older than 15 seconds is closed if a ping has been pending on it for half of
//!    `down-after-milliseconds`, or if three hellos in a row are missing.
//! 4. A server that is down and replies BUSY gets SCRIPT KILL, once.

use hashslot_store::Reply;

use super::link::{Link, Purpose};
use super::{HELLO_MS, INFO_MS, Instance, Kind};
use crate::io::alert::Signal;
use crate::sentinel::context::Turn;

const LINK_AGE_MS_MIN: u64 = 15_000;

#[derive(Clone, Debug)]
pub(in crate::sentinel) struct Health {
    /// When the oldest ping without a valid reply was sent (`act_ping_time`).
    waits_since_ms: Option<u64>,
    pinged_ms: Option<u64>,
    replied_ms: u64,
    good_reply_ms: u64,
    state: State,
    /// When the instance last entered SDOWN.
    marked_ms: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Up,
    Down,
    ScriptKilled,
}

impl Health {
    /// Starts with a ping pending, so that an instance that never replies also becomes SDOWN.
    pub(super) fn new(now_ms: u64) -> Health {
        Health {
            waits_since_ms: Some(now_ms),
            pinged_ms: None,
            replied_ms: now_ms,
            good_reply_ms: now_ms,
            state: State::Up,
            marked_ms: None,
        }
    }

    pub fn waits_since_ms(&self) -> Option<u64> {
        self.waits_since_ms
    }

    pub fn replied_ms(&self) -> u64 {
        self.replied_ms
    }

    pub fn good_reply_ms(&self) -> u64 {
        self.good_reply_ms
    }

    pub fn marked_ms(&self) -> Option<u64> {
        self.marked_ms
    }

    pub fn down_since_ms(&self) -> Option<u64> {
        self.marked_ms.filter(|_| self.state != State::Up)
    }

    pub fn has_killed_script(&self) -> bool {
        self.state == State::ScriptKilled
    }

    pub(super) fn is_ping_due(&self, period_ms: u64, turn: &Turn) -> bool {
        turn.age_ms(self.replied_ms) > period_ms && turn.is_older(self.pinged_ms, period_ms / 2)
    }

    pub(super) fn ping(&mut self, link: &mut Link, now_ms: u64) {
        link.call(Purpose::Ping, &["PING"]);
        self.pinged_ms = Some(now_ms);
        self.waits_since_ms.get_or_insert(now_ms);
    }

    pub(super) fn on_reply(&mut self, reply: &Reply, link: &mut Link, now_ms: u64) {
        self.replied_ms = now_ms;
        let text = match reply {
            Reply::Simple(text) => text,
            Reply::Error(text) => text.as_str(),
            _ => "",
        };
        if ["PONG", "LOADING", "MASTERDOWN"].iter().any(|good| text.starts_with(good)) {
            (self.good_reply_ms, self.waits_since_ms) = (now_ms, None);
        } else if text.starts_with("BUSY") && self.state == State::Down {
            link.call(Purpose::Order, &["SCRIPT", "KILL"]);
            self.state = State::ScriptKilled;
        }
    }
}

impl Instance {
    /// Updates the SDOWN state (`sentinelCheckSubjectivelyDown`). Returns the event if it changed.
    pub fn check_health(&mut self, down_after_ms: u64, turn: &mut Turn) -> Option<Signal> {
        let seems_down = self.seems_down(down_after_ms, turn);
        self.close_silent_links(down_after_ms / 2, turn);
        match (self.is_down(), seems_down) {
            (false, true) => {
                (self.health.state, self.health.marked_ms) = (State::Down, Some(turn.now_ms()));
                Some(Signal::Sdown)
            }
            (true, false) => {
                self.health.state = State::Up;
                Some(Signal::SdownOver)
            }
            (false, false) | (true, true) => None,
        }
    }

    /// Whether the instance meets a condition for SDOWN (rules 1 and 2).
    fn seems_down(&self, down_after_ms: u64, turn: &Turn) -> bool {
        let Health { waits_since_ms, good_reply_ms, .. } = self.health;
        let silent_since_ms = waits_since_ms.or((!self.is_connected()).then_some(good_reply_ms));
        let has_resigned = self.kind == Kind::Master && self.report.role == Kind::Replica;
        silent_since_ms.is_some_and(|since_ms| turn.age_ms(since_ms) > down_after_ms)
            || has_resigned && turn.age_ms(self.role_since_ms) > down_after_ms + 2 * INFO_MS
    }

    /// Closes old connections that have gone silent, so that they are reopened (rule 3).
    fn close_silent_links(&mut self, patience_ms: u64, turn: &mut Turn) {
        let Health { waits_since_ms, replied_ms, .. } = self.health;
        let lacks_pong =
            waits_since_ms.is_some_and(|at_ms| turn.age_ms(at_ms.max(replied_ms)) > patience_ms);
        let lacks_hello = turn.age_ms(self.hello_ms) > 3 * HELLO_MS;
        for (link, is_silent) in [(&mut self.commands, lacks_pong), (&mut self.hellos, lacks_hello)]
        {
            let is_old = |link: &Link| turn.age_ms(link.opened_ms()) > LINK_AGE_MS_MIN;
            if let Some(link) = link.take_if(|link| is_silent && is_old(link)) {
                link.close(turn.server());
            }
        }
    }
}
