//! The twin of a run under a design: the same steps at the same times, on Redis.
//!
//! A twin is derived from its original, so a link or a saved run needs to store nothing about it.
//! It forks where the original left Redis, and repeats the steps that the original's trace has
//! recorded since. Those name ports, so they mean the same although the roles soon differ.

use hashslot_base::Time;
use hashslot_node::Designs;

use super::{Bookmark, Session, just_after};
use crate::event::EventKind;
use crate::step::Step;

/// A run on Redis that follows a run under a design.
#[derive(Clone, Debug)]
pub struct Twin {
    session: Session,
    /// The time of the fork.
    since: Time,
    fork: Bookmark,
    /// The index of the original's branch.
    branch: usize,
    /// The original's steps since the fork, with their trace positions. They reveal an undo.
    steps: Vec<(usize, Time, Step)>,
    /// The trace positions of the last step in the original and here, if it was a command.
    last_command: Option<[usize; 2]>,
    /// The position in the original's trace, and the time, up to which it has been followed.
    followed: (usize, Time),
}

impl Twin {
    /// Brings `twin` up to the present of `original`, or makes it anew if that is another run now.
    ///
    /// Leaves `None` if the original follows Redis, or its history no longer has the fork. Returns
    /// whether the old twin was dropped, so that an index of its trace is void.
    pub fn sync(twin: &mut Option<Twin>, original: &Session) -> bool {
        let since = original.branch().world().design_history().left_redis_at();
        let is_kept = twin.as_ref().is_some_and(|it| Some(it.since) == since && it.is_of(original));
        if !is_kept {
            *twin = since.and_then(|since| Twin::fork(original, since));
        }

        if let Some(twin) = twin {
            twin.follow(original);
        }
        !is_kept
    }

    /// The twin of `original` at its present; `None` as for [`Twin::sync`].
    pub fn of(original: &Session) -> Option<Twin> {
        let mut twin = None;
        Twin::sync(&mut twin, original);
        twin
    }

    /// The run on Redis. Its present is that of the original.
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// A run on Redis that ends at the fork.
    pub fn start(&self) -> Session {
        let mut session = self.session.clone();
        session.fork_at(&self.fork, Designs::REDIS_NAME);
        session
    }

    /// The steps that the twin has repeated, with their times. The waits are left out.
    pub fn steps(&self) -> impl Iterator<Item = (Time, &Step)> {
        let later = self.steps.iter().filter(|(_, at, step)| *at > self.since && is_repeated(step));
        later.map(|(_, at, step)| (*at, step))
    }

    /// The trace positions of the last step in the original and in the twin, if it was a command.
    pub fn last_command(&self) -> Option<[usize; 2]> {
        self.last_command
    }

    fn fork(original: &Session, since: Time) -> Option<Twin> {
        let trace = original.trace();
        let has_lost_fork = trace.start() > 0 && trace.at(since) <= trace.start();
        if has_lost_fork || since < original.begins_at() {
            return None;
        }

        // No time has passed under the design yet, so taking it back leaves no effect.
        let mut session = original.clone();
        session.seek(since);
        session.fork(Designs::REDIS_NAME);
        session.begin(&Step::Design(Designs::REDIS));

        let followed = (trace.at(just_after(since)), since);
        let steps = recorded_steps(original, trace.at(since)).filter(|(_, at, _)| *at == since);
        let steps = steps.collect();
        let branch = original.current();
        Some(Twin {
            fork: session.bookmark(),
            session,
            since,
            branch,
            steps,
            last_command: None,
            followed,
        })
    }

    /// Whether `original` still has all that was followed.
    fn is_of(&self, original: &Session) -> bool {
        let trace = original.trace();
        let is_kept = |(position, at, step): &(usize, Time, Step)| match trace.get(*position) {
            Some(event) => {
                event.at == *at && matches!(&event.kind, EventKind::Step(own) if **own == *step)
            }
            None => *position < trace.start(),
        };

        original.current() == self.branch
            && self.followed.0 <= trace.len()
            && self.followed.1 <= original.ends_at()
            && self.steps.iter().all(is_kept)
    }

    fn follow(&mut self, original: &Session) {
        for (position, at, step) in recorded_steps(original, self.followed.0) {
            self.run_until(at);
            if !step.only_waits() {
                let is_command = matches!(step, Step::Command { .. });
                self.last_command = is_command.then(|| [position, self.session.trace().len()]);
            }

            match &step {
                // A redirect can make the reply later than the original's.
                Step::Command { .. } => self.session.apply(&step),
                _ if is_repeated(&step) => self.session.begin(&step),
                _ => {}
            }
            self.steps.push((position, at, step));
        }

        self.run_until(original.ends_at());
        self.followed = (original.trace().len(), original.ends_at());
        if !original.is_at_end() {
            self.session.seek(original.now());
        }
    }

    /// Moves to the end of the run, after extending it to `time` if it is shorter.
    fn run_until(&mut self, time: Time) {
        let end = self.session.ends_at();
        self.session.seek(end);
        if time > end {
            self.session.run_for(time.since(end));
        }
    }
}

/// The twin keeps the original's time by itself, and never leaves Redis.
fn is_repeated(step: &Step) -> bool {
    !step.only_waits() && !matches!(step, Step::Design(_))
}

fn recorded_steps(session: &Session, from: usize) -> impl Iterator<Item = (usize, Time, Step)> {
    let from = from.max(session.trace().start());
    session.trace().from(from).zip(from..).filter_map(|(event, position)| match &event.kind {
        EventKind::Step(step) => Some((position, event.at, Step::clone(step))),
        _ => None,
    })
}
