//! The clients layer: the header and the rows of each client, and the access rules of each node.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_view::ProcessStatus;
use hashslot_view::scene::things::AnswerKind;
use hashslot_view::scene::{ClientCard, ClientRole, LocalCopy, NodeScene};

use super::{Kind, Row, Tone, addresses, keys, real_clients, slot_map, time, verbatim};
use crate::Sources;

/// The rows of a node about its passwords and its users.
pub fn logins(scene: &NodeScene) -> Vec<Row> {
    let access = &scene.access;
    let password = access.has_password.then(|| {
        let label = match access.sends_password {
            true => message!("demands and sends a password"),
            false => message!("password required"),
        };
        Row::tag(4, Tone::Own, label).or(message!("password"))
    });
    password.into_iter().chain(listed(9, message!("users"), &access.users)).collect()
}

/// The rows of a node about its password, its users, its limit of clients and its address.
pub fn access(sources: &Sources, scene: &NodeScene) -> Vec<Row> {
    let access = &scene.access;
    let limit = (access.clients_max)
        .map(|max| Row::pair(9, verbatim("maxclients"), verbatim(max)).toned(Tone::Warn));
    let address = addresses::announced(sources, scene);
    // A ring has its ports as doors.
    let is_shown = sources.cover.is_none() && !sources.layout.is_ring;
    let closed = (access.is_closed && is_shown)
        .then(|| Row::tag(2, Tone::Bad, message!("closed to clients")).or(message!("closed")));
    let bus = (access.is_bus_closed && is_shown)
        .then(|| Row::tag(1, Tone::Bad, message!("bus port closed")).or(message!("no bus")));
    closed.into_iter().chain(bus).chain(logins(scene)).chain(limit).chain(address).collect()
}

/// The title of a client's card.
pub fn title(sources: &Sources, client: &ClientCard) -> Message {
    match client.role {
        ClientRole::Outside => client.label(),
        _ => sources
            .staging
            .name_of(&client.name)
            .map_or_else(|| client.label(), Message::from_lesson),
    }
}

/// The status text in the header of a client's card, as `[long form, short form]`.
pub fn note(sources: &Sources, client: &ClientCard) -> Option<[Message; 2]> {
    // The hidden steps of a level use the prompt too, and its node would give them away.
    let node = client.node.filter(|_| !sources.hides_owners()).map(Arg::Node);
    let unreachable =
        client.unreachable.as_ref().or(node.as_ref().filter(|_| is_cut_off(sources, client)));
    if client.role == ClientRole::Outside {
        let count = client.real().map(|report| report.connections).or(sources.connections);
        return Some(real_clients::note(count.unwrap_or_default()));
    }
    Some(match (unreachable, &node) {
        _ if !client.map.is_empty() => slot_map::note(sources, client),
        _ if client.is_outside && client.unreachable.is_some() => {
            [message!("outside, not connected"), message!("outside")]
        }
        (Some(target), _) => {
            [message!("cannot reach {target}", target), message!("no {node}", node = target)]
        }
        (None, Some(node)) if client.is_outside => {
            [message!("outside, connected to {node}", node), message!("outside")]
        }
        (None, Some(node)) if 2 * client.cut_from.len() > sources.stage.nodes.len() => {
            [message!("cut off with {node}", node), message!("cut off")]
        }
        (None, Some(node)) if sources.has_network() => {
            [message!("inside, at {node}", node), message!("inside")]
        }
        (None, Some(node)) => [message!("connected to {node}", node), message!("at {node}", node)],
        (None, None) => return None,
    })
}

/// The rows of a client's card.
pub fn rows(sources: &Sources, client: &ClientCard) -> Vec<Row> {
    let mut rows = client.real().map_or_else(Vec::new, real_clients::rows);
    if let ClientRole::Workload { acknowledged, lost } = client.role {
        let confirmed = Row::pair(2, message!("writes confirmed"), verbatim(acknowledged));
        rows.push(confirmed.or(message!("writes")));
        rows.extend(real_clients::lost(lost));
        // Refusals would give away the answer to a prediction.
        let report = client.report.as_ref().filter(|_| sources.cover.is_none());
        let refused = report.map(|report| report.refused()).filter(|&count| count > 0);
        rows.extend(refused.map(|count| {
            let row = Row::pair(3, message!("requests refused"), verbatim(count));
            row.or(message!("refused")).toned(Tone::Warn)
        }));
    }
    if let Some((command, waited)) = &client.waits_for {
        let row = Row::pair(0, message!("waits for {command}", command), time(*waited));
        let command = command.split(' ').next().unwrap_or_default();
        rows.push(row.or(message!("in {command}", command)).toned(Tone::Warn));
    }
    // Add a row for the unreachable target, unless the card's header already names it.
    if let Some(target) = &client.unreachable
        && (client.is_outside || !client.map.is_empty())
    {
        let row = Row::tag(0, Tone::Bad, message!("cannot reach {target}", target));
        rows.push(row.or(message!("no way in")));
    }
    rows.extend(answer(sources, client));
    rows.extend(slot_map::rows(sources, client));
    if let Some(queue) = &client.queue {
        let count = plural!(queue.len(), "MULTI: {count} queued", "MULTI: {count} queued");
        rows.push(
            Row::tag(1, Tone::Own, count).or(message!("MULTI: {count}", count = queue.len())),
        );
        rows.extend(
            queue.last().map(|_| Row::new(Kind::Key(""), 2, verbatim(queue.join("; ")), None)),
        );
    }
    rows.extend(client.lock.as_ref().map(|lock| {
        match lock.is_valid {
            true => Row::tag(1, Tone::Good, message!("holds {key}", key = lock.key))
                .or(message!("has the lock")),
            false => Row::tag(1, Tone::Bad, message!("thinks it still has the lock"))
                .or(message!("lock is gone")),
        }
    }));
    if !is_cut_off(sources, client) {
        rows.extend(connection_state(client));
    }
    let copies = client.copies.iter().filter(|_| sources.has_caches || client.is_tracking);
    rows.extend(copies.zip([4, 6]).map(|(copy, rank)| local_copy(copy, rank)));
    rows
}

/// In a task, a named client keeps its last answer, after the arrows have passed to another one.
pub(super) fn answer(sources: &Sources, client: &ClientCard) -> Option<Row> {
    let mut answers = sources.scene.things.answers.iter().filter(|_| sources.level.is_some());
    let answer = answers.find(|answer| answer.client == client.name)?;
    let tone = match answer.kind {
        AnswerKind::Served => Tone::Good,
        AnswerKind::Nil => Tone::Warn,
        AnswerKind::Refused => Tone::Bad,
    };

    // A narrow card has room only for the key.
    let key = answer.command.split_once(' ').map_or("", |(_, key)| key);
    let row = Row::new(Kind::Answer, 1, verbatim(&answer.command), Some(answer.reply.clone()));
    Some(row.or(verbatim(key)).toned(tone))
}

/// The rows for per-connection state: watched keys, subscriptions, ACL user and tracking.
fn connection_state(client: &ClientCard) -> impl Iterator<Item = Row> {
    let subscriptions = listed(3, message!("listens to"), &client.subscriptions);
    let tracking = || Row::pair(5, message!("tracking"), message!("on")).toned(Tone::Good);
    let rows = [
        listed(3, message!("watches"), &client.watched),
        subscriptions.map(|row| row.or(message!("hears"))),
        listed(3, message!("user"), client.user.as_slice()),
        client.is_tracking.then(tracking),
    ];
    rows.into_iter().flatten()
}

fn local_copy(copy: &LocalCopy, rank: u8) -> Row {
    let (value, quoted) = (copy.value_message(), keys::quoted(copy.summary.as_ref()));
    let (class, tone, value, quoted) = match (copy.is_invalidated, copy.is_stale) {
        (true, _) => ("absent", Tone::Good, message!("invalidated"), None),
        (false, true) => ("stale", Tone::Warn, message!("{value} old", value), quoted),
        (false, false) => ("", Tone::Plain, value, quoted),
    };
    Row { quoted, tone, ..Row::new(Kind::Key(class), rank, verbatim(&copy.key), Some(value)) }
}

fn listed(rank: u8, name: Message, all: &[String]) -> Option<Row> {
    (!all.is_empty()).then(|| Row::pair(rank, name, verbatim(all.join(", "))))
}

/// Whether the client's node is stopped or does not exist, so that it has no connection.
fn is_cut_off(sources: &Sources, client: &ClientCard) -> bool {
    let is_gone = |port| sources.node(port).is_none_or(|node| node.truth == ProcessStatus::Gone);
    sources.stage.seen_by.is_none() && client.node.is_some_and(is_gone)
}
