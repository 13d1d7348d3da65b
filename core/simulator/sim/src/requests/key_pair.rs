//! Examples of requests with keys of several slots.

use bytes::Bytes;
use hashslot_base::slot_of_key;
use hashslot_store::Spec;

use super::KeyName;

const EXAMPLES_MAX: usize = 16;
/// Keeps room for other commands when the keys of one follow no pattern.
const EXAMPLES_PER_COMMAND_MAX: usize = 4;

/// Two keys of one request that are in different slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyPair {
    /// The command's name in lower case; `exec` for a transaction.
    pub command: &'static str,
    /// The first key, and the first one in another slot.
    pub keys: [KeyName; 2],
}

impl KeyPair {
    pub(super) fn in_command(spec: &Spec, args: &[Bytes]) -> Option<KeyPair> {
        let first = KeyName::new(spec.keys_of(args).next()?);
        Some(KeyPair { command: spec.name, ..KeyPair::in_transaction(first, spec, args)? })
    }

    /// Pairs the `first` key of a transaction with a key of a later command.
    pub(super) fn in_transaction(first: KeyName, spec: &Spec, args: &[Bytes]) -> Option<KeyPair> {
        let other = spec.keys_of(args).find(|key| slot_of_key(key) != first.slot())?;
        Some(KeyPair { command: "exec", keys: [first, KeyName::new(other)] })
    }

    /// Whether the request runs a script or a function.
    pub fn is_script(&self) -> bool {
        self.command.starts_with("eval") || self.command.starts_with("fcall")
    }

    /// Adds the pair, unless there is no room or one of the `examples` differs only in its ids.
    pub(super) fn add_to(self, examples: &mut Vec<KeyPair>) {
        let mut related = examples
            .iter()
            .filter(|known| known.command == self.command || known.is_script() && self.is_script());
        let has_room =
            examples.len() < EXAMPLES_MAX && related.clone().count() < EXAMPLES_PER_COMMAND_MAX;
        let is_alike = |known: &KeyPair| {
            known.keys.iter().zip(&self.keys).all(|(one, other)| one.words().eq(other.words()))
        };

        if has_room && !related.any(is_alike) {
            examples.push(self);
        }
    }
}
