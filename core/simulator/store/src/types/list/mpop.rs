//! LMPOP, BLMPOP, BLPOP and BRPOP: popping from the first non-empty of several lists.
//!
//! The rule (Redis 7.0, `t_list.c: lmpopGenericCommand, mpopGenericCommand,
//! blockingPopGenericCommand`): keys are tried in order up to the first that exists; one that is
//! not a list is an error. The reply starts with the key; BLPOP and BRPOP return one element, the
//! others an array. They are propagated as LPOP or RPOP, for the multi-element commands with the
//! number actually popped.

use bytes::Bytes;

use super::push_pop::pop_elements;
use super::{End, LIST, List};
use crate::blocking::{Unit, parse_deadline_ms};
use crate::execute::{Call, CommandResult};
use crate::number::count_argument;
use crate::{DataCommand, Flags, KeyRule, KeySpec, KeyUse, Outcome, Reply, Spec};

const BLOCKING_WRITE: Flags = Flags::WRITE.with(Flags::BLOCKING);

const BLOCKING_POP: Spec = Spec {
    arity: -3,
    flags: BLOCKING_WRITE.with(Flags::NOSCRIPT),
    keys: KeySpec::new(1, -2, 1),
    usage: "key [key ...] timeout",
    since: "2.0.0",
    uses: &[KeyUse::TAKES],
    ..LIST
};

const POP_MANY: Spec = Spec { keys: KeySpec::NONE, since: "7.0.0", ..LIST };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "blpop",
            summary: "Pop the head of the first non-empty list, or block",
            ..BLOCKING_POP
        },
        run: |call| blocking_pop(call, End::Left),
    },
    DataCommand {
        spec: Spec {
            name: "brpop",
            summary: "Pop the tail of the first non-empty list, or block",
            ..BLOCKING_POP
        },
        run: |call| blocking_pop(call, End::Right),
    },
    DataCommand {
        spec: Spec {
            name: "lmpop",
            arity: -4,
            flags: Flags::WRITE.with(Flags::MOVABLE_KEYS),
            usage: "numkeys key [key ...] LEFT|RIGHT [COUNT count]",
            summary: "Pop elements from the first non-empty list",
            rules: &[KeyRule::counted(1, KeyUse::TAKES)],
            ..POP_MANY
        },
        run: lmpop,
    },
    DataCommand {
        spec: Spec {
            name: "blmpop",
            arity: -5,
            flags: BLOCKING_WRITE.with(Flags::MOVABLE_KEYS),
            usage: "timeout numkeys key [key ...] LEFT|RIGHT [COUNT count]",
            summary: "Pop elements from the first non-empty list, or block",
            rules: &[KeyRule::counted(2, KeyUse::TAKES)],
            ..POP_MANY
        },
        run: blmpop,
    },
];

/// The number of elements to pop: one (BLPOP, BRPOP) or up to a COUNT.
#[derive(Clone, Copy)]
enum PopCount {
    One,
    UpTo(usize),
}

/// Pops from the first of `keys` that exists; `None` if none does.
fn pop_first(
    call: &mut Call,
    keys: &[Bytes],
    end: End,
    wanted: PopCount,
) -> Result<Option<Outcome>, Reply> {
    let count = match wanted {
        PopCount::One => 1,
        PopCount::UpTo(count) => count,
    };
    for key in keys {
        let Some(taken) = pop_elements(call, key, count, end)? else { continue };
        let name = match end {
            End::Left => "LPOP",
            End::Right => "RPOP",
        };
        let mut propagated = vec![Bytes::from(name), key.clone()];
        let mut reply = vec![Reply::Bulk(key.clone())];
        let len = taken.len();
        let mut taken = taken.into_iter().map(Reply::Bulk);
        match wanted {
            PopCount::One => reply.extend(taken.next()),
            PopCount::UpTo(_) => {
                propagated.push(len.to_string().into());
                reply.push(Reply::Array(taken.collect()));
            }
        }
        return Ok(Some(Outcome::changed(Reply::Array(reply), key, propagated)));
    }
    Ok(None)
}

/// Pops from the first of `keys` that exists, or blocks until `until_ms`.
fn pop_first_or_block(
    call: &mut Call,
    keys: &[Bytes],
    end: End,
    wanted: PopCount,
    until_ms: Option<i64>,
) -> CommandResult {
    let ready = call.ready_keys::<List>(keys);
    let popped = pop_first(call, &ready, end, wanted)?;
    Ok(popped.unwrap_or_else(|| call.block_on(keys, until_ms, Reply::NullArray)))
}

fn blocking_pop(call: &mut Call, end: End) -> CommandResult {
    let (timeout, keys) = call.args[1..].split_last().expect("the arity was checked");
    let until_ms = parse_deadline_ms(timeout, Unit::Seconds, call.context)?;
    pop_first_or_block(call, keys, end, PopCount::One, until_ms)
}

fn lmpop(call: &mut Call) -> CommandResult {
    let (keys, end, wanted) = parse(&call.args[1..])?;
    let popped = pop_first(call, keys, end, wanted)?;
    Ok(popped.unwrap_or_else(|| Reply::NullArray.into()))
}

fn blmpop(call: &mut Call) -> CommandResult {
    let (keys, end, wanted) = parse(&call.args[2..])?;
    let until_ms = parse_deadline_ms(&call.args[1], Unit::Seconds, call.context)?;
    pop_first_or_block(call, keys, end, wanted, until_ms)
}

/// Parses `numkeys key [key ...] LEFT|RIGHT [COUNT count]`.
fn parse(words: &[Bytes]) -> Result<(&[Bytes], End, PopCount), Reply> {
    let (len, rest) = words.split_first().expect("the arity was checked");
    let len = count_argument(len, 1, "numkeys should be greater than 0")?;
    let (keys, rest) = rest.split_at_checked(len).ok_or_else(Reply::syntax_error)?;
    let (end, options) = rest.split_first().ok_or_else(Reply::syntax_error)?;
    let end = End::parse(end)?;
    let count = match options {
        [] => 1,
        [word, count, rest @ ..] if word.eq_ignore_ascii_case(b"COUNT") => {
            let count = count_argument(count, 1, "count should be greater than 0")?;
            if !rest.is_empty() {
                return Err(Reply::syntax_error());
            }
            count
        }
        _ => return Err(Reply::syntax_error()),
    };
    Ok((keys, end, PopCount::UpTo(count)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    #[test]
    fn the_first_list_that_is_there_gives() {
        let no_float = "(error) ERR timeout is not a float or out of range";
        let wrong_type =
            "(error) WRONGTYPE Operation against a key holding the wrong kind of value";
        let syntax = "(error) ERR syntax error";
        Server::master().replies(&[
            ("RPUSH l a b c d e f", "(integer) 6"),
            ("BLPOP nope l 0", "1) \"l\"\n2) \"a\""),
            ("BRPOP l l 0", "1) \"l\"\n2) \"f\""),
            ("LMPOP 2 nope l LEFT", "1) \"l\"\n2) 1) \"b\""),
            ("LMPOP 1 l RIGHT COUNT 2", "1) \"l\"\n2) 1) \"e\"\n   2) \"d\""),
            ("BLMPOP 0 1 l left COUNT 9", "1) \"l\"\n2) 1) \"c\""),
            ("LMPOP 1 l LEFT", "(nil)"),
            ("LMPOP 0 l LEFT", "(error) ERR numkeys should be greater than 0"),
            ("LMPOP x l LEFT", "(error) ERR numkeys should be greater than 0"),
            ("LMPOP 2 l LEFT", syntax),
            ("LMPOP 1 l m LEFT", syntax),
            ("LMPOP 9223372036854775807 l LEFT", syntax),
            ("LMPOP 1 l LEFT COUNT 0", "(error) ERR count should be greater than 0"),
            ("LMPOP 1 l LEFT COUNT", syntax),
            ("LMPOP 1 l LEFT COUNT 1 COUNT 1", syntax),
            ("BLMPOP x 1 l UP", syntax),
            ("BLMPOP x 1 l LEFT", no_float),
            ("BLPOP l x", no_float),
            ("BLPOP l -1", "(error) ERR timeout is negative"),
            ("SET s v", "OK"),
            ("BLPOP nope s 0", wrong_type),
            ("LMPOP 2 s l LEFT", wrong_type),
        ]);
    }

    #[test]
    fn pops_propagate_as_lpop_or_rpop() {
        let mut server = Server::master();
        server.propagates(&[
            ("rpush o 1 2 3 4 5", "rpush o 1 2 3 4 5"),
            ("blpop nope o 1", "LPOP o"),
            ("lmpop 2 nope o right count 3", "RPOP o 3"),
            ("blmpop 1 1 o LEFT count 9", "LPOP o 1"),
            ("lmpop 1 o left", ""),
            ("blpop o 1", ""),
        ]);
        server.run("rpush o 1 2");
        server.emits(&[("brpop o 1", "rpop o"), ("lmpop 1 o left count 2", "lpop o | del o")]);
    }

    #[test]
    fn a_blocked_client_is_served_from_the_ready_key() {
        let mut server = Server::master();
        let (line, all) = ("BLPOP a b c 0", ["a", "b", "c"]);
        let outcome = server.run(line);
        assert_eq!(outcome.reply, Reply::NullArray);
        let waits = outcome.waits.unwrap();
        assert_eq!((waits.until_ms, &waits.keys[..]), (None, &all.map(Bytes::from)[..]));
        assert_eq!(waits.again[0], "BLPOP");
        server.run("SET a x");
        server.run("RPUSH b 1");
        server.run("RPUSH c 2");
        assert!(server.run_woken("a", line).waits.is_some());
        let served = server.run_woken("c", line);
        assert_eq!(served.reply, Reply::Array(vec![Reply::bulk("c"), Reply::bulk("2")]));
        assert!(server.run_woken("c", line).waits.is_some());
    }
}
