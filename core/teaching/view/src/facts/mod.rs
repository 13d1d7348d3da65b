//! Presentation of facts: a sentence for the UI, lines for the server log, and the Redis function
//! responsible.
//!
//! Each topic has one submodule, which defines the sentence, log lines and function of its facts.

mod alerts;
mod counts;
mod elections;
mod failures;
mod manual_failover;
mod membership;
mod owners;
mod replication;
mod slot_migration;
mod standalone;
mod work;

use hashslot_base::{Addr, NodeId, Time};
use hashslot_message::{Arg, Sentence, sentence};
use hashslot_node::{Design, Fact, Topic};

use super::log::{Line, of_notice};
use super::names::Names;

/// The formatters for the facts of one topic.
struct Presenter {
    sentence: fn(&Fact, &Reporter) -> Sentence,
    /// Names the Redis C function whose logic produces a fact; `None` for a mere observation.
    rule: fn(&Fact) -> Option<&'static str>,
    /// Returns a fact's log lines; empty if real Redis does not log it, or only at debug level.
    lines: fn(&Fact) -> Vec<Line>,
}

/// The context for phrasing a fact: the name of the reporting node, and the names of all others.
struct Reporter<'a> {
    node: Arg,
    names: &'a Names,
    /// The time of the fact.
    at: Time,
}

impl Reporter<'_> {
    /// The name of the node that had `addr` at the time of the fact, or else the address.
    fn at(&self, addr: Addr) -> Arg {
        self.names.addr_arg(addr, self.at)
    }

    fn name(&self, id: NodeId) -> Arg {
        self.names.node_arg(id)
    }

    /// Whether the node followed `design` at the time of the fact.
    fn follows(&self, design: Design) -> bool {
        self.names.designs_at(self.at).has(design)
    }
}

const NOTICES: Presenter =
    Presenter { sentence: |_, by| logged(by), rule: |_| None, lines: |_| Vec::new() };

/// The generic UI sentence for a fact whose details appear only in the server log.
fn logged(by: &Reporter) -> Sentence {
    sentence!("logged", "{node} writes a line in its log.", node = by.node)
}

fn presenter(topic: Topic) -> &'static Presenter {
    match topic {
        Topic::Meeting => &membership::PRESENTER,
        Topic::Failures => &failures::PRESENTER,
        Topic::Elections => &elections::PRESENTER,
        Topic::Handover => &manual_failover::PRESENTER,
        Topic::Owners => &owners::PRESENTER,
        Topic::Moves => &slot_migration::PRESENTER,
        Topic::Replication => &replication::PRESENTER,
        Topic::Work => &work::PRESENTER,
        Topic::Standalone => &standalone::PRESENTER,
        Topic::Notices => &NOTICES,
    }
}

/// Returns the sentence that describes a fact reported by `node`.
pub fn sentence_of(fact: &Fact, (node, at): (Arg, Time), names: &Names) -> Sentence {
    (presenter(fact.topic()).sentence)(fact, &Reporter { node, names, at })
}

/// Names the function in the Redis source whose logic produces `fact`, if any.
pub fn rule_of(fact: &Fact) -> Option<&'static str> {
    (presenter(fact.topic()).rule)(fact)
}

/// Returns the log lines for `fact` on the node that listens on `port`.
pub fn lines_of(fact: &Fact, port: u16) -> Vec<Line> {
    match fact {
        Fact::Logged(notice) => of_notice(notice, port),
        _ => (presenter(fact.topic()).lines)(fact),
    }
}

/// Returns `age_ms`, or `None` if the event never happened. Redis stores "never" as timestamp 0,
/// which gives an age of decades.
pub(crate) fn known_age(age_ms: u64) -> Option<u64> {
    const NEVER_MS: u64 = 1_000_000_000_000;
    (age_ms < NEVER_MS).then_some(age_ms)
}
