//! Parses node state from output that the learner saw: ROLE, INFO, DBSIZE, CLUSTER INFO, CLUSTER
//! NODES, `--cluster check`, logs and connection errors. Nothing is inferred from filtered lines.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::{NodeId, Time};
use hashslot_node::{Health, Opinion, spec_of};
use hashslot_sim::World;
use hashslot_sim::cluster_nodes::{Entry, slot_range};
use hashslot_view::RoleOnStage;

use super::knowledge::{Contact, KnownNode, Seen};
use super::signs::Table;
use super::surprise::Surprise;

/// The CLUSTER NODES flags that mark a peer as not healthy, each with its `Opinion`.
const OPINIONS: [(&str, Opinion); 3] =
    [("fail", Opinion::Fail), ("fail?", Opinion::Pfail), ("handshake", Opinion::Handshake)];

/// The origin of printed text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// A command typed at an interactive prompt, whose reply is printed whole.
    Prompt,
    /// A call of redis-cli, whose output a pipe such as `| grep` may have cut.
    RedisCli,
    /// A log or nodes.conf.
    File,
}

/// A parser that updates the learner's knowledge of the nodes from one piece of printed output.
pub struct Reader<'a> {
    /// The simulation, used only for its start time and to map addresses and node ids to ports.
    pub world: &'a World,
    pub at: Time,
    pub source: Source,
    pub nodes: &'a mut BTreeMap<u16, KnownNode>,
    /// Earlier CLUSTER NODES outputs by reporting node, for comparison with a new output.
    pub tables: &'a mut BTreeMap<u16, Table>,
}

impl Reader<'_> {
    /// Reads the output of `command` at `node`.
    pub fn reply(&mut self, node: u16, command: &[Bytes], lines: &[String]) {
        let is_of_tool = |line: &&String| line.starts_with("Warning: ") || *line == "^C";
        let lines: Vec<String> = lines.iter().filter(|line| !is_of_tool(line)).cloned().collect();
        let Some(last) = lines.last().filter(|line| !line.starts_with("Error: ")) else { return };
        let code = last.strip_prefix("(error) ").and_then(|error| error.split(' ').next());
        let contact = match code {
            _ if last == "(waiting)" => Contact::Silent,
            None | Some("MOVED" | "ASK" | "ERR") => Contact::Answers,
            Some(code) => Contact::Error(code.to_owned()),
        };
        self.node(node).contact = self.seen(contact, node);
        let is_full = last.contains("ERR max number of clients") && code.is_some();
        self.mark(node, Surprise::TooManyClients, is_full);
        match spec_of(command).map(|spec| spec.name) {
            Some("role") => self.role(node, &lines),
            Some("info" | "cluster|info") => self.info(node, &lines),
            Some("dbsize") => {
                let count = last.rsplit(' ').next().and_then(|count| count.parse().ok());
                self.node(node).keys = count.and_then(|count| self.seen(count, node));
            }
            Some("cluster|nodes") => self.cluster_nodes(node, &lines),
            Some("cluster|replicate") if last == "OK" => self.replicate(node, command),
            _ => {}
        }
    }

    /// Notes the master of a node that has accepted `command`, a CLUSTER REPLICATE.
    fn replicate(&mut self, node: u16, command: &[Bytes]) {
        let id = command.last().and_then(|id| NodeId::parse(id));
        if let Some(master) = id.and_then(|id| self.node_with_id(id)) {
            self.set_role(node, RoleOnStage::Replica { of: Some(master) }, node);
        }
    }

    /// Reads the lines `Could not connect to Redis at ADDRESS: REASON`.
    pub(crate) fn connection_errors(&mut self, lines: &[String]) {
        for line in lines {
            let place =
                line.strip_prefix("Could not connect to ").and_then(|rest| rest.split_once(": "));
            let Some((place, reason)) = place else { continue };
            let Some(node) = place.rsplit(' ').next().and_then(|address| self.node_at(address))
            else {
                continue;
            };
            let contact =
                if reason.contains("refused") { Contact::Refuses } else { Contact::Silent };
            self.node(node).contact = self.seen(contact, node);
        }
    }

    fn role(&mut self, node: u16, lines: &[String]) {
        let words: Vec<&str> = lines
            .iter()
            .filter_map(|line| Some(line.rsplit(' ').next()?.trim_matches('"')))
            .collect();
        match words[..] {
            ["master", ..] => self.set_role(node, RoleOnStage::Master, node),
            ["sentinel", ..] => self.set_role(node, RoleOnStage::Sentinel, node),
            ["slave", host, port, state, ..] => {
                let of = self.node_at(&format!("{host}:{port}"));
                self.set_role(node, RoleOnStage::Replica { of }, node);
                self.node(node).is_linked = self.seen(state == "connected", node);
            }
            _ => {}
        }
    }

    fn info(&mut self, node: u16, lines: &[String]) {
        let fields: BTreeMap<&str, &str> =
            lines.iter().filter_map(|line| line.split_once(':')).collect();
        let master = fields.get("master_host").zip(fields.get("master_port"));
        let of = master.and_then(|(host, port)| self.node_at(&format!("{host}:{port}")));
        match fields.get("role").copied() {
            Some("master") => self.set_role(node, RoleOnStage::Master, node),
            Some("slave") => self.set_role(node, RoleOnStage::Replica { of }, node),
            _ => {}
        }
        if let Some(&status) = fields.get("master_link_status") {
            self.node(node).is_linked = self.seen(status == "up", node);
        }
        let offset = fields.get("slave_repl_offset").or(fields.get("master_repl_offset"));
        if let Some(offset) = offset.and_then(|offset| offset.parse().ok()) {
            self.node(node).offset = self.seen(offset, node);
        }
        if let Some(&state) = fields.get("cluster_state") {
            let health = if state == "ok" { Health::Ok } else { Health::Fail };
            self.node(node).health = self.seen(health, node);
        }
        self.signs_in_info(node, &fields);
    }

    /// Reads the CLUSTER NODES or the nodes.conf of the node `by`.
    pub fn cluster_nodes(&mut self, by: u16, lines: &[String]) {
        let node_of = |row: &Entry| match row.flags[..] {
            _ if row.has("myself") => Some(by),
            ["handshake"] => self.node_at(row.address),
            // Match by node id: the address in the row may belong to another node by now.
            _ => self.node_with_id(row.id),
        };
        let rows = lines.iter().filter_map(|line| Entry::parse(line));
        let rows: Vec<(u16, Entry)> = rows.filter_map(|row| Some((node_of(&row)?, row))).collect();
        for &(node, ref row) in &rows {
            if node == by {
                let open = row.open_slots.iter().map(|open| open.slot.number()).collect();
                self.node(node).open_slots = self.seen(open, by);
            } else {
                let flagged = OPINIONS.into_iter().find(|(flag, _)| row.has(flag));
                let opinion = flagged.map_or(Opinion::Ok, |(_, opinion)| opinion);
                self.node(node).opinion = self.seen(opinion, by);
            }
            if row.has("master") {
                self.set_role(node, RoleOnStage::Master, by);
                self.node(node).slots = self.seen(row.slots.clone(), by);
            } else if row.has("slave") {
                let master = rows.iter().find(|(_, master)| Some(master.id) == row.master);
                let of = master.map(|&(port, _)| port);
                self.set_role(node, RoleOnStage::Replica { of }, by);
            }
        }
        self.signs_in_table(by, &rows);
    }

    /// Reads the output of `redis-cli --cluster check`, which asks each node about itself.
    pub fn check(&mut self, lines: &[String]) {
        let rows: Vec<Vec<&str>> =
            lines.iter().map(|line| line.split_whitespace().collect()).collect();
        let address_of =
            |id| rows.iter().find(|row| row.len() == 3 && row[1] == id).map(|row| row[2]);
        let mut current = None;
        for row in &rows {
            match (&row[..], current) {
                (&[kind @ ("M:" | "S:"), _, address], _) => {
                    current = self.node_at(address);
                    let Some(node) = current else { continue };
                    let replica = RoleOnStage::Replica { of: None };
                    self.set_role(
                        node,
                        if kind == "M:" { RoleOnStage::Master } else { replica },
                        node,
                    );
                    self.node(node).contact = self.seen(Contact::Answers, node);
                    self.node(node).open_slots = None;
                }
                (&[slots, .., "master"], Some(node)) if slots.starts_with("slots:") => {
                    let ranges = slots.split(['[', ']']).filter_map(slot_range).collect();
                    self.node(node).slots = self.seen(ranges, node);
                }
                (&[">>>", "Performing", .., address], _) => {
                    let Some(node) = self.node_at(address.trim_end_matches(')')) else { continue };
                    self.signs_in_check(node, lines);
                }
                (&["replicates", id], Some(node)) => {
                    let of = address_of(id).and_then(|address| self.node_at(address));
                    self.set_role(node, RoleOnStage::Replica { of }, node);
                }
                (&["[WARNING]", "Node", address, "has", "slots", .., slots], _) => {
                    let Some(node) = self.node_at(address) else { continue };
                    let known =
                        self.node(node).open_slots.take().into_iter().flat_map(|seen| seen.value);
                    let open = slots.split([',', '.']).filter_map(|slot| slot.parse().ok());
                    self.node(node).open_slots = self.seen(known.chain(open).collect(), node);
                }
                _ => {}
            }
        }
    }

    /// Reads the log of `node`: `PID:ROLE DAY MONTH YEAR TIME LEVEL MESSAGE`.
    pub fn log(&mut self, node: u16, lines: &[String]) {
        let last = lines.last().filter(|line| line.starts_with(|c: char| c.is_ascii_digit()));
        if let Some(message) = last.and_then(|line| line.splitn(7, ' ').nth(6)) {
            self.node(node).log = self.seen(message.to_owned(), node);
        }
    }

    /// Returns the node that has the address `HOST:PORT`, which may go on with `@BUS-PORT`.
    pub fn node_at(&self, address: &str) -> Option<u16> {
        let (address, directory) = (address.split('@').next()?, self.world.directory());
        let name = match address.parse() {
            Ok(endpoint) => directory.name_at(endpoint, self.at),
            Err(_) if directory.is_plain() => address.rsplit(':').next()?.to_owned(),
            Err(_) => return None,
        };
        name.parse().ok()
    }

    fn node_with_id(&self, id: NodeId) -> Option<u16> {
        let found = self.world.servers().find(|(.., server)| server.node.id() == id);
        found.map(|(_, port, _)| port.number())
    }

    /// Sets a node's role, and forgets facts that belong to its previous role. A replica may report
    /// a stale address of its master; then the master is unknown.
    fn set_role(&mut self, node: u16, role: RoleOnStage, by: u16) {
        let is_own_replica = role == RoleOnStage::Replica { of: Some(node) };
        let role = if is_own_replica { RoleOnStage::Replica { of: None } } else { role };
        let seen = self.seen(role, by);
        let known = self.node(node);
        known.role = seen;
        match role {
            RoleOnStage::Master => known.is_linked = None,
            RoleOnStage::Replica { .. } | RoleOnStage::Sentinel => known.slots = None,
        }
    }

    pub fn node(&mut self, port: u16) -> &mut KnownNode {
        self.nodes.entry(port).or_insert_with(|| KnownNode { port, ..KnownNode::default() })
    }

    pub fn seen<T>(&self, value: T, by: u16) -> Option<Seen<T>> {
        Some(Seen { value, by, elapsed: self.at.since(self.world.origin()) })
    }
}
