//! Finds the functions that are instances of the same generic code, by their demangled symbols.
//!
//! Rust has two manglings. The legacy one ends a path with a hash, and mostly leaves type
//! parameters open. v0, the default since Rust 1.97, has a hash after each crate, and spells out
//! every type argument.

/// The part of a symbol that similar functions share: the path without hashes and type arguments.
/// The method of a trait is named by the trait alone.
pub fn family(symbol: &str) -> String {
    without_types(&without_hashes(symbol))
}

fn without_hashes(symbol: &str) -> String {
    let is_hash = |text: &str| text.len() > 8 && text.bytes().all(|byte| byte.is_ascii_hexdigit());

    let path = match symbol.rsplit_once("::h") {
        Some((path, hash)) if is_hash(hash) => path,
        _ => symbol,
    };

    let mut pieces = path.split('[');
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece.split_once(']') {
            Some((hash, rest)) if is_hash(hash) => plain += rest,
            // A slice or an array.
            _ => plain.extend(["[", piece]),
        }
    }
    plain
}

fn without_types(path: &str) -> String {
    let mut family = String::new();
    let mut rest = path;

    while let Some((before, opened)) = rest.split_once('<') {
        let close = find_outside_brackets(opened, ">").unwrap_or(opened.len());
        let inner = &opened[..close];

        if let Some(implemented) = trait_in(inner) {
            family = without_types(implemented);
        } else if family.is_empty() && before.is_empty() {
            // `<Type>::method`
            family = without_types(inner);
        } else {
            family += before.trim_end_matches("::");
        }
        rest = opened.get(close + 1..).unwrap_or_default();
    }
    family + rest
}

/// The trait of `Type as Trait` or of `impl Trait for Type`.
fn trait_in(inner: &str) -> Option<&str> {
    match inner.strip_prefix("impl ") {
        Some(rest) => Some(&rest[..find_outside_brackets(rest, " for ")?]),
        None => Some(&inner[find_outside_brackets(inner, " as ")? + " as ".len()..]),
    }
}

/// The offset of the first `wanted` that is not between angle brackets.
fn find_outside_brackets(text: &str, wanted: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (offset, character) in text.char_indices() {
        let is_arrow = character == '>' && text[..offset].ends_with('-');
        if is_arrow {
            continue;
        }
        if depth == 0 && text[offset..].starts_with(wanted) {
            return Some(offset);
        }
        match character {
            '<' => depth += 1,
            '>' => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_manglings_give_the_same_family() {
        for (legacy, v0, expected) in [
            (
                "alloc::vec::Vec<T,A>::push::h0123456789abcdef",
                "<alloc[1a2b3c4d5e6f7a8b]::vec::Vec<[u8; 4]>>::push",
                "alloc::vec::Vec::push",
            ),
            (
                "core::ptr::drop_in_place<fn() -> u8>::h0123456789abcdef",
                "core[1a2b3c4d5e6f7a8b]::ptr::drop_in_place::<fn() -> u8>",
                "core::ptr::drop_in_place",
            ),
            (
                "<core::option::Option<T> as core::convert::From<T>>::from::h0123456789abcdef",
                "<core[1a2b3c4d5e6f7a8b]::option::Option<<u8 as core[1a2b3c4d5e6f7a8b]::ops::Add>\
                 ::Output> as core[1a2b3c4d5e6f7a8b]::convert::From<u8>>::from",
                "core::convert::From::from",
            ),
            (
                "app::_::<impl serde::Serialize for app::Step>::serialize::h0123456789abcdef",
                "<app[1a2b3c4d5e6f7a8b]::Step as serde[9a2b3c4d5e6f7a8b]::Serialize>\
                 ::serialize::<u8>",
                "serde::Serialize::serialize",
            ),
            ("app::handle::h0123456789abcdef", "app[1a2b3c4d5e6f7a8b]::handle", "app::handle"),
        ] {
            assert_eq!([family(legacy), family(v0)], [expected; 2]);
        }
    }
}
