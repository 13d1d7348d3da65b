//! What a fact says: a sentence for the page, a line for the log, and the rule behind it.
//!
//! The facts of one topic stand together, in one file: whoever adds a fact to `port/fact.rs` says
//! there what there is to be said of it.

mod elections;
mod failures;
mod handover;
mod meeting;
mod moves;
mod owners;
mod replication;
mod standalone;

use super::log::{Line, of_notice};
use super::names::Names;
use super::sentence::{Sentence, Words};
use crate::node::{Fact, Topic};
use crate::words::NodeId;

/// What there is to be said of the facts of one topic.
struct Account {
    sentence: fn(&Fact, &Speaker) -> Sentence,
    words: Words,
    /// The function of Redis that decides it, if the node does not only notice it.
    rule: fn(&Fact) -> Option<&'static str>,
    /// Empty if the real server does not tell of it, or only at the level debug.
    lines: fn(&Fact) -> Vec<Line>,
}

/// Who has noticed a fact, and how the others are called.
struct Speaker<'a> {
    node: &'a str,
    names: &'a Names,
}

impl Speaker<'_> {
    fn say(&self, key: &str) -> Sentence {
        Sentence::new(key).with("node", self.node)
    }

    /// A sentence about another node, its `peer`.
    fn about(&self, key: &str, peer: NodeId) -> Sentence {
        self.say(key).with("peer", self.name(peer))
    }

    fn name(&self, id: NodeId) -> String {
        self.names.node(id)
    }
}

const NOTICES: Account = Account {
    sentence: |_, by| by.say("logged"),
    words: &[("logged", "{node} writes a line in its log.")],
    rule: |_| None,
    lines: |_| Vec::new(),
};

fn account(topic: Topic) -> &'static Account {
    match topic {
        Topic::Meeting => &meeting::ACCOUNT,
        Topic::Failures => &failures::ACCOUNT,
        Topic::Elections => &elections::ACCOUNT,
        Topic::Handover => &handover::ACCOUNT,
        Topic::Owners => &owners::ACCOUNT,
        Topic::Moves => &moves::ACCOUNT,
        Topic::Replication => &replication::ACCOUNT,
        Topic::Standalone => &standalone::ACCOUNT,
        Topic::Notices => &NOTICES,
    }
}

/// The sentence of a fact that `node` noticed.
pub fn sentence_of(fact: &Fact, node: &str, names: &Names) -> Sentence {
    (account(fact.topic()).sentence)(fact, &Speaker { node, names })
}

/// The function of Redis that decides a fact.
pub fn rule_of(fact: &Fact) -> Option<&'static str> {
    (account(fact.topic()).rule)(fact)
}

/// What a fact is in the log of the node that listens on `port`.
pub fn lines_of(fact: &Fact, port: u16) -> Vec<Line> {
    match fact {
        Fact::Logged(notice) => of_notice(notice, port),
        _ => (account(fact.topic()).lines)(fact),
    }
}

/// The words of all facts, in tables that are sorted by key.
pub fn words() -> impl Iterator<Item = Words> {
    Topic::ALL.into_iter().map(|topic| account(topic).words)
}
