//! The messages between nodes that belong to a moment: its cause, and those that its caption names.

use hashslot_base::ActorId;
use hashslot_message::{Arg, Message as Label, message, plural};
use hashslot_node::{Fact, Kind, Signal, Work};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::{Event, EventKind, PacketSummary};

use crate::scene::messages::command_text;
use crate::scene::{Context, Message, MessageKind, Party, packets};
use crate::story::{simultaneous, stream_offset};

/// How many causes are followed back to find the message behind an event.
const CAUSES_MAX: usize = 6;
/// How many events after the start of an election are searched for its vote requests.
const BROADCAST_MAX: usize = 64;

pub(super) fn of_fact(
    context: &Context,
    position: usize,
    event: &Event,
    fact: &Fact,
) -> Vec<Message> {
    let port_at = |addr| context.port_at(endpoint_of(addr), event.at);
    let sent = |to: Option<u16>, (kind, label): (MessageKind, Label)| {
        let from = context.port_of(event.id.owner).filter(|&from| Some(from) != to)?;
        Some(Message::new(position, (Party::Node(from), Party::Node(to?)), kind, label))
    };

    let answer = match *fact {
        Fact::ElectionStarted { .. } => return vote_requests(context, position, event),
        Fact::VoteGranted { epoch, .. }
        | Fact::VoteReceived { epoch, .. }
        | Fact::ElectionWon { epoch, .. }
        | Fact::BecameMaster { epoch, .. } => return votes(context, epoch),
        Fact::Alert(ref alert) if alert.signal == Signal::Vote => {
            return Vec::from_iter(sent(alert.about.map(port_at), packets::vote()));
        }
        Fact::Alert(ref alert) if alert.signal == Signal::Update => {
            let (from, to) = (alert.about.map(port_at), context.port_of(event.id.owner));
            let hello = from.zip(to).map(|(from, to)| {
                let ends = (Party::Node(from), Party::Node(to));
                Message::new(position, ends, MessageKind::Bus, message!("hello: a new master"))
            });
            return Vec::from_iter(hello);
        }
        Fact::Work(Work::ReplicaOverflowed { replica, .. }) => {
            let label = message!("buffer full: start again");
            return Vec::from_iter(sent(Some(port_at(replica)), (MessageKind::Replication, label)));
        }
        Fact::UpdateSent { to, about } => context
            .ports
            .get(about)
            .and_then(|about| sent(context.ports.get(to), packets::update(Arg::Node(about)))),
        Fact::PartialSyncGranted { replica, missing, .. } => {
            let label = plural!(missing, "{count} missed byte", "{count} missed bytes");
            sent(Some(port_at(replica)), (MessageKind::Replication, label))
        }
        _ => None,
    };
    causing_message(context, position, event, Some(fact)).into_iter().chain(answer).collect()
}

/// Returns the packets in which a write leaves its master, or the one in which it arrives.
pub(super) fn of_write(context: &Context, position: usize, shown: &Event) -> Vec<Message> {
    let packet = |event: &Event| {
        let (from, to, what) = match &event.kind {
            EventKind::Sent { to, what, .. } => (event.id.owner, (*to)?, what),
            EventKind::Received { from, what, .. } => ((*from)?, event.id.owner, what),
            _ => return None,
        };
        stream_offset(what).filter(|_| event.id.owner == shown.id.owner)?;

        let write = context.history.calls.iter().rfind(|call| call.is_write)?;
        let label = Label::verbatim(command_text(write.args));
        let message =
            Message::new(position, between(context, from, to)?, MessageKind::Replication, label);

        // A write that has only been sent may never arrive.
        Some(Message { is_uncounted: from == event.id.owner, ..message })
    };

    // A replica can get several packets at once, after a cut.
    let mut packets: Vec<_> =
        simultaneous(context.history.trace, position).filter_map(packet).collect();
    packets.dedup();
    packets
}

fn between(context: &Context, from: ActorId, to: ActorId) -> Option<(Party, Party)> {
    Some((Party::Node(context.port_of(from)?), Party::Node(context.port_of(to)?)))
}

/// Returns a candidate's vote requests to the masters that can vote.
fn vote_requests(context: &Context, position: usize, started: &Event) -> Vec<Message> {
    let request = |event: &Event| {
        let EventKind::Sent { to: Some(to), what: PacketSummary::Bus { kind, .. }, .. } =
            event.kind
        else {
            return None;
        };
        let is_voter = !context.world.server(to)?.node.own_slots().is_empty();
        let is_request = kind == Kind::AuthRequest && event.id.owner == started.id.owner;
        let (from, to) = between(context, event.id.owner, to).filter(|_| is_voter && is_request)?;
        let (kind, label) = packets::vote_request();
        Some(Message::new(position, (from, to), kind, label))
    };
    context.history.trace.from(position).take(BROADCAST_MAX).filter_map(request).collect()
}

/// Returns the votes granted so far in `epoch`.
fn votes(context: &Context, epoch: u64) -> Vec<Message> {
    let vote = |&(position, event): &(usize, &Event)| {
        let EventKind::Fact(fact) = &event.kind else { return None };
        let Fact::VoteGranted { to, epoch: granted } = **fact else { return None };
        let from = Party::Node(context.port_of(event.id.owner).filter(|_| granted == epoch)?);
        let to = Party::Node(context.ports.get(to)?);
        let (kind, label) = packets::vote();
        let voter = context.world.server(event.id.owner)?.node.id();
        let counts_it = |(at, later): &(usize, &Event)| {
            *at > position
                && matches!(&later.kind, EventKind::Fact(fact)
                if matches!(**fact, Fact::VoteReceived { from, .. } if from == voter))
        };
        let is_uncounted = !context.history.facts.iter().any(counts_it);
        Some(Message { is_uncounted, ..Message::new(position, (from, to), kind, label) })
    };
    context.history.facts.iter().filter_map(vote).collect()
}

/// Returns the bus or replication message that caused `event`.
pub(in crate::scene) fn causing_message(
    context: &Context,
    position: usize,
    event: &Event,
    fact: Option<&Fact>,
) -> Option<Message> {
    let trace = context.history.trace;
    let causes = std::iter::successors(Some(event), |event| trace.find(event.cause?));
    // For a node's fact, follow only causes with the same timestamp: the message that triggered the
    // fact arrived at that instant.
    let mut causes =
        causes.take(CAUSES_MAX).take_while(|cause| fact.is_none() || cause.at == event.at);
    causes.find_map(|cause| {
        let EventKind::Received { from: Some(from), what, .. } = &cause.kind else { return None };
        let (kind, label) = packets::content(context, what, fact)?;
        let (from, to) = between(context, *from, cause.id.owner)?;
        Some(Message::new(position, (from, to), kind, label))
    })
}
