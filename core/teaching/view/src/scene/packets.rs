//! The labels of bus and replication packets on the stage.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Message, ToArg, message, plural};
use hashslot_node::{Fact, Kind, ReplicaReason};
use hashslot_sim::event::{PacketSummary, ReplicationPart};

use super::{Context, MessageKind};

pub(super) fn vote_request() -> (MessageKind, Message) {
    (MessageKind::VoteRequest, message!("Vote for me?"))
}

pub(super) fn vote() -> (MessageKind, Message) {
    (MessageKind::Vote, message!("vote"))
}

pub(super) fn update(node: Arg) -> (MessageKind, Message) {
    (MessageKind::Bus, message!("UPDATE: {node} has these slots", node))
}

/// Returns the kind and label of the packet that caused `fact`; `None` if it is not shown.
pub(super) fn content(
    context: &Context,
    packet: &PacketSummary,
    fact: Option<&Fact>,
) -> Option<(MessageKind, Message)> {
    let name =
        |id: NodeId| context.ports.get(id).map_or_else(|| message!("a node").to_arg(), Arg::Node);
    let bus = |label: Message| (MessageKind::Bus, label);
    Some(match packet {
        PacketSummary::News(news) if news.kind == Kind::Fail => {
            (MessageKind::Fail, message!("FAIL {node}", node = name(news.about)))
        }
        PacketSummary::News(news) => update(name(news.about)),
        PacketSummary::Bus { kind, .. } => match kind {
            Kind::AuthRequest => vote_request(),
            Kind::AuthAck => vote(),
            Kind::Publish => bus(message!("PUBLISH, to every node")),
            Kind::PublishShard => bus(message!("SPUBLISH, to this shard")),
            Kind::MfStart => bus(message!("Pause your writes")),
            _ => {
                let heard = fact.filter(|_| matches!(kind, Kind::Ping | Kind::Pong));
                let packet = crate::packet_label(packet);
                match heard.and_then(|fact| heartbeat(context, fact, name)) {
                    Some(news) if matches!(fact, Some(Fact::GossipBlacklisted { .. })) => {
                        let label = message!("ignored: \u{201c}{news}\u{201d}", news);
                        (MessageKind::Error, label)
                    }
                    Some(news) => (
                        if is_report(fact) { MessageKind::Report } else { MessageKind::Bus },
                        message!("{packet}: \u{201c}{news}\u{201d}", packet, news),
                    ),
                    None => bus(packet),
                }
            }
        },
        PacketSummary::Replication { part, offset } => {
            (MessageKind::Replication, replication(part, *offset)?)
        }
        PacketSummary::Client { .. } | PacketSummary::End => return None,
    })
}

fn is_report(fact: Option<&Fact>) -> bool {
    matches!(
        fact,
        Some(Fact::ReportAdded { .. } | Fact::FailSet { .. } | Fact::QuorumMissed { .. })
    )
}

/// Returns the part of a PING or PONG that caused `fact`.
fn heartbeat(context: &Context, fact: &Fact, name: impl Fn(NodeId) -> Arg) -> Option<Message> {
    Some(match *fact {
        Fact::ReportAdded { peer, .. }
        | Fact::FailSet { peer, .. }
        | Fact::FailAssumed { peer }
        | Fact::QuorumMissed { peer, .. } => {
            message!("{node} does not answer", node = name(peer))
        }
        Fact::PeerLearned { peer, from: Some(_) } | Fact::GossipBlacklisted { peer, .. } => {
            message!("I know {node}", node = name(peer))
        }
        Fact::SlotsMoved { count: 1, first, epoch, .. } => {
            message!("slot {slot} is mine, epoch {epoch}", slot = first, epoch)
        }
        Fact::SlotsMoved { count, epoch, .. } => plural!(
            count,
            "{count} slot is mine, epoch {epoch}",
            "{count} slots are mine, epoch {epoch}",
            epoch
        ),
        Fact::UpdateSent { to: node, .. }
        | Fact::BecameReplica { of: node, why: ReplicaReason::SlotsTaken } => {
            let epoch = context.server(context.ports.get(node)?)?.node.config_epoch();
            message!("these slots are mine, epoch {epoch}", epoch)
        }
        Fact::PeerRoleChanged { master: Some(master), .. } => {
            message!("I am a replica of {master}", master = name(master))
        }
        Fact::PeerRoleChanged { master: None, .. } => message!("I am a master"),
        Fact::MasterPaused { offset, .. } => message!("I paused at offset {offset}", offset),
        _ => return None,
    })
}

fn replication(part: &ReplicationPart, offset: u64) -> Option<Message> {
    Some(match part {
        ReplicationPart::Psync if offset == 0 => message!("PSYNC: send everything"),
        ReplicationPart::Psync => message!("PSYNC from offset {offset}", offset),
        ReplicationPart::Snapshot => message!("snapshot of all keys"),
        ReplicationPart::Continue => message!("only the missed writes"),
        ReplicationPart::Denied => message!("wrong password"),
        _ => return None,
    })
}
