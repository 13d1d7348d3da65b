//! Hash slots: the key-to-slot mapping, slot ranges and slot sets.
//!
//! The rule (Redis 7.0, `cluster.c: keyHashSlot`): CRC16 (XMODEM) of the key modulo 16,384. If the
//! key has a `{` and, after it, a `}` with at least one byte between the first of each, then only
//! those bytes are hashed: the *hash tag*, which forces keys into the same slot.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// How many hash slots a cluster has.
pub const SLOT_COUNT: u16 = 16_384;

/// A hash slot, `0..16384`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Slot(u16);

impl Slot {
    /// Returns the slot with this number; `None` if it is 16384 or more.
    pub const fn new(number: u64) -> Option<Slot> {
        if number < SLOT_COUNT as u64 { Some(Slot(number as u16)) } else { None }
    }

    /// The slot number.
    pub const fn number(self) -> u16 {
        self.0
    }

    /// The slot number as an array index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }

    /// All slots in order.
    pub fn all() -> impl Iterator<Item = Slot> {
        (0..SLOT_COUNT).map(Slot)
    }
}

impl fmt::Display for Slot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

/// The part of the key that is hashed: its hash tag, or all of it.
pub fn hash_tag(key: &[u8]) -> &[u8] {
    let Some(open) = key.iter().position(|&byte| byte == b'{') else {
        return key;
    };
    let rest = &key[open + 1..];
    match rest.iter().position(|&byte| byte == b'}') {
        None | Some(0) => key,
        Some(close) => &rest[..close],
    }
}

/// The hash slot of a key.
pub fn slot_of_key(key: &[u8]) -> Slot {
    Slot(crc16::State::<crc16::XMODEM>::calculate(hash_tag(key)) % SLOT_COUNT)
}

/// An inclusive range of slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SlotRange {
    /// The first slot of the range.
    pub first: Slot,
    /// The last slot of the range, inclusive.
    pub last: Slot,
}

impl fmt::Display for SlotRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.first == self.last {
            write!(f, "{}", self.first)
        } else {
            write!(f, "{}-{}", self.first, self.last)
        }
    }
}

const WORDS: usize = SLOT_COUNT as usize / 64;

/// A copy-on-write set of slots: the bitmap in every bus message. The empty set does not allocate.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct SlotSet(Option<Arc<Bits>>);

/// The bitmap of a set that is not empty.
#[derive(Clone, Eq)]
struct Bits {
    words: [u64; WORDS],
    count: u16,
    /// The XOR of the hashes of all slots in the set, updated incrementally.
    fingerprint: u64,
}

/// Most unequal sets differ in their fingerprints, which spares the comparison of 2 KB.
impl PartialEq for Bits {
    fn eq(&self, other: &Bits) -> bool {
        self.fingerprint == other.fingerprint && !differ(&self.words, &other.words)
    }
}

/// Compares two bitmaps by words. In wasm, `!=` would compare them byte by byte.
fn differ(one: &[u64; WORDS], other: &[u64; WORDS]) -> bool {
    one.iter().zip(other).fold(0, |bits, (one, other)| bits | (one ^ other)) != 0
}

static NO_BITS: Bits = Bits { words: [0; WORDS], count: 0, fingerprint: 0 };

/// Iterates over the set bits of a bitmap in ascending order.
fn slots_in(words: &[u64]) -> impl Iterator<Item = Slot> + '_ {
    let (mut next, mut rest) = (0, 0_u64);
    std::iter::from_fn(move || {
        while rest == 0 {
            rest = *words.get(next)?;
            next += 1;
        }
        let bit = rest.trailing_zeros() as usize;
        rest &= rest - 1;
        Some(Slot(((next - 1) * 64 + bit) as u16))
    })
}

impl SlotSet {
    /// The empty set.
    pub const EMPTY: SlotSet = SlotSet(None);

    fn bits(&self) -> &Bits {
        self.0.as_deref().unwrap_or(&NO_BITS)
    }

    /// The number of slots in the set.
    pub fn len(&self) -> u16 {
        self.bits().count
    }

    /// Whether the set has no slots.
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Whether the set contains `slot`.
    pub fn contains(&self, slot: Slot) -> bool {
        self.words()[slot.index() / 64] >> (slot.index() % 64) & 1 == 1
    }

    /// Adds a slot. Returns whether it was absent.
    pub fn insert(&mut self, slot: Slot) -> bool {
        if self.contains(slot) {
            return false;
        }
        Arc::make_mut(self.0.get_or_insert_with(|| Arc::new(NO_BITS.clone()))).insert(slot);
        true
    }

    /// Removes a slot. Returns whether it was present.
    pub fn remove(&mut self, slot: Slot) -> bool {
        if !self.contains(slot) {
            return false;
        }
        let Some(bits) = self.0.as_mut().filter(|bits| bits.count > 1) else {
            self.0 = None;
            return true;
        };
        let bits = Arc::make_mut(bits);
        bits.words[slot.index() / 64] &= !(1 << (slot.index() % 64));
        bits.count -= 1;
        bits.fingerprint ^= slot_hash(slot);
        true
    }

    /// Returns the union of the two sets.
    pub fn with(&self, other: &SlotSet) -> SlotSet {
        match (self.is_empty(), other.is_empty()) {
            (true, _) => other.clone(),
            (_, true) => self.clone(),
            _ => self.combine(other, |own, other| own | other),
        }
    }

    /// Returns the slots of this set that are not in `other`.
    pub fn without(&self, other: &SlotSet) -> SlotSet {
        if other.is_empty() {
            return self.clone();
        }
        if self.is_empty() || self.same(other) {
            return SlotSet::EMPTY;
        }
        self.combine(other, |own, other| own & !other)
    }

    /// Returns the slots that are in both sets.
    pub fn common_with(&self, other: &SlotSet) -> SlotSet {
        self.combine(other, |own, other| own & other)
    }

    /// Returns the slots that are not in this set.
    pub fn complement(&self) -> SlotSet {
        self.combine(self, |own, _| !own)
    }

    /// Combines the bitmaps word by word. The result shares this set's bitmap if it is equal.
    fn combine(&self, other: &SlotSet, operation: impl Fn(u64, u64) -> u64) -> SlotSet {
        let (own, other) = (&self.bits().words, &other.bits().words);
        let words: [u64; WORDS] = std::array::from_fn(|at| operation(own[at], other[at]));
        if !differ(&words, &NO_BITS.words) {
            return SlotSet::EMPTY;
        }
        if !differ(&words, own) {
            return self.clone();
        }

        let count = words.iter().map(|word| word.count_ones() as u16).sum();
        // Hashes either the slots of the result or those that changed, whichever are fewer.
        let base = if count < self.len() / 2 { &NO_BITS } else { self.bits() };
        let changed: [u64; WORDS] = std::array::from_fn(|at| words[at] ^ base.words[at]);
        let fingerprint =
            slots_in(&changed).fold(base.fingerprint, |all, slot| all ^ slot_hash(slot));
        SlotSet(Some(Arc::new(Bits { words, count, fingerprint })))
    }

    /// Whether the sets are equal; O(1) if they share their bitmap.
    pub fn same(&self, other: &SlotSet) -> bool {
        self.shares_with(other) || self == other
    }

    /// Whether both sets share one bitmap (pointer equality), or both are empty.
    pub fn shares_with(&self, other: &SlotSet) -> bool {
        match (&self.0, &other.0) {
            (Some(one), Some(other)) => Arc::ptr_eq(one, other),
            (one, other) => one.is_none() && other.is_none(),
        }
    }

    /// Whether the sets are equal, ignoring the slots in `some`.
    pub fn same_except(&self, other: &SlotSet, some: &SlotSet) -> bool {
        let words = self.words().iter().zip(other.words()).zip(some.words());
        self.same(other) || words.into_iter().all(|((one, other), some)| (one ^ other) & !some == 0)
    }

    /// Whether the sets are equal. If so, `self` takes over `other`'s bitmap, so that the next
    /// comparison is O(1).
    pub fn share_if_equal(&mut self, other: &SlotSet) -> bool {
        if self.shares_with(other) {
            return true;
        }
        let same = self == other;
        if same {
            *self = other.clone();
        }
        same
    }

    /// A 64-bit hash of the set, in O(1).
    pub fn fingerprint(&self) -> u64 {
        self.bits().fingerprint
    }

    /// The slots of the set in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = Slot> + '_ {
        slots_in(self.words())
    }

    /// The set as maximal ranges, in ascending order.
    pub fn ranges(&self) -> Vec<SlotRange> {
        let mut ranges: Vec<SlotRange> = Vec::new();
        for slot in self.iter() {
            match ranges.last_mut() {
                Some(range) if range.last.0 + 1 == slot.0 => range.last = slot,
                _ => ranges.push(SlotRange { first: slot, last: slot }),
            }
        }
        ranges
    }

    /// The bitmap as 256 words, the lowest slot in the lowest bit of the first.
    pub fn words(&self) -> &[u64] {
        &self.bits().words
    }
}

impl Bits {
    fn insert(&mut self, slot: Slot) {
        let (word, bit) = (&mut self.words[slot.index() / 64], 1 << (slot.index() % 64));
        if *word & bit == 0 {
            *word |= bit;
            self.count += 1;
            self.fingerprint ^= slot_hash(slot);
        }
    }
}

/// Hashes one slot for the fingerprint (the SplitMix64 mix).
fn slot_hash(slot: Slot) -> u64 {
    let mut word = (u64::from(slot.0) + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

impl FromIterator<Slot> for SlotSet {
    fn from_iter<I: IntoIterator<Item = Slot>>(slots: I) -> SlotSet {
        let mut bits = NO_BITS.clone();
        slots.into_iter().for_each(|slot| bits.insert(slot));
        SlotSet((bits.count > 0).then(|| Arc::new(bits)))
    }
}

impl fmt::Debug for SlotSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.ranges().iter().map(SlotRange::to_string)).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn set_operations_agree_with_inserting_slot_by_slot() {
        let every = |step| Slot::all().filter(|slot| slot.index() % step == 0).collect::<SlotSet>();
        let (twos, threes) = (every(2), every(3));
        let those = |is_in: &dyn Fn(bool, bool) -> bool| -> SlotSet {
            Slot::all().filter(|&slot| is_in(twos.contains(slot), threes.contains(slot))).collect()
        };
        assert_eq!(twos.with(&threes), those(&|two, three| two || three));
        assert_eq!(twos.without(&threes), those(&|two, three| two && !three));
        assert_eq!(twos.common_with(&threes), every(6));
        assert_eq!(twos.complement(), those(&|two, _| !two));
        assert!(every(1).complement().is_empty());
    }

    #[test]
    fn keys_hash_as_on_the_real_server() {
        let expected: [(&str, u16); 9] = [
            ("foo", 12182),
            ("bar", 5061),
            ("hello", 866),
            ("{user1000}.following", 3443),
            ("foo{}{bar}", 8363),
            ("foo{{bar}}zap", 4015),
            ("foo{bar}{zap}", 5061),
            ("", 0),
            ("user:1234", 15814),
        ];
        for (key, slot) in expected {
            assert_eq!(slot_of_key(key.as_bytes()).number(), slot, "{key}");
        }
    }

    #[test]
    fn a_set_knows_its_ranges() {
        let set: SlotSet =
            [1, 2, 3, 64, 65, 16_383].map(|n| Slot::new(n).unwrap()).into_iter().collect();
        let ranges: Vec<String> = set.ranges().iter().map(SlotRange::to_string).collect();
        assert_eq!(ranges, ["1-3", "64-65", "16383"]);
        assert_eq!(set.len(), 6);
    }
}
