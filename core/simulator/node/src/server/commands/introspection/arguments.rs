//! Parses a command's usage string into the argument tree of COMMAND DOCS.
//!
//! A usage string is a sequence of words: an uppercase word is a literal token, any other stands
//! for a value. `[...]` is optional, `|` separates alternatives, and `[key ...]` after `key` marks
//! a repeatable argument.

use hashslot_store::Spec;

/// A node of the argument tree: one argument, a block, or a set of alternatives.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Argument {
    pub name: String,
    pub kind: ArgType,
    /// The literal token that precedes the value, or that is the whole argument.
    pub token: Option<String>,
    /// The index of the key spec, if the argument is a key.
    pub key_spec: Option<usize>,
    pub parts: Vec<Argument>,
    optional: Flag,
    multiple: Flag,
}

/// Whether an argument flag (`optional` or `multiple`) is set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Flag {
    #[default]
    No,
    Yes,
}

/// The argument type reported by COMMAND DOCS.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ArgType {
    #[default]
    Text,
    Integer,
    Double,
    Key,
    Pattern,
    UnixTime,
    Token,
    OneOf,
    Block,
}

impl ArgType {
    pub(super) const fn name(self) -> &'static str {
        match self {
            ArgType::Text => "string",
            ArgType::Integer => "integer",
            ArgType::Double => "double",
            ArgType::Key => "key",
            ArgType::Pattern => "pattern",
            ArgType::UnixTime => "unix-time",
            ArgType::Token => "pure-token",
            ArgType::OneOf => "oneof",
            ArgType::Block => "block",
        }
    }

    /// Infers the type of a value from its name in the usage string.
    fn of_word(word: &str) -> ArgType {
        match word {
            "key" | "newkey" | "source" | "destination" | "key1" | "key2" => ArgType::Key,
            "pattern" => ArgType::Pattern,
            "unix-time-seconds" | "unix-time-milliseconds" => ArgType::UnixTime,
            "seconds" | "milliseconds" | "ttl" | "frequency" | "cursor" | "count" | "timeout"
            | "numreplicas" | "increment" | "decrement" | "offset" | "start" | "end" | "port"
            | "destination-db" | "index" | "index1" | "index2" | "db" | "slot" | "start-slot"
            | "end-slot" | "config-epoch" | "protover" | "client-id" | "cluster-bus-port"
            | "len" | "ms" => ArgType::Integer,
            "float" => ArgType::Double,
            _ => ArgType::Text,
        }
    }
}

/// The context of a usage fragment. Inside brackets, `|` needs no surrounding spaces.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Nesting {
    Outside,
    InBrackets,
}

impl Argument {
    /// Parses all arguments of a command from its usage string.
    pub(super) fn parse_all(spec: &Spec) -> Vec<Argument> {
        let mut arguments = parse(spec.usage, Nesting::Outside);
        let mut keys_seen = 0;
        assign_key_specs(&mut arguments, spec.uses.len(), &mut keys_seen);
        arguments
    }

    pub(super) fn flags(&self) -> impl Iterator<Item = &'static str> {
        let rows = [(self.optional, "optional"), (self.multiple, "multiple")];
        rows.into_iter().filter(|&(holds, _)| holds == Flag::Yes).map(|(_, name)| name)
    }

    fn value(word: &str) -> Argument {
        Argument { name: word.to_owned(), kind: ArgType::of_word(word), ..Argument::default() }
    }

    fn token(word: &str) -> Argument {
        let (name, token) = (word.to_ascii_lowercase(), Some(word.to_owned()));
        Argument { name, kind: ArgType::Token, token, ..Argument::default() }
    }

    /// Combines `parts` into one argument of type `kind`, joining their names.
    fn group(kind: ArgType, parts: Vec<Argument>) -> Argument {
        let names: Vec<&str> = parts.iter().map(|part| &*part.name).collect();
        Argument { name: names.join("_"), kind, parts, ..Argument::default() }
    }

    /// Combines a sequence into a block. A single argument is returned as is; `None` if there is
    /// none.
    fn block(mut parts: Vec<Argument>) -> Option<Argument> {
        if parts.len() < 2 { parts.pop() } else { Some(Argument::group(ArgType::Block, parts)) }
    }
}

/// Assigns key spec indices to the key arguments: one spec for all keys, or one each.
fn assign_key_specs(arguments: &mut [Argument], specs: usize, seen: &mut usize) {
    for argument in arguments {
        if argument.kind == ArgType::Key && specs > 0 {
            argument.key_spec = Some((*seen).min(specs - 1));
            *seen += 1;
        }
        assign_key_specs(&mut argument.parts, specs, seen);
    }
}

fn parse(text: &str, nesting: Nesting) -> Vec<Argument> {
    let alternatives = alternatives(text, nesting);
    if alternatives.len() < 2 {
        return parse_sequence(text, nesting);
    }
    let one_each =
        alternatives.into_iter().filter_map(|one| Argument::block(parse_sequence(one, nesting)));
    vec![Argument::group(ArgType::OneOf, one_each.collect())]
}

/// Splits `text` at the `|` separators outside brackets.
fn alternatives(text: &str, nesting: Nesting) -> Vec<&str> {
    let is_bar = |at: usize| nesting == Nesting::InBrackets || text[..at].ends_with(' ');
    split(text, |at, byte| byte == b'|' && is_bar(at))
}

/// Splits `text` into words and bracketed groups.
fn items(text: &str) -> Vec<&str> {
    let mut items = split(text, |_, byte| byte == b' ');
    items.retain(|item| !item.is_empty());
    items
}

/// Splits `text` at the bytes outside brackets for which `parts(index, byte)` is true.
fn split(text: &str, parts: impl Fn(usize, u8) -> bool) -> Vec<&str> {
    let (mut depth, mut begin, mut found) = (0, 0, Vec::new());
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            b'[' | b'<' => depth += 1,
            b']' | b'>' => depth -= 1,
            _ if depth == 0 && parts(at, byte) => {
                found.push(text[begin..at].trim());
                begin = at + 1;
            }
            _ => {}
        }
    }
    found.push(text[begin..].trim());
    found
}

fn is_token(item: &str) -> bool {
    let upper = |byte: u8| byte.is_ascii_uppercase();
    item.bytes().any(upper) && !item.bytes().any(|byte| byte.is_ascii_lowercase() || byte == b'[')
}

/// Parses a sequence of arguments without top-level alternatives.
fn parse_sequence(text: &str, nesting: Nesting) -> Vec<Argument> {
    let items = items(text);
    if nesting == Nesting::InBrackets
        && let [token, values @ ..] = &items[..]
        && is_token(token)
        && values.len() > 1
        && values.iter().all(|value| !is_token(value) && !value.starts_with('['))
    {
        let block = Argument::block(parse_sequence(&values.join(" "), Nesting::Outside));
        return block.map(|block| with_token(block, token)).into_iter().collect();
    }
    let (mut found, mut token): (Vec<Argument>, Option<&str>) = (Vec::new(), None);
    for item in items {
        if let Some(group) = item.strip_prefix('[').and_then(|group| group.strip_suffix(']')) {
            found.extend(token.take().map(Argument::token));
            add_group(&mut found, group);
        } else if is_token(item) && !item.contains('|') {
            found.extend(token.replace(item).map(Argument::token));
        } else if item != "..." {
            let one = parse_word(item);
            let token = token.take().map(str::to_owned);
            found.push(Argument { token: token.or(one.token), ..one });
        }
    }
    found.extend(token.map(Argument::token));
    found
}

fn with_token(argument: Argument, token: &str) -> Argument {
    Argument { token: Some(token.to_owned()), ..argument }
}

/// Parses a single word, or alternatives such as `<ON|OFF>`.
fn parse_word(item: &str) -> Argument {
    let item = item.strip_prefix('<').and_then(|item| item.strip_suffix('>')).unwrap_or(item);
    let one =
        |word: &str| if is_token(word) { Argument::token(word) } else { Argument::value(word) };
    let words: Vec<&str> = item.split('|').filter(|word| !word.is_empty()).collect();
    match words[..] {
        [word] => one(word),
        _ => Argument::group(ArgType::OneOf, words.into_iter().map(one).collect()),
    }
}

/// Parses a bracketed group, which either marks the preceding arguments as repeatable or is an
/// optional argument.
fn add_group(found: &mut Vec<Argument>, group: &str) {
    let repeated = group.strip_suffix(" ...");
    let words = parse(repeated.unwrap_or(group), Nesting::InBrackets);
    let multiple = if repeated.is_some() { Flag::Yes } else { Flag::No };
    let before = found.len().checked_sub(words.len()).filter(|_| repeated.is_some());
    if let Some(begin) = before
        && found[begin..] == words[..]
    {
        let parts = found.split_off(begin);
        let several = Argument::block(parts).map(|block| Argument { multiple, ..block });
        found.extend(several);
        return;
    }
    let one = Argument::block(words);
    let group = one.map(|one| Argument {
        optional: Flag::Yes,
        multiple: if one.multiple == Flag::Yes { Flag::Yes } else { multiple },
        ..one
    });
    found.extend(group);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Formats an argument and its children on one line.
    fn describe(argument: &Argument) -> String {
        let mut text = argument.name.clone();
        text += ":";
        text += argument.kind.name();
        text.extend(argument.token.iter().map(|token| format!("={token}")));
        text.extend(argument.flags().map(|flag| format!(" {flag}")));
        if !argument.parts.is_empty() {
            let parts: Vec<String> = argument.parts.iter().map(describe).collect();
            text += &format!("({})", parts.join(", "));
        }
        text
    }

    #[test]
    fn arguments_are_read_off_the_usage() {
        for (usage, expected) in [
            ("key", "key:key"),
            ("key [key ...]", "key:key multiple"),
            ("key value [key value ...]", "key_value:block multiple(key:key, value:string)"),
            ("[channel [channel ...]]", "channel:string optional multiple"),
            ("[message]", "message:string optional"),
            ("[NX|XX]", "nx_xx:oneof optional(nx:pure-token=NX, xx:pure-token=XX)"),
            ("[GET]", "get:pure-token=GET optional"),
            (
                "key [EX seconds|PERSIST]",
                "key:key, seconds_persist:oneof optional(seconds:integer=EX, \
                 persist:pure-token=PERSIST)",
            ),
            ("<ON|OFF>", "on_off:oneof(on:pure-token=ON, off:pure-token=OFF)"),
            (
                "[AUTH username password]",
                "username_password:block=AUTH optional(username:string, password:string)",
            ),
            ("host key| timeout", "host:string, key:key, timeout:integer"),
            ("slot IMPORTING node-id", "slot:integer, node-id:string=IMPORTING"),
        ] {
            let arguments: Vec<String> =
                parse(usage, Nesting::Outside).iter().map(describe).collect();
            assert_eq!(arguments.join(", "), expected, "{usage}");
        }
    }

    #[test]
    fn every_usage_is_read() {
        for spec in crate::server::commands::introspection::all_specs(
            &crate::cluster::test_support::new_node(7000, None).0,
        ) {
            let arguments = Argument::parse_all(spec);
            assert_eq!(arguments.is_empty(), spec.usage.is_empty(), "{}", spec.name);
        }
    }
}
