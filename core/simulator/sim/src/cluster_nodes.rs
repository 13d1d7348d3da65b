//! The strict parser for the lines of a server's reply to CLUSTER NODES.
//!
//! The server loads its nodes.conf with the leniency of Redis, and the doctor reads text that
//! people have edited. Each of these has a parser of its own.

use std::fmt;

use hashslot_base::{NodeId, Slot, SlotRange};

/// One line of CLUSTER NODES or of a nodes.conf.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry<'a> {
    /// The node id.
    pub id: NodeId,
    /// The address as printed: `IP:PORT@BUS-PORT`, then the hostname and auxiliary fields.
    pub address: &'a str,
    /// The flags in their order; `fail?` is PFAIL.
    pub flags: Vec<&'a str>,
    /// The id of a replica's master, if it is known.
    pub master: Option<NodeId>,
    /// The time of the pending ping, in Unix milliseconds; 0 if none is pending.
    pub ping_sent_ms: u64,
    /// The time of the last pong, in Unix milliseconds; 0 if there was none.
    pub pong_received_ms: u64,
    /// The config epoch.
    pub config_epoch: u64,
    /// The state of the bus link.
    pub is_connected: bool,
    /// The node's slots.
    pub slots: Vec<SlotRange>,
    /// The migrating and importing slots, which only the node's own line has.
    pub open_slots: Vec<OpenSlot<'a>>,
}

/// A slot that is migrating, `[5061->-ID]`, or importing, `[5061-<-ID]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenSlot<'a> {
    /// The slot.
    pub slot: Slot,
    /// Whether the node is the target of the move.
    pub is_importing: bool,
    /// The id of the other node of the move, as printed.
    pub peer: &'a str,
}

impl<'a> Entry<'a> {
    /// Parses a line; `None` if a field is missing or malformed.
    pub fn parse(line: &'a str) -> Option<Entry<'a>> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [id, address, flags, master, ping, pong, epoch, link, ref slots @ ..] = words[..]
        else {
            return None;
        };
        let (open, served): (Vec<&str>, Vec<&str>) =
            slots.iter().partition(|word| word.starts_with('['));
        Some(Entry {
            id: NodeId::parse(id.as_bytes())?,
            address,
            flags: flags.split(',').collect(),
            master: NodeId::parse(master.as_bytes()),
            ping_sent_ms: ping.parse().ok()?,
            pong_received_ms: pong.parse().ok()?,
            config_epoch: epoch.parse().ok()?,
            is_connected: link == "connected",
            slots: served.into_iter().map(slot_range).collect::<Option<_>>()?,
            open_slots: open.into_iter().map(OpenSlot::parse).collect::<Option<_>>()?,
        })
    }

    /// Whether the entry has this flag.
    pub fn has(&self, flag: &str) -> bool {
        self.flags.contains(&flag)
    }

    /// Splits the address into `HOST:PORT` and the bus port; `None` if it has no bus port.
    pub fn client_and_bus(&self) -> Option<(&'a str, u32)> {
        let (client, bus_port) = self.address.split(',').next()?.split_once('@')?;
        Some((client, bus_port.parse().ok()?))
    }
}

impl OpenSlot<'_> {
    fn parse(word: &str) -> Option<OpenSlot<'_>> {
        let mark = word.strip_prefix('[')?.strip_suffix(']')?;
        let importing = mark.split_once("-<-");
        let (number, peer) = importing.or_else(|| mark.split_once("->-"))?;
        Some(OpenSlot { slot: slot(number)?, is_importing: importing.is_some(), peer })
    }
}

impl fmt::Display for OpenSlot<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}{}{}]", self.slot, if self.is_importing { "-<-" } else { "->-" }, self.peer)
    }
}

/// Parses `5061` or `0-5460`.
pub fn slot_range(word: &str) -> Option<SlotRange> {
    let (first, last) = word.split_once('-').unwrap_or((word, word));
    Some(SlotRange { first: slot(first)?, last: slot(last)? })
}

fn slot(number: &str) -> Option<Slot> {
    Slot::new(number.parse().ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(rest: &str) -> String {
        format!("{} 127.0.0.1:7000@17000,kv.example {rest}", "a".repeat(40))
    }

    #[test]
    fn every_field_is_read() {
        let line = line("myself,master - 1 2 3 connected 0-5 9 [6->-b] [7-<-c]");
        let entry = Entry::parse(&line).unwrap();
        assert_eq!(entry.client_and_bus(), Some(("127.0.0.1:7000", 17_000)));
        assert!(entry.has("myself") && entry.is_connected && entry.master.is_none());
        assert_eq!([entry.ping_sent_ms, entry.pong_received_ms, entry.config_epoch], [1, 2, 3]);
        assert_eq!(entry.slots.iter().map(ToString::to_string).collect::<Vec<_>>(), ["0-5", "9"]);
        let open = entry.open_slots.iter().map(|open| (open.is_importing, open.to_string()));
        assert_eq!(open.collect::<Vec<_>>(), [(false, "[6->-b]".into()), (true, "[7-<-c]".into())]);
    }

    #[test]
    fn a_malformed_line_is_refused() {
        for rest in ["0 0 1", "0 x 1 connected", "0 0 1 connected 0-16384", "0 0 1 connected [6]"] {
            assert_eq!(Entry::parse(&line(&format!("master - {rest}"))), None, "{rest}");
        }
    }
}
