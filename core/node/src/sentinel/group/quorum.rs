//! ODOWN: a quorum of Sentinels agrees that the master is down.
//!
//! The problem: one Sentinel cannot distinguish a dead master from a broken network path. The idea:
//! it asks the others. The same query also carries the request for a vote.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelCheckObjectivelyDown,
//! sentinelAskMasterStateToOtherSentinels, sentinelIsQuorumReachable`): while the master is SDOWN,
//! every other Sentinel is queried once a second. A reply is valid for five seconds. The master is
//! ODOWN while `quorum` Sentinels, including this one, consider it down. ODOWN is not propagated.

use std::collections::BTreeMap;

use hashslot_base::Addr;
use hashslot_store::Reply;

use super::election::Vote;
use super::{Group, MASTER};
use crate::io::alert::{Alert, Figure, Signal};
use crate::sentinel::context::Turn;
use crate::sentinel::instance::Kind;

const ASK_MS: u64 = 1_000;
const VALID_MS: u64 = 5_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Quorum {
    opinions: BTreeMap<Addr, Opinion>,
    reached_ms: Option<u64>,
}

/// Another Sentinel's last reply to SENTINEL IS-MASTER-DOWN-BY-ADDR.
#[derive(Clone, Debug, Default)]
struct Opinion {
    at_ms: u64,
    is_down: bool,
    vote: Vote,
}

impl Quorum {
    pub fn reached_ms(&self) -> Option<u64> {
        self.reached_ms
    }

    pub fn is_reached(&self) -> bool {
        self.reached_ms.is_some()
    }

    pub fn withdraw(&mut self) {
        self.reached_ms = None;
    }

    pub fn forget(&mut self, fellow: Addr) {
        self.opinions.remove(&fellow);
    }

    /// Whether the Sentinel at this address currently reports the master as down.
    pub fn includes(&self, fellow: Addr) -> bool {
        self.opinions.get(&fellow).is_some_and(|opinion| opinion.is_down)
    }

    pub fn vote_of(&self, fellow: Addr) -> Vote {
        self.opinions.get(&fellow).map(|opinion| opinion.vote.clone()).unwrap_or_default()
    }
}

impl Group {
    pub(super) fn check_quorum(&mut self, turn: &mut Turn) {
        let others = self.quorum.opinions.values().filter(|opinion| opinion.is_down).count();
        let (have, needed) = (1 + others as u64, self.settings.quorum);
        let is_reached = self.master().is_down() && have >= needed;
        if is_reached == self.quorum.is_reached() {
            return;
        }
        self.quorum.reached_ms = is_reached.then_some(turn.now_ms());
        turn.tell(match is_reached {
            true => (self.alert(Signal::Odown, MASTER).with(Figure::Count { have, needed }))
                .saying(format_args!("#quorum {have}/{needed}")),
            false => self.alert(Signal::OdownOver, MASTER),
        });
    }

    pub(super) fn refresh_opinions(&mut self, turn: &mut Turn) {
        for at in self.places(Kind::Sentinel) {
            let opinion = self.quorum.opinions.get_mut(&self.instances[at].addr());
            let age_ms = opinion.as_ref().map_or(u64::MAX, |opinion| turn.age_ms(opinion.at_ms));
            if let Some(opinion) = opinion.filter(|_| age_ms > VALID_MS) {
                (opinion.is_down, opinion.vote.leader) = (false, None);
            }
            if self.master().is_down() && age_ms >= ASK_MS {
                self.ask_fellow(at, turn);
            }
        }
    }

    pub(super) fn ask_fellow(&mut self, at: usize, turn: &mut Turn) {
        let candidate = if self.failover.is_some() { turn.id() } else { "*".to_owned() };
        let master = self.master().addr();
        self.instances[at].ask_opinion(master, &candidate, turn);
    }

    pub(super) fn on_opinion(&mut self, at: usize, parts: &[Reply], turn: &mut Turn) {
        let [Reply::Integer(down), Reply::Bulk(leader), Reply::Integer(epoch)] = parts else {
            return;
        };
        let fellow = &self.instances[at];
        let opinion = self.quorum.opinions.entry(fellow.addr()).or_default();
        (opinion.at_ms, opinion.is_down) = (turn.now_ms(), *down == 1);
        if leader == "*" {
            return;
        }
        let (leader, epoch) = (String::from_utf8_lossy(leader), epoch.cast_unsigned());
        if opinion.vote.epoch != epoch {
            let text = format!("{} voted for {leader} {epoch}", fellow.id().unwrap_or_default());
            turn.tell(Alert::new(Signal::VoteHeard, None, text));
        }
        opinion.vote = Vote { leader: Some(leader.into_owned()), epoch };
    }

    /// Runs SENTINEL CKQUORUM: checks that the reachable Sentinels make both the quorum and a
    /// majority.
    pub fn readiness(&self) -> Reply {
        let fellows = self.all(Kind::Sentinel).iter();
        let usable = 1 + fellows.filter(|fellow| !fellow.is_down()).count() as u64;
        let needs = [
            (self.settings.quorum, "specified quorum for this master"),
            (self.majority(), "majority and authorize a failover"),
        ];
        let lacks: Vec<String> = (needs.iter().filter(|(needed, _)| usable < *needed))
            .map(|(_, what)| format!("Not enough available Sentinels to reach the {what}"))
            .collect();
        if lacks.is_empty() {
            let verdict = "Quorum and failover authorization can be reached";
            return Reply::Simple(format!("OK {usable} usable Sentinels. {verdict}").into());
        }
        Reply::error(format!("NOQUORUM {usable} usable Sentinels. {}", lacks.join(". ")))
    }
}
