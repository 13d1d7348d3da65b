//! HSET, HMSET, HSETNX and HDEL.
//!
//! The rule (Redis 7.0, `t_hash.c: hsetCommand, hsetnxCommand, hdelCommand`): a hash is created
//! with its first field and deleted with its last. HSET returns the number of new fields; the older
//! HMSET replies OK. All commands that set fields emit `hset`.

use bytes::Bytes;

use super::{HASH, Hash};
use crate::execute::{Call, CommandResult};
use crate::types::string::{WRITE_FAST, WRITE_GROW_FAST};
use crate::{DataCommand, EventClasses, KeyUse, Reply, Spec};

/// The shared spec of HSET and HMSET.
const SET: Spec = Spec {
    arity: -4,
    flags: WRITE_GROW_FAST,
    usage: "key field value [field value ...]",
    summary: "Set fields of a hash",
    uses: &[KeyUse::ADJUSTS],
    ..HASH
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec { name: "hset", ..SET },
        run: |call| hset(call, "hset", |new| Reply::Integer(new as i64)),
    },
    DataCommand {
        spec: Spec { name: "hmset", ..SET },
        run: |call| hset(call, "hmset", |_| Reply::ok()),
    },
    DataCommand {
        spec: Spec {
            name: "hsetnx",
            arity: 4,
            flags: WRITE_GROW_FAST,
            usage: "key field value",
            summary: "Set a hash field only if it does not exist",
            uses: &[KeyUse::GROWS],
            ..HASH
        },
        run: hsetnx,
    },
    DataCommand {
        spec: Spec {
            name: "hdel",
            arity: -3,
            flags: WRITE_FAST,
            usage: "key field [field ...]",
            summary: "Delete fields of a hash",
            uses: &[KeyUse::SHRINKS],
            ..HASH
        },
        run: hdel,
    },
];

fn hset(
    call: &mut Call,
    name: &'static str,
    to_reply: impl FnOnce(usize) -> Reply,
) -> CommandResult {
    if call.args.len() % 2 == 1 {
        return Err(Spec { name, ..HASH }.wrong_arity());
    }
    let new = set_fields(call, &call.args[2..])?;
    Ok(call.changed(to_reply(new), vec![call.args[1].clone()]))
}

/// Sets the field-value `pairs`; returns the number of new fields.
fn set_fields(call: &mut Call, pairs: &[Bytes]) -> Result<usize, Reply> {
    let (key, sizes) = (&call.args[1], call.context.sizes);
    let new = call.modify_or_create(key, |hash: &mut Hash| {
        let pairs = pairs.as_chunks().0.iter();
        Ok(pairs.filter(|[field, value]| hash.set(field, value.clone(), &sizes)).count())
    })?;
    call.notify(EventClasses::HASH, "hset", key);
    Ok(new)
}

fn hsetnx(call: &mut Call) -> CommandResult {
    let (key, field) = (&call.args[1], &call.args[2]);
    if call.get::<Hash>(key)?.is_some_and(|hash| hash.get(field).is_some()) {
        return Ok(Reply::Integer(0).into());
    }
    set_fields(call, &call.args[2..])?;
    Ok(call.changed(Reply::Integer(1), vec![key.clone()]))
}

fn hdel(call: &mut Call) -> CommandResult {
    let (key, fields) = (&call.args[1], &call.args[2..]);
    let deleted = call.modify(key, |hash: &mut Hash| {
        Ok(fields.iter().filter(|field| hash.remove(field).is_some()).count())
    })?;
    let reply = Reply::Integer(deleted.unwrap_or(0) as i64);
    if reply == Reply::Integer(0) {
        return Ok(reply.into());
    }
    call.notify(EventClasses::HASH, "hdel", key);
    Ok(call.changed(reply, vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn a_hash_begins_with_its_first_field_and_goes_with_its_last() {
        Server::master().replies(&[
            ("HSET h a 1 b 2 a 3", "(integer) 2"),
            ("HMSET h a 4 c 5", "OK"),
            ("HSETNX h a 6", "(integer) 0"),
            ("HSETNX h d 7", "(integer) 1"),
            ("HMGET h a b c d", "1) \"4\"\n2) \"2\"\n3) \"5\"\n4) \"7\""),
            ("HDEL h a x a", "(integer) 1"),
            ("HDEL h b c d e", "(integer) 3"),
            ("EXISTS h", "(integer) 0"),
            ("HDEL h a", "(integer) 0"),
            ("HSET h a 1 b", "(error) ERR wrong number of arguments for 'hset' command"),
            ("HMSET h a 1 b", "(error) ERR wrong number of arguments for 'hmset' command"),
        ]);
    }

    #[test]
    fn hashes_propagate_as_on_the_real_server() {
        Server::master().propagates(&[
            ("hset h a 1", "hset h a 1"),
            ("hset h a 1", "hset h a 1"),
            ("hmset h b 1", "hmset h b 1"),
            ("hsetnx h b 2", ""),
            ("hsetnx h c 2", "hsetnx h c 2"),
            ("hdel h x", ""),
            ("hdel h x a", "hdel h x a"),
            ("hgetall h", ""),
        ]);
    }
}
