//! The `<id PORT>` argument, which stands for a node's ID.
//!
//! Node IDs are random, so a line with a literal 40-digit ID is valid for one seed only.
//! `<id 7000>`, between spaces, is a single argument that stands for the ID of node 7000 when the
//! line is executed. [`Step::with_ids`] substitutes the IDs, for simulated and real clusters alike.
//! In quotes it is literal text: `GET "<id 7000>"`. In a call of redis-cli and in an answer to it,
//! it is replaced everywhere, like a shell variable: `--cluster-weight <id 7000>=2`.
//!
//! A saved run already has the IDs substituted, so it is parsed without this syntax
//! ([`Line::parse_recorded`]): in runs of the first release, `<id 7000>` was two arguments.

use std::borrow::Cow;
use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::{NodeId, TextError, Word, split_args, split_words};

use super::{CliCall, Port, Step};
use crate::World;
use crate::redis_cli::Filter;

/// The arguments of a command, and the node ports of the `<id PORT>` arguments by index.
pub type ArgsWithIds = (Vec<Bytes>, BTreeMap<usize, Port>);

/// The prefix of an `<id PORT>` argument.
const ID_PREFIX: &str = "<id";
/// The number of hexadecimal digits of a node ID.
const ID_LENGTH: usize = 40;

impl Step {
    /// Replaces each `<id PORT>` argument with the node's ID. Fails with the port of a node that
    /// has none.
    pub fn with_ids(&self, id_of: impl Fn(Port) -> Option<NodeId>) -> Result<Cow<'_, Step>, Port> {
        let replace = |text: &[u8]| replace_in(text, &id_of);
        let replace_text = |it: &str| Ok(String::from_utf8_lossy(&replace(it.as_bytes())?).into());
        let (client, args, ids) = match self {
            Step::Command { client, args, ids } if !ids.is_empty() => (client, args, ids),
            Step::RedisCli(call) => {
                let args = call.args.iter().map(|arg| replace(arg)).collect::<Result<_, _>>()?;
                let input = call.input.as_deref().map(replace_text).transpose()?;
                let mut call = CliCall { args, input, ..call.clone() };
                for filter in &mut call.filters {
                    if let Filter::Grep { pattern, .. } = filter {
                        *pattern = replace_text(pattern)?;
                    }
                }
                return Ok(Cow::Owned(Step::RedisCli(call)));
            }
            Step::Answer(line) => return Ok(Cow::Owned(Step::Answer(replace_text(line)?))),
            _ => return Ok(Cow::Borrowed(self)),
        };
        let mut args = args.clone();
        for (&index, &port) in ids.iter() {
            let id = id_of(port).ok_or(port)?;
            args[index] = id.to_string().into();
        }
        Ok(Cow::Owned(Step::command(client.clone(), args)))
    }

    /// The reverse of [`Step::with_ids`]: puts `<id PORT>` for each present ID of a node.
    #[doc(hidden)]
    pub fn with_id_args(&self, world: &World) -> Step {
        let ids = || world.servers().map(|(_, port, server)| (port, server.node.id()));
        let in_text = |text: &str| match text.len() < ID_LENGTH {
            true => text.to_owned(),
            false => ids().fold(text.to_owned(), |text, (port, id)| {
                text.replace(&id.to_string(), &format_id_arg(port))
            }),
        };

        let mut step = self.clone();
        match &mut step {
            Step::Command { args, ids: ports, .. } => {
                for (index, arg) in args.iter_mut().enumerate() {
                    let Some(named) = NodeId::parse(arg) else { continue };
                    if let Some((port, _)) = ids().find(|&(_, id)| id == named) {
                        ports.insert(index, port);
                        *arg = format_id_arg(port).into();
                    }
                }
            }
            Step::RedisCli(call) => {
                for arg in &mut call.args {
                    if let Ok(text) = std::str::from_utf8(arg) {
                        *arg = in_text(text).into();
                    }
                }
                call.input = call.input.as_deref().map(in_text);
            }
            Step::Answer(line) => *line = in_text(line),
            _ => {}
        }
        step
    }
}

/// Returns the ports of every `<id PORT>` in `text`.
pub(super) fn ports_in(text: &[u8]) -> Vec<Port> {
    let Ok(text) = std::str::from_utf8(text) else { return Vec::new() };
    let port = |rest: &str| Port::parse(rest.split_once('>')?.0);
    text.split("<id ").skip(1).filter_map(port).collect()
}

fn replace_in(text: &[u8], id_of: &impl Fn(Port) -> Option<NodeId>) -> Result<Bytes, Port> {
    ports_in(text).into_iter().try_fold(Bytes::copy_from_slice(text), |text, port| {
        let id = id_of(port).ok_or(port)?.to_string();
        Ok(String::from_utf8_lossy(&text).replace(&format_id_arg(port), &id).into())
    })
}

/// Returns whether an argument must be quoted so that it is not parsed as the start of `<id PORT>`.
pub(super) fn looks_like_id(arg: &[u8]) -> bool {
    arg.ends_with(ID_PREFIX.as_bytes())
}

/// Formats the `<id PORT>` argument for a port.
pub(super) fn format_id_arg(port: Port) -> String {
    format!("{ID_PREFIX} {port}>")
}

/// Splits a command line into arguments, recognising `<id PORT>`.
pub(super) fn split(text: &str) -> Result<ArgsWithIds, TextError> {
    if !text.contains(ID_PREFIX) {
        return Ok((split_args(text)?, BTreeMap::default()));
    }
    let words = split_words(text)?;
    let (mut args, mut ids) = (Vec::new(), BTreeMap::default());
    let mut rest = words.iter();
    while let Some(word) = rest.next() {
        if !looks_like_id(&word.bytes) || is_quoted(text, word) {
            args.push(word.bytes.clone());
            continue;
        }
        let next = rest.next();
        let port = next.and_then(|next| port_of(&next.bytes));
        let port = port.filter(|_| word.bytes == ID_PREFIX).ok_or_else(|| not_an_id(word, next))?;
        ids.insert(args.len(), port);
        args.push(format_id_arg(port).into());
    }
    Ok((args, ids))
}

fn port_of(word: &[u8]) -> Option<Port> {
    Port::parse(std::str::from_utf8(word).ok()?.strip_suffix('>')?)
}

pub(super) fn is_quoted(text: &str, word: &Word) -> bool {
    text.chars().skip(word.column - 1).take(word.length).any(|c| c == '"' || c == '\'')
}

fn not_an_id(word: &Word, next: Option<&Word>) -> TextError {
    let end = next.map_or(word.column + word.length, |next| next.column + next.length);
    let help = "write `<id 7000>` between spaces for the id of 7000, and put plain text in quotes";
    TextError::new(word.column, end - word.column, "this is not the id of a node", help)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::step::Line;

    fn args(line: &str) -> Vec<Bytes> {
        let id_of = |port: Port| match port.number() {
            7000 => NodeId::parse("a".repeat(40).as_bytes()),
            _ => None,
        };
        let step = Step::parse(line).unwrap();
        match step.with_ids(id_of).unwrap().into_owned() {
            Step::Command { args, ids, .. } if ids.is_empty() => args,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn the_id_of_a_node_is_an_argument() {
        let id = "a".repeat(40);
        assert_eq!(args("7001> CLUSTER REPLICATE <id 7000>"), ["CLUSTER", "REPLICATE", &id]);
        assert_eq!(args("> ECHO <id  7000> x"), ["ECHO", &id, "x"]);
        assert_eq!(args("> GET \"<id 7000>\""), ["GET", "<id 7000>"]);
        assert_eq!(args("> GET '<id 7000>'"), ["GET", "<id 7000>"]);
        assert_eq!(args("> GET \"<id\" 7000>"), ["GET", "<id", "7000>"]);
        assert_eq!(Step::parse("> GET <id 7009>").unwrap().with_ids(|_| None), {
            Err(Port::new(7009).unwrap())
        });
    }

    #[test]
    fn what_only_looks_like_an_id_is_a_mistake() {
        for line in ["> GET <id", "> GET <id x>", "> GET a<id 7000>", "> GET <id 7000>b"] {
            let error = Step::parse(line).unwrap_err();
            assert!(error.help.contains("`<id 7000>` between spaces"), "{line}: {error}");
            assert_eq!(error.column, 7, "{line}");
        }
    }

    #[test]
    fn a_recorded_line_has_no_ids_to_be_filled_in() {
        let old = "7000> CLUSTER FORGET <id 7001>";
        let Ok(Line::Step(step)) = Line::parse_recorded(old) else { panic!("it is a step") };
        assert_eq!(step.recorded(), old);
        assert_eq!(step.to_string(), "7000> CLUSTER FORGET \"<id\" 7001>");
        assert_eq!(Line::parse(&step.to_string()), Ok(Line::Step(step.clone())));
        assert_eq!(Line::parse_recorded(&step.to_string()), Ok(Line::Step(step)));
    }
}
