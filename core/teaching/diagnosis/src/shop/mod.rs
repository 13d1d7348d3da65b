//! Why a day of the shop went badly: a cause, its moment, and two sentences for a beginner.
//!
//! The record of requests says who failed where and when. Each streak of failures is examined in
//! the world of that time, and the causes with the most customers are reported.

mod load;
mod lost;
mod outage;
mod reason;
mod refused;

use std::cmp::Reverse;

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Message, message, plural};
use hashslot_sim::Session;
use hashslot_sim::requests::{Outcome, Refusal, Streak};
use hashslot_sim::step::Port;
use hashslot_view::Names;
use hashslot_view::clients::refusal_label;
use serde::{Deserialize, Serialize};

use crate::evidence::Context;
use crate::evidence::past::Past;
use crate::evidence::world::Cluster;
use crate::sorting::Arrange;
pub use reason::Reason;

/// Each examined streak costs a replay from a checkpoint.
const STREAKS_EXAMINED_MAX: usize = 12;
/// The maximum number of causes of one harm.
const CAUSES_MAX: usize = 3;
/// Covers the time between a customer's arrival and the node's reply.
const LATENCY: SimDuration = SimDuration::from_millis(2);

/// The kind of harm to explain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Harm {
    /// Customers were not served.
    TurnedAway,
    /// WAIT has failed.
    Unconfirmed,
    /// Confirmed orders were lost.
    Lost,
    /// One server had more customers than the others.
    Imbalance,
    /// A stopped master still owns slots.
    NoSuccessor,
}

/// The main cause of a [`Harm`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    /// The kind of the cause.
    pub reason: Reason,
    /// A time at which the cause and its effect can be seen.
    pub at: Time,
    /// The node at the centre of it.
    pub node: Option<Port>,
    /// The size of the harm, from all causes.
    pub headline: Message,
    /// The cause and its effect. Times count from the shop's opening.
    pub text: Message,
    /// The other causes of the same harm that matter, the greatest first.
    pub others: Vec<Explanation>,
    /// Whether `text` names the learner's settings, so that general advice on them is not needed.
    pub names_settings: bool,
}

/// An [`Explanation`] without its time and headline.
struct Verdict {
    reason: Reason,
    node: Option<Port>,
    text: Message,
}

impl Explanation {
    /// This cause and the others, in the order in which they happened.
    pub fn by_time(&self) -> Vec<&Explanation> {
        let mut all: Vec<&Explanation> = [self].into_iter().chain(&self.others).collect();
        all.arrange_by(|cause| cause.at);
        all
    }
}

impl Verdict {
    fn explain(self, at: Time, headline: Message) -> Explanation {
        let Verdict { reason, node, text } = self;
        Explanation { reason, at, node, headline, text, others: Vec::new(), names_settings: false }
    }
}

/// The history from `since` to the present.
struct Day<'a> {
    past: Past<'a>,
    since: Time,
}

impl Day<'_> {
    /// Applies `rule` to the world as it was at `time`, with `node` as the subject.
    fn examine<T>(&self, node: Port, time: Time, rule: impl Fn(Context) -> Option<T>) -> Option<T> {
        let time = time.min(self.past.session.world().now());
        let world = self.past.world_at(time)?;
        let cluster = Cluster::around(&world, node)?;
        let past = self.past.until(time);
        rule(Context { cluster: &cluster, subject: cluster.member(node)?, past: &past })
    }

    /// The whole seconds from the opening to the event at `position`.
    fn second_of(&self, position: usize) -> Option<u64> {
        let (world, at) = (self.past.session.world(), self.past.trace().get(position)?.at);
        let opening = world.shop()?.1.opened_at().filter(|&opening| opening <= at);
        let opening = opening.or(world.requests().sales().began_at())?;
        Some((at.max(opening).since(opening).millis() + 500) / 1_000)
    }
}

/// Explains the `harm` that the shop has suffered between `since` and the session's present; `None`
/// if there was none. Further causes are named while more than `tolerated` customers are left.
pub fn explain(session: &Session, harm: Harm, since: Time, tolerated: u64) -> Option<Explanation> {
    let names = Names::of(session.world());
    let day = Day { past: Past::new(session, &names), since };
    match harm {
        Harm::TurnedAway => explain_streaks(&day, false, tolerated),
        Harm::Unconfirmed => explain_streaks(&day, true, tolerated),
        Harm::Lost => lost::explain(&day),
        Harm::Imbalance => load::explain_imbalance(&day),
        Harm::NoSuccessor => outage::explain_no_successor(&day),
    }
}

fn explain_streaks(day: &Day, is_unconfirmed: bool, tolerated: u64) -> Option<Explanation> {
    let is_meant = |streak: &&Streak| {
        streak.last >= day.since && (streak.first.outcome == Outcome::Unconfirmed) == is_unconfirmed
    };
    let world = day.past.session.world();
    let mut streaks: Vec<&Streak> = world.requests().streaks().filter(is_meant).collect();
    streaks.arrange_by(|streak| Reverse(streak.count));
    let mut causes: Vec<(Verdict, &Streak, u64)> = Vec::new();
    for &streak in streaks.iter().take(STREAKS_EXAMINED_MAX) {
        let new = judge(day, streak).unwrap_or_else(|| unexplained(streak));
        match causes.iter_mut().find(|(old, ..)| (old.reason, old.node) == (new.reason, new.node)) {
            Some((.., count)) => *count += streak.count,
            None => causes.push((new, streak, streak.count)),
        }
    }
    causes.arrange_by(|&(.., count)| Reverse(count));

    let count: u64 = streaks.iter().map(|streak| streak.count).sum();
    let headline = match is_unconfirmed {
        true => {
            plural!(count, "{count} order was not confirmed.", "{count} orders were not confirmed.")
        }
        false => plural!(
            count,
            "{count} customer was turned away.",
            "{count} customers were turned away."
        ),
    };

    let mut named: Vec<Explanation> = Vec::new();
    let mut left = count;
    for (verdict, streak, customers) in causes {
        if named.len() == CAUSES_MAX || !named.is_empty() && left <= tolerated {
            break;
        }
        left -= customers;
        // The same cause at another node, such as a second full server, teaches nothing more.
        let is_repeated = |known: &Explanation| match verdict.reason.is_stop_of_master() {
            true => known.reason.is_stop_of_master() && known.node == verdict.node,
            false => known.reason == verdict.reason,
        };
        if named.iter().any(is_repeated) || !named.is_empty() && verdict.reason == Reason::Other {
            continue;
        }
        let after = streak.last.since(streak.since).min(SimDuration::from_secs(1));
        named.push(verdict.explain((streak.first.at + after).min(world.now()), headline.clone()));
    }
    let others = named.split_off(named.len().min(1));
    Some(Explanation { others, ..named.pop()? })
}

fn judge(day: &Day, streak: &Streak) -> Option<Verdict> {
    use Refusal::{Closed, ClusterDown, NoConnection, Timeout};
    let time = match streak.first.outcome {
        Outcome::TurnedAway(Refusal::Missing | Refusal::Redirect) => streak.first.at,
        Outcome::TurnedAway(Refusal::Overloaded) => {
            middle(streak.since, streak.last).max(streak.since + SimDuration::from_secs(1))
        }
        // A master that stops later prolongs an outage, but has not caused it.
        Outcome::TurnedAway(ClusterDown | NoConnection | Closed | Timeout) => {
            middle(streak.since, streak.last).min(streak.first.at + SimDuration::from_secs(1))
                + LATENCY
        }
        _ => middle(streak.since, streak.last) + LATENCY,
    };
    day.examine(streak.first.node?, time, |context| match streak.first.outcome {
        Outcome::TurnedAway(ClusterDown | NoConnection | Closed | Timeout) => {
            outage::judge(day, context)
        }
        Outcome::TurnedAway(Refusal::Overloaded) => load::judge(context),
        Outcome::TurnedAway(kind) => refused::judge(kind, streak, context),
        Outcome::Unconfirmed => {
            refused::judge_wait(context).or_else(|| outage::judge(day, context))
        }
        Outcome::Sold => None,
    })
}

fn unexplained(streak: &Streak) -> Verdict {
    let text = match streak.first.outcome {
        Outcome::TurnedAway(kind) => {
            message!("Their requests failed: {reason}.", reason = refusal_label(kind))
        }
        Outcome::Unconfirmed | Outcome::Sold => message!("Too few replicas answered WAIT in time."),
    };
    Verdict { reason: Reason::Other, node: streak.first.node, text }
}

fn middle(first: Time, last: Time) -> Time {
    Time::from_micros(first.micros().midpoint(last.micros()))
}
