//! The knowledge that a learner has gathered about each node during an incident or a call.
//!
//! It is read from the text that the learner has seen, never from the nodes. So it can be out of
//! date, or be one node's wrong opinion of another; each item says who said it, and when.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::{ActorId, SimDuration, SlotRange};
use hashslot_message::{Arg, Message, message};
use hashslot_node::{Health, Opinion, spec_of};
use hashslot_sim::World;
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::redis_cli::{Mode, Options, ProcessNote, Subcommand};
use hashslot_sim::step::{ClientKind, ClientName, Query, Step};
use hashslot_view::RoleOnStage;
use serde::{Deserialize, Serialize};

use super::replies::{Reader, Source};
use super::signs::Table;
use super::surprise::Surprise;

/// The most slot ranges that a node's card in the UI lists.
const RANGES_MAX: usize = 3;
/// Read-only commands that keep earlier CLUSTER NODES outputs comparable with later ones. Any other
/// step may change the cluster, so a difference would not prove that nodes disagree.
const LOOKS: [&str; 7] =
    ["ping", "role", "info", "dbsize", "keys", "cluster|info", "cluster|nodes"];

/// A value that the learner saw in a reply, with its source and time. It may be stale.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seen<T> {
    /// The observed value.
    pub value: T,
    /// The port of the node that reported the value.
    pub by: u16,
    /// The time of the reply, since the cluster was formed.
    pub elapsed: SimDuration,
}

/// The knowledge of a learner about one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KnownNode {
    /// The node's port.
    pub port: u16,
    /// The result of the learner's last attempt to reach the node.
    pub contact: Option<Seen<Contact>>,
    /// The node's last reported role.
    pub role: Option<Seen<RoleOnStage>>,
    /// The slots that the node was last reported to own.
    pub slots: Option<Seen<Vec<SlotRange>>>,
    /// The node's last reported `cluster_state`.
    pub health: Option<Seen<Health>>,
    /// The flag, such as PFAIL or FAIL, that another node has set for this node.
    pub opinion: Option<Seen<Opinion>>,
    /// Whether the node's replication link to its master is up.
    pub is_linked: Option<Seen<bool>>,
    /// The slots that the node has marked as MIGRATING or IMPORTING.
    pub open_slots: Option<Seen<Vec<u16>>>,
    /// The node's replication offset.
    pub offset: Option<Seen<u64>>,
    /// The node's answer to DBSIZE.
    pub keys: Option<Seen<u64>>,
    /// The message in the last line of the node's log.
    pub log: Option<Seen<String>>,
    /// The observations that a healthy cluster would not show.
    pub surprises: Vec<Seen<Surprise>>,
}

/// The result of an attempt to talk to a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Contact {
    /// The node replied.
    Answers,
    /// The node replied with an error of this code, which is neither a redirect nor `ERR`.
    Error(String),
    /// The node refused the connection.
    Refuses,
    /// The node did not reply.
    Silent,
}

impl KnownNode {
    /// Returns one short line per known fact about the node, each with its source and time.
    pub fn facts(&self) -> Vec<Seen<Message>> {
        let facts = [
            fact(&self.contact, |contact| {
                Some(match contact {
                    Contact::Answers => message!("answers"),
                    Contact::Error(code) => message!("answers {code}", code),
                    Contact::Refuses => message!("refuses connections"),
                    Contact::Silent => message!("does not answer"),
                })
            }),
            fact(&self.role, |role| {
                Some(match *role {
                    RoleOnStage::Master => message!("master"),
                    RoleOnStage::Replica { of: Some(master) } => {
                        message!("replica of {master}", master = Arg::Node(master))
                    }
                    RoleOnStage::Replica { of: None } => message!("replica"),
                    RoleOnStage::Sentinel => message!("Sentinel"),
                })
            }),
            fact(&self.opinion, |&opinion| {
                (opinion != Opinion::Ok).then(|| Message::verbatim(flag_of(opinion)))
            }),
            fact(&self.slots, |slots| Some(message!("slots {slots}", slots = first_of(slots)?))),
            fact(&self.open_slots, |slots| {
                Some(message!("open: {slots}", slots = first_of(slots)?))
            }),
            fact(&self.health, |health| match health {
                Health::Ok => Some(Message::verbatim("cluster_state:ok")),
                Health::Fail => Some(Message::verbatim("cluster_state:fail")),
            }),
            fact(&self.is_linked, |is_up| match is_up {
                true => Some(message!("link to master up")),
                false => Some(message!("link to master down")),
            }),
            fact(&self.log, |line| Some(message!("log: {line}", line))),
        ];
        facts.into_iter().flatten().collect()
    }
}

fn fact<T>(
    seen: &Option<Seen<T>>,
    describe: impl Fn(&T) -> Option<Message>,
) -> Option<Seen<Message>> {
    let Seen { value, by, elapsed } = seen.as_ref()?;
    Some(Seen { value: describe(value)?, by: *by, elapsed: *elapsed })
}

/// The name of a flag in upper case, such as `PFAIL`.
pub(super) fn flag_of(opinion: Opinion) -> String {
    format!("{opinion:?}").to_uppercase()
}

/// Lists the first slots or ranges; `None` if there are none.
pub(super) fn first_of(slots: &[impl ToString]) -> Option<Message> {
    let first: Vec<String> = slots.iter().take(RANGES_MAX).map(ToString::to_string).collect();
    match slots.len() {
        0 => None,
        1..=RANGES_MAX => Some(Message::verbatim(first.join(" "))),
        _ => Some(message!("{slots} and more", slots = first.join(" "))),
    }
}

/// The knowledge of a learner about all nodes.
#[derive(Clone, Debug, Default)]
pub struct Knowledge {
    nodes: BTreeMap<u16, KnownNode>,
    /// The last command of each of the learner's prompts.
    commands: BTreeMap<ActorId, Vec<Bytes>>,
    /// The options of each redis-cli that the learner has started.
    calls: BTreeMap<ActorId, Options>,
    /// Each node's CLUSTER NODES output, if seen since the last step that is not in [`LOOKS`].
    tables: BTreeMap<u16, Table>,
}

impl Knowledge {
    /// Returns an entry for each node of `world`, sorted by port.
    pub fn nodes(&self, world: &World) -> Vec<KnownNode> {
        let known = |port| {
            self.nodes.get(&port).cloned().unwrap_or(KnownNode { port, ..KnownNode::default() })
        };
        hashslot_view::ports(world)
            .into_iter()
            .map(known)
            .map(KnownNode::with_surprising_facts)
            .collect()
    }

    /// Reads the output of `$ log` or `$ nodes.conf`.
    pub fn read_file(&mut self, world: &World, query: &Query, lines: &[String]) {
        let Knowledge { nodes, tables, .. } = self;
        let mut reader = Reader { world, at: world.now(), source: Source::File, nodes, tables };
        match query {
            Query::Log(node) => reader.log(node.number(), lines),
            Query::NodesConf(node) => reader.cluster_nodes(node.number(), lines),
            _ => {}
        }
    }

    /// Updates the learner's knowledge from `events`, those visible to the learner during `step`.
    pub(crate) fn read_events(&mut self, world: &World, step: &Step, events: &[&Event]) {
        if !is_look(step) {
            self.tables.clear();
        }
        let mut printed: BTreeMap<ActorId, (&Event, Vec<String>)> = BTreeMap::new();
        for &event in events {
            let (EventKind::Client(note), actor) = (&event.kind, event.id.owner) else { continue };
            match (&**note, step) {
                (ClientNote::Process(ProcessNote::Started), Step::RedisCli(call)) => {
                    self.calls.extend(call.options().map(|options| (actor, options)));
                }
                (ClientNote::Process(ProcessNote::Printed(_)), _) => {
                    let lines = note.lines("", ClientKind::Plain);
                    printed.entry(actor).or_insert((event, Vec::new())).1.extend(lines);
                }
                _ => self.read_note(world, event, note),
            }
        }
        for (event, lines) in printed.into_values() {
            self.read_call(world, event, &lines);
        }
    }

    /// Updates the learner's knowledge from a client event. For a named (application) client, only
    /// connection errors are used, since its output does not show which node replied.
    fn read_note(&mut self, world: &World, event: &Event, note: &ClientNote) {
        let actor = event.id.owner;
        let Some((name, _)) = world.clients().iter().find(|client| client.1 == actor) else {
            return;
        };
        let (nodes, tables) = (&mut self.nodes, &mut self.tables);
        let mut reader = Reader { world, at: event.at, source: Source::Prompt, nodes, tables };
        let unprefixed = |line: String| line.strip_prefix("< ").map_or(line.clone(), String::from);
        let lines: Vec<_> = note.lines("", ClientKind::Plain).into_iter().map(unprefixed).collect();
        reader.connection_errors(&lines);
        let (endpoint, command) = match (name, note) {
            (ClientName::Named(_), _) => return,
            (_, ClientNote::Asked { args, .. }) => {
                self.commands.insert(actor, args.iter().cloned().collect());
                return;
            }
            (_, ClientNote::Answered { node, .. }) => (Some(*node), self.commands.get(&actor)),
            (_, ClientNote::Waiting { .. }) => {
                (world.client(name).map(|client| client.1.at()), None)
            }
            _ => return,
        };
        if let Some(node) = endpoint.and_then(|endpoint| reader.node_at(&endpoint.to_string())) {
            reader.reply(node, command.map_or(&[], Vec::as_slice), &lines);
        }
    }

    /// Updates the learner's knowledge from `lines`, the redis-cli output that begins at `event`.
    fn read_call(&mut self, world: &World, event: &Event, lines: &[String]) {
        let (nodes, tables) = (&mut self.nodes, &mut self.tables);
        let mut reader = Reader { world, at: event.at, source: Source::RedisCli, nodes, tables };
        let Some(options) = self.calls.get(&event.id.owner) else { return };
        let node = reader.node_at(&format!("{}:{}", options.server.host, options.server.port));
        match (&options.mode, node) {
            (Mode::Cluster(Subcommand::Check(_)), _) => reader.check(lines),
            (Mode::Command(args), Some(node)) if !(options.follows_redirects && has_key(args)) => {
                reader.reply(node, args, lines);
            }
            _ => {}
        }
        reader.connection_errors(lines);
    }
}

fn is_look(step: &Step) -> bool {
    let Step::Command { args, .. } = step else { return false };
    spec_of(args).is_some_and(|spec| LOOKS.contains(&spec.name))
}

fn has_key(args: &[Bytes]) -> bool {
    let spec = spec_of(args).filter(|spec| spec.check_arity(args).is_none());
    spec.is_some_and(|spec| spec.keys_of(args).next().is_some())
}
