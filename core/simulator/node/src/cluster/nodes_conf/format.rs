//! The text format of nodes.conf: writer and parser.
//!
//! The simulated file must match the real one, and a corrupt file must have the same consequences.
//! So the saved state ([`NodesConf`]) is serialized to this text, and a restart reads only the
//! text.
//!
//! The rule (Redis 7.0, `cluster.c: clusterSaveConfig, clusterLoadConfig`): a line for each node as
//! in CLUSTER NODES, then `vars currentEpoch N lastVoteEpoch N`. Parsing:
//! 1. An empty line is skipped.
//! 2. `vars` is followed by name/value pairs; unknown names are skipped.
//! 3. Any other line has at least eight fields: id, address, flags, master, ping, pong, epoch,
//!    link, and then slots.
//! 4. One line has the `myself` flag.
//!
//! A line that breaks a rule aborts the startup. How we differ: an unknown flag is such an error
//! too; in Redis it is a crash.

use std::fmt::Write;
use std::net::Ipv4Addr;

use hashslot_base::{Addr, NodeId, Slot, SlotSet};

use super::{NodesConf, SavedNode};
use crate::cluster::endpoint::BUS_PORT_OFFSET;
use crate::cluster::introspection::{flag_names, parse_flags};
use crate::cluster::peers::{Flags, Open};
use crate::io::bus_message::Announced;
use crate::server::ip_text;

/// The error for a nodes.conf that cannot be parsed. It aborts the node's startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CorruptNodesConf;

const FIELDS_MIN: usize = 8;

impl NodesConf {
    /// Serializes the contents in the nodes.conf format.
    pub fn text(&self) -> String {
        let mut text = String::new();
        for saved in self.nodes.iter() {
            let open = self.open.iter().filter(|_| saved.flags.any(Flags::MYSELF));
            let more = saved.shard.map(|shard| saved.aux_fields(shard));
            saved.write(&ip_text(saved.addr), more, open.copied(), &mut text);
            text.push('\n');
        }
        let (current, vote) = (self.epochs.current, self.epochs.last_vote);
        text.push_str(&format!("vars currentEpoch {current} lastVoteEpoch {vote}\n"));
        text
    }

    /// Parses the text of a nodes.conf file.
    pub fn parse(text: &str) -> Result<NodesConf, CorruptNodesConf> {
        let mut durable = NodesConf::default();
        for line in text.lines().filter(|line| !line.is_empty()) {
            let fields: Vec<&str> = line.split_ascii_whitespace().collect();
            match fields.first() {
                None => {}
                Some(&"vars") => durable.parse_vars(&fields[1..])?,
                Some(_) if fields.len() < FIELDS_MIN => return Err(CorruptNodesConf),
                Some(_) => durable.parse_node(&fields)?,
            }
        }
        let is_me = |saved: &SavedNode| saved.flags.any(Flags::MYSELF);
        let me = durable.nodes.iter().position(is_me).ok_or(CorruptNodesConf)?;
        durable.nodes.bring_to_front(me);
        Ok(durable)
    }

    fn parse_vars(&mut self, pairs: &[&str]) -> Result<(), CorruptNodesConf> {
        for pair in pairs.chunks(2) {
            let &[name, value] = pair else { return Err(CorruptNodesConf) };
            match name {
                "currentEpoch" => self.epochs.current = leading_number(value),
                "lastVoteEpoch" => self.epochs.last_vote = leading_number(value),
                _ => {}
            }
        }
        Ok(())
    }

    fn parse_node(&mut self, fields: &[&str]) -> Result<(), CorruptNodesConf> {
        let id = NodeId::parse(fields[0].as_bytes()).ok_or(CorruptNodesConf)?;
        let master = match fields[3] {
            none if none.starts_with('-') => None,
            id => Some(NodeId::parse(id.as_bytes()).ok_or(CorruptNodesConf)?),
        };
        let mut slots = SlotSet::default();
        for field in &fields[FIELDS_MIN..] {
            match field.strip_prefix('[') {
                Some(open) => self.open.push(parse_open_slot(open)?),
                None => parse_range(field, &mut slots)?,
            }
        }
        self.nodes.push(SavedNode {
            id,
            addr: parse_addr(fields[1])?,
            hostname: fields[1].split(',').nth(1).filter(|name| !name.is_empty()).map(Into::into),
            shard: parse_shard_id(fields[1])?,
            announced: parse_announced(fields[1]).shared(),
            flags: parse_flags(fields[2]).ok_or(CorruptNodesConf)?,
            master,
            config_epoch: leading_number(fields[6]),
            slots,
            ping_sent_ms: leading_number(fields[4]),
            pong_received_ms: leading_number(fields[5]),
            linked: fields[7] == "connected",
        });
        Ok(())
    }
}

impl SavedNode {
    /// Formats the auxiliary fields that follow the hostname in nodes.conf.
    fn aux_fields(&self, shard: NodeId) -> String {
        let announced = self.announced.as_deref().cloned().unwrap_or_default();
        let fields = [
            announced.zone.map(|zone| format!(",availability-zone={zone}")),
            announced.client_port.map(|port| format!(",client-tcp-port={port}")),
            announced.client_ip.map(|ip| format!(",client-ipv4={ip}")),
            Some(",tls-port=0".to_owned()),
            announced.nodename.map(|name| format!(",nodename={name}")),
            Some(format!(",shard-id={shard}")),
        ];
        fields.into_iter().flatten().collect()
    }

    /// Appends the node's line for CLUSTER NODES or nodes.conf, without a newline. `ip` is the
    /// address to show; `more` holds the auxiliary fields that only the file has.
    pub(in crate::cluster) fn write(
        &self,
        ip: &str,
        more: Option<String>,
        open: impl Iterator<Item = (Slot, Open<NodeId>)>,
        text: &mut String,
    ) {
        let written = write!(
            text,
            "{} {}:{}@{}{}{} {} {} {} {} {} {}",
            self.id,
            ip,
            self.addr.port,
            self.addr.bus_port,
            match &self.hostname {
                Some(name) => format!(",{name}"),
                None if more.is_some() => ",".to_owned(),
                None => String::new(),
            },
            more.unwrap_or_default(),
            flag_names(self.flags),
            self.master.map_or_else(|| "-".to_owned(), |master| master.to_string()),
            self.ping_sent_ms,
            self.pong_received_ms,
            self.config_epoch,
            if self.linked { "connected" } else { "disconnected" },
        );
        written.expect("a String takes all that is written");
        for range in self.slots.ranges() {
            write!(text, " {range}").expect("a String takes all that is written");
        }
        for (slot, open) in open {
            text.push_str(&match open {
                Open::MigratingTo(to) => format!(" [{slot}->-{to}]"),
                Open::ImportingFrom(from) => format!(" [{slot}-<-{from}]"),
            });
        }
    }
}

/// Parses the announced name and client address from the auxiliary fields of the address.
fn parse_announced(text: &str) -> Announced {
    let field = |prefix: &str| text.split(',').find_map(|word| word.strip_prefix(prefix));
    Announced {
        zone: field("availability-zone=").map(str::to_owned),
        nodename: field("nodename=").map(str::to_owned),
        client_ip: field("client-ipv4=").and_then(|ip| ip.parse().ok()),
        client_port: field("client-tcp-port=").and_then(|port| port.parse().ok()),
    }
}

/// Parses the optional `shard-id=` from the auxiliary fields of the address.
fn parse_shard_id(text: &str) -> Result<Option<NodeId>, CorruptNodesConf> {
    let id = text.split(',').find_map(|word| word.strip_prefix("shard-id="));
    id.map(|id| NodeId::parse(id.as_bytes()).ok_or(CorruptNodesConf)).transpose()
}

/// Parses `SLOT->-ID]` or `SLOT-<-ID]`; the opening bracket is already stripped.
fn parse_open_slot(text: &str) -> Result<(Slot, Open<NodeId>), CorruptNodesConf> {
    let (slot, other) = text.split_once('-').ok_or(CorruptNodesConf)?;
    let slot = Slot::new(leading_number(slot)).ok_or(CorruptNodesConf)?;
    let id = other.get(2..).and_then(|id| id.strip_suffix(']')).ok_or(CorruptNodesConf)?;
    let id = NodeId::parse(id.as_bytes()).ok_or(CorruptNodesConf)?;
    let open = if other.starts_with('>') { Open::MigratingTo(id) } else { Open::ImportingFrom(id) };
    Ok((slot, open))
}

/// Parses `N` or `N-N` and adds the slots to `slots`.
fn parse_range(text: &str, slots: &mut SlotSet) -> Result<(), CorruptNodesConf> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let slot = |number: &str| Slot::new(leading_number(number)).ok_or(CorruptNodesConf);
    for number in slot(first)?.number()..=slot(last)?.number() {
        slots.insert(Slot::new(u64::from(number)).ok_or(CorruptNodesConf)?);
    }
    Ok(())
}

/// Parses `IP:PORT@BUSPORT`, ignoring anything after a comma. The IP may be empty.
fn parse_addr(text: &str) -> Result<Addr, CorruptNodesConf> {
    let address = text.split(',').next().unwrap_or_default();
    let (ip, ports) = address.rsplit_once(':').ok_or(CorruptNodesConf)?;
    let (port, bus_port) = match ports.split_once('@') {
        Some((port, bus_port)) => (port, Some(bus_port)),
        None => (ports, None),
    };
    let number = |text: &str| u16::try_from(leading_number(text)).map_err(|_| CorruptNodesConf);
    let port = number(port)?;
    let bus_port = match bus_port {
        Some(text) => number(text)?,
        None => port.saturating_add(BUS_PORT_OFFSET),
    };
    let ip = if ip.is_empty() {
        Ipv4Addr::UNSPECIFIED
    } else {
        ip.parse().map_err(|_| CorruptNodesConf)?
    };
    Ok(Addr { ip, port, bus_port })
}

/// Parses the leading digits like C's `strtoull`: 0 if there are none, saturating on overflow.
fn leading_number(text: &str) -> u64 {
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    if end == 0 { 0 } else { text[..end].parse().unwrap_or(u64::MAX) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ME: &str = "e56c5a81003dc7b886e3ab13df50459177ad5d92";
    const OTHER: &str = "c905038c286e70c7ae3e44a09d80d26a39fa8131";

    fn file() -> String {
        format!(
            "{OTHER} 127.0.0.1:21004@21014,b.example slave,fail? {ME} 5 1795202001000 9 \
             disconnected\n\
             {ME} :21000@21010 myself,master - 0 0 9 connected 0-99 101 [101->-{OTHER}]\n\
             vars currentEpoch 14 lastVoteEpoch 13\n"
        )
    }

    #[test]
    fn what_is_read_is_written_again() {
        let durable = NodesConf::parse(&file()).unwrap();
        let text = durable.text();
        assert_eq!(text.lines().next(), file().lines().nth(1), "a node tells of itself first");
        assert_eq!(NodesConf::parse(&text).unwrap().text(), text);
        let mut lines: Vec<&str> = text.lines().collect();
        lines.swap(0, 1);
        assert_eq!(lines.join("\n") + "\n", file());
    }

    #[test]
    fn a_file_that_breaks_a_rule_is_corrupt() {
        let file = file();
        for (from, to) in [
            ("myself,", ""),
            ("0-99", "0-99999"),
            ("vars", "varx"),
            (" lastVoteEpoch", ""),
            (" - 0 0 9 connected 0-99 101", ""),
            ("slave,fail?", "slave,ill"),
            ("[101->-", "[101->"),
            (ME, "e56c"),
        ] {
            assert!(file.contains(from));
            let changed = file.replace(from, to);
            assert_eq!(NodesConf::parse(&changed).err(), Some(CorruptNodesConf), "{from} -> {to}");
        }
    }

    #[test]
    fn a_file_without_its_last_line_can_be_read() {
        let file = file();
        let cut = &file[..file.find("vars").unwrap()];
        assert_eq!(NodesConf::parse(cut).unwrap().epochs.current, 0);
        assert!(NodesConf::parse(&file.replace("lastVote", "other")).is_ok());
    }
}
