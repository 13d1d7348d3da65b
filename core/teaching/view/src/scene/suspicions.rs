//! A node's own evidence against its peers: its timers, its flags, and the reports that it has.

use hashslot_base::SimDuration;
use hashslot_node::{Fact, Opinion, PeerView};
use hashslot_sim::actor::Process;
use serde::{Deserialize, Serialize};

use super::{Context, Subject};

/// The state of one node's failure detector for one peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suspicion {
    /// The peer's port.
    pub peer: u16,
    /// The node's flag for the peer.
    pub flag: Opinion,
    /// The time on the timer, while a PONG is due and the peer has no flag.
    pub waited: Option<SimDuration>,
    /// The time since the timer ran out, if it did; `SimDuration::MAX` if the history lacks it.
    pub timed_out: Option<SimDuration>,
    /// The ports of the masters whose reports are valid, sorted.
    pub reporters: Vec<u16>,
    /// Whether the node's own flag counts, as that of a master does.
    pub is_voter: bool,
    /// The number of masters with slots, in the node's view.
    pub masters: u64,
}

impl Suspicion {
    /// The shortest wait for a PONG that is worth showing; less is an ordinary round trip.
    pub const WAIT_MIN: SimDuration = SimDuration::from_millis(300);

    /// The number of masters that the node counts against the peer.
    pub fn count(&self) -> u64 {
        self.reporters.len() as u64 + u64::from(self.is_voter && self.timed_out.is_some())
    }

    /// Whether the count is more than half of the masters.
    pub fn has_majority(&self) -> bool {
        2 * self.count() > self.masters
    }

    /// Whether the node has been waiting for a PONG for a noticeable time.
    pub fn is_waiting(&self) -> bool {
        self.waited >= Some(Suspicion::WAIT_MIN)
    }
}

pub(super) fn of(context: &Context, subject: &Subject) -> Vec<Suspicion> {
    let node = &subject.server.node;
    if matches!(subject.server.process, Process::Ended) {
        return Vec::new();
    }
    let clock_ms = subject.server.clock(context.world.epoch(), context.world.now()).millis();

    let suspicion = |view: PeerView| {
        let evidence = node.failure_evidence(view.id)?;
        let is_flagged = matches!(view.opinion, Opinion::Pfail | Opinion::Fail);
        // A paused node's timers stand still until it resumes.
        let is_due =
            view.opinion == Opinion::Ok && view.ping_sent_ms != 0 && subject.server.is_running();
        if !is_flagged && !is_due && evidence.reporters.is_empty() {
            return None;
        }

        let waited_ms = clock_ms.saturating_sub(view.ping_sent_ms.max(view.heard_ms));
        let mut reporters: Vec<u16> =
            evidence.reporters.iter().filter_map(|&id| context.ports.get(id)).collect();
        reporters.sort();
        Some(Suspicion {
            peer: context.ports.get(view.id)?,
            flag: view.opinion,
            waited: is_due.then(|| SimDuration::from_millis(waited_ms)),
            timed_out: is_flagged.then(|| timed_out(context, subject, &view)).flatten(),
            reporters,
            is_voter: evidence.is_voter,
            masters: evidence.masters,
        })
    };
    let peers = node.peer_views().filter(|view| view.id != node.id());
    let mut suspicions: Vec<Suspicion> = peers.filter_map(suspicion).collect();
    suspicions.sort_by_key(|suspicion| suspicion.peer);
    suspicions
}

/// The time since the node flagged `peer` PFAIL; `None` if only a FAIL message has told it.
fn timed_out(context: &Context, subject: &Subject, peer: &PeerView) -> Option<SimDuration> {
    // A PFAIL can also come from nodes.conf, or be older than the history.
    let mut age = (peer.opinion == Opinion::Pfail).then_some(SimDuration::MAX);
    for (event, fact) in context.history.facts_of(subject.actor) {
        match *fact {
            Fact::PfailSet { peer: id, .. } if id == peer.id => {
                age = Some(context.world.now().since(event.at));
            }
            Fact::PfailCleared { peer: id } | Fact::FailCleared { peer: id, .. }
                if id == peer.id =>
            {
                age = (peer.opinion == Opinion::Pfail).then_some(SimDuration::MAX);
            }
            _ => {}
        }
    }
    age
}
