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
use crate::sentinel::context::SentinelContext;
use crate::sentinel::instance::InstanceKind;

const ASK_PERIOD_MS: u64 = 1_000;
const REPLY_VALIDITY_MS: u64 = 5_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Quorum {
    replies: BTreeMap<Addr, MasterDownReply>,
    reached_ms: Option<u64>,
}

/// Another Sentinel's last reply to SENTINEL IS-MASTER-DOWN-BY-ADDR.
#[derive(Clone, Debug, Default)]
struct MasterDownReply {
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

    pub fn clear_odown(&mut self) {
        self.reached_ms = None;
    }

    pub fn forget(&mut self, sentinel: Addr) {
        self.replies.remove(&sentinel);
    }

    /// Whether the Sentinel at this address currently reports the master as down.
    pub fn reports_down(&self, sentinel: Addr) -> bool {
        self.replies.get(&sentinel).is_some_and(|reply| reply.is_down)
    }

    pub fn vote_of(&self, sentinel: Addr) -> Vote {
        self.replies.get(&sentinel).map(|reply| reply.vote.clone()).unwrap_or_default()
    }
}

impl Group {
    pub(super) fn check_objectively_down(&mut self, ctx: &mut SentinelContext) {
        let others = self.quorum.replies.values().filter(|reply| reply.is_down).count();
        let (have, needed) = (1 + others as u64, self.settings.quorum);
        let is_reached = self.master().is_down() && have >= needed;
        if is_reached == self.quorum.is_reached() {
            return;
        }
        self.quorum.reached_ms = is_reached.then_some(ctx.now_ms());
        ctx.emit(match is_reached {
            true => (self.alert(Signal::Odown, MASTER).with(Figure::Count { have, needed }))
                .append(format_args!("#quorum {have}/{needed}")),
            false => self.alert(Signal::OdownOver, MASTER),
        });
    }

    pub(super) fn ask_other_sentinels(&mut self, ctx: &mut SentinelContext) {
        for at in self.indices(InstanceKind::Sentinel) {
            let reply = self.quorum.replies.get_mut(&self.instances[at].addr());
            let age_ms = reply.as_ref().map_or(u64::MAX, |reply| ctx.age_ms(reply.at_ms));
            if let Some(reply) = reply.filter(|_| age_ms > REPLY_VALIDITY_MS) {
                (reply.is_down, reply.vote.leader) = (false, None);
            }
            if self.master().is_down() && age_ms >= ASK_PERIOD_MS {
                self.ask_sentinel(at, ctx);
            }
        }
    }

    pub(super) fn ask_sentinel(&mut self, at: usize, ctx: &mut SentinelContext) {
        let candidate = if self.failover.is_some() { ctx.id() } else { "*".to_owned() };
        let master = self.master().addr();
        self.instances[at].send_is_master_down(master, &candidate, ctx);
    }

    pub(super) fn on_master_down_reply(
        &mut self,
        at: usize,
        parts: &[Reply],
        ctx: &mut SentinelContext,
    ) {
        let [Reply::Integer(down), Reply::Bulk(leader), Reply::Integer(epoch)] = parts else {
            return;
        };
        let sentinel = &self.instances[at];
        let reply = self.quorum.replies.entry(sentinel.addr()).or_default();
        (reply.at_ms, reply.is_down) = (ctx.now_ms(), *down == 1);
        if leader == "*" {
            return;
        }
        let (leader, epoch) = (String::from_utf8_lossy(leader), epoch.cast_unsigned());
        if reply.vote.epoch != epoch {
            let text = format!("{} voted for {leader} {epoch}", sentinel.id().unwrap_or_default());
            ctx.emit(Alert::new(Signal::VoteHeard, None, text));
        }
        reply.vote = Vote { leader: Some(leader.into_owned()), epoch };
    }

    /// Runs SENTINEL CKQUORUM: checks that the reachable Sentinels make both the quorum and a
    /// majority.
    pub fn ckquorum(&self) -> Reply {
        let sentinels = self.all(InstanceKind::Sentinel).iter();
        let usable = 1 + sentinels.filter(|sentinel| !sentinel.is_down()).count() as u64;
        let needs = [
            (self.settings.quorum, "specified quorum for this master"),
            (self.majority(), "majority and authorize a failover"),
        ];
        let errors: Vec<String> = (needs.iter().filter(|(needed, _)| usable < *needed))
            .map(|(_, what)| format!("Not enough available Sentinels to reach the {what}"))
            .collect();
        if errors.is_empty() {
            let verdict = "Quorum and failover authorization can be reached";
            return Reply::Simple(format!("OK {usable} usable Sentinels. {verdict}").into());
        }
        Reply::error(format!("NOQUORUM {usable} usable Sentinels. {}", errors.join(". ")))
    }
}
