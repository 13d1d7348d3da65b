//! LPUSH, RPUSH, LPUSHX, RPUSHX, LPOP and RPOP.
//!
//! The rule (Redis 7.0, `t_list.c: pushGenericCommand, popGenericCommand`): elements are pushed one
//! by one, so the last argument ends up outermost. LPUSHX and RPUSHX require an existing list. A
//! pop with a count replies with an array, even of one element, or with a null array if the key is
//! missing. A count of 0 pops nothing and is neither notified nor propagated.

use bytes::Bytes;

use super::{End, LIST, List};
use crate::execute::{Call, CommandResult};
use crate::number::count_argument;
use crate::types::string::{WRITE_FAST, WRITE_GROW_FAST};
use crate::{DataCommand, EventClasses, KeyUse, Reply, Spec};

const PUSH: Spec = Spec {
    arity: -3,
    flags: WRITE_GROW_FAST,
    usage: "key element [element ...]",
    uses: &[KeyUse::GROWS],
    ..LIST
};

const POP: Spec =
    Spec { arity: -2, flags: WRITE_FAST, usage: "key [count]", uses: &[KeyUse::TAKES], ..LIST };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "lpush",
            summary: "Push elements to the head of a list, creating it if needed",
            ..PUSH
        },
        run: |call| push(call, End::Left),
    },
    DataCommand {
        spec: Spec {
            name: "rpush",
            summary: "Push elements to the tail of a list, creating it if needed",
            ..PUSH
        },
        run: |call| push(call, End::Right),
    },
    DataCommand {
        spec: Spec {
            name: "lpushx",
            summary: "Push elements to the head of an existing list",
            since: "2.2.0",
            ..PUSH
        },
        run: |call| pushx(call, End::Left),
    },
    DataCommand {
        spec: Spec {
            name: "rpushx",
            summary: "Push elements to the tail of an existing list",
            since: "2.2.0",
            ..PUSH
        },
        run: |call| pushx(call, End::Right),
    },
    DataCommand {
        spec: Spec { name: "lpop", summary: "Pop elements from the head of a list", ..POP },
        run: |call| pop(call, End::Left),
    },
    DataCommand {
        spec: Spec { name: "rpop", summary: "Pop elements from the tail of a list", ..POP },
        run: |call| pop(call, End::Right),
    },
];

fn push(call: &mut Call, end: End) -> CommandResult {
    let (key, elements) = (&call.args[1], &call.args[2..]);
    let len = push_elements(call, key, elements, end)?;
    Ok(call.changed(Reply::Integer(len as i64), vec![key.clone()]))
}

fn pushx(call: &mut Call, end: End) -> CommandResult {
    match call.get::<List>(&call.args[1])? {
        Some(_) => push(call, end),
        None => Ok(Reply::Integer(0).into()),
    }
}

/// Pushes `elements` onto the list at `key`, creating it if needed; returns the new length.
pub(super) fn push_elements(
    call: &mut Call,
    key: &Bytes,
    elements: &[Bytes],
    end: End,
) -> Result<usize, Reply> {
    let sizes = call.context.sizes;
    let len = call.modify_or_create(key, |list: &mut List| {
        if list.len() == 0 {
            *list = List::of(Default::default(), &sizes);
        }
        elements.iter().for_each(|element| list.push(element.clone(), end));
        Ok(list.len())
    })?;
    call.notify(EventClasses::LIST, end.push_event(), key);
    Ok(len)
}

fn pop(call: &mut Call, end: End) -> CommandResult {
    let key = &call.args[1];
    let count = match &call.args[2..] {
        [] => None,
        [count] => Some(count_argument(count, 0, "value is out of range, must be positive")?),
        _ => {
            let name = match end {
                End::Left => "lpop",
                End::Right => "rpop",
            };
            return Err(Spec { name, ..POP }.wrong_arity());
        }
    };
    if count == Some(0) && call.get::<List>(key)?.is_some() {
        return Ok(Reply::Array(Vec::new()).into());
    }
    let taken = pop_elements(call, key, count.unwrap_or(1), end)?;
    let reply = match (taken, count) {
        (None, None) => return Ok(Reply::Null.into()),
        (None, Some(_)) => return Ok(Reply::NullArray.into()),
        (Some(taken), None) => taken.into_iter().next().map_or(Reply::Null, Reply::Bulk),
        (Some(taken), Some(_)) => Reply::Array(taken.into_iter().map(Reply::Bulk).collect()),
    };
    Ok(call.changed(reply, vec![key.clone()]))
}

/// Pops up to `count` elements from the list at `key`, outermost first; `None` if the key is
/// missing.
pub(super) fn pop_elements(
    call: &mut Call,
    key: &Bytes,
    count: usize,
    end: End,
) -> Result<Option<Vec<Bytes>>, Reply> {
    let taken = call.modify(key, |list: &mut List| Ok(list.take(count, end)))?;
    if taken.is_some() {
        call.notify(EventClasses::LIST, end.pop_event(), key);
    }
    Ok(taken)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    #[test]
    fn elements_come_and_go_at_the_ends() {
        let wrong_type =
            "(error) WRONGTYPE Operation against a key holding the wrong kind of value";
        let not_positive = "(error) ERR value is out of range, must be positive";
        Server::master().replies(&[
            ("RPUSH l b c", "(integer) 2"),
            ("LPUSH l a z", "(integer) 4"),
            ("LPUSHX l y", "(integer) 5"),
            ("RPUSHX nope y", "(integer) 0"),
            ("LPOP l", "\"y\""),
            ("RPOP l 1", "1) \"c\""),
            ("LPOP l 2", "1) \"z\"\n2) \"a\""),
            ("LPOP l 0", "(empty array)"),
            ("RPOP l 9", "1) \"b\""),
            ("EXISTS l", "(integer) 0"),
            ("LPOP l", "(nil)"),
            ("RPUSH l a", "(integer) 1"),
            ("LPOP l -1", not_positive),
            ("LPOP l x", not_positive),
            ("LPOP l 1 2", "(error) ERR wrong number of arguments for 'lpop' command"),
            ("SET s v", "OK"),
            ("LPUSH s a", wrong_type),
            ("LPUSHX s a", wrong_type),
            ("LPOP s 0", wrong_type),
            ("LPOP s x", not_positive),
        ]);
    }

    #[test]
    fn a_pop_without_a_list_has_the_null_of_what_was_asked_for() {
        let mut server = Server::master();
        for (line, null) in [
            ("LPOP nope", Reply::Null),
            ("RPOP nope 1", Reply::NullArray),
            ("RPOP nope 0", Reply::NullArray),
        ] {
            assert_eq!(server.run(line).reply, null, "{line}");
        }
    }

    #[test]
    fn pushes_and_pops_emit_events() {
        let mut server = Server::master();
        server.emits(&[
            ("rpush l a b c", "new l | rpush l"),
            ("lpushx l z", "lpush l"),
            ("lpushx nope z", ""),
            ("lpop l 0", ""),
            ("lpop l", "lpop l"),
            ("rpop l 9", "rpop l | del l"),
        ]);
        server.propagates(&[
            ("rpush l a b c", "rpush l a b c"),
            ("lpushx nope z", ""),
            ("lpop l 0", ""),
            ("lpop l 9", "lpop l 9"),
            ("lpop l", ""),
        ]);
    }

    #[test]
    fn what_fails_makes_no_list_and_what_grows_keeps_its_time() {
        Server::master().replies(&[
            ("RPUSH l a", "(integer) 1"),
            ("EXPIRE l 100", "(integer) 1"),
            ("RPUSH l b", "(integer) 2"),
            ("TTL l", "(integer) 100"),
            ("RPOPLPUSH l l", "\"b\""),
            ("LPOP l", "\"b\""),
            ("RPOPLPUSH l l", "\"a\""),
            ("TTL l", "(integer) 100"),
        ]);
    }
}
