//! Descriptions of Sentinel events. Each sentence's key is `sentinel:` plus the Pub/Sub channel.

use hashslot_message::{Arg, Sentence, ToArg, message, sentence};
use hashslot_node::{Alert, Figure, Signal};

use super::Reporter;

/// Describes an event; `None` for one that is shown only in the log.
pub(super) fn sentence(alert: &Alert, by: &Reporter) -> Option<Sentence> {
    let (signal, node, peer) = (alert.signal, &by.node, alert.about.map(|addr| by.at(addr)));
    Some(match (signal, alert.figure) {
        (Signal::Tilt, _) => sentence!(
            "sentinel:+tilt",
            "{node} enters TILT: its clock has jumped, so it decides nothing for 30 s.",
            node
        ),
        (Signal::TiltOver, _) => {
            sentence!("sentinel:-tilt", "{node} leaves TILT, and decides again.", node)
        }
        (Signal::NewEpoch, Figure::Epoch(epoch)) => {
            sentence!("sentinel:+new-epoch", "{node} raises its epoch to {epoch}.", node, epoch)
        }
        (Signal::Elected, Figure::Count { needed: 0, .. }) => {
            sentence!("sentinel:leads", "{node} leads the failover without an election.", node)
        }
        (Signal::Vote, Figure::Epoch(epoch)) => {
            let unknown = || message!("a Sentinel that it does not know").to_arg();
            sentence!(
                "sentinel:+vote-for-leader",
                "{node} votes for {peer} in epoch {epoch}.",
                node,
                peer = peer.unwrap_or_else(unknown),
                epoch
            )
        }
        (_, Figure::None) => {
            let groups = [of_configuration, of_health, of_failover, of_replica];
            let peer = peer?;
            groups.iter().find_map(|describe| describe(signal, node, &peer))?
        }
        (_, figure) => with_figure(signal, figure, node, &peer?)?,
    })
}

/// Describes an event that has an epoch, a count or a delay.
fn with_figure(signal: Signal, figure: Figure, node: &Arg, peer: &Arg) -> Option<Sentence> {
    Some(match (signal, figure) {
        (Signal::Sdown, Figure::ReplicaRole) => sentence!(
            "sentinel:+sdown",
            "{node} marks {peer} as SDOWN: it answers, but has been a replica for too long.",
            node,
            peer
        ),
        (Signal::Odown, Figure::Count { have, needed }) => sentence!(
            "sentinel:+odown",
            "{node} marks {peer} as ODOWN. Sentinels that see it down: {have}, quorum: \
             {needed}.",
            node,
            peer,
            have,
            needed
        ),
        (Signal::Delayed, Figure::Wait { left_ms, .. }) => sentence!(
            "sentinel:delayed",
            "{node} waits {wait} before it tries to replace {peer}: the last attempt is \
             recent.",
            node,
            peer,
            wait = Arg::Millis(left_ms)
        ),
        (Signal::Try, Figure::Epoch(epoch)) => sentence!(
            "sentinel:+try-failover",
            "{node} wants to lead the failover of {peer}, in epoch {epoch}.",
            node,
            peer,
            epoch
        ),
        (Signal::Elected, Figure::Count { have, needed }) => sentence!(
            "sentinel:+elected-leader",
            "{node} leads the failover of {peer}. Votes: {have}, needed: {needed}.",
            node,
            peer,
            have,
            needed
        ),
        (Signal::NotElected, Figure::Count { have, needed }) => sentence!(
            "sentinel:-failover-abort-not-elected",
            "{node} gives up the failover of {peer}. Votes: {have}, needed: {needed}.",
            node,
            peer,
            have,
            needed
        ),
        (Signal::Promoted, Figure::Epoch(epoch)) => sentence!(
            "sentinel:+promoted-slave",
            "{node} sees that {peer} is a master now, and announces this with epoch {epoch}.",
            node,
            peer,
            epoch
        ),
        (Signal::Update, Figure::Epoch(epoch)) => sentence!(
            "sentinel:+config-update-from",
            "{node} hears from {peer} of a new master, with epoch {epoch}.",
            node,
            peer,
            epoch
        ),
        _ => return None,
    })
}

/// Describes a SENTINEL command, or the discovery of an instance.
fn of_configuration(signal: Signal, node: &Arg, peer: &Arg) -> Option<Sentence> {
    Some(match signal {
        Signal::Monitor => {
            sentence!("sentinel:+monitor", "{node} begins to watch the master {peer}.", node, peer)
        }
        Signal::Removed => {
            sentence!("sentinel:-monitor", "{node} stops watching the master {peer}.", node, peer)
        }
        Signal::Set => sentence!(
            "sentinel:+set",
            "{node} changes a setting for the master {peer}.",
            node,
            peer
        ),
        Signal::Reset => sentence!(
            "sentinel:+reset-master",
            "{node} forgets the replicas and Sentinels of {peer}.",
            node,
            peer
        ),
        Signal::Forced => sentence!(
            "sentinel:forced",
            "{node} gets the command to replace the master {peer}.",
            node,
            peer
        ),
        Signal::Replica => {
            sentence!("sentinel:+slave", "{node} adds {peer} to its list of replicas.", node, peer)
        }
        Signal::Fellow => {
            sentence!("sentinel:+sentinel", "{node} learns of the Sentinel {peer}.", node, peer)
        }
        Signal::FellowMoved => sentence!(
            "sentinel:+sentinel-address-switch",
            "{node} learns that a Sentinel of {peer} has moved.",
            node,
            peer
        ),
        Signal::FellowReplaced => sentence!(
            "sentinel:+sentinel-invalid-addr",
            "{node} forgets the Sentinel at {peer}: another one is there now.",
            node,
            peer
        ),
        _ => return None,
    })
}

/// Describes a change in the role or the health of an instance.
fn of_health(signal: Signal, node: &Arg, peer: &Arg) -> Option<Sentence> {
    Some(match signal {
        Signal::Reboot => {
            sentence!("sentinel:+reboot", "{node} sees that {peer} has restarted.", node, peer)
        }
        Signal::ExpectedRole => sentence!(
            "sentinel:+role-change",
            "{node} sees that {peer} now has the role that its list shows.",
            node,
            peer
        ),
        Signal::UnexpectedRole => sentence!(
            "sentinel:-role-change",
            "{node} sees that {peer} has another role than its list shows.",
            node,
            peer
        ),
        Signal::Sdown => sentence!(
            "sentinel:+sdown",
            "{node} marks {peer} as SDOWN: it has had no good answer for too long.",
            node,
            peer
        ),
        Signal::SdownOver => sentence!(
            "sentinel:-sdown",
            "{node} removes SDOWN from {peer}, which answers again.",
            node,
            peer
        ),
        Signal::OdownOver => sentence!(
            "sentinel:-odown",
            "{node} removes ODOWN from {peer}: the quorum is no longer reached.",
            node,
            peer
        ),
        _ => return None,
    })
}

/// Describes a step of a failover.
fn of_failover(signal: Signal, node: &Arg, peer: &Arg) -> Option<Sentence> {
    Some(match signal {
        Signal::NoGoodReplica => sentence!(
            "sentinel:-failover-abort-no-good-slave",
            "{node} gives up the failover of {peer}: no replica may take over.",
            node,
            peer
        ),
        Signal::Selected => sentence!(
            "sentinel:+selected-slave",
            "{node} chooses the replica {peer} as the new master.",
            node,
            peer
        ),
        Signal::AwaitsPromotion => sentence!(
            "sentinel:+failover-state-wait-promotion",
            "{node} tells {peer} to become a master.",
            node,
            peer
        ),
        Signal::NotPromoted => sentence!(
            "sentinel:-failover-abort-slave-timeout",
            "{node} gives up the failover of {peer}: the replica did not take over in time.",
            node,
            peer
        ),
        Signal::EndForTimeout => sentence!(
            "sentinel:+failover-end-for-timeout",
            "{node} stops waiting for the other replicas of {peer}.",
            node,
            peer
        ),
        Signal::End => {
            sentence!("sentinel:+failover-end", "{node} ends the failover of {peer}.", node, peer)
        }
        Signal::Switch => sentence!(
            "sentinel:+switch-master",
            "{node} now watches {peer} as the master.",
            node,
            peer
        ),
        _ => return None,
    })
}

/// Describes the reconfiguration of a replica.
fn of_replica(signal: Signal, node: &Arg, peer: &Arg) -> Option<Sentence> {
    Some(match signal {
        Signal::ReconfSent => sentence!(
            "sentinel:+slave-reconf-sent",
            "{node} tells {peer} to follow the new master.",
            node,
            peer
        ),
        Signal::ReconfSentLate => sentence!(
            "sentinel:+slave-reconf-sent-be",
            "{node} tells {peer} to follow the new master, and does not wait for it.",
            node,
            peer
        ),
        Signal::ReconfIgnored => sentence!(
            "sentinel:-slave-reconf-sent-timeout",
            "{node} stops waiting for {peer} to follow the new master.",
            node,
            peer
        ),
        Signal::ReconfBegun => sentence!(
            "sentinel:+slave-reconf-inprog",
            "{node} sees that {peer} has turned to the new master.",
            node,
            peer
        ),
        Signal::ReconfDone => sentence!(
            "sentinel:+slave-reconf-done",
            "{node} sees that {peer} has a link to the new master.",
            node,
            peer
        ),
        Signal::Convert => sentence!(
            "sentinel:+convert-to-slave",
            "{node} tells {peer}, which acts as a master, to become a replica.",
            node,
            peer
        ),
        Signal::Fix => sentence!(
            "sentinel:+fix-slave-config",
            "{node} tells {peer} to follow the right master.",
            node,
            peer
        ),
        _ => return None,
    })
}
