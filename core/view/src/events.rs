//! Sentences that describe events: facts, client activity, network events and user steps.

use hashslot_base::{ActorId, Time, quote_arg};
use hashslot_message::{Message, Sentence, message, plural};
use hashslot_sim::checker::hazard::{Hazard, WriteLossCause};
use hashslot_sim::client::{ClientNote, Endpoint, Failure, Redirect, WorkloadError};
use hashslot_sim::event::{Event, EventKind, HoldReason, Lifecycle, LossReason, PacketSummary};
use hashslot_sim::redis_cli::ProcessNote;
use hashslot_store::{PrintForm, Reply, print_reply};

use crate::facts;
use crate::names::Names;

/// Returns the sentence that describes `event`.
pub fn sentence_of(event: &Event, names: &Names) -> Sentence {
    let node = names.actor(event.id.owner);
    let say = |key: &str| Sentence::new(key).with("node", node);
    let name = |endpoint: &Endpoint| names.endpoint_at(*endpoint, event.at);
    let other = |actor: &Option<ActorId>| match actor {
        Some(actor) => names.actor(*actor).to_owned(),
        None => "somebody".to_owned(),
    };
    match &event.kind {
        EventKind::Step(step) => Sentence::new("step").with("text", step.to_string()),
        EventKind::Refused(hint) => Sentence::new("refused").with("hint", hint),
        EventKind::Hazard(hazard) => of_hazard(hazard, names, event.at),
        EventKind::Life(Lifecycle::Incompatible { rdb_version }) => {
            say("process-incompatible").with("version", rdb_version)
        }
        EventKind::Life(life) => say(match life {
            Lifecycle::Started => "process-started",
            Lifecycle::Failed | Lifecycle::Incompatible { .. } => "process-failed",
            Lifecycle::Exited => "process-exited",
            Lifecycle::Killed => "killed",
            Lifecycle::Crashed => "crashed",
            Lifecycle::Paused => "paused",
            Lifecycle::Resumed => "resumed",
        }),
        EventKind::Connecting { to: None, addr, .. } => say("connecting").with("peer", addr),
        EventKind::Connecting { to, .. } => say("connecting").with("peer", other(to)),
        EventKind::Accepted { from, .. } => say("link-up").with("peer", other(from)),
        EventKind::LinkUp { to, .. } => say("link-up").with("peer", other(to)),
        EventKind::LinkRefused { .. } => say("nobody-listens"),
        EventKind::LinkClosed { by, .. } => say("link-closed").with("peer", other(by)),
        EventKind::Closed { to, .. } => say("closed").with("peer", other(to)),
        EventKind::Sent { to, what, .. } => {
            say("sent").with("what", named(what)).with("peer", other(to))
        }
        EventKind::Received { from, what, .. } => {
            say("received").with("what", named(what)).with("peer", other(from))
        }
        EventKind::Lost { from, to, what, why } => match why {
            LossReason::Cut => Sentence::new("lost-cut"),
            LossReason::MachineDown => Sentence::new("lost-down"),
            LossReason::Filtered => Sentence::new("lost-filtered").with("what", named(what)),
        }
        .with("node", names.actor(*from))
        .with("peer", names.actor(*to)),
        EventKind::Held { from, to, why, .. } => Sentence::new(match why {
            HoldReason::Nagle => "held-nagle",
            HoldReason::Retransmission => "held-retransmission",
        })
        .with("node", names.actor(*from))
        .with("peer", names.actor(*to)),
        EventKind::Fact(fact) => facts::sentence_of(fact, (node, event.at), names),
        EventKind::Client(note) => of_note(note, node, name),
    }
}

fn of_hazard(hazard: &Hazard, names: &Names, at: Time) -> Sentence {
    match hazard {
        Hazard::WriteLost { key, acknowledged_by, acknowledged_at, how, .. } => {
            Sentence::new(match how {
                WriteLossCause::Promotion => "lost-by-promotion",
                WriteLossCause::FullSync => "lost-by-full-sync",
                WriteLossCause::Restart => "lost-by-restart",
                WriteLossCause::OutdatedMaster => "lost-by-outdated-master",
                WriteLossCause::Given => "lost-by-move",
            })
            .with("key", key)
            .with("peer", names.endpoint_at(*acknowledged_by, *acknowledged_at))
        }
        Hazard::TwoMasters { slot, outdated, owner, .. } => Sentence::new("two-masters")
            .with("slot", slot)
            .with("node", names.node(*outdated))
            .with("peer", names.node(*owner)),
        Hazard::StaleRead { by, key, .. } => {
            Sentence::new("stale-read").with("node", names.endpoint_at(*by, at)).with("key", key)
        }
        Hazard::StaleReplica { by, key } => {
            Sentence::new("stale-replica").with("node", names.endpoint_at(*by, at)).with("key", key)
        }
        Hazard::LockHeldTwice { key, first, second } => Sentence::new("lock-held-twice")
            .with("key", key)
            .with("node", first)
            .with("peer", second),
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

fn of_note(note: &ClientNote, node: &str, name: impl Fn(&Endpoint) -> String) -> Sentence {
    let say = |key: &str| Sentence::new(key).with("node", node);
    match note {
        ClientNote::Asked { node, args } => {
            let mut words: Vec<String> =
                args.iter().take(WORDS_MAX).map(|it| quote_arg(it)).collect();
            words.extend((args.len() > WORDS_MAX).then(|| "...".to_owned()));
            say("client-asked").with("peer", name(node)).with("command", words.join(" "))
        }
        ClientNote::Redirected { kind, slot, to, .. } => say(match kind {
            Redirect::Moved => "client-redirected-moved",
            Redirect::Ask => "client-redirected-ask",
        })
        .with("slot", slot)
        .with("to", name(to)),
        ClientNote::Answered { reply, .. } => say("client-answered").with("reply", one_line(reply)),
        ClientNote::Pushed { news, .. } => pushed(news, say),
        ClientNote::Waiting { .. } => say("client-waiting"),
        ClientNote::Failed { node, how, .. } => say(match how {
            Failure::Refused => "client-refused",
            Failure::Closed => "client-closed",
            Failure::ConnectTimeout => "client-no-connection",
            Failure::ReplyTimeout => "client-no-answer",
        })
        .with("peer", name(node)),
        ClientNote::CacheRefreshed { .. } => say("client-cache"),
        ClientNote::WriteAcknowledged { by, key, .. } => {
            Sentence::new("write-acknowledged").with("peer", name(by)).with("key", key)
        }
        ClientNote::ReadAnswered { by, key, .. } => {
            Sentence::new("read-answered").with("peer", name(by)).with("key", key)
        }
        ClientNote::NotAcknowledged { key, why, .. } => {
            let why = match why {
                WorkloadError::Error(text) => text,
                WorkloadError::Failed(_) => "no answer",
            };
            Sentence::new("write-refused").with("key", key).with("why", why)
        }
        ClientNote::Process(ProcessNote::Started) => say("process-started"),
        ClientNote::Process(ProcessNote::Exited(_)) => say("process-exited"),
        ClientNote::Process(ProcessNote::Printed(text)) => {
            let line = text.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
            say("client-printed").with("text", shortened(line.trim(), QUOTED_MAX))
        }
    }
}

/// Describes a push: a pub/sub message with its channel, or any other pushed reply.
fn pushed(news: &Reply, say: impl Fn(&str) -> Sentence) -> Sentence {
    let (Reply::Array(parts) | Reply::Push(parts)) = news else {
        return say("client-told").with("reply", one_line(news));
    };
    match parts.as_slice() {
        [Reply::Bulk(kind), .., Reply::Bulk(channel), message @ Reply::Bulk(_)]
            if kind.ends_with(b"message") =>
        {
            say("client-heard")
                .with("message", one_line(message))
                .with("channel", String::from_utf8_lossy(channel))
        }
        _ => say("client-told").with("reply", one_line(news)),
    }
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
