//! The clients layer: a card for each client, and the access rules of each node.

use hashslot_core::view::ProcessStatus;
use hashslot_core::view::scene::{ClientCard, ClientRole, NodeScene};
use yew::prelude::*;

use super::{Sources, addresses, counted, duration, slot_map};
use crate::components::stage::geometry::{Point, Rect, px};
use crate::components::stage::labels::{rect, text};
use crate::components::stage::layout::{Layout, Metrics, side_by_side};
use crate::components::stage::network;
use crate::components::stage::rows::{self, Kind, Row, Tone};
use crate::components::stage::text::Font;

/// The minimum width of a client card on a narrow and on a wide stage. The least recently used
/// clients are left out to keep it.
const WIDTH_MIN: [f64; 2] = [104.0, 170.0];

pub(super) fn access(sources: &Sources, scene: &NodeScene) -> Vec<Row> {
    let access = &scene.access;
    let password =
        access.has_password.then(|| Row::tag(9, Tone::Own, "password required").or("password"));
    let users = (!access.users.is_empty()).then(|| Row::pair(9, "users", access.users.join(", ")));
    let limit =
        access.clients_max.map(|max| Row::pair(9, "maxclients", max.to_string()).toned(Tone::Warn));
    let address = addresses::announced(sources, scene);
    [password, users, limit].into_iter().flatten().chain(address).collect()
}

/// The card of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct Client {
    /// The name by which messages refer to the client.
    pub id: String,
    pub area: Rect,
    pub is_outside: bool,
    is_map_stale: bool,
    title: String,
    note: [String; 2],
    rows: Vec<Row>,
    description: String,
}

/// The cards of the clients. `outside` is the number of connections of a served cluster.
pub fn cards(sources: &Sources, layout: &Layout, outside: Option<u32>) -> Vec<Client> {
    let (prompt, real) = (
        ClientCard { name: "client".to_owned(), ..ClientCard::default() },
        ClientCard { role: ClientRole::Outside, ..ClientCard::default() },
    );
    let mut shown: Vec<&ClientCard> = sources.scene.clients.iter().collect();
    if shown.is_empty() {
        shown.push(if outside.is_some() { &real } else { &prompt });
    }
    let (inner, mut outer): (Vec<&ClientCard>, Vec<&ClientCard>) =
        shown.into_iter().partition(|client| layout.network.is_some() && !client.is_outside);
    let room = (layout.clients.width() / WIDTH_MIN[usize::from(!layout.is_narrow())]).max(1.0);
    outer = most_recent(outer, room as usize);
    let outer_areas = side_by_side(layout.clients, outer.len());
    let inner_areas = network::client_areas(layout);
    let inner = most_recent(inner, inner_areas.len());
    let card = |(client, area): (&ClientCard, Rect)| {
        let all = rows_of(sources, client, layout);
        let rows = rows::most_important(&all, layout.metrics.rows(area.height()));
        let (title, note) = heading(sources, client, outside, rows.is_empty().then(|| &all[..]));
        let lead = format!("{title}, {}.", note[0]);
        Client {
            id: client.name.clone(),
            area: Rect { bottom: area.top + layout.metrics.height(rows.len()), ..area },
            is_outside: client.is_outside,
            is_map_stale: client.is_map_stale,
            description: all.iter().fold(lead, |text, row| format!("{text} {}", row.aria_text())),
            title,
            note,
            rows,
        }
    };
    let outer = outer.into_iter().zip(outer_areas);
    outer.chain(inner.into_iter().zip(inner_areas)).map(card).collect()
}

/// The `count` most recently used clients, in their original order.
fn most_recent(mut clients: Vec<&ClientCard>, count: usize) -> Vec<&ClientCard> {
    while clients.len() > count {
        // A client that was just created has not sent a command yet.
        let age = |index: &usize| {
            let last_call = clients[*index].last_call;
            (*index + 1 == clients.len() && last_call == 0, last_call)
        };
        let oldest = (0..clients.len()).min_by_key(age).unwrap_or_default();
        clients.remove(oldest);
    }
    clients
}

/// The title and the note of a client card. If no row fits, the note shows the most important of
/// the `hidden` rows.
fn heading(
    sources: &Sources,
    client: &ClientCard,
    outside: Option<u32>,
    hidden: Option<&[Row]>,
) -> (String, [String; 2]) {
    let title = sources.name_of(&client.name).unwrap_or_else(|| client.name.clone());
    let first = hidden.and_then(|rows| rows.iter().min_by_key(|row| row.rank));
    let note = match (client.role, client.node, first) {
        (ClientRole::Outside, ..) => {
            let count = outside.unwrap_or_default();
            return (
                "your clients".to_owned(),
                [counted(count.into(), "connection"), count.to_string()],
            );
        }
        (.., Some(row)) => [&row.left, &row.short].map(|it| format!("{it} {}", row.right)),
        _ if !client.map.is_empty() => slot_map::note(client).map(str::to_owned),
        _ if client.is_outside && client.unreachable.is_some() => {
            ["outside, not connected", "outside"].map(str::to_owned)
        }
        _ if client.unreachable.is_some() || is_cut_off(sources, client) => {
            let node = client.node.map(|node| node.to_string());
            let target = client.unreachable.clone().or(node).unwrap_or_default();
            [format!("cannot reach {target}"), "no node".to_owned()]
        }
        (_, Some(node), _) if client.is_outside => {
            [format!("outside, connected to {node}"), "outside".to_owned()]
        }
        (_, Some(node), _) if sources.has_network => {
            [format!("inside, at {node}"), "inside".to_owned()]
        }
        (_, Some(node), _) => [format!("connected to {node}"), format!("at {node}")],
        _ => Default::default(),
    };
    (title, note)
}

fn rows_of(sources: &Sources, client: &ClientCard, layout: &Layout) -> Vec<Row> {
    let mut rows = Vec::new();
    if let ClientRole::Workload { acknowledged, lost } = client.role {
        rows.push(Row::pair(2, "writes confirmed", acknowledged.to_string()).or("writes"));
        rows.extend(
            (lost > 0).then(|| Row::tag(1, Tone::Bad, format!("{} lost", counted(lost, "write")))),
        );
    }
    if let Some((command, waited)) = &client.waits_for {
        rows.push(
            Row::pair(0, format!("waits for {command}"), duration(*waited))
                .or(format!("in {}", command.split(' ').next().unwrap_or_default()))
                .toned(Tone::Warn),
        );
    }
    // Without a map, the header names a node that the client cannot reach.
    if let Some(target) = &client.unreachable
        && (client.is_outside || !client.map.is_empty())
    {
        rows.push(Row::tag(0, Tone::Bad, format!("cannot reach {target}")).or("no way in"));
    }
    rows.extend(slot_map::rows(sources, client, layout));
    if let Some(queue) = &client.queue {
        let count = format!("MULTI: {} queued", queue.len());
        rows.push(Row::tag(1, Tone::Own, count).or(format!("MULTI: {}", queue.len())));
        rows.extend(queue.last().map(|_| Row::new(Kind::Key(""), 2, queue.join("; "), "")));
    }
    if let Some(lock) = &client.lock {
        rows.push(match lock.is_valid {
            true => Row::tag(1, Tone::Good, format!("holds {}", lock.key)).or("has the lock"),
            false => Row::tag(1, Tone::Bad, "thinks it still has the lock").or("lock is gone"),
        });
    }
    let listed = |rank, name: &str, all: &[String]| {
        (!all.is_empty()).then(|| Row::pair(rank, name, all.join(", ")))
    };
    let connected = rows.len();
    rows.extend(listed(3, "watches", &client.watched));
    rows.extend(listed(3, "listens to", &client.subscriptions).map(|row| row.or("hears")));
    rows.extend(listed(3, "user", client.user.as_slice()));
    rows.extend(client.is_tracking.then(|| Row::pair(5, "tracking", "on").toned(Tone::Good)));
    if is_cut_off(sources, client) {
        rows.truncate(connected);
    }
    let copies = client.copies.iter().filter(|_| sources.has_caches || client.is_tracking);
    for (copy, rank) in copies.zip([4, 6]) {
        let (class, tone, value) = match (copy.is_invalidated, copy.is_stale) {
            (true, _) => ("absent", Tone::Good, "invalidated".to_owned()),
            (false, true) => ("stale", Tone::Warn, format!("{} old", copy.value)),
            (false, false) => ("", Tone::Plain, copy.value.clone()),
        };
        rows.push(Row::new(Kind::Key(class), rank, copy.key.clone(), value).toned(tone));
    }
    rows
}

/// Whether the client's node is stopped or does not exist, so that it has no connection.
fn is_cut_off(sources: &Sources, client: &ClientCard) -> bool {
    let is_gone = |port| sources.node(port).is_none_or(|node| node.truth == ProcessStatus::Gone);
    sources.stage.seen_by.is_none() && client.node.is_some_and(is_gone)
}

impl Client {
    pub fn draw(&self, metrics: Metrics) -> Html {
        let (size, y, width) = (metrics.font, metrics.header / 2.0, self.area.width());
        let title = Font::Bold.fit(&self.title, size + 2.0, width - 2.0 * metrics.padding);
        let x = metrics.padding + Font::Bold.width(&title, size + 2.0) + size / 2.0;
        let note = Font::Sans.choose(
            &[&self.note[0], &self.note[1], ""],
            size,
            width - metrics.padding - x,
        );
        let transform = format!("translate({} {})", px(self.area.left), px(self.area.top));
        let class = classes!("client", self.is_map_stale.then_some("outdated"));
        html! {
            <g {class} key={self.id.clone()} {transform} role="img"
                aria-label={self.description.clone()} data-client={self.id.clone()}>
                { rect("frame", Rect::at(0.0, 0.0, width, self.area.height()), metrics.padding) }
                { text(&title, Font::Bold, size + 2.0, Point::new(metrics.padding, y), "") }
                { text(&note, Font::Sans, size, Point::new(x, y), "note") }
                { rows::draw(&self.rows, width, metrics) }
            </g>
        }
    }
}
