//! The access flags of each key of a command, for ACL checks and COMMAND GETKEYSANDFLAGS.
//!
//! The rule (Redis 7.0, `db.c: getKeysFromCommandWithSpecs, setGetKeys, bitfieldGetKeys,
//! sortGetKeys`): the flags come from the command's key specs, but for some commands they depend on
//! the options. SET reads its key with GET, BITFIELD is read-only if all its operations are GET,
//! and SORT overwrites the key after STORE.

use bytes::Bytes;
use hashslot_store::{KeyRule, KeyUse, Spec};

/// Returns the argument index and access flags of each key of a command.
pub(in crate::server) fn keys_with_flags(
    spec: &Spec,
    args: &[Bytes],
) -> Vec<(usize, &'static [&'static str])> {
    if is_keyless(spec) {
        return Vec::new();
    }
    let keys = spec.key_positions(args).enumerate();
    keys.map(|(place, position)| (position, use_of(spec, args, place, position).flags)).collect()
}

pub(super) fn is_keyless(spec: &Spec) -> bool {
    spec.uses.is_empty() && spec.rules.is_empty() || spec.uses == [KeyUse::NO_KEY]
}

fn use_of(spec: &Spec, args: &[Bytes], place: usize, position: usize) -> KeyUse {
    let has_it = |rule: &&KeyRule| rule.positions(args).contains(&position);
    match (spec.name, spec.uses, spec.rules) {
        ("set", ..) if spec.gives_old(args) => KeyUse::CHANGES,
        ("set", ..) => KeyUse::REPLACES,
        ("bitfield", ..) if only_gets(&args[2..]) => KeyUse::READS,
        ("bitfield", ..) => KeyUse::CHANGES,
        ("sort", ..) if place > 0 => KeyUse::REPLACES,
        (_, [], [first, ..]) if spec.finds.is_some() => first.does,
        (_, [], rules) => rules.iter().find(has_it).unwrap_or(&rules[0]).does,
        (_, uses, _) => *uses.get(place).unwrap_or(&uses[0]),
    }
}

/// Whether these BITFIELD operations are all read-only.
fn only_gets(mut steps: &[Bytes]) -> bool {
    while let [step, rest @ ..] = steps {
        let values = match step.to_ascii_lowercase().as_slice() {
            b"get" => 2,
            b"overflow" => 1,
            _ => return false,
        };
        let Some(rest) = rest.get(values..) else { return false };
        steps = rest;
    }
    true
}
