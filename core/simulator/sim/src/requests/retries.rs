//! Writes whose reply never arrived, and their repetitions.
//!
//! A server cannot tell a retry from a new request with the same arguments. So the next such write
//! of the same program is only *probably* one, and none if its connection has gone on to other
//! writes meanwhile. A retry may also overtake the write that it repeats.

use std::collections::VecDeque;

use hashslot_base::{SimDuration, Time};

use super::history::History;
use super::write_log::Write;
use super::{ClientId, Request, UnknownWrite};

const KEPT_MAX: usize = 1_024;
const RETRY_WITHIN: SimDuration = SimDuration::from_secs(60);

/// A cumulative write that its client has given up.
#[derive(Clone, Debug)]
struct Doubt {
    /// The program and the request's fingerprint.
    id: (ClientId, u64),
    since: Time,
    stage: Stage,
}

#[derive(Clone, Copy, Debug)]
enum Stage {
    /// The node has not read it, but still may.
    Unread,
    /// It is unread, and this retry was executed.
    Overtaken(Write),
    Executed(Write),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Retries {
    unknown: VecDeque<UnknownWrite>,
    doubts: VecDeque<Doubt>,
    last_doubt: Time,
}

impl Retries {
    pub fn unknown_writes(&self) -> impl DoubleEndedIterator<Item = &UnknownWrite> {
        self.unknown.iter()
    }

    pub fn expects_retry(&self, now: Time) -> bool {
        !self.doubts.is_empty() && now.since(self.last_doubt) <= RETRY_WITHIN
    }

    pub fn add_unread(&mut self, program: ClientId, request: &Request, now: Time) {
        self.add_doubt(program, request, Stage::Unread, now);
    }

    /// Adds a write that was executed. Returns the time of a retry that has overtaken it.
    pub fn add_unknown(
        &mut self,
        program: ClientId,
        (mut unknown, write): (UnknownWrite, &Write),
        history: &History,
        now: Time,
    ) -> Option<Time> {
        let id = (program, unknown.request.fingerprint);
        let unread = self.find(id, now, |stage| !matches!(stage, Stage::Executed(_)));
        let retry = match unread.and_then(|index| self.doubts.remove(index)) {
            Some(Doubt { stage: Stage::Overtaken(retry), .. }) => {
                history.holds(write.position, &retry).then_some(retry.at)
            }
            unread => {
                let since = unread.map_or(now, |doubt| doubt.since);
                self.add_doubt(program, &unknown.request, Stage::Executed(*write), since);
                None
            }
        };
        unknown.repeated_at = retry.map(|_| now);
        if self.unknown.len() == KEPT_MAX {
            self.unknown.pop_front();
        }
        self.unknown.push_back(unknown);
        retry
    }

    /// Whether the program has given up a write like this one.
    pub fn is_in_doubt(&self, id: (ClientId, u64)) -> bool {
        self.doubts.iter().any(|doubt| doubt.id == id)
    }

    /// Forgets the writes like this one that were given up by `until`.
    pub fn dismiss(&mut self, id: (ClientId, u64), until: Time) {
        self.doubts.retain(|doubt| doubt.id != id || doubt.since > until);
    }

    /// Notes that a write was executed. Returns the time of an earlier execution whose effect the
    /// node had. `is_awaited`: the client has not given up on this one.
    pub fn on_write(
        &mut self,
        id: (ClientId, u64),
        write: &Write,
        is_awaited: bool,
        history: &History,
    ) -> Option<Time> {
        let Some(index) = self.find(id, write.at, |stage| matches!(stage, Stage::Executed(_)))
        else {
            let unread = self.find(id, write.at, |stage| matches!(stage, Stage::Unread));
            self.doubts[unread.filter(|_| is_awaited)?].stage = Stage::Overtaken(*write);
            return None;
        };
        let Stage::Executed(first) = self.doubts.remove(index)?.stage else { return None };
        if !history.holds(write.position, &first) {
            return None;
        }
        let listed = self.unknown.iter_mut().rev().find(|unknown| {
            (unknown.at, unknown.request.fingerprint, unknown.repeated_at) == (first.at, id.1, None)
        });
        if let Some(unknown) = listed {
            unknown.repeated_at = Some(write.at);
        }
        Some(first.at)
    }

    fn find(&self, id: (ClientId, u64), now: Time, is_at: fn(&Stage) -> bool) -> Option<usize> {
        self.doubts.iter().position(|doubt| {
            doubt.id == id && now.since(doubt.since) <= RETRY_WITHIN && is_at(&doubt.stage)
        })
    }

    fn add_doubt(&mut self, program: ClientId, request: &Request, stage: Stage, since: Time) {
        if request.is_cumulative() {
            if self.doubts.len() == KEPT_MAX {
                self.doubts.pop_front();
            }
            self.last_doubt = self.last_doubt.max(since);
            self.doubts.push_back(Doubt { id: (program, request.fingerprint), since, stage });
        }
    }

    pub fn memory_bytes(&self) -> usize {
        self.unknown.len() * size_of::<UnknownWrite>() + self.doubts.len() * size_of::<Doubt>()
    }
}
