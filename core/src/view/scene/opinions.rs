//! The opinions layer: a node's view of its peers, its failure detector, and its part in an
//! election. The PFAIL and FAIL flags themselves are in [`Stage`](crate::view::Stage).

use serde::{Deserialize, Serialize};

use super::{Context, Subject};
use crate::node::{ElectionImpossible, Fact, Figure, Opinion, Signal};
use crate::words::{Span, Time};
use crate::world::actor::Process;
use crate::world::event::Event;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opinions {
    /// The other nodes that it knows, in the order of their ports.
    pub knows: Vec<u16>,
    /// Peers that it has forgotten and whose ban has not ended, with the time left.
    pub bans: Vec<(u16, Span)>,
    /// The unflagged peer whose answer it has awaited longest, and for how long.
    pub awaits: Option<(u16, Span)>,
    /// Its own `cluster-node-timeout`.
    pub timeout_ms: u64,
    pub candidacy: Option<Candidacy>,
    pub vote: Option<Vote>,
    /// Whether the process is in the middle of a slow command.
    pub is_busy: bool,
}

/// How far a replica's election, or a Sentinel's, has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Candidacy {
    Waiting {
        rank: u64,
        left: Span,
    },
    /// `needed` is 0 while it is not known, as for a Sentinel before the count.
    Asking {
        epoch: u64,
        votes: u64,
        needed: u64,
    },
    Won {
        epoch: u64,
        votes: u64,
        needed: u64,
    },
    Expired {
        votes: u64,
        needed: u64,
    },
    /// The link was down for longer than `cluster-replica-validity-factor` allows.
    DataTooOld,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Vote {
    Granted { epoch: u64, to: u16 },
    Refused { to: u16 },
}

/// A shorter wait for a pong is an ordinary round trip.
const AWAITED_MIN_MS: u64 = 300;
/// For how long a vote or a victory is shown.
const RESULT_SHOWN: Span = Span::from_secs(3);
/// For how long an election is shown whose master is not flagged FAIL: the manual failover timeout.
const MANUAL_SHOWN: Span = Span::from_secs(5);
/// `CLUSTER_BLACKLIST_TTL`.
const BAN: Span = Span::from_secs(60);

pub(super) fn of(context: &Context, subject: &Subject) -> Opinions {
    let (world, node) = (context.world, &subject.server.node);
    if matches!(subject.server.process, Process::Ended) {
        return Opinions::default();
    }
    let clock_ms = subject.server.clock(world.epoch(), world.now()).millis();
    let mut opinions =
        Opinions { timeout_ms: node.config().node_timeout_ms, ..Opinions::default() };
    for belief in node.beliefs().filter(|belief| belief.id != node.known_as()) {
        let Some(port) = context.ports.get(belief.id) else { continue };
        opinions.knows.push(port);
        let waited_ms = clock_ms.saturating_sub(belief.ping_sent_ms.max(belief.heard_ms));
        let is_awaited = belief.ping_sent_ms != 0 && belief.opinion == Opinion::Ok;
        let is_longest = opinions.awaits.is_none_or(|(_, it)| it.millis() < waited_ms);
        if is_awaited && is_longest && waited_ms >= AWAITED_MIN_MS && subject.server.is_running() {
            opinions.awaits = Some((port, Span::from_millis(waited_ms)));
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
    let master = node.master().and_then(|id| node.belief_about(id));
    let is_needed = master.is_some_and(|master| master.opinion == Opinion::Fail);
    opinions.candidacy = opinions.candidacy.filter(|candidacy| match candidacy {
        Candidacy::Won { .. } => age < RESULT_SHOWN,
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
                    Some(Vote::Granted { epoch, to: alert.about.map_or(own, |addr| addr.port) })
                }
                _ => None,
            },
            Fact::PeerForgotten { peer } if age < BAN => {
                let left = Span::from_micros(BAN.micros() - age.micros());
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

/// `age` is the time since the fact.
fn candidacy_after(before: Option<Candidacy>, fact: &Fact, age: Span) -> Option<Candidacy> {
    Some(match *fact {
        Fact::ElectionScheduled { rank, delay_ms, .. } => Candidacy::Waiting {
            rank,
            left: Span::from_millis(delay_ms.saturating_sub(age.millis())),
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
        Fact::BecameMaster { .. } => {
            return before.filter(|it| matches!(it, Candidacy::Won { .. }));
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
