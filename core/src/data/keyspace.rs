//! The keys of one server: values, times to live, and which slot holds which key.
//!
//! The rule (Redis 7.0, `db.c`, `cluster.c: slotToKeyAddEntry`): a key may have the unix time, in
//! milliseconds, at which it expires; it is expired as soon as the clock is past that time, though
//! it stays in memory until somebody deletes it. Each slot keeps a list of its keys to which a new
//! key is added at the front, so that CLUSTER GETKEYSINSLOT gives the newest first; a key that is
//! overwritten keeps its place.
//!
//! How we differ: a clone is a snapshot and must cost nothing, so everything lives in persistent
//! trees, which are the same on every machine. The number of a key gives its order in a slot, and
//! is the cursor of SCAN. Each key has its last use (`used`), and its memory (`weight`).

mod compat;
mod expiry;
mod large;
mod marked;
pub(in crate::data) mod used;
pub(in crate::data) mod weight;

use bytes::Bytes;
use imbl::{OrdMap, OrdSet};

pub use self::expiry::Expiry;
use self::marked::{Mark, Marked};
use self::used::{Used, Uses};
use super::{Libraries, Value};
use crate::words::{Digest, Slot, Time, slot_of_key};

/// How many keys were added before a key, from 1.
type Number = u64;

#[derive(Clone, Debug)]
struct Entry {
    value: Value,
    expiry: Option<Expiry>,
    number: Number,
    used: Used,
    /// Its part of the sum of all, if that is kept.
    bytes: u32,
}

/// All keys of a server. A clone is a snapshot and costs nothing.
#[derive(Clone, Debug, Default)]
pub struct Keyspace {
    entries: OrdMap<Bytes, Entry>,
    names: OrdMap<Number, Bytes>,
    slots: OrdSet<(Slot, Number)>,
    slot_counts: OrdMap<Slot, u64>,
    expiries: OrdSet<(Expiry, Number)>,
    last_number: Number,
    /// What a key remembers that is made now.
    new: Used,
    /// The bytes that all keys take with their values, if that is counted.
    bytes: Option<u64>,
    marked: Marked,
    libraries: Libraries,
}

impl Keyspace {
    pub fn new() -> Keyspace {
        Keyspace::default()
    }

    /// Keys that are made from now on are made at this time.
    pub fn set_now(&mut self, uses: Uses, now: Time) {
        self.new = Used::now(uses, now);
    }

    /// How many keys there are, expired ones that nobody deleted yet included.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// How long the keys that have a time to live have left, in the mean.
    pub fn mean_ttl_ms(&self, now: Time) -> u64 {
        let left = |(expiry, _): &(Expiry, Number)| {
            u64::try_from(expiry.millis()).unwrap_or(0).saturating_sub(now.millis())
        };
        let sum: u64 = self.expiries.iter().map(left).fold(0, u64::saturating_add);
        sum.checked_div(self.expiries.len() as u64).unwrap_or(0)
    }

    /// How many keys have a time to live.
    pub fn expiring_len(&self) -> usize {
        self.expiries.len()
    }

    /// The key's value; an expired key reads as missing, and stays.
    pub fn get(&self, key: &[u8], now: Time) -> Option<&Value> {
        let entry = self.entries.get(key)?;
        match entry.expiry {
            Some(expiry) if expiry.is_past(now) => None,
            _ => Some(&entry.value),
        }
    }

    /// The key's value even if it is expired.
    pub fn get_stored(&self, key: &[u8]) -> Option<&Value> {
        self.entries.get(key).map(|entry| &entry.value)
    }

    /// What is remembered of the uses of a key, and when it expires.
    pub(super) fn peek(&self, key: &[u8]) -> Option<(Used, Option<Expiry>)> {
        self.entries.get(key).map(|entry| (entry.used, entry.expiry))
    }

    /// What a key remembers that is made now.
    pub(super) fn used_now(&self) -> Used {
        self.new
    }

    pub(super) fn set_used(&mut self, key: &[u8], used: Used) {
        if let Some(entry) = self.entries.get_mut(key) {
            entry.used = used;
        }
    }

    /// Changes the key's value in place; its time to live stays.
    pub(super) fn change<R>(
        &mut self,
        key: &[u8],
        change: impl FnOnce(&mut Value) -> R,
    ) -> Option<R> {
        let entry = self.entries.get_mut(key)?;
        let before = Mark::of(&entry.value);
        let changed = change(&mut entry.value);
        if let Some(sum) = &mut self.bytes {
            entry.weigh(key, sum);
        }
        self.marked.note(key, before, Mark::of(&entry.value));
        Some(changed)
    }

    /// Whether the key is stored and expired.
    pub fn is_expired(&self, key: &[u8], now: Time) -> bool {
        self.expiry(key).is_some_and(|expiry| expiry.is_past(now))
    }

    /// Stores a value under the key and removes the key's time to live.
    pub fn insert(&mut self, key: Bytes, value: Value) {
        let before = self.entries.get(&key).map_or(Mark::NONE, |entry| Mark::of(&entry.value));
        self.marked.note(&key, before, Mark::of(&value));
        if let Some(entry) = self.entries.get_mut(&key) {
            entry.value = value;
            if let Some(sum) = &mut self.bytes {
                entry.weigh(&key, sum);
            }
            if let Some(expiry) = entry.expiry.take() {
                let number = entry.number;
                self.expiries.remove(&(expiry, number));
            }
            return;
        }
        self.last_number += 1;
        let number = self.last_number;
        let slot = slot_of_key(&key);
        self.slots.insert((slot, number));
        *self.slot_counts.entry(slot).or_default() += 1;
        self.names.insert(number, key.clone());
        let mut entry = Entry { value, expiry: None, number, used: self.new, bytes: 0 };
        if let Some(sum) = &mut self.bytes {
            entry.weigh(&key, sum);
        }
        self.entries.insert(key, entry);
    }

    /// Stores a value under the key, whose time to live stays.
    pub fn update(&mut self, key: &Bytes, value: Value) {
        let mut value = Some(value);
        self.change(key, |stored| *stored = value.take().expect("it is taken once"));
        if let Some(value) = value {
            self.insert(key.clone(), value);
        }
    }

    /// Takes the key out; its value, if it was there.
    pub fn remove(&mut self, key: &[u8]) -> Option<Value> {
        let entry = self.entries.remove(key)?;
        self.marked.note(key, Mark::of(&entry.value), Mark::NONE);
        if let Some(sum) = &mut self.bytes {
            *sum -= u64::from(entry.bytes);
        }
        let slot = slot_of_key(key);
        self.names.remove(&entry.number);
        self.slots.remove(&(slot, entry.number));
        match self.slot_counts.get_mut(&slot) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(self.slot_counts.remove(&slot)),
        }
        if let Some(expiry) = entry.expiry {
            self.expiries.remove(&(expiry, entry.number));
        }
        Some(entry.value)
    }

    /// When the key expires, if it ever does.
    pub fn expiry(&self, key: &[u8]) -> Option<Expiry> {
        self.entries.get(key)?.expiry
    }

    /// Gives a stored key a time to live, or takes it away; the one it had.
    pub fn set_expiry(&mut self, key: &[u8], expiry: Option<Expiry>) -> Option<Expiry> {
        let entry = self.entries.get_mut(key)?;
        let before = std::mem::replace(&mut entry.expiry, expiry);
        let number = entry.number;
        if let Some(before) = before {
            self.expiries.remove(&(before, number));
        }
        if let Some(expiry) = expiry {
            self.expiries.insert((expiry, number));
        }
        before
    }

    /// The key that expires first, and when; of two at once, the one that was added first.
    pub fn next_expiry(&self) -> Option<(Expiry, &Bytes)> {
        let (expiry, number) = self.expiries.get_min()?;
        Some((*expiry, self.name(*number)))
    }

    pub fn count_in_slot(&self, slot: Slot) -> u64 {
        self.slot_counts.get(&slot).copied().unwrap_or(0)
    }

    /// The slots that hold keys, in ascending order.
    pub fn used_slots(&self) -> impl Iterator<Item = Slot> + '_ {
        self.slot_counts.keys().copied()
    }

    /// At most `max` keys of the slot, the most recently added first.
    pub fn keys_in_slot(&self, slot: Slot, max: u64) -> Vec<Bytes> {
        let max = usize::try_from(max).unwrap_or(usize::MAX);
        self.slots
            .range((slot, 0)..=(slot, Number::MAX))
            .rev()
            .take(max)
            .map(|&(_, number)| self.name(number).clone())
            .collect()
    }

    /// Takes all keys of the slot out; their names, the most recently added first.
    pub fn remove_slot(&mut self, slot: Slot) -> Vec<Bytes> {
        let keys = self.keys_in_slot(slot, u64::MAX);
        for key in &keys {
            self.remove(key);
        }
        keys
    }

    /// Takes all keys out; the libraries stay.
    pub fn clear(&mut self) {
        let libraries = std::mem::take(&mut self.libraries);
        *self = Keyspace {
            last_number: self.last_number,
            new: self.new,
            bytes: self.bytes.map(|_| 0),
            marked: self.marked.without_keys(),
            libraries,
            ..Keyspace::default()
        };
    }

    /// The libraries of functions.
    pub fn libraries(&self) -> &Libraries {
        &self.libraries
    }

    pub fn libraries_mut(&mut self) -> &mut Libraries {
        &mut self.libraries
    }

    /// All keys with their values and times to live, by name.
    pub fn iter(&self) -> impl Iterator<Item = (&Bytes, &Value, Option<Expiry>)> {
        self.entries.iter().map(|(key, entry)| (key, &entry.value, entry.expiry))
    }

    /// All key names, the most recently added first.
    pub fn names(&self) -> impl Iterator<Item = &Bytes> {
        self.names.iter().rev().map(|(_, key)| key)
    }

    /// A key at random, each as likely as any other; `draw` gives a number below its argument.
    /// `None` if there is no key.
    ///
    /// Numbers are drawn until one belongs to a key. If most keys between the first and the last
    /// are gone, that may take long: then all keys are counted off.
    pub fn pick(&self, mut draw: impl FnMut(u64) -> u64) -> Option<&Bytes> {
        const DRAWS: usize = 50;
        let (first, _) = self.names.get_min()?;
        let (last, _) = self.names.get_max()?;
        let mut number = || first + draw(last - first + 1);
        let hit = (0..DRAWS).find_map(|_| self.names.get(&number()));
        hit.or_else(|| self.names().nth(draw(self.len() as u64) as usize))
    }

    /// The same, of the keys that have a time to live.
    ///
    /// Keys are drawn until one has it. If few have, they are counted off.
    pub fn pick_expiring(&self, mut draw: impl FnMut(u64) -> u64) -> Option<&Bytes> {
        const DRAWS: usize = 20;
        let count = self.expiries.len();
        if count == 0 {
            return None;
        }
        let mut any = || self.pick(&mut draw).filter(|key| self.expiry(key).is_some());
        let hit = (0..DRAWS).find_map(|_| any());
        let counted_off = |place| self.expiries.iter().nth(place);
        hit.or_else(|| counted_off(draw(count as u64) as usize).map(|(_, at)| self.name(*at)))
    }

    /// How many elements the key's value has.
    pub fn elements(&self, key: &[u8]) -> u64 {
        self.get_stored(key).map_or(0, |value| value.elements() as u64)
    }

    /// In how many pieces of memory the key's value lies.
    pub fn pieces(&self, key: &[u8]) -> u64 {
        self.get_stored(key).map_or(0, |value| value.pieces() as u64)
    }

    /// For how many seconds nobody used a key, if that is remembered.
    pub fn idle_s(&self, key: &[u8], now: Time) -> u64 {
        self.peek(key).map_or(0, |(used, _)| used.idle_s(now))
    }

    /// How often a key was used, if that is remembered.
    pub fn count_uses(&self, key: &[u8], uses: Uses, now: Time) -> u64 {
        self.peek(key).map_or(0, |(used, _)| used.count(uses, now))
    }

    /// Takes out at most `max` keys whose time is over, the longest expired first; their names.
    pub fn drop_expired(&mut self, now: Time, max: usize) -> Vec<Bytes> {
        let mut dropped = Vec::new();
        while dropped.len() < max
            && let Some((expiry, key)) = self.next_expiry()
            && expiry.is_past(now)
        {
            let key = key.clone();
            self.remove(&key);
            dropped.push(key);
        }
        dropped
    }

    /// A page of at most `count` keys from `cursor` on, and the cursor of the next page; the cursor
    /// 0 starts an iteration and, as an answer, ends it.
    ///
    /// Pages go from the newest key down. A key that is there all the while keeps its number and is
    /// therefore given exactly once; keys that are added meanwhile are not, so that every iteration
    /// ends.
    pub fn scan(&self, cursor: u64, count: usize) -> (Vec<Bytes>, u64) {
        let from = if cursor == 0 { Number::MAX } else { cursor };
        let mut rest = self.names.range(0..=from).rev();
        let page = rest.by_ref().take(count).map(|(_, key)| key.clone());
        let page = page.collect();
        (page, rest.next().map_or(0, |(&number, _)| number))
    }

    /// Takes all keys, values and times to live into a digest; the order in which keys were added
    /// does not matter.
    pub fn digest(&self, digest: &mut Digest) {
        digest.word(self.len() as u64);
        for (key, value, expiry) in self.iter() {
            digest.bytes(key);
            match value.text() {
                Some(text) => digest.bytes(text),
                None => {
                    let mut saved = vec![value.rdb_type()];
                    value.save(&mut saved);
                    digest.bytes(&saved);
                }
            }
            digest.word(expiry.map_or(u64::MAX, |expiry| expiry.millis() as u64));
        }
    }

    fn name(&self, number: Number) -> &Bytes {
        self.names.get(&number).expect("every number in an index belongs to a key")
    }
}

#[cfg(test)]
mod tests;
