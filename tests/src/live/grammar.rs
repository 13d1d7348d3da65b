//! Generates random commands for the nodes of a cluster: all known commands, mostly valid.
//!
//! A command's usage string is its grammar, as for the data commands. Argument values depend on the
//! target node: most keys are its own, some are in a migrating slot, and a few belong to another
//! node. A command may be corrupted with an extra, a missing or an odd argument.

use bytes::Bytes;
use hashslot_core::base::Dice;
use hashslot_core::node::specs;
use hashslot_core::store::{Group, Spec};

use crate::real::usage::{Part, parts_of};

/// Hash tags of the slots that each node serves or imports, by node index.
pub type Tags = Vec<Vec<String>>;

/// A command and its usage.
struct Command {
    /// The command-table name, such as `cluster|nodes`.
    name: &'static str,
    usage: &'static str,
    parts: Vec<Part>,
}

/// A generator of random cluster commands.
pub struct Grammar {
    commands: Vec<Command>,
    tags: Tags,
    ids: Vec<String>,
    /// Handwritten commands that the usage grammar cannot produce, each with its node index.
    recipes: Vec<(usize, Vec<Bytes>)>,
}

/// Commands that would close a connection, block, change the topology or show host details. They
/// are generated only with invalid arguments, or from recipes.
pub const ONLY_WRONG: &[&str] = &[
    "cluster|meet",
    "cluster|forget",
    "cluster|reset",
    "cluster|failover",
    "cluster|replicate",
    "cluster|addslots",
    "cluster|addslotsrange",
    "cluster|delslots",
    "cluster|delslotsrange",
    "cluster|flushslots",
    "cluster|set-config-epoch",
    "cluster|bumpepoch",
    "cluster|setslot",
    "client|kill",
    "client|pause",
    "client|reply",
    "client|unblock",
    "client|no-evict",
    "client|tracking",
    "function|restore",
    "config|set",
    "config|rewrite",
    "config|resetstat",
    "debug",
    "hello",
    "wait",
    "migrate",
    "pfselftest",
    "shutdown",
    "restore",
    "restore-asking",
];

/// Commands that are never generated: they cause unsolicited replies, close the connection, or
/// start a child process.
pub const LEFT_OUT: &[&str] = &[
    "subscribe",
    "psubscribe",
    "ssubscribe",
    "unsubscribe",
    "punsubscribe",
    "sunsubscribe",
    "monitor",
    "quit",
    "reset",
    "psync",
    "sync",
    "replconf",
    "failover",
    "bgsave",
    "bgrewriteaof",
    "save",
    "shutdown",
];

/// Command groups that are skipped because their replies do not depend on other nodes. The
/// single-server tests compare them.
const COMPARED_ALONE: &[Group] = &[
    Group::List,
    Group::Set,
    Group::SortedSet,
    Group::Hash,
    Group::Stream,
    Group::Bitmap,
    Group::HyperLogLog,
    Group::Geo,
];
/// Individual commands that are skipped because the single-server tests compare them.
const ALSO_COMPARED_ALONE: &[&str] = &[
    "sort",
    "sort_ro",
    "eval",
    "eval_ro",
    "evalsha",
    "evalsha_ro",
    "fcall",
    "fcall_ro",
    "script|debug",
    "script|exists",
    "script|flush",
    "script|help",
    "script|kill",
    "script|load",
    "acl|deluser",
    "acl|dryrun",
    "acl|genpass",
    "acl|getuser",
    "acl|list",
    "acl|load",
    "acl|log",
    "acl|save",
    "acl|setuser",
    "acl|users",
    "latency|histogram",
    "lolwut",
    "memory|doctor",
    "memory|malloc-stats",
    "memory|purge",
    "memory|stats",
    "module|load",
    "module|loadex",
    "module|unload",
];

fn is_tried(spec: &Spec) -> bool {
    !LEFT_OUT.contains(&spec.name)
        && !COMPARED_ALONE.contains(&spec.group)
        && !ALSO_COMPARED_ALONE.contains(&spec.name)
}

const VALUES: &[&str] = &[
    "",
    "0",
    "1",
    "-1",
    "10",
    "9223372036854775807",
    "text",
    "1.5",
    "010",
    " 1",
    "\"quoted\"",
    "ß",
    "a value that is longer than the forty-four bytes of a short string",
];
const NUMBERS: &[&str] = &["0", "1", "2", "7", "-1", "100", "-7"];
const ODD: &[&str] =
    &["", "x", "-1", "9223372036854775808", "NX", "a'b", "two\r\nlines", "x\0y", "ß", "+5", "05"];
const FAR: &[&str] = &["9999999999", "9999999998", "9999999997"];
const FAR_MS: &[&str] = &["9999999999000", "9999999998500", "9999999998499"];
const PATTERNS: &[&str] = &["*", "{*}1", "nope", "?", "{[a-m]*", "*2", ""];
const CHANNELS: &[&str] = &["news", "a", "{x}", "ß"];

impl Grammar {
    pub fn new(tags: Tags, ids: Vec<String>, recipes: Vec<(usize, Vec<Bytes>)>) -> Grammar {
        let commands = specs().filter(|spec| is_tried(spec)).map(|spec| Command {
            name: spec.name,
            usage: spec.usage,
            parts: parts_of(spec.usage),
        });
        Grammar { commands: commands.collect(), tags, ids, recipes }
    }

    /// The names of all commands that can be generated.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + '_ {
        self.commands.iter().map(|command| command.name)
    }

    /// Generates a random command for the node with this index.
    pub fn call(&self, node: usize, dice: &mut Dice) -> Vec<Bytes> {
        let command = &self.commands[dice.below(self.commands.len() as u64) as usize];
        self.call_of(command, node, dice)
    }

    /// Picks a handwritten command, with the index of its node.
    pub fn recipe(&self, dice: &mut Dice) -> (usize, Vec<Bytes>) {
        pick(&self.recipes, dice).clone()
    }

    /// Generates the command `name` with random arguments.
    pub fn call_named(&self, name: &str, node: usize, dice: &mut Dice) -> Vec<Bytes> {
        let command = self.commands.iter().find(|command| command.name == name);
        self.call_of(command.expect("it is a command that is tried"), node, dice)
    }

    fn call_of(&self, command: &Command, node: usize, dice: &mut Dice) -> Vec<Bytes> {
        let mut call: Vec<Bytes> =
            command.name.split('|').map(|word| any_case(word, dice)).collect();
        let tag = self.tag(node, dice);
        for part in &command.parts {
            let words = part.words(dice, &mut Vec::new());
            call.extend(words.into_iter().map(|word| self.argument(word, &tag, dice)));
        }
        let only_wrong = ONLY_WRONG.contains(&command.name);
        if only_wrong || dice.below(12) == 0 {
            spoil(&mut call, command, only_wrong, dice);
        }
        call
    }

    /// Picks a hash tag, usually one of this node's.
    fn tag(&self, node: usize, dice: &mut Dice) -> String {
        let node = match dice.below(30) {
            0 => dice.below(self.tags.len() as u64) as usize,
            _ => node,
        };
        pick(&self.tags[node], dice).clone()
    }

    fn argument(&self, word: &str, tag: &str, dice: &mut Dice) -> Bytes {
        let is_fixed = word.bytes().all(|byte| !byte.is_ascii_lowercase());
        let text = match word {
            _ if is_fixed => return any_case(&word.to_ascii_lowercase(), dice),
            "key" | "newkey" | "source" | "destination" | "key1" | "key2" => self.key(tag, dice),
            "node-id" | "id" => pick(&self.ids, dice).clone(),
            "slot" => self.slot(tag, dice),
            "seconds" => (1_000 + dice.below(1_000_000)).to_string(),
            "milliseconds" => (1_000_000 + dice.below(1_000_000_000)).to_string(),
            "unix-time-seconds" => (*pick(FAR, dice)).to_owned(),
            "unix-time-milliseconds" => (*pick(FAR_MS, dice)).to_owned(),
            "pattern" => (*pick(PATTERNS, dice)).to_owned(),
            "channel" | "shardchannel" => (*pick(CHANNELS, dice)).to_owned(),
            "cursor" | "index" | "protover" => "0".to_owned(),
            "value" | "message" => (*pick(VALUES, dice)).to_owned(),
            _ => (*pick(NUMBERS, dice)).to_owned(),
        };
        Bytes::from(text)
    }

    fn key(&self, tag: &str, dice: &mut Dice) -> String {
        match dice.below(50) {
            0 => {
                let tags: &Vec<String> = pick(&self.tags, dice);
                format!("{{{}}}1", pick(tags, dice))
            }
            _ => format!("{{{tag}}}{}", dice.below(4)),
        }
    }

    fn slot(&self, tag: &str, dice: &mut Dice) -> String {
        match dice.below(4) {
            0 => dice.below(16_384).to_string(),
            _ => hashslot_core::base::slot_of_key(tag.as_bytes()).to_string(),
        }
    }
}

fn pick<'a, T>(items: &'a [T], dice: &mut Dice) -> &'a T {
    &items[dice.below(items.len() as u64) as usize]
}

fn any_case(word: &str, dice: &mut Dice) -> Bytes {
    match dice.below(4) {
        0 => word.to_ascii_uppercase().into(),
        _ => Bytes::copy_from_slice(word.as_bytes()),
    }
}

/// Corrupts a command's arguments, which usually makes it invalid. With `surely` it uses an invalid
/// argument count.
fn spoil(call: &mut Vec<Bytes>, command: &Command, surely: bool, dice: &mut Dice) {
    let odd = |dice: &mut Dice| Bytes::from_static(pick(ODD, dice).as_bytes());
    if surely {
        // A command that needs no arguments would be valid now, so add an odd one.
        call.truncate(command.name.matches('|').count() + 1);
        let needs_none = command.usage.is_empty() || command.usage.starts_with('[');
        if needs_none || dice.below(2) == 0 {
            call.push(odd(dice));
        }
        return;
    }
    let position = dice.below(call.len() as u64) as usize;
    match dice.below(4) {
        0 if call.len() > 1 => drop(call.pop()),
        1 if position > 0 => call[position] = odd(dice),
        2 => {
            *call = vec![Bytes::from_static(b"nope")];
            call.extend((0..dice.below(4)).map(|_| odd(dice)));
        }
        _ => call.push(odd(dice)),
    }
}
