//! LLEN, LINDEX, LRANGE, LSET and LTRIM: list access by index.
//!
//! The rule (Redis 7.0, `t_list.c: lindexCommand, addListRangeReply, lsetCommand, ltrimCommand`): a
//! range is clamped to the list, and LTRIM keeps only the range. LRANGE and LTRIM parse their
//! indexes before the key lookup, LINDEX and LSET after it. An LTRIM that removes nothing still
//! emits its event and touches the key, but is not propagated.

use super::{LIST, List};
use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::types::string::{READ_FAST, WRITE_GROW};
use crate::{DataCommand, EventClasses, Flags, KeyUse, Outcome, Reply, Spec};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "llen",
            arity: 2,
            flags: READ_FAST,
            usage: "key",
            summary: "Get the length of a list",
            uses: &[KeyUse::READS_METADATA],
            ..LIST
        },
        run: |call| {
            let len = call.get::<List>(&call.args[1])?.map_or(0, List::len);
            Ok(Reply::Integer(len as i64).into())
        },
    },
    DataCommand {
        spec: Spec {
            name: "lindex",
            arity: 3,
            flags: Flags::READONLY,
            usage: "key index",
            summary: "Get a list element by index",
            uses: &[KeyUse::READS],
            ..LIST
        },
        run: lindex,
    },
    DataCommand {
        spec: Spec {
            name: "lrange",
            arity: 4,
            flags: Flags::READONLY,
            usage: "key start stop",
            summary: "Get list elements by index range",
            uses: &[KeyUse::READS],
            ..LIST
        },
        run: lrange,
    },
    DataCommand {
        spec: Spec {
            name: "lset",
            arity: 4,
            flags: WRITE_GROW,
            usage: "key index element",
            summary: "Set a list element by index",
            uses: &[KeyUse::ADJUSTS],
            ..LIST
        },
        run: lset,
    },
    DataCommand {
        spec: Spec {
            name: "ltrim",
            arity: 4,
            flags: Flags::WRITE,
            usage: "key start stop",
            summary: "Trim a list to an index range",
            uses: &[KeyUse::SHRINKS],
            ..LIST
        },
        run: ltrim,
    },
];

fn lindex(call: &mut Call) -> CommandResult {
    let args = call.args;
    let Some(list) = call.get::<List>(&args[1])? else {
        return Ok(Reply::Null.into());
    };
    let position = list.resolve_index(integer_argument(&args[2])?);
    let element = position.and_then(|position| list.0.get(position));
    Ok(element.cloned().map_or(Reply::Null, Reply::Bulk).into())
}

fn lrange(call: &mut Call) -> CommandResult {
    let args = call.args;
    let (start, stop) = (integer_argument(&args[2])?, integer_argument(&args[3])?);
    let elements = call.get::<List>(&args[1])?.map_or(Vec::new(), |list| {
        let positions = list.resolve_range(start, stop);
        list.0.range(positions).cloned().map(Reply::Bulk).collect()
    });
    Ok(Reply::Array(elements).into())
}

fn lset(call: &mut Call) -> CommandResult {
    let (key, index, element) = (&call.args[1], &call.args[2], &call.args[3]);
    let set = call.modify(key, |list: &mut List| {
        let position = list.resolve_index(integer_argument(index)?);
        let stored = position.and_then(|position| list.0.get_mut(position));
        *stored.ok_or_else(|| Reply::error("ERR index out of range"))? = element.clone();
        Ok(())
    })?;
    set.ok_or_else(|| Reply::error("ERR no such key"))?;
    call.notify(EventClasses::LIST, "lset", key);
    Ok(call.changed(Reply::ok(), vec![key.clone()]))
}

fn ltrim(call: &mut Call) -> CommandResult {
    let args = call.args;
    let key = &args[1];
    let (start, stop) = (integer_argument(&args[2])?, integer_argument(&args[3])?);
    let removed = call.modify(key, |list: &mut List| {
        let (len, stays) = (list.len(), list.resolve_range(start, stop));
        list.0.remove_range(stays.end..len);
        list.0.remove_range(0..stays.start);
        Ok(len - stays.len())
    })?;
    let Some(removed) = removed else {
        return Ok(Reply::ok().into());
    };
    call.notify(EventClasses::LIST, "ltrim", key);
    let changed = call.changed(Reply::ok(), vec![key.clone()]);
    Ok(if removed > 0 { changed } else { Outcome { propagate: Vec::new(), ..changed } })
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const NOT_AN_INTEGER: &str = "(error) ERR value is not an integer or out of range";

    #[test]
    fn a_list_is_read_and_changed_at_its_places() {
        Server::master().replies(&[
            ("RPUSH l a b c d e", "(integer) 5"),
            ("LLEN l", "(integer) 5"),
            ("LLEN nope", "(integer) 0"),
            ("LINDEX l -1", "\"e\""),
            ("LINDEX l 5", "(nil)"),
            ("LINDEX l x", NOT_AN_INTEGER),
            ("LINDEX nope x", "(nil)"),
            ("LRANGE l 1 -3", "1) \"b\"\n2) \"c\""),
            ("LRANGE l 4 1", "(empty array)"),
            ("LRANGE nope 0 -1", "(empty array)"),
            ("LRANGE nope 0 x", NOT_AN_INTEGER),
            ("LSET l -5 A", "OK"),
            ("LSET l 5 A", "(error) ERR index out of range"),
            ("LSET l x A", NOT_AN_INTEGER),
            ("LSET nope x A", "(error) ERR no such key"),
            ("LTRIM l 0 2", "OK"),
            ("LRANGE l -100 100", "1) \"A\"\n2) \"b\"\n3) \"c\""),
            ("LTRIM nope 0 1", "OK"),
            ("LTRIM nope x 1", NOT_AN_INTEGER),
            ("LTRIM l 3 9", "OK"),
            ("EXISTS l", "(integer) 0"),
        ]);
    }

    #[test]
    fn a_trim_that_removes_nothing_is_notified_but_not_propagated() {
        let mut server = Server::master();
        server.run("rpush l a b c");
        server.emits(&[("lset l 0 x", "lset l"), ("ltrim l 0 -1", "ltrim l"), ("ltrim k 0 1", "")]);
        assert_eq!(server.run("ltrim l 0 -1").touched, ["l"]);
        server.propagates(&[("ltrim l 0 -1", ""), ("ltrim l 1 2", "ltrim l 1 2")]);
        server.emits(&[("ltrim l 5 9", "ltrim l | del l")]);
    }
}
