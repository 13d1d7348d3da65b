//! Samples the commands of the program from the run's script, so that faults hit its own keys.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use bytes::{Bytes, BytesMut};
use hashslot_core::base::{ConnId, SlotSet};
use hashslot_core::node::spec_of;
use hashslot_core::sim::ExternalInput;
use hashslot_core::sim::session::{Entry, Script};
use hashslot_core::store::{Flags, decode_command};
use hashslot_core::{Port, Slot, Time, slot_of_key};
use hashslot_sim::requests::is_repeatable;

/// The most input that one update parses.
const SAMPLE_BYTES: usize = 16 << 10;

/// What it means to execute a command twice, from the least to the most harmful.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    Read,
    Idempotent,
    Cumulative,
}

/// The program's use of one slot.
#[derive(Clone, Copy, Debug)]
pub struct SlotUse {
    pub requests: u64,
    /// The most harmful effect of any of them.
    pub effect: Effect,
    pub last_node: Port,
    pub last_at: Time,
}

struct Stream {
    node: Port,
    buffer: BytesMut,
    /// The most harmful effect among the commands of the last read.
    effect: Option<Effect>,
}

#[derive(Default)]
pub struct Traffic {
    /// The index of the first script entry that has not been read.
    next: usize,
    streams: HashMap<ConnId, Stream>,
    pub has_connected: bool,
    pub has_sent_asking: bool,
    pub slots: BTreeMap<Slot, SlotUse>,
    /// A key of the last command that had several, all in one slot.
    pub key_of_many: Option<Bytes>,
}

impl Traffic {
    pub fn update(&mut self, script: &Script) {
        let mut budget = SAMPLE_BYTES;
        for entry in (self.next..script.len()).filter_map(|index| script.get(index)) {
            let Entry::Outside(at, input) = entry else { continue };
            match input {
                ExternalInput::Open { conn, to, .. } => {
                    self.has_connected = true;
                    let stream = Stream { node: *to, buffer: BytesMut::new(), effect: None };
                    self.streams.insert(*conn, stream);
                }
                ExternalInput::Send { conn, bytes } => {
                    let Some(mut stream) = self.streams.remove(conn) else { continue };
                    match budget {
                        0 => stream.buffer.clear(),
                        _ => self.read(&mut stream, bytes, *at),
                    }
                    budget = budget.saturating_sub(bytes.len());
                    self.streams.insert(*conn, stream);
                }
                ExternalInput::Close { conn } => _ = self.streams.remove(conn),
            }
        }
        // The next input may replace a final `Pass`.
        self.next = script.len() - usize::from(matches!(script.last(), Some(Entry::Pass(_))));
    }

    fn read(&mut self, stream: &mut Stream, bytes: &[u8], at: Time) {
        stream.buffer.extend_from_slice(bytes);
        stream.effect = None;
        loop {
            match decode_command(&mut stream.buffer) {
                Ok(Some(args)) => {
                    stream.effect = stream.effect.max(self.count(&args, stream.node, at));
                }
                Ok(None) => return,
                Err(_) => return stream.buffer.clear(),
            }
        }
    }

    /// Counts a command, and returns its effect if it has a key.
    fn count(&mut self, args: &[Bytes], node: Port, at: Time) -> Option<Effect> {
        let spec = spec_of(args).filter(|spec| args.len() >= spec.arity.unsigned_abs() as usize)?;
        self.has_sent_asking |= spec.name == "asking";
        let keys: Vec<&Bytes> = spec.keys_of(args).collect();
        let slot = slot_of_key(keys.first()?);
        if keys.iter().any(|key| slot_of_key(key) != slot) {
            return None;
        }
        if keys.iter().any(|key| *key != keys[0]) {
            self.key_of_many = Some(keys[0].clone());
        }
        let effect = if spec.flags.contains(Flags::READONLY) {
            Effect::Read
        } else if is_repeatable(spec.name) {
            Effect::Idempotent
        } else {
            Effect::Cumulative
        };
        let new = SlotUse { requests: 0, effect, last_node: node, last_at: at };
        let known = self.slots.entry(slot).or_insert(new);
        *known = SlotUse { requests: known.requests + 1, effect: effect.max(known.effect), ..new };
        Some(effect)
    }

    /// The effect of what a connection has sent last.
    pub fn last_effect(&self, conn: ConnId) -> Option<Effect> {
        self.streams.get(&conn)?.effect
    }

    /// The used slots among `slots`, the busiest first.
    pub fn busiest(&self, slots: &SlotSet) -> Vec<(Slot, SlotUse)> {
        let all = self.slots.iter().map(|(&slot, &usage)| (slot, usage));
        let mut used: Vec<_> = all.filter(|&(slot, _)| slots.contains(slot)).collect();
        used.sort_by_key(|(_, usage)| Reverse(usage.requests));
        used
    }
}
