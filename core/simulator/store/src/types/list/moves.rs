//! LMOVE, RPOPLPUSH, BLMOVE and BRPOPLPUSH: moving an element between lists.
//!
//! The rule (Redis 7.0, `t_list.c: lmoveGenericCommand, blmoveGenericCommand`): the destination is
//! created if missing, and is looked up only if there is an element to move. Source and destination
//! may be the same list, which then rotates. The push event precedes the pop event. The
//! non-blocking equivalent is propagated, with the ends in lowercase if the client was blocked.

use std::slice::from_ref;

use bytes::Bytes;

use super::push_pop::push_elements;
use super::{End, LIST, List};
use crate::blocking::{Unit, parse_deadline_ms};
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_GROW;
use crate::{DataCommand, EventClasses, Flags, KeySpec, KeyUse, Outcome, Reply, Spec};

const MOVE: Spec = Spec {
    flags: WRITE_GROW,
    keys: KeySpec::new(1, 2, 1),
    uses: &[KeyUse::TAKES, KeyUse::GROWS],
    ..LIST
};

const BLOCKING_MOVE: Spec =
    Spec { flags: WRITE_GROW.with(Flags::NOSCRIPT).with(Flags::BLOCKING), ..MOVE };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "lmove",
            arity: 5,
            usage: "source destination LEFT|RIGHT LEFT|RIGHT",
            summary: "Pop an element from one list and push it to another",
            since: "6.2.0",
            ..MOVE
        },
        run: |call| {
            let ends = parse_ends(call)?;
            let moved = move_element(call, ends)?;
            Ok(moved.unwrap_or_else(|| Reply::Null.into()))
        },
    },
    DataCommand {
        spec: Spec {
            name: "rpoplpush",
            arity: 3,
            usage: "source destination",
            summary: "Pop the tail of one list and push it to the head of another",
            since: "1.2.0",
            ..MOVE
        },
        run: |call| {
            let moved = move_element(call, (End::Right, End::Left))?;
            Ok(moved.unwrap_or_else(|| Reply::Null.into()))
        },
    },
    DataCommand {
        spec: Spec {
            name: "blmove",
            arity: 6,
            usage: "source destination LEFT|RIGHT LEFT|RIGHT timeout",
            summary: "Move an element between lists; block while the source is empty",
            since: "6.2.0",
            ..BLOCKING_MOVE
        },
        run: blmove,
    },
    DataCommand {
        spec: Spec {
            name: "brpoplpush",
            arity: 4,
            usage: "source destination timeout",
            summary: "Move a list's tail to another's head; block while the source is empty",
            since: "2.2.0",
            ..BLOCKING_MOVE
        },
        run: brpoplpush,
    },
];

/// The source end and the destination end of a move.
type Ends = (End, End);

/// Parses the two LEFT or RIGHT arguments after the keys.
fn parse_ends(call: &Call) -> Result<Ends, Reply> {
    Ok((End::parse(&call.args[3])?, End::parse(&call.args[4])?))
}

/// Moves one element from the source to the destination; `None` if the source is missing.
fn move_element(call: &mut Call, (from, to): Ends) -> Result<Option<Outcome>, Reply> {
    let (source, destination) = (&call.args[1], &call.args[2]);
    if call.get::<List>(source)?.is_none() {
        return Ok(None);
    }
    call.get::<List>(destination)?;
    let element = call.modify(source, |list: &mut List| {
        let element = list.pop(from).expect("no list is empty");
        if source == destination {
            list.push(element.clone(), to);
        }
        Ok(element)
    })?;
    let element = element.expect("the list was there a moment ago");
    if source == destination {
        call.notify(EventClasses::LIST, to.push_event(), destination);
    } else {
        push_elements(call, destination, from_ref(&element), to)?;
    }
    call.notify(EventClasses::LIST, from.pop_event(), source);
    let touched = vec![destination.clone(), source.clone()];
    Ok(Some(call.changed(Reply::Bulk(element), touched)))
}

fn blmove(call: &mut Call) -> CommandResult {
    let ends = parse_ends(call)?;
    let until_ms = parse_deadline_ms(&call.args[5], Unit::Seconds, call.context)?;
    let mut propagated = [&[Bytes::from_static(b"LMOVE")], &call.args[1..5]].concat();
    if call.context.woken_by.is_some() {
        propagated[3..].iter_mut().for_each(|end| *end = end.to_ascii_lowercase().into());
    }
    move_or_block(call, ends, until_ms, propagated)
}

fn brpoplpush(call: &mut Call) -> CommandResult {
    let until_ms = parse_deadline_ms(&call.args[3], Unit::Seconds, call.context)?;
    let propagated = [&[Bytes::from_static(b"RPOPLPUSH")], &call.args[1..3]].concat();
    move_or_block(call, (End::Right, End::Left), until_ms, propagated)
}

/// Moves an element and propagates `propagated`, or blocks on the source.
fn move_or_block(
    call: &mut Call,
    ends: Ends,
    until_ms: Option<i64>,
    propagated: Vec<Bytes>,
) -> CommandResult {
    let source = from_ref(&call.args[1]);
    let is_ready = !call.ready_keys::<List>(source).is_empty();
    let moved = if is_ready { move_element(call, ends)? } else { None };
    Ok(match moved {
        Some(moved) => Outcome { propagate: vec![propagated.into()], ..moved },
        None => call.block_on(source, until_ms, Reply::Null),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    const WRONG_TYPE: &str =
        "(error) WRONGTYPE Operation against a key holding the wrong kind of value";

    #[test]
    fn an_element_goes_to_another_list_or_the_same() {
        Server::master().replies(&[
            ("RPUSH l a b c", "(integer) 3"),
            ("LMOVE l l LEFT RIGHT", "\"a\""),
            ("LMOVE l m right left", "\"a\""),
            ("LMOVE l m MIDDLE LEFT", "(error) ERR syntax error"),
            ("RPOPLPUSH l m", "\"c\""),
            ("RPOPLPUSH l l", "\"b\""),
            ("RPOPLPUSH l m", "\"b\""),
            ("RPOPLPUSH l m", "(nil)"),
            ("LRANGE m 0 -1", "1) \"b\"\n2) \"c\"\n3) \"a\""),
            ("EXISTS l", "(integer) 0"),
            ("SET s v", "OK"),
            ("LMOVE m s LEFT LEFT", WRONG_TYPE),
            ("LMOVE s m LEFT LEFT", WRONG_TYPE),
            ("LMOVE nope s LEFT LEFT", "(nil)"),
            ("BLMOVE m n LEFT LEFT 0", "\"b\""),
            ("BRPOPLPUSH m n 0", "\"a\""),
            ("BLMOVE m n LEFT LEFT -1", "(error) ERR timeout is negative"),
            ("BLMOVE m n LEFT UP -1", "(error) ERR syntax error"),
            ("BRPOPLPUSH m s x", "(error) ERR timeout is not a float or out of range"),
            ("BRPOPLPUSH m s 0", WRONG_TYPE),
            ("BRPOPLPUSH s m 0", WRONG_TYPE),
        ]);
    }

    #[test]
    fn the_push_event_precedes_the_pop_event() {
        let mut server = Server::master();
        server.run("rpush s 1 2");
        server.emits(&[
            ("lmove s s left right", "rpush s | lpop s"),
            ("lmove s d left left", "new d | lpush d | lpop s"),
            ("rpoplpush s d", "lpush d | rpop s | del s"),
            ("rpoplpush s d", ""),
        ]);
        server.propagates(&[
            ("rpush o one", "rpush o one"),
            ("rpoplpush o o", "rpoplpush o o"),
            ("blmove o p Left RIGHT 0", "LMOVE o p Left RIGHT"),
            ("brpoplpush p o 1", "RPOPLPUSH p o"),
        ]);
    }

    #[test]
    fn a_move_waits_for_its_source_alone() {
        let mut server = Server::master();
        let outcome = server.run("BLMOVE a b LEFT Right 5");
        assert_eq!(outcome.reply, Reply::Null);
        let waits = outcome.waits.unwrap();
        assert_eq!(
            (&waits.keys[..], waits.until_ms),
            (&[Bytes::from("a")][..], Some(1_000_005_000))
        );
        server.run("SET a x");
        assert!(server.run_woken("a", "BLMOVE a b LEFT Right 5").waits.is_some());
        server.run("DEL a");
        server.run("RPUSH a 1 2");
        let outcome = server.run_woken("a", "BLMOVE a b LEFT Right 5");
        assert_eq!(outcome.reply, Reply::bulk("1"));
        let propagated = ["LMOVE", "a", "b", "left", "right"].map(Bytes::from);
        assert_eq!(outcome.propagate, [propagated.into()]);
        server.run("SET b x");
        assert!(server.run_woken("a", "BLMOVE a b LEFT Right 5").reply.is_error());
    }
}
