//! A case-insensitive hash table for command names, which are packed into integers for fast
//! comparison.

const NAME_BYTES_MAX: usize = 31;

/// A map keyed by short names (at most 31 bytes), ignoring ASCII case.
pub struct NameMap<T> {
    /// Open addressing with linear probing; at most a quarter of the buckets are used.
    buckets: Vec<Option<(PackedName, T)>>,
}

impl<T: Copy> NameMap<T> {
    /// Builds the map. If a name occurs twice, the last entry wins.
    pub fn of(entries: Vec<(&str, T)>) -> NameMap<T> {
        let mut all = NameMap { buckets: vec![None; (entries.len() * 4).next_power_of_two()] };
        for (name, value) in entries {
            if let Some(name) = PackedName::of(name.as_bytes()) {
                let place = all.probe(name);
                all.buckets[place] = Some((name, value));
            }
        }
        all
    }

    /// Looks up a name, ignoring ASCII case.
    pub fn get(&self, name: &[u8]) -> Option<T> {
        self.buckets[self.probe(PackedName::of(name)?)].map(|(_, value)| value)
    }

    /// Returns the bucket that holds `name`, or the empty bucket where it would go.
    fn probe(&self, name: PackedName) -> usize {
        let mask = self.buckets.len() - 1;
        let [first, second, ..] = name.0;
        let mut at = ((first ^ second).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 48) as usize & mask;
        while self.buckets[at].is_some_and(|(known, _)| known != name) {
            at = (at + 1) & mask;
        }
        at
    }
}

/// A lower-cased name and its length, packed into four words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PackedName([u64; 4]);

impl PackedName {
    /// Packs a name; `None` if it is longer than `NAME_BYTES_MAX`.
    fn of(name: &[u8]) -> Option<PackedName> {
        if name.len() > NAME_BYTES_MAX {
            return None;
        }
        // The length is included, so that trailing zero bytes differ from padding.
        let mut words = [0, 0, 0, (name.len() as u64) << 56];
        for (word, letters) in words.iter_mut().zip(name.chunks(8)) {
            let lower = letters.iter().map(|letter| u64::from(letter.to_ascii_lowercase()));
            *word |= lower.rev().fold(0, |word, letter| word << 8 | letter);
        }
        Some(PackedName(words))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_equal_in_any_case_and_only_then() {
        let names = ["get", "getrange", "sixteen_letters_a", "sixteen_letters_b"];
        let all = NameMap::of(names.into_iter().zip(0..).collect());
        assert_eq!((all.get(b"GET"), all.get(b"GetRange")), (Some(0), Some(1)));
        assert_eq!(all.get(b"SIXTEEN_letters_b"), Some(3));
        for other in [&b""[..], b"get\0", b"sixteen_letters_c", &[b'x'; 32]] {
            assert_eq!(all.get(other), None);
        }
    }
}
