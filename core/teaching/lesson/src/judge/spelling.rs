//! Compares a command with the one that a requirement names, as Redis would read them.
//!
//! Redis ignores the case and the order of options, and many commands take their keys in any order.

use bytes::Bytes;
use hashslot_node::spec_of;
use hashslot_store::Spec;

use crate::format::begins_with;

/// The commands whose arguments are keys, and whose effect does not depend on their order.
const UNORDERED_KEYS: [&str; 8] =
    ["del", "exists", "mget", "sinter", "sunion", "touch", "unlink", "watch"];

/// Whether `args` is the command `words`, perhaps with further arguments.
pub(super) fn spells(args: &[Bytes], words: &[String]) -> bool {
    begins_with(args, words) || has_options_of(args, words) || key_positions(args, words).is_some()
}

/// The position of each key of `words` among the keys of `args`, if only their order differs.
pub(super) fn key_positions(args: &[Bytes], words: &[String]) -> Option<Vec<usize>> {
    spec_of(args).filter(|spec| UNORDERED_KEYS.contains(&spec.name))?;
    if args.len() != words.len() || !begins_with(args, &words[..1]) {
        return None;
    }

    let position = |word: &String| args[1..].iter().position(|key| key == word.as_bytes());
    words[1..].iter().map(position).collect()
}

/// Whether `args` has the positional arguments of `words`, and each of its options.
fn has_options_of(args: &[Bytes], words: &[String]) -> bool {
    let Some(spec) = spec_of(args) else { return false };
    let typed = groups_of(spec, args.iter().map(|arg| &arg[..]));
    let wanted = groups_of(spec, words.iter().map(String::as_bytes));

    match wanted.len() {
        1 => typed[0].starts_with(&wanted[0]),
        _ => {
            let is_typed = |option: &Group| typed[1..].iter().any(|it| it.starts_with(option));
            typed[0] == wanted[0] && wanted[1..].iter().all(is_typed)
        }
    }
}

/// The command's name with its positional arguments, or an option with its values.
type Group = Vec<Vec<u8>>;

/// Splits a command before each option. The words whose case Redis ignores are put in capitals.
fn groups_of<'a>(spec: &Spec, args: impl Iterator<Item = &'a [u8]>) -> Vec<Group> {
    let names = spec.name.split('|').count();
    let is_option = |word: &[u8]| {
        let mut tokens = spec.usage.split(|sign: char| " []|<>".contains(sign));
        !word.is_empty() && tokens.any(|token| token.as_bytes() == word)
    };

    let mut groups = vec![Group::new()];
    for (index, arg) in args.enumerate() {
        let capitals = arg.to_ascii_uppercase();
        let is_setting = spec.name.starts_with("config|") && index % 2 == 0;
        let starts_option = index >= names && is_option(&capitals);
        if starts_option {
            groups.push(Group::new());
        }

        let ignores_case = index < names || is_setting || starts_option || spec.name == "info";
        let last = groups.len() - 1;
        groups[last].push(if ignores_case { capitals } else { arg.to_vec() });
    }
    groups
}
