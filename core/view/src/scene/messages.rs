//! The messages layer: the messages that led to the shown event, each with its content.

use bytes::Bytes;
use hashslot_base::{ActorId, NodeId, SimDuration, quote_arg};
use hashslot_node::{Fact, Kind, Signal, Work};
use hashslot_sim::client::{ClientNote, Endpoint, Failure, Redirect};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::event::{Event, EventKind, PacketSummary, ReplicationPart};
use hashslot_sim::pending_endpoint;
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use super::clients::card_name;
use super::replies::reply_text;
use super::{Context, addresses};
use crate::events::shortened;
use crate::preview::texts;

/// A message displayed on the stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The trace position of the message's event. Together with `to`, it identifies the message.
    pub position: usize,
    /// The sender.
    pub from: Party,
    /// The receiver.
    pub to: Party,
    /// The kind of message.
    pub kind: MessageKind,
    /// The message's label.
    pub text: String,
}

/// The sender or receiver of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Party {
    /// A node, by port.
    Node(u16),
    /// A client, by card name.
    Client(String),
}

/// The kind of a displayed message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MessageKind {
    /// A client's command.
    Command,
    /// A successful reply.
    Reply,
    /// MOVED or ASK.
    Redirect,
    /// Another error reply, or a failed connection.
    Error,
    /// A Pub/Sub message or an invalidation.
    Push,
    /// Keys that MIGRATE moves.
    Keys,
    /// Any other cluster bus message, or a Sentinel hello.
    Bus,
    /// A FAIL message on the cluster bus.
    Fail,
    /// A failover vote request (`FAILOVER_AUTH_REQUEST`).
    VoteRequest,
    /// A vote: `FAILOVER_AUTH_ACK`, or a Sentinel's leader vote.
    Vote,
    /// A message on the replication link.
    Replication,
    /// A connection from the outer network to an address that is not published.
    Unreachable,
}

const MESSAGES_MAX: usize = 4;
/// How many of the last client events are read to find these messages.
const NOTES_MAX: usize = 32;
/// How long the message behind a fact stays on the stage, in simulated time.
const FACT_SHOWN: SimDuration = SimDuration::from_millis(900);
pub(super) const TEXT_MAX: usize = 80;
/// How many causes are followed back to find the message behind an event.
const CAUSES_MAX: usize = 6;
/// How many events after the start of an election are searched for its vote requests.
const BROADCAST_MAX: usize = 64;

pub(super) fn of(context: &Context) -> Vec<Message> {
    let mut messages = of_shown_fact(context);
    // A command that changes the cluster stays on the stage with its consequences.
    if messages.is_empty() {
        messages = of_exchange(context);
    }
    if let Some(viewer) = context.stage.seen_by.map(Party::Node) {
        messages.retain(|message| message.from == viewer || message.to == viewer);
    }
    messages.drain(..messages.len().saturating_sub(MESSAGES_MAX));
    messages
}

pub(super) fn command_text(args: &[Bytes]) -> String {
    let word = |arg: &Bytes| shortened(&quote_arg(&arg[..arg.len().min(4 * TEXT_MAX)]), TEXT_MAX);
    shortened(&args.iter().take(TEXT_MAX).map(word).collect::<Vec<_>>().join(" "), TEXT_MAX)
}

/// The requests and replies of the last step.
fn of_exchange(context: &Context) -> Vec<Message> {
    let mut messages: Vec<Message> = Vec::new();
    let mut asked: Option<(u16, &[Bytes])> = None;
    let exchange = context.history.exchange();
    for &(position, event) in &exchange[exchange.len().saturating_sub(NOTES_MAX)..] {
        let EventKind::Client(note) = &event.kind else { continue };
        let client = Party::Client(card_name(context, event.id.owner));
        let port = |endpoint: &Endpoint| context.port_at(*endpoint, event.at);
        let (node, kind, text) = match &**note {
            ClientNote::Asked { node, args } => {
                let mut text = request_text(context, args);
                if asked.is_some_and(|(_, before)| before.len() == 1 && before[0] == "ASKING") {
                    messages.pop();
                    text = format!("ASKING, {text}");
                }
                asked = Some((port(node), args));
                let (to, kind) = (Party::Node(port(node)), MessageKind::Command);
                messages.push(Message { position, from: client, to, kind, text });
                continue;
            }
            ClientNote::Redirected { kind, slot, to, host, .. } => {
                let Some((node, _)) = asked else { continue };
                let word = if *kind == Redirect::Moved { "MOVED" } else { "ASK" };
                let named = host.as_ref().map(|host| format!("{host}:{}", to.port()));
                let to = named.unwrap_or_else(|| to.to_string());
                (node, MessageKind::Redirect, format!("{word} {slot} {to}"))
            }
            ClientNote::Answered { node, reply, .. } => {
                messages.extend(asked.and_then(|call| migrated(position, call, reply, port)));
                (port(node), reply_kind(reply), reply_text(reply))
            }
            ClientNote::Pushed { node, news, .. } => {
                messages.extend(causing_message(context, position, event, None));
                (port(node), MessageKind::Push, shortened(&texts(news).join(" "), TEXT_MAX))
            }
            ClientNote::CacheRefreshed { from, .. } => {
                (port(from), MessageKind::Reply, "map of the slots".to_owned())
            }
            ClientNote::Failed { node, .. } if !is_routable(context, event.id.owner, *node) => {
                messages.retain(|message| message.kind != MessageKind::Unreachable);
                messages.push(unreachable(context, position, event.id.owner, *node));
                continue;
            }
            ClientNote::Failed { node, how, .. } => {
                (port(node), MessageKind::Error, failure_text(*how).to_owned())
            }
            _ => continue,
        };
        let from = Party::Node(node);
        // A client that retries and then gives up records the same failure twice.
        messages.retain(|it| (it.kind, &it.from, &it.text) != (MessageKind::Error, &from, &text));
        messages.push(Message { position, from, to: client, kind, text });
    }
    let blocked = exchange.last().and_then(|&(position, event)| {
        let (name, actor) = context.world.clients().iter().find(|(_, id)| *id == event.id.owner)?;
        let to = pending_endpoint(context.world.client(name)?.1)?;
        let position = messages.last().map_or(position, |last| last.position);
        (!is_routable(context, *actor, to)).then(|| unreachable(context, position, *actor, to))
    });
    messages.extend(blocked);
    messages
}

/// Whether a connection to `to` gets into the inner network.
fn is_routable(context: &Context, client: ActorId, to: Endpoint) -> bool {
    addresses::listener(context, client, to).is_some() || !addresses::is_outside(context, client)
}

fn unreachable(context: &Context, position: usize, client: ActorId, to: Endpoint) -> Message {
    Message {
        position,
        from: Party::Client(card_name(context, client)),
        to: Party::Node(context.port_at(to, context.world.now())),
        kind: MessageKind::Unreachable,
        text: format!("no way to {}", to.ip()),
    }
}

/// Formats a command with ports in place of node ids.
fn request_text(context: &Context, sent: &[Bytes]) -> String {
    let port = |arg: &Bytes| context.ports.get(NodeId::parse(arg)?);
    let shown = |arg: &Bytes| port(arg).map_or_else(|| arg.clone(), |it| it.to_string().into());
    command_text(&sent.iter().take(TEXT_MAX).map(shown).collect::<Vec<_>>())
}

fn reply_kind(reply: &Reply) -> MessageKind {
    match reply {
        Reply::Error(text) if text.starts_with("MOVED ") || text.starts_with("ASK ") => {
            MessageKind::Redirect
        }
        Reply::Error(_) => MessageKind::Error,
        _ => MessageKind::Reply,
    }
}

fn failure_text(failure: Failure) -> &'static str {
    match failure {
        Failure::Refused => "connection refused",
        Failure::Closed => "connection closed",
        Failure::ConnectTimeout | Failure::ReplyTimeout => "timeout",
    }
}

/// Returns the key transfer message for a successful MIGRATE.
fn migrated(
    position: usize,
    (node, args): (u16, &[Bytes]),
    reply: &Reply,
    port: impl Fn(&Endpoint) -> u16,
) -> Option<Message> {
    if !args[0].eq_ignore_ascii_case(b"migrate") || *reply != Reply::ok() {
        return None;
    }
    let target = u16::try_from(hashslot_store::parse_integer(args.get(2)?)?).ok()?;
    let ip = String::from_utf8_lossy(&args[1]).parse();
    let target = ip.map_or(target, |ip| port(&Endpoint::new(ip, target)));
    let keys: Vec<Bytes> = hashslot_node::spec_of(args)?.keys_of(args).cloned().collect();
    let (from, to) = (Party::Node(node), Party::Node(target));
    Some(Message { position, from, to, kind: MessageKind::Keys, text: command_text(&keys) })
}

fn of_shown_fact(context: &Context) -> Vec<Message> {
    let history = &context.history;
    let Some(event) = history.shown() else { return Vec::new() };
    let EventKind::Fact(fact) = &event.kind else { return Vec::new() };
    if context.world.now().since(event.at) >= FACT_SHOWN {
        return Vec::new();
    }
    let position = history.until - 1;
    match &**fact {
        Fact::ElectionStarted { .. } => vote_requests(context, position, event),
        Fact::VoteGranted { epoch, .. }
        | Fact::VoteReceived { epoch, .. }
        | Fact::ElectionWon { epoch, .. } => votes(context, *epoch),
        Fact::Alert(alert) if alert.signal == Signal::Vote => {
            let to =
                alert.about.map(|addr| Party::Node(context.port_at(endpoint_of(addr), event.at)));
            let from = context.port_of(event.id.owner).map(Party::Node);
            let (kind, text) = (MessageKind::Vote, "vote".to_owned());
            let pair = from.zip(to).filter(|(from, to)| from != to);
            Vec::from_iter(pair.map(|(from, to)| Message { position, from, to, kind, text }))
        }
        Fact::Work(Work::ReplicaOverflowed { replica, .. }) => {
            let to = Party::Node(context.port_at(endpoint_of(*replica), event.at));
            let (kind, text) = (MessageKind::Replication, "buffer full: start again".to_owned());
            let from = context.port_of(event.id.owner).map(Party::Node);
            Vec::from_iter(from.map(|from| Message { position, from, to, kind, text }))
        }
        fact => Vec::from_iter(causing_message(context, position, event, Some(fact))),
    }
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
        let (kind, text) = (MessageKind::VoteRequest, "Vote for me?".to_owned());
        Some(Message { position, from, to, kind, text })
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
        Some(Message { position, from, to, kind: MessageKind::Vote, text: "vote".to_owned() })
    };
    context.history.facts.iter().filter_map(vote).collect()
}

/// Returns the bus or replication message that caused `event`.
fn causing_message(
    context: &Context,
    position: usize,
    event: &Event,
    fact: Option<&Fact>,
) -> Option<Message> {
    let trace = context.history.trace;
    let causes = std::iter::successors(Some(event), |event| trace.find(event.cause?));
    // A fact has the same timestamp as the input that caused it; earlier causes are not its
    // trigger.
    let mut causes = causes.take(CAUSES_MAX).take_while(|it| fact.is_none() || it.at == event.at);
    causes.find_map(|cause| {
        let EventKind::Received { from: Some(from), what, .. } = &cause.kind else { return None };
        let (kind, text) = content(context, what, fact)?;
        let (from, to) = between(context, *from, cause.id.owner)?;
        Some(Message { position, from, to, kind, text })
    })
}

fn content(
    context: &Context,
    what: &PacketSummary,
    fact: Option<&Fact>,
) -> Option<(MessageKind, String)> {
    let name = |id: NodeId| context.ports.get(id).map_or("a node".to_owned(), |it| it.to_string());
    let bus = |text: String| (MessageKind::Bus, text);
    Some(match what {
        PacketSummary::News(news) if news.kind == Kind::Fail => {
            (MessageKind::Fail, format!("FAIL {}", name(news.about)))
        }
        PacketSummary::News(news) => bus(format!("UPDATE: {} has these slots", name(news.about))),
        PacketSummary::Bus { kind: Kind::AuthRequest, .. } => {
            (MessageKind::VoteRequest, "Vote for me?".to_owned())
        }
        PacketSummary::Bus { kind: Kind::AuthAck, .. } => (MessageKind::Vote, "vote".to_owned()),
        PacketSummary::Bus { kind: Kind::Publish, .. } => bus("PUBLISH, to every node".to_owned()),
        PacketSummary::Bus { kind: Kind::PublishShard, .. } => {
            bus("SPUBLISH, to this shard".to_owned())
        }
        PacketSummary::Bus { kind: Kind::MfStart, .. } => bus("Pause your writes".to_owned()),
        PacketSummary::Bus { kind: kind @ (Kind::Ping | Kind::Pong), .. } => bus(match fact {
            Some(
                Fact::ReportAdded { peer, .. }
                | Fact::FailSet { peer, .. }
                | Fact::FailAssumed { peer }
                | Fact::QuorumMissed { peer, .. },
            ) => format!("gossip: {} does not answer", name(*peer)),
            Some(
                Fact::PeerLearned { peer, from: Some(_) } | Fact::GossipBlacklisted { peer, .. },
            ) => {
                format!("gossip: I know {}", name(*peer))
            }
            Some(Fact::SlotsMoved { count: 1, first, epoch, .. }) => {
                format!("slot {first} is mine, epoch {epoch}")
            }
            Some(Fact::SlotsMoved { count, epoch, .. }) => {
                format!("{count} slots are mine, epoch {epoch}")
            }
            Some(Fact::PeerRoleChanged { master: Some(master), .. }) => {
                format!("I am a replica of {}", name(*master))
            }
            Some(Fact::PeerRoleChanged { master: None, .. }) => "I am a master".to_owned(),
            Some(Fact::MasterPaused { offset, .. }) => format!("I paused at offset {offset}"),
            _ => kind.name().to_ascii_uppercase(),
        }),
        PacketSummary::Bus { kind, .. } => bus(kind.name().to_ascii_uppercase()),
        PacketSummary::Replication { part, offset } => (
            MessageKind::Replication,
            match part {
                ReplicationPart::Psync if *offset == 0 => "PSYNC: send everything".to_owned(),
                ReplicationPart::Psync => format!("PSYNC from offset {offset}"),
                ReplicationPart::Snapshot => "snapshot of all keys".to_owned(),
                ReplicationPart::Continue => "only the missed writes".to_owned(),
                ReplicationPart::Denied => "wrong password".to_owned(),
                _ => return None,
            },
        ),
        PacketSummary::Client { .. } | PacketSummary::End => return None,
    })
}
