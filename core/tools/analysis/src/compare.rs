//! A/B comparison of a run: the same steps at the same times, with one setting changed.
//!
//! Both runs use the same seed, so every difference follows from the setting. They continue for a
//! while after the last step, because one of them may take longer.

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Arg, Message, message};
use hashslot_sim::session::Budget;
use hashslot_sim::step::{Setting, Step};
use hashslot_sim::{EventKind, Level, Session};
use hashslot_view::{EventDescription, Milestones, Names, describe_event};
use serde::{Deserialize, Serialize};

use crate::SavedRun;
use crate::saved_run::fragment_of;

const EXTRA_RUN_TIME: SimDuration = SimDuration::from_secs(30);
/// The maximum number of events reported for each side.
const EVENTS_MAX: usize = 300;

/// A setting applied to all running nodes at one time of a run, and to other nodes when they start.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// The name of the setting, as in redis.conf.
    pub setting: String,
    /// The new value.
    pub value: String,
    /// The time of the change, counted from cluster formation.
    pub at: SimDuration,
}

/// A run replayed without and with a changed setting.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comparison {
    /// The changed setting.
    pub change: Change,
    /// The original run and the changed run, in that order.
    pub sides: [Side; 2],
}

/// One of the two compared runs, from the time of the change on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Side {
    /// Its timeline events, commands and replies, up to a limit.
    pub story: Vec<EventDescription>,
    /// The number of further events omitted from `story`.
    pub untold: usize,
    /// The URL fragment that opens this run in the web app.
    pub fragment: String,
}

impl Comparison {
    pub(super) fn of(run: &SavedRun, change: &Change) -> Result<Comparison, Message> {
        let session = run.with_all_steps()?;
        let (end, name) = (session.world().elapsed(), change.setting.to_ascii_lowercase());
        if change.at > end {
            let end = Arg::verbatim(end);
            return Err(message!("this run ends at {end}: choose an earlier time", end));
        }
        session.setup().config.clone().set(&name, &change.value).map_err(Message::verbatim)?;
        let name =
            Setting::parse(&name).ok_or_else(|| message!("this is not the name of a setting"))?;
        let fork = session.world().origin() + change.at;
        let sides = [
            Side::of(&session, fork, None)?,
            Side::of(&session, fork, Some((&name, &change.value)))?,
        ];
        Ok(Comparison { change: change.clone(), sides })
    }
}

impl Side {
    fn of(known: &Session, fork: Time, setting: Option<(&Setting, &str)>) -> Result<Side, Message> {
        let mut session = Session::with(known.setup().clone(), Level::Facts, Budget::default());
        let steps = known.trace().from(0).filter_map(|event| match &event.kind {
            EventKind::Step(step) if !step.only_waits() => Some((event.at, &**step)),
            _ => None,
        });
        let (before, after): (Vec<_>, Vec<_>) = steps.partition(|(at, _)| *at < fork);
        let pass = |session: &mut Session, to: Time| session.run_for(to.since(session.now()));
        let configure = |session: &mut Session, node| {
            if let Some((name, value)) = setting {
                session.apply(&Step::Config {
                    node,
                    name: name.clone(),
                    value: value.to_owned().into(),
                });
            }
        };
        for (at, step) in before {
            pass(&mut session, at);
            session.apply(step);
        }
        pass(&mut session, fork);
        let running = session.world().servers().filter(|(_, _, server)| server.is_running());
        for node in running.map(|(_, port, _)| port).collect::<Vec<_>>() {
            configure(&mut session, node);
        }
        let forked = session.trace().len();
        for (at, step) in after {
            pass(&mut session, at);
            session.apply(step);
            if let Step::Restart { node, .. }
            | Step::Upgrade { node, .. }
            | Step::Resume(node)
            | Step::AddNode(node)
            | Step::AddSentinel(node) = &*step.without_address()
            {
                configure(&mut session, *node);
            }
        }
        pass(&mut session, known.ends_at() + EXTRA_RUN_TIME);
        Side::summarize(&session, forked)
    }

    /// Summarises a run from the trace position `from` on.
    fn summarize(session: &Session, from: usize) -> Result<Side, Message> {
        let (world, trace) = (session.world(), session.trace());
        let (names, mut moments) = (Names::of(world), Milestones::default());
        moments.read(trace);
        let is_dialogue = |position| {
            trace.get(position).is_some_and(|event| match &event.kind {
                EventKind::Step(step) => matches!(**step, Step::Command { .. }),
                EventKind::Client(note) => note.is_final() && world.is_scripted(event.id.owner),
                _ => false,
            })
        };
        let mut wanted = (from..trace.len()).filter(|&at| moments.is_moment(at) || is_dialogue(at));
        let story = wanted
            .by_ref()
            .take(EVENTS_MAX)
            .filter_map(|at| describe_event(trace, at, world.origin(), &names))
            .collect();
        let saved = session.save().map_err(|error| Message::verbatim(error.to_string()))?;
        Ok(Side {
            story,
            untold: wanted.count(),
            fragment: fragment_of("compared.session", &saved)?,
        })
    }
}
