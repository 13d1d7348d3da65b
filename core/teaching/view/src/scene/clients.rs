//! The clients layer: each client's state, derived from its own commands and replies.

use bytes::Bytes;
use hashslot_base::{ActorId, SimDuration, SlotRange, Time, quote_arg, slot_of_key};
use hashslot_message::{Arg, Message, message};
use hashslot_node::Service;
use hashslot_sim::client::{Client, ClientNote};
use hashslot_sim::event::EventKind;
use hashslot_sim::pending_endpoint;
use hashslot_sim::step::{ClientKind, ClientName, Port};
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use super::addresses::{self, Reach};
use super::history::{Outcome, SentCommand};
use super::messages::command_text;
use super::slot_cache::{self, MapEntry};
use super::{Context, Subject};
use crate::clients::{self, ClientReport};
use crate::preview::ValueSummary;
use crate::{SlotArc, owner_in};

/// The displayed state of one client.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ClientCard {
    /// The name by which messages refer to the card; see [`ClientCard::label`] for its title.
    pub name: String,
    /// The kind of client.
    pub role: ClientRole,
    /// The port of the node that the client last used.
    pub node: Option<u16>,
    /// The trace position of the client's last command; 0 before the first.
    pub last_call: usize,
    /// The client's cached slot map; empty unless it is cluster-aware.
    pub map: Vec<SlotArc>,
    /// Whether `map` differs from the cluster's current slot owners.
    pub is_map_stale: bool,
    /// The command whose reply is overdue, and how long the client has waited.
    pub waits_for: Option<(String, SimDuration)>,
    /// The commands queued since MULTI; `None` outside of a transaction.
    pub queue: Option<Vec<String>>,
    /// The keys watched with WATCH.
    pub watched: Vec<String>,
    /// The subscribed channels and patterns.
    pub subscriptions: Vec<String>,
    /// Whether CLIENT TRACKING is on.
    pub is_tracking: bool,
    /// The values most recently read with GET, newest first. Only for named clients.
    pub copies: Vec<LocalCopy>,
    /// The lock that the client has taken and not released. Only for named clients.
    pub lock: Option<HeldLock>,
    /// The ACL user that the client authenticated as.
    pub user: Option<String>,
    /// Whether the client is outside the container network, and so reaches only published ports.
    pub is_outside: bool,
    /// The address or the node that the client uses and cannot reach.
    pub unreachable: Option<Arg>,
    /// The slot ranges for which `map` does not point to the current slot owner.
    pub stale_slots: Vec<SlotRange>,
    /// The entry of `map` that the client has used last.
    pub map_entry: Option<MapEntry>,
    /// The outcomes of the requests of the workload or of a real client.
    pub report: Option<ClientReport>,
    /// The ports of the nodes to which the client's path is cut.
    pub cut_from: Vec<u16>,
}

/// The kind of client that a card represents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ClientRole {
    /// The unnamed clients of the prompts `>` and `7000>`, and redis-cli, shown as one.
    #[default]
    Prompt,
    /// A client created with `$ client`.
    Named,
    /// The workload generator, with its counts of acknowledged and lost writes.
    Workload { acknowledged: u64, lost: u64 },
    /// A real client of `hashslot serve`; or all of them, until one has a name or a request.
    Outside,
}

/// A value that a client has read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalCopy {
    /// The key that was read.
    pub key: String,
    /// The value, formatted for display; `(nil)` if the key did not exist.
    pub value: String,
    /// Whether the server now has a different value.
    pub is_stale: bool,
    /// Whether the client has since received an invalidation message for the key.
    pub is_invalidated: bool,
    /// The summary from which `value` is formatted; `None` if the key did not exist.
    pub summary: Option<ValueSummary>,
}

impl LocalCopy {
    /// The value as a label.
    pub fn value_message(&self) -> Message {
        value_or_nil(self.summary.as_ref())
    }
}

fn value_or_nil(summary: Option<&ValueSummary>) -> Message {
    summary.map_or_else(|| Message::verbatim("(nil)"), ValueSummary::message)
}

/// A lock that a client took with `SET key value NX` and an expiry, and has not released.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldLock {
    /// The lock's key.
    pub key: String,
    /// Whether the key still has this client's value.
    pub is_valid: bool,
}

/// A node's client-facing settings, where they differ from the defaults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    /// Whether a password is required.
    pub has_password: bool,
    /// Whether the node would send a password to a master.
    pub sends_password: bool,
    /// The names of the ACL users other than `default`.
    pub users: Vec<String>,
    /// `maxclients`, if it differs from the default.
    pub clients_max: Option<u64>,
    /// The announced hostname, IP address or port.
    pub announced: Option<Message>,
    /// The announced hostname or IP address, without the port.
    pub announced_host: Option<String>,
    /// From where clients can reach the node's announced address (by default, its own address).
    pub reach: Reach,
    /// Whether a firewall has closed its client port.
    pub is_closed: bool,
    /// Whether a firewall has closed its bus port.
    pub is_bus_closed: bool,
    /// The numbers of its client port and of its bus port.
    pub ports: [u16; 2],
}

/// The name of the card of [`ClientRole::Prompt`].
pub(super) const PROMPT: &str = "client";
const COPIES_MAX: usize = 2;
/// The shortest wait that is displayed; anything less is an ordinary round trip.
const WAIT_MIN: SimDuration = SimDuration::from_millis(100);

pub(super) fn access(context: &Context, node: &Subject) -> Access {
    let config = node.server.node.config();
    let own = Port::new(node.port).and_then(|port| context.world.addr_of(port));
    let own_port = own.map_or(node.port, |addr| addr.port);
    let host =
        [&config.announce_hostname, &config.announce_ip].into_iter().find(|host| !host.is_empty());
    let port = Some(config.announce_port).filter(|&port| port != 0 && port != u64::from(own_port));
    let announced = match (host, port) {
        (Some(host), Some(port)) => Some(Message::verbatim(format!("{host}:{port}"))),
        (Some(host), None) => Some(Message::verbatim(host)),
        (None, port) => port.map(|port| message!("port {port}", port)),
    };
    Access {
        has_password: node.gauges.has_password,
        sends_password: !config.master_auth.is_empty(),
        users: node.gauges.users.iter().map(|user| quote_arg(user)).collect(),
        clients_max: Some(config.clients_max)
            .filter(|&max| max != hashslot_node::Config::default().clients_max),
        reach: addresses::announced_reach(context, node),
        announced,
        announced_host: host.cloned(),
        is_closed: context.world.network().paths().is_closed(node.actor, Service::Client),
        ports: [own_port, own.map_or(0, |addr| addr.bus_port)],
        is_bus_closed: context.world.network().paths().is_closed(node.actor, Service::Bus),
    }
}

/// Returns the card name of a scripted client.
pub(super) fn card_name(context: &Context, actor: ActorId) -> String {
    match context.world.clients().iter().find(|(_, known)| *known == actor) {
        Some((ClientName::Named(name), _)) => name.as_str().to_owned(),
        _ => PROMPT.to_owned(),
    }
}

/// Returns the client cards: the prompt, the named clients in order of creation, the workload, and
/// external clients.
pub(super) fn of(context: &Context) -> Vec<ClientCard> {
    let world = context.world;
    let is_named = |name: &ClientName| matches!(name, ClientName::Named(_));
    let scripted = |name: &ClientName| {
        let (actor, client) = world.client(name)?;
        let role = if is_named(name) { ClientRole::Named } else { ClientRole::Prompt };
        Some(card(context, actor, client, role))
    };
    let prompts = world.clients().iter().filter(|(name, _)| !is_named(name));
    let notes = &context.history.notes;
    let last_note = |actor: ActorId| notes.iter().rposition(|(_, note)| note.id.owner == actor);
    let prompt = prompts.max_by_key(|(_, actor)| last_note(*actor));
    let named = world.clients().iter().filter(|(name, _)| is_named(name));
    let prompt = redis_cli_card(context).or_else(|| scripted(&prompt?.0));
    let mut cards: Vec<ClientCard> =
        prompt.into_iter().chain(named.filter_map(|(name, _)| scripted(name))).collect();
    let other = |actor: ActorId, role| {
        let name = world.name(actor).to_owned();
        ClientCard { name, role, last_call: context.history.until, ..ClientCard::default() }
    };
    cards.extend(world.workload().map(|(actor, _)| {
        let report = world.requests().of_actor(actor).map(ClientReport::of);
        let (acknowledged, lost) =
            report.as_ref().map_or((0, 0), |report| (report.acknowledged, report.lost));
        ClientCard { report, ..other(actor, ClientRole::Workload { acknowledged, lost }) }
    }));
    if let Some(shared) = world.external_actor().map(|actor| other(actor, ClientRole::Outside)) {
        let reports = clients::reports(world);
        cards.extend(reports.is_empty().then(|| shared.clone()));
        cards.extend(reports.into_iter().map(|report| ClientCard {
            name: clients::card_name(report.id),
            report: Some(report),
            ..shared.clone()
        }));
    }
    cards
}

/// Returns the card shared by all unnamed clients, if the last of them to act was redis-cli.
fn redis_cli_card(context: &Context) -> Option<ClientCard> {
    let is_unnamed = |actor| card_name(context, actor) == PROMPT;
    let mut actors = context.history.notes.iter().rev().map(|(_, event)| event.id.owner);
    let last = actors.find(|&actor| context.world.is_scripted(actor) && is_unnamed(actor))?;
    context.world.redis_clis().find(|(actor, _)| *actor == last)?;
    let call = context.history.calls.iter().rfind(|call| call.client == last);
    let (node, last_call) = (call.map(|call| call.node), call.map_or(0, |call| call.position));
    Some(ClientCard { name: PROMPT.to_owned(), node, last_call, ..ClientCard::default() })
}

fn card(context: &Context, actor: ActorId, client: &Client, role: ClientRole) -> ClientCard {
    let calls: Vec<&SentCommand> =
        context.history.calls.iter().filter(|call| call.client == actor).collect();
    let runs = client.cache().runs().iter();
    let map: Vec<SlotArc> = runs
        .map(|run| SlotArc { slots: run.slots, owner: Some(context.port_at(run.by, Time::MAX)) })
        .collect();
    let differs = |arc: &SlotArc| {
        owner_in(&map, arc.slots.first) != owner_in(&context.stage.ring, arc.slots.first)
    };
    let last = calls.last();
    let pending = last.filter(|call| matches!(call.outcome, Outcome::Pending));
    let waits_for =
        pending.map(|call| (command_text(call.args), context.world.now().since(call.at)));
    let is_aware = client.kind() == ClientKind::Aware;
    let endpoint = pending_endpoint(client).or((!is_aware).then(|| client.at()));
    let stale_slots = slot_cache::stale_ranges(context, client);
    let unreachable = endpoint.and_then(|to| addresses::unreachable(context, actor, to));
    let paths = context.world.network().paths();
    let cut_off = context.world.servers().filter(|&(node, ..)| paths.is_cut(actor, node));
    let mut card = ClientCard {
        cut_from: cut_off.map(|(_, port, _)| port.number()).collect(),
        name: card_name(context, actor),
        role,
        node: match last.filter(|_| is_aware) {
            Some(call) => Some(call.node),
            None => addresses::listener(context, actor, client.at())
                .and_then(|node| context.port_of(node)),
        },
        last_call: last.map_or(0, |call| call.position),
        is_map_stale: !stale_slots.is_empty()
            || !map.is_empty() && map.iter().chain(&context.stage.ring).any(differs),
        is_outside: addresses::is_outside(context, actor),
        unreachable,
        stale_slots,
        map_entry: slot_cache::entry(context, actor, client),
        waits_for: waits_for.filter(|&(_, waited)| waited >= WAIT_MIN),
        map,
        ..ClientCard::default()
    };
    calls.iter().for_each(|call| card.apply_command(call));
    if role == ClientRole::Named {
        card.copies = copies(context, actor, &calls);
        card.lock = lock(context, &calls);
    }
    card
}

impl ClientCard {
    /// The title of the client's card.
    pub fn label(&self) -> Message {
        match self.role {
            ClientRole::Prompt => message!("client"),
            ClientRole::Outside => {
                self.real().map_or_else(|| message!("your clients"), |report| report.name.clone())
            }
            ClientRole::Named | ClientRole::Workload { .. } => Message::verbatim(&self.name),
        }
    }

    /// The report of a real client.
    pub fn real(&self) -> Option<&ClientReport> {
        self.report.as_ref().filter(|_| self.role == ClientRole::Outside)
    }

    /// Applies a command to the per-connection state that the server keeps.
    fn apply_command(&mut self, call: &SentCommand) {
        let names = || call.args[1..].iter().map(|arg| quote_arg(arg));
        let is_replied = matches!(call.outcome, Outcome::Replied(_));
        if matches!(call.outcome, Outcome::Failed | Outcome::Redirected) || call.is(&["reset"]) {
            (self.queue, self.user, self.is_tracking) = (None, None, false);
            self.watched.clear();
            self.subscriptions.clear();
        } else if call.is_any(&["exec", "discard"]) && is_replied {
            self.queue = None;
            self.watched.clear();
        } else if call.success().is_none() {
            // A rejected or unanswered command leaves the connection's state unchanged.
        } else if let Some(queue) = &mut self.queue {
            queue.push(command_text(call.args));
        } else if call.is(&["multi"]) {
            self.queue = Some(Vec::new());
        } else if call.is(&["watch"]) {
            self.watched.extend(names());
        } else if call.is(&["unwatch"]) {
            self.watched.clear();
        } else if call.is_any(&["subscribe", "ssubscribe", "psubscribe"]) {
            self.subscriptions.extend(names());
        } else if call.is_any(&["unsubscribe", "sunsubscribe", "punsubscribe"]) {
            let keeps = |kept: &String| call.args.len() > 1 && names().all(|name| name != *kept);
            self.subscriptions.retain(keeps);
        } else if call.is(&["client", "tracking"]) {
            self.is_tracking = call.is(&["client", "tracking", "on"]);
        } else if call.is(&["auth"]) && call.args.len() == 3 {
            self.user = names().next();
        }
    }
}

/// Returns the string at `key` on the slot's current owner, or on node `asked` outside a cluster.
fn stored<'a>(context: &Context<'a>, asked: u16, key: &Bytes) -> Option<&'a Bytes> {
    let port = owner_in(&context.stage.ring, slot_of_key(key)).unwrap_or(asked);
    context.server(port)?.node.keyspace().get_stored(key)?.text()
}

fn copies(context: &Context, actor: ActorId, calls: &[&SentCommand]) -> Vec<LocalCopy> {
    let mut copies: Vec<LocalCopy> = Vec::new();
    for call in calls.iter().rev().filter(|call| call.is(&["get"])) {
        let (value, key) = match (call.success(), call.keys.first()) {
            (Some(Reply::Bulk(value)), Some(&key)) => (Some(value), key),
            (Some(Reply::Null), Some(&key)) => (None, key),
            _ => continue,
        };
        if copies.len() == COPIES_MAX || copies.iter().any(|copy| copy.key == quote_arg(key)) {
            continue;
        }
        let mut later = context.history.notes.iter().filter(|(at, _)| *at > call.position);
        let is_invalidated = later.any(|(_, event)| match &event.kind {
            EventKind::Client(note) if event.id.owner == actor => {
                matches!(&**note, ClientNote::Pushed { news, .. } if invalidates(news, key))
            }
            _ => false,
        });
        let is_stale = stored(context, call.node, key) != value;
        let summary = value.map(|bytes| ValueSummary::of_string(bytes));
        let (key, value) = (quote_arg(key), value_or_nil(summary.as_ref()).english());
        copies.push(LocalCopy { key, value, is_stale, is_invalidated, summary });
    }
    copies
}

/// Whether `push` invalidates `key` or all keys.
fn invalidates(push: &Reply, key: &Bytes) -> bool {
    let texts = crate::preview::texts(push);
    texts.first().is_some_and(|kind| kind == "invalidate")
        && (texts.len() == 1 || texts[1..].contains(&quote_arg(key)))
}

fn lock(context: &Context, calls: &[&SentCommand]) -> Option<HeldLock> {
    let is_taken = |call: &&SentCommand| {
        let is_lock = call.is(&["set"]) && call.option("nx").is_some() && call.ttl().is_some();
        is_lock && call.success() == Some(&Reply::ok())
    };
    let place = calls.iter().rposition(is_taken)?;
    let (taken, key) = (calls[place], *calls[place].keys.first()?);
    let releases =
        |call: &&SentCommand| call.is_any(&["del", "unlink", "eval"]) && call.keys.contains(&key);
    let own_value = taken.args.get(2);
    let reveals_loss = |call: &&SentCommand| {
        let is_other =
            |reply: &Reply| own_value.is_none_or(|own| *reply != Reply::bulk(own.clone()));
        call.is(&["get"]) && call.keys.contains(&key) && call.success().is_some_and(is_other)
    };

    let is_believed = !calls[place..].iter().any(|call| releases(call) || reveals_loss(call));
    let is_valid = stored(context, taken.node, key) == own_value;
    is_believed.then(|| HeldLock { key: quote_arg(key), is_valid })
}
