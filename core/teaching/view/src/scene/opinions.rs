//! The opinions layer: a node's view of its peers, its failure detector, and its part in an
//! election. The PFAIL and FAIL flags themselves are in [`Stage`](crate::Stage).

use hashslot_base::{SimDuration, Time};
use hashslot_node::{ElectionImpossible, Fact, Figure, Opinion, Signal};
use hashslot_sim::actor::Process;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::Event;
use serde::{Deserialize, Serialize};

use super::{Context, Subject};

/// One node's known peers, failure detection and election state, for display.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opinions {
    /// The ports of the other nodes that this node knows, sorted.
    pub knows: Vec<u16>,
    /// The peers still blacklisted after CLUSTER FORGET, as `(port, time left)`.
    pub bans: Vec<(u16, SimDuration)>,
    /// The longest wait for a PONG from a peer not yet flagged as failing: `(port, time waited)`.
    pub awaits: Option<(u16, SimDuration)>,
    /// The node's `cluster-node-timeout`, in milliseconds.
    pub timeout_ms: u64,
    /// The state of the node's own current or recent election.
    pub candidacy: Option<Candidacy>,
    /// The vote that the node recently granted or denied.
    pub vote: Option<Vote>,
    /// Whether the process is in the middle of a slow command.
    pub is_busy: bool,
}

/// The state of a replica's or Sentinel's election.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Candidacy {
    /// The replica, of this `rank`, will request votes after `left`.
    Waiting { rank: u64, left: SimDuration },
    /// Collecting votes. `needed` is 0 while unknown, as for a Sentinel before the count.
    Asking { epoch: u64, votes: u64, needed: u64 },
    /// The election was won.
    Won { epoch: u64, votes: u64, needed: u64 },
    /// The election timed out with too few votes.
    Expired { votes: u64, needed: u64 },
    /// The link was down for longer than `cluster-replica-validity-factor` allows.
    DataTooOld,
    /// The replica has taken over without an election, as a design lets it.
    Unasked,
}

/// A node's response to a vote request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Vote {
    /// The node voted for the node at port `to` in `epoch`.
    Granted { epoch: u64, to: u16 },
    /// The node denied its vote to the node at port `to`.
    Refused { to: u16 },
}

/// The shortest wait for a pong that is displayed; anything less is an ordinary round trip.
const AWAITED_MIN_MS: u64 = 300;
/// How long a vote or a won election is displayed.
const RESULT_SHOWN: SimDuration = SimDuration::from_secs(3);
/// How long an election is displayed if the master is not flagged FAIL: the manual failover
/// timeout.
const MANUAL_SHOWN: SimDuration = SimDuration::from_secs(5);
/// How long CLUSTER FORGET blacklists a node: `CLUSTER_BLACKLIST_TTL` in Redis.
pub const BLACKLIST_TTL: SimDuration = SimDuration::from_secs(60);

pub(super) fn of(context: &Context, subject: &Subject) -> Opinions {
    let (world, node) = (context.world, &subject.server.node);
    if matches!(subject.server.process, Process::Ended) {
        return Opinions::default();
    }
    let clock_ms = subject.server.clock(world.epoch(), world.now()).millis();
    let mut opinions =
        Opinions { timeout_ms: node.config().node_timeout_ms, ..Opinions::default() };
    for belief in node.peer_views().filter(|belief| belief.id != node.known_as()) {
        let Some(port) = context.ports.get(belief.id) else { continue };
        opinions.knows.push(port);
        let waited_ms = clock_ms.saturating_sub(belief.ping_sent_ms.max(belief.heard_ms));
        let is_awaited = belief.ping_sent_ms != 0 && belief.opinion == Opinion::Ok;
        let is_longest = opinions.awaits.is_none_or(|(_, longest)| longest.millis() < waited_ms);
        if is_awaited && is_longest && waited_ms >= AWAITED_MIN_MS && subject.server.is_running() {
            opinions.awaits = Some((port, SimDuration::from_millis(waited_ms)));
        }
    }
    opinions.knows.sort();
    opinions.is_busy = matches!(subject.server.process, Process::Busy(_));
    let Some((actor, ..)) = world.servers().find(|(_, port, _)| port.number() == subject.port)
    else {
        return opinions;
    };
    let mut changed_at = Time::ZERO;
    for (event, fact) in context.history.facts_of(actor) {
        let before = opinions.candidacy;
        opinions.candidacy = candidacy_after(before, fact, world.now().since(event.at));
        if opinions.candidacy != before {
            changed_at = event.at;
        }
        opinions.note_vote_or_ban(context, subject.port, event, fact);
    }
    let age = world.now().since(changed_at);
    let master = node.master().and_then(|id| node.peer_view(id));
    let is_needed = master.is_some_and(|master| master.opinion == Opinion::Fail);
    opinions.candidacy = opinions.candidacy.filter(|candidacy| match candidacy {
        Candidacy::Won { .. } => age < RESULT_SHOWN,
        // It is the finding of an experiment, so it stays.
        Candidacy::Unasked => true,
        _ => is_needed || age < MANUAL_SHOWN,
    });
    opinions
}

impl Opinions {
    fn note_vote_or_ban(&mut self, context: &Context, own: u16, event: &Event, fact: &Fact) {
        let age = context.world.now().since(event.at);
        let vote = match fact {
            Fact::VoteGranted { to, epoch } => {
                context.ports.get(*to).map(|to| Vote::Granted { epoch: *epoch, to })
            }
            Fact::VoteRefused { to, .. } => context.ports.get(*to).map(|to| Vote::Refused { to }),
            Fact::Alert(alert) if alert.signal == Signal::Vote => match alert.figure {
                Figure::Epoch(epoch) => {
                    let port = |addr| context.port_at(endpoint_of(addr), event.at);
                    Some(Vote::Granted { epoch, to: alert.about.map_or(own, port) })
                }
                _ => None,
            },
            Fact::PeerForgotten { peer } if age < BLACKLIST_TTL => {
                let left = SimDuration::from_micros(BLACKLIST_TTL.micros() - age.micros());
                self.bans.extend(context.ports.get(*peer).map(|port| (port, left)));
                None
            }
            _ => None,
        };
        if vote.is_some() && age < RESULT_SHOWN {
            self.vote = vote;
        }
    }
}

/// Returns the election state after applying `fact`, which occurred `age` ago.
fn candidacy_after(before: Option<Candidacy>, fact: &Fact, age: SimDuration) -> Option<Candidacy> {
    Some(match *fact {
        Fact::ElectionScheduled { rank, delay_ms, .. } => Candidacy::Waiting {
            rank,
            left: SimDuration::from_millis(delay_ms.saturating_sub(age.millis())),
        },
        Fact::ElectionStarted { epoch, needed } => Candidacy::Asking { epoch, votes: 0, needed },
        Fact::VoteReceived { epoch, have: votes, needed, .. } => {
            Candidacy::Asking { epoch, votes, needed }
        }
        Fact::ElectionWon { epoch, have: votes, needed } => Candidacy::Won { epoch, votes, needed },
        Fact::ElectionExpired { have: votes, needed, .. } => Candidacy::Expired { votes, needed },
        Fact::ElectionImpossible { why: ElectionImpossible::DataTooOld { .. }, .. } => {
            Candidacy::DataTooOld
        }
        Fact::DecidedAlone { .. } => Candidacy::Unasked,
        Fact::BecameMaster { .. } => {
            return before
                .filter(|state| matches!(state, Candidacy::Won { .. } | Candidacy::Unasked));
        }
        Fact::BecameReplica { .. } | Fact::FailoverTimedOut { .. } => return None,
        Fact::Alert(ref alert) => match (alert.signal, alert.figure, before) {
            (Signal::Try, Figure::Epoch(epoch), _) => {
                Candidacy::Asking { epoch, votes: 0, needed: 0 }
            }
            (
                Signal::Elected,
                Figure::Count { have, needed },
                Some(Candidacy::Asking { epoch, .. }),
            ) => Candidacy::Won { epoch, votes: have, needed },
            (Signal::NotElected, Figure::Count { have, needed }, _) => {
                Candidacy::Expired { votes: have, needed }
            }
            _ => return before,
        },
        _ => return before,
    })
}
