//! Sentences that describe events: facts, client activity, network events and user steps.

use hashslot_base::{ActorId, Time, quote_arg};
use hashslot_message::{Arg, Message, Sentence, ToArg, message, plural, sentence};
use hashslot_sim::checker::hazard::{Hazard, WriteLossCause};
use hashslot_sim::client::{ClientNote, Endpoint, Failure, Redirect, WorkloadError};
use hashslot_sim::event::{Event, EventKind, HoldReason, Lifecycle, LossReason, PacketSummary};
use hashslot_sim::redis_cli::ProcessNote;
use hashslot_store::{PrintForm, Reply, print_reply};

use crate::facts;
use crate::names::Names;

/// Returns the sentence that describes `event`.
pub fn sentence_of(event: &Event, names: &Names) -> Sentence {
    let node = names.actor_arg(event.id.owner);
    let other = |actor: &Option<ActorId>| {
        actor.map_or_else(|| message!("somebody").to_arg(), |actor| names.actor_arg(actor))
    };
    match &event.kind {
        EventKind::Step(step) => sentence!("step", "You: {text}", text = Arg::verbatim(step)),
        EventKind::Refused(hint) => {
            sentence!("refused", "That does not work here: {hint}", hint = **hint)
        }
        EventKind::Hazard(hazard) => of_hazard(hazard, names, event.at),
        EventKind::Life(life) => of_lifecycle(*life, node),
        EventKind::Connecting { to, addr, .. } => {
            let peer = to.map_or_else(|| Arg::verbatim(addr), |actor| names.actor_arg(actor));
            sentence!("connecting", "{node} opens a connection to {peer}.", node, peer)
        }
        EventKind::Accepted { from: peer, .. } | EventKind::LinkUp { to: peer, .. } => {
            sentence!("link-up", "{node} is connected to {peer}.", node, peer = other(peer))
        }
        EventKind::LinkRefused { .. } => {
            sentence!("nobody-listens", "{node} cannot connect: nobody listens there.", node)
        }
        EventKind::LinkClosed { by, .. } => sentence!(
            "link-closed",
            "{node}'s connection with {peer} is closed from the other side.",
            node,
            peer = other(by)
        ),
        EventKind::Closed { to, .. } => {
            sentence!("closed", "{node} closes its connection with {peer}.", node, peer = other(to))
        }
        EventKind::Sent { to, what, .. } => sentence!(
            "sent",
            "{node} sends {what} to {peer}.",
            node,
            what = packet_label(what),
            peer = other(to)
        ),
        EventKind::Received { from, what, .. } => sentence!(
            "received",
            "{node} receives {what} from {peer}.",
            node,
            what = packet_label(what),
            peer = other(from)
        ),
        EventKind::Lost { from, to, what, why } => {
            of_loss(why, what, names.actor_arg(*from), names.actor_arg(*to))
        }
        EventKind::Held { from, to, why, .. } => {
            of_hold(why, names.actor_arg(*from), names.actor_arg(*to))
        }
        EventKind::Fact(fact) => facts::sentence_of(fact, (node, event.at), names),
        EventKind::Client(note) => {
            of_note(note, node, |endpoint| names.endpoint_arg(*endpoint, event.at))
        }
    }
}

fn of_lifecycle(life: Lifecycle, node: Arg) -> Sentence {
    match life {
        Lifecycle::Started => sentence!("process-started", "The process of {node} starts.", node),
        Lifecycle::Failed => sentence!(
            "process-failed",
            "The process of {node} ends at once: it cannot read its nodes.conf.",
            node
        ),
        Lifecycle::Incompatible { rdb_version } => sentence!(
            "process-incompatible",
            "The process of {node} ends at once: it cannot read its data, which has RDB \
             version {version}.",
            node,
            version = Arg::Number(rdb_version.into())
        ),
        Lifecycle::Exited => sentence!("process-exited", "The process of {node} exits.", node),
        Lifecycle::Killed => sentence!("killed", "The process of {node} is killed.", node),
        Lifecycle::Crashed => sentence!("crashed", "The machine of {node} crashes.", node),
        Lifecycle::Paused => sentence!("paused", "The process of {node} is paused.", node),
        Lifecycle::Resumed => sentence!("resumed", "The process of {node} resumes.", node),
    }
}

fn of_loss(why: &LossReason, packet: &PacketSummary, node: Arg, peer: Arg) -> Sentence {
    match why {
        LossReason::Cut => {
            sentence!("lost-cut", "A message from {node} to {peer} is lost on the way.", node, peer)
        }
        LossReason::MachineDown => sentence!(
            "lost-down",
            "A message from {node} to {peer} finds the machine gone.",
            node,
            peer
        ),
        LossReason::Filtered => sentence!(
            "lost-filtered",
            "A {what} from {node} to {peer} is filtered out.",
            what = packet_label(packet),
            node,
            peer
        ),
    }
}

fn of_hold(why: &HoldReason, node: Arg, peer: Arg) -> Sentence {
    match why {
        HoldReason::Nagle => sentence!(
            "held-nagle",
            "The network holds a message from {node} to {peer} until the last one is \
             acknowledged.",
            node,
            peer
        ),
        HoldReason::Retransmission => sentence!(
            "held-retransmission",
            "The network holds a message from {node} to {peer}: an earlier one is lost.",
            node,
            peer
        ),
    }
}

fn of_hazard(hazard: &Hazard, names: &Names, at: Time) -> Sentence {
    match hazard {
        Hazard::WriteLost { key, acknowledged_by, acknowledged_at, how, .. } => {
            of_lost_write(how, key.to_arg(), names.endpoint_arg(*acknowledged_by, *acknowledged_at))
        }
        Hazard::TwoMasters { slot, outdated, owner, .. } => sentence!(
            "two-masters",
            "Two masters: {node} does not know yet that {peer} owns slot {slot}.",
            slot,
            node = names.node_arg(*outdated),
            peer = names.node_arg(*owner)
        ),
        Hazard::StaleRead { by, key, .. } => sentence!(
            "stale-read",
            "Stale: {node} answers a read of key:{key} with an older value.",
            node = names.endpoint_arg(*by, at),
            key
        ),
        Hazard::StaleReplica { by, key } => sentence!(
            "stale-replica",
            "Stale: the replica {node} answers a read of {key} with an older value.",
            node = names.endpoint_arg(*by, at),
            key = **key
        ),
        Hazard::LockHeldTwice { key, first, second } => sentence!(
            "lock-held-twice",
            "Two holders of {key}: {node} still has this lock, and {peer} was told that it \
             has it.",
            key = **key,
            node = client_named(first, names),
            peer = client_named(second, names)
        ),
    }
}

fn client_named(name: &str, names: &Names) -> Arg {
    names.actor_named(name).map_or_else(|| Arg::verbatim(name), |actor| names.actor_arg(actor))
}

fn of_lost_write(cause: &WriteLossCause, key: Arg, peer: Arg) -> Sentence {
    match cause {
        WriteLossCause::Promotion => sentence!(
            "lost-by-promotion",
            "Lost: a write of key:{key} that {peer} acknowledged; the new master never had \
             it.",
            key,
            peer
        ),
        WriteLossCause::FullSync => sentence!(
            "lost-by-full-sync",
            "Lost: a write of key:{key} that {peer} acknowledged; a full copy replaced it.",
            key,
            peer
        ),
        WriteLossCause::Restart => sentence!(
            "lost-by-restart",
            "Lost: a write of key:{key} that {peer} acknowledged before it restarted without \
             data.",
            key,
            peer
        ),
        WriteLossCause::OutdatedMaster => sentence!(
            "lost-by-outdated-master",
            "Lost: {peer} acknowledged a write of key:{key}, but was no longer the master.",
            key,
            peer
        ),
        WriteLossCause::Given => sentence!(
            "lost-by-move",
            "Lost: a write of key:{key} that {peer} acknowledged; the slot's new owner never \
             had it.",
            key,
            peer
        ),
    }
}

/// Returns the English text of a packet's label.
pub fn named(what: &PacketSummary) -> String {
    packet_label(what).english()
}

/// Returns the label of a packet: its type, or the size of client traffic.
pub fn packet_label(what: &PacketSummary) -> Message {
    match what {
        PacketSummary::Bus { kind, .. } => Message::verbatim(kind.name().to_ascii_uppercase()),
        PacketSummary::News(news) => Message::verbatim(news.kind.name().to_ascii_uppercase()),
        PacketSummary::Replication { part, .. } => {
            message!("replication {part}", part = format!("{part:?}").to_ascii_lowercase())
        }
        PacketSummary::Client { bytes } => plural!(*bytes, "{count} byte", "{count} bytes"),
        PacketSummary::End => message!("end of the connection"),
    }
}

fn of_note(note: &ClientNote, node: Arg, name: impl Fn(&Endpoint) -> Arg) -> Sentence {
    match note {
        ClientNote::Asked { node: peer, args } => {
            let mut words: Vec<String> =
                args.iter().take(WORDS_MAX).map(|arg| quote_arg(arg)).collect();
            words.extend((args.len() > WORDS_MAX).then(|| "...".to_owned()));
            sentence!(
                "client-asked",
                "{node} asks {peer}: {command}",
                node,
                peer = name(peer),
                command = words.join(" ")
            )
        }
        ClientNote::Redirected { kind: Redirect::Moved, slot, to, .. } => sentence!(
            "client-redirected-moved",
            "{node} gets MOVED: {to} serves slot {slot}.",
            node,
            slot,
            to = name(to)
        ),
        ClientNote::Redirected { kind: Redirect::Ask, slot, to, .. } => sentence!(
            "client-redirected-ask",
            "{node} gets ASK: for this command only, ask {to} (slot {slot}).",
            node,
            slot,
            to = name(to)
        ),
        ClientNote::Answered { reply, .. } => sentence!(
            "client-answered",
            "{node} gets an answer: {reply}",
            node,
            reply = one_line(reply)
        ),
        ClientNote::Pushed { news, .. } => of_push(news, node),
        ClientNote::Waiting { .. } => {
            sentence!("client-waiting", "{node} has had no answer for a second.", node)
        }
        ClientNote::Failed { node: peer, how, .. } => of_failure(*how, node, name(peer)),
        ClientNote::CacheRefreshed { .. } => {
            sentence!("client-cache", "{node} has learned which node serves which slots.", node)
        }
        ClientNote::WriteAcknowledged { by, key, .. } => sentence!(
            "write-acknowledged",
            "{peer} acknowledges a write of key:{key}.",
            peer = name(by),
            key
        ),
        ClientNote::ReadAnswered { by, key, .. } => {
            sentence!("read-answered", "{peer} answers a read of key:{key}.", peer = name(by), key)
        }
        ClientNote::NotAcknowledged { key, why, .. } => {
            let why = match why {
                WorkloadError::Error(text) => Arg::verbatim(text),
                WorkloadError::Failed(_) => message!("no answer").to_arg(),
            };
            sentence!("write-refused", "A command on key:{key} failed: {why}", key, why)
        }
        ClientNote::Process(ProcessNote::Started) => of_lifecycle(Lifecycle::Started, node),
        ClientNote::Process(ProcessNote::Exited(_)) => of_lifecycle(Lifecycle::Exited, node),
        ClientNote::Process(ProcessNote::Printed(text)) => {
            let line = text.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
            let text = shortened(line.trim(), QUOTED_MAX);
            sentence!("client-printed", "{node} prints: {text}", node, text)
        }
    }
}

fn of_failure(failure: Failure, node: Arg, peer: Arg) -> Sentence {
    match failure {
        Failure::Refused => sentence!(
            "client-refused",
            "{node} cannot connect to {peer}: nobody listens there.",
            node,
            peer
        ),
        Failure::Closed => {
            sentence!("client-closed", "{node} loses its connection to {peer}.", node, peer)
        }
        Failure::ConnectTimeout => {
            sentence!("client-no-connection", "{node} gets no connection to {peer}.", node, peer)
        }
        Failure::ReplyTimeout => sentence!(
            "client-no-answer",
            "{node} gets no answer from {peer}, and gives up.",
            node,
            peer
        ),
    }
}

/// Describes a push: a pub/sub message with its channel, or any other pushed reply.
fn of_push(push: &Reply, node: Arg) -> Sentence {
    if let Reply::Array(parts) | Reply::Push(parts) = push
        && let [Reply::Bulk(kind), .., Reply::Bulk(channel), message @ Reply::Bulk(_)] = &parts[..]
        && kind.ends_with(b"message")
    {
        let (message, channel) = (one_line(message), String::from_utf8_lossy(channel));
        return sentence!(
            "client-heard",
            "{node} receives {message} on channel {channel}.",
            node,
            message,
            channel = *channel
        );
    }
    sentence!(
        "client-told",
        "{node} receives a further message: {reply}",
        node,
        reply = one_line(push)
    )
}

/// Formats a reply on one line. Multi-line text, such as CLUSTER INFO, is cut to its first line.
fn one_line(reply: &Reply) -> String {
    if let Reply::Bulk(bytes) | Reply::Verbatim { text: bytes, .. } = reply
        && let Some(first) = bytes.split(|&byte| byte == b'\n').next()
        && first.len() < bytes.len()
    {
        return format!("{} ...", String::from_utf8_lossy(first).trim_end());
    }
    let text = print_reply(reply, PrintForm::Quoted);
    shortened(&text.trim_end().replace('\n', " / "), QUOTED_MAX)
}

/// The maximum number of arguments of a command quoted in a sentence.
const WORDS_MAX: usize = 24;
/// The maximum number of characters of a reply quoted in a sentence.
const QUOTED_MAX: usize = 90;

/// Truncates `text` to `max` characters, appending ` ...` if it was longer.
pub fn shortened(text: &str, max: usize) -> String {
    match text.char_indices().nth(max) {
        Some((end, _)) => format!("{} ...", &text[..end]),
        None => text.to_owned(),
    }
}
