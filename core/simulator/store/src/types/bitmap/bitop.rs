//! BITOP: bitwise operations across strings.
//!
//! The rule (Redis 7.0, `bitops.c: bitopCommand`): a string that is shorter than the longest one,
//! or missing, is padded with zeros. The result overwrites the destination; an empty result deletes
//! it.

use bytes::Bytes;

use super::BITMAP;
use super::words::merge;
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_GROW;
use crate::{DataCommand, EventClasses, Flags, KeyRule, KeySpec, KeyUse, Reply, Spec, Value};

pub(crate) const COMMANDS: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "bitop",
        arity: -4,
        flags: WRITE_GROW.with(Flags::READS_OTHERS),
        keys: KeySpec::new(2, -1, 1),
        usage: "<AND|OR|XOR|NOT> destination key [key ...]",
        summary: "Store the result of a bitwise operation on strings",
        since: "2.6.0",
        rules: &[KeyRule::at(2, KeyUse::REPLACES), KeyRule::rest(3, KeyUse::READS)],
        ..BITMAP
    },
    run: bitop,
}];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Operation {
    And,
    Or,
    Xor,
    Not,
}

impl Operation {
    fn parse(word: &[u8]) -> Result<Operation, Reply> {
        match word.to_ascii_uppercase().as_slice() {
            b"AND" => Ok(Operation::And),
            b"OR" => Ok(Operation::Or),
            b"XOR" => Ok(Operation::Xor),
            b"NOT" => Ok(Operation::Not),
            _ => Err(Reply::syntax_error()),
        }
    }

    /// Applies the operation to `texts`, which must not be empty.
    fn apply(self, texts: &[Bytes]) -> Vec<u8> {
        let mut result = texts[0].to_vec();
        result.resize(texts.iter().map(Bytes::len).max().unwrap_or(0), 0);
        for text in &texts[1..] {
            match self {
                Operation::And => {
                    merge(&mut result, text, |one, other| one & other);
                    result[text.len()..].fill(0);
                }
                Operation::Or => merge(&mut result, text, |one, other| one | other),
                Operation::Xor | Operation::Not => {
                    merge(&mut result, text, |one, other| one ^ other)
                }
            }
        }
        if self == Operation::Not {
            merge(&mut result, &texts[0], |_, other| !other);
        }
        result
    }
}

fn bitop(call: &mut Call) -> CommandResult {
    let operation = Operation::parse(&call.args[1])?;
    let (destination, keys) = (&call.args[2], &call.args[3..]);
    if operation == Operation::Not && keys.len() > 1 {
        let error = "ERR BITOP NOT must be called with a single source key.";
        return Err(Reply::error(error));
    }
    let texts = keys.iter().map(|key| Ok(call.get_string(key)?.cloned().unwrap_or_default()));
    let result = operation.apply(&texts.collect::<Result<Vec<_>, Reply>>()?);
    let reply = Reply::Integer(result.len() as i64);
    if !result.is_empty() {
        call.store(destination, Value::Raw(result.into()));
        call.notify(EventClasses::STRING, "set", destination);
    } else if call.remove(destination).is_some() {
        call.notify(EventClasses::GENERIC, "del", destination);
    } else {
        return Ok(reply.into());
    }
    Ok(call.changed(reply, vec![destination.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn a_short_string_goes_on_with_zeros() {
        Server::master().replies(&[
            ("MSET a \"\\x0f\\xf0\\xff\" b \"\\xff\\x33\" s v", "OK"),
            ("BITOP AND d a b", "(integer) 3"),
            ("GET d", "\"\\x0f0\\x00\""),
            ("BITOP and d b a", "(integer) 3"),
            ("GET d", "\"\\x0f0\\x00\""),
            ("BITOP OR d b a nope", "(integer) 3"),
            ("GET d", "\"\\xff\\xf3\\xff\""),
            ("BITOP XOR d a b", "(integer) 3"),
            ("GET d", "\"\\xf0\\xc3\\xff\""),
            ("BITOP NOT a a", "(integer) 3"),
            ("GET a", "\"\\xf0\\x0f\\x00\""),
            ("BITOP NOT d a b", "(error) ERR BITOP NOT must be called with a single source key."),
            ("BITOP nand d a", "(error) ERR syntax error"),
        ]);
    }

    #[test]
    fn nothing_is_not_stored() {
        let mut server = Server::master();
        server.run("set a x");
        server.emits(&[
            ("bitop not d a", "new d | set d"),
            ("bitop or d nope", "del d"),
            ("bitop or d nope", ""),
        ]);
        server.propagates(&[
            ("bitop or d nope", ""),
            ("bitop or d a", "bitop or d a"),
            ("bitop or d nope", "bitop or d nope"),
        ]);
    }
}
