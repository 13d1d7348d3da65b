//! TTL commands: EXPIRE, TTL, PERSIST and their variants.
//!
//! The rule (Redis 7.0, `expire.c: expireGenericCommand`, `ttlGenericCommand`): the options are
//! checked first, then the time, and only then the key. A time in the past deletes the key (a
//! replica only stores it and waits for the master's DEL). NX requires a key without a TTL, XX one
//! with a TTL, GT a later expiry than the current one and LT an earlier one; no TTL counts as
//! infinite. TTL rounds to the nearest second; -1 means no TTL, -2 no key.
//!
//! Expiries are propagated as absolute times: EXPIRE becomes PEXPIREAT with the same options, or
//! DEL.

mod replication;

pub use replication::active_expire;

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::number::integer_argument;
use crate::outcome::del_command;
use crate::types::string::{READ_FAST, STRING, WRITE_FAST};
use crate::{
    Args, Context, DataCommand, EventClasses, Expiry, Group, KeyUse, Outcome, Reply, Spec, c_text,
};

/// The defaults for the specs of commands that set a TTL.
const SETS_TTL: Spec = Spec {
    arity: -3,
    flags: WRITE_FAST,
    group: Group::Generic,
    uses: &[KeyUse::ADJUSTS],
    ..STRING
};

/// The defaults for the specs of commands that return a TTL.
const READS_TTL: Spec = Spec {
    arity: 2,
    flags: READ_FAST,
    usage: "key",
    group: Group::Generic,
    uses: &[KeyUse::READS],
    ..STRING
};

pub(super) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "expire",
            usage: "key seconds [NX|XX|GT|LT]",
            summary: "Set a key's time to live in seconds",
            ..SETS_TTL
        },
        run: |call| expire_generic(call, TimeForm::InSeconds),
    },
    DataCommand {
        spec: Spec {
            name: "pexpire",
            usage: "key milliseconds [NX|XX|GT|LT]",
            summary: "Set a key's time to live in milliseconds",
            since: "2.6.0",
            ..SETS_TTL
        },
        run: |call| expire_generic(call, TimeForm::InMillis),
    },
    DataCommand {
        spec: Spec {
            name: "expireat",
            usage: "key unix-time-seconds [NX|XX|GT|LT]",
            summary: "Set the expiration for a key as a UNIX timestamp",
            since: "1.2.0",
            ..SETS_TTL
        },
        run: |call| expire_generic(call, TimeForm::AtSeconds),
    },
    DataCommand {
        spec: Spec {
            name: "pexpireat",
            usage: "key unix-time-milliseconds [NX|XX|GT|LT]",
            summary: "Set the expiration for a key as a UNIX timestamp specified in milliseconds",
            since: "2.6.0",
            ..SETS_TTL
        },
        run: |call| expire_generic(call, TimeForm::AtMillis),
    },
    DataCommand {
        spec: Spec {
            name: "ttl",
            summary: "Get the time to live for a key in seconds",
            tips: &["nondeterministic_output"],
            ..READS_TTL
        },
        run: |call| ttl_generic(call, |at, now_ms| in_seconds(remaining_ms(at, now_ms))),
    },
    DataCommand {
        spec: Spec {
            name: "pttl",
            summary: "Get the time to live for a key in milliseconds",
            since: "2.6.0",
            tips: &["nondeterministic_output"],
            ..READS_TTL
        },
        run: |call| ttl_generic(call, remaining_ms),
    },
    DataCommand {
        spec: Spec {
            name: "expiretime",
            summary: "Get the expiration Unix timestamp for a key",
            since: "7.0.0",
            ..READS_TTL
        },
        run: |call| ttl_generic(call, |at, _| in_seconds(at.millis())),
    },
    DataCommand {
        spec: Spec {
            name: "pexpiretime",
            summary: "Get the expiration Unix timestamp for a key in milliseconds",
            since: "7.0.0",
            ..READS_TTL
        },
        run: |call| ttl_generic(call, |at, _| at.millis()),
    },
    DataCommand {
        spec: Spec {
            name: "persist",
            arity: 2,
            usage: "key",
            summary: "Remove the expiration from a key",
            since: "2.2.0",
            ..SETS_TTL
        },
        run: persist,
    },
];

/// The form of an expiry argument: relative or absolute, in seconds or milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TimeForm {
    InSeconds,
    InMillis,
    AtSeconds,
    AtMillis,
}

impl TimeForm {
    /// Returns the form selected by EX, PX, EXAT or PXAT.
    pub(super) fn of_option(word: &[u8]) -> Option<TimeForm> {
        match word.to_ascii_uppercase().as_slice() {
            b"EX" => Some(TimeForm::InSeconds),
            b"PX" => Some(TimeForm::InMillis),
            b"EXAT" => Some(TimeForm::AtSeconds),
            b"PXAT" => Some(TimeForm::AtMillis),
            _ => None,
        }
    }

    /// Converts `amount` to an absolute expiry; `None` on overflow.
    pub(super) fn expiry(self, amount: i64, context: &Context) -> Option<Expiry> {
        let unit_ms = match self {
            TimeForm::InSeconds | TimeForm::AtSeconds => 1_000,
            TimeForm::InMillis | TimeForm::AtMillis => 1,
        };
        let start_ms = match self {
            TimeForm::InSeconds | TimeForm::InMillis => context.now_ms(),
            TimeForm::AtSeconds | TimeForm::AtMillis => 0,
        };
        let amount_ms = amount.checked_mul(unit_ms)?;
        Some(Expiry::from_millis(amount_ms.checked_add(start_ms)?))
    }

    pub(super) fn invalid(command: &str) -> Reply {
        Reply::error(format!("ERR invalid expire time in '{command}' command"))
    }
}

/// The NX, XX, GT and LT options of EXPIRE.
#[derive(Clone, Copy, Default)]
pub(super) struct Conditions {
    if_none: bool,
    if_some: bool,
    if_later: bool,
    if_earlier: bool,
}

impl Conditions {
    pub fn parse(words: &[Bytes]) -> Result<Conditions, Reply> {
        let mut wanted = Conditions::default();
        for word in words {
            match word.to_ascii_uppercase().as_slice() {
                b"NX" => wanted.if_none = true,
                b"XX" => wanted.if_some = true,
                b"GT" => wanted.if_later = true,
                b"LT" => wanted.if_earlier = true,
                _ => {
                    let word = String::from_utf8_lossy(c_text(word, word.len()));
                    return Err(Reply::error(format!("ERR Unsupported option {word}")));
                }
            }
        }
        if wanted.if_none && (wanted.if_some || wanted.if_later || wanted.if_earlier) {
            return Err(Reply::error(
                "ERR NX and XX, GT or LT options at the same time are not compatible",
            ));
        }
        if wanted.if_later && wanted.if_earlier {
            return Err(Reply::error("ERR GT and LT options at the same time are not compatible"));
        }
        Ok(wanted)
    }

    pub fn allow(self, before: Option<Expiry>, after: Expiry) -> bool {
        let later = before.is_some_and(|before| after > before);
        let earlier = before.is_none_or(|before| after < before);
        !(self.if_none && before.is_some()
            || self.if_some && before.is_none()
            || self.if_later && !later
            || self.if_earlier && !earlier)
    }
}

/// Deletes a key whose new expiry is in the past, and returns the DEL to propagate.
pub(super) fn expire_now(call: &mut Call, key: &Bytes) -> Args {
    call.remove(key);
    match call.context.dialect().past_times_expire {
        true => call.notify(EventClasses::EXPIRED, "expired", key),
        false => call.notify(EventClasses::GENERIC, "del", key),
    }
    del_command(key)
}

fn expire_generic(call: &mut Call, form: TimeForm) -> CommandResult {
    let args = call.args;
    let key = &args[1];
    let conditions = Conditions::parse(&args[3..])?;
    let amount = integer_argument(&args[2])?;
    let command = || String::from_utf8_lossy(&args[0]).to_ascii_lowercase();
    let after = form.expiry(amount, call.context).ok_or_else(|| TimeForm::invalid(&command()))?;
    if !call.exists(key) || !conditions.allow(call.keyspace.expiry(key), after) {
        return Ok(Reply::Integer(0).into());
    }
    let done = Reply::Integer(1);
    if call.context.is_already_expired(after) {
        return Ok(Outcome::changed(done, key, expire_now(call, key)));
    }
    call.keyspace.set_expiry(key, Some(after));
    call.notify(EventClasses::GENERIC, "expire", key);
    let mut propagated = args.to_vec();
    if form != TimeForm::AtMillis {
        propagated[0] = Bytes::from_static(b"PEXPIREAT");
        propagated[2] = after.millis().to_string().into();
    }
    Ok(Outcome::changed(done, key, propagated))
}

pub(super) fn remaining_ms(at: Expiry, now_ms: i64) -> i64 {
    at.millis().saturating_sub(now_ms).max(0)
}

/// Rounds milliseconds to the nearest second, in `u64` so that the addition cannot overflow.
pub(super) fn in_seconds(millis: i64) -> i64 {
    ((millis.max(0) as u64 + 500) / 1_000) as i64
}

/// Replies with a function of the key's expiry and the current time; -1 without a TTL, -2 without
/// the key.
fn ttl_generic(call: &mut Call, convert: fn(Expiry, i64) -> i64) -> CommandResult {
    let key = &call.args[1];
    if !call.exists(key) {
        return Ok(Reply::Integer(-2).into());
    }
    let now_ms = call.context.now_ms();
    Ok(Reply::Integer(call.keyspace.expiry(key).map_or(-1, |at| convert(at, now_ms))).into())
}

fn persist(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    if !call.exists(key) || call.keyspace.set_expiry(key, None).is_none() {
        return Ok(Reply::Integer(0).into());
    }
    call.notify(EventClasses::GENERIC, "persist", key);
    Ok(call.changed(Reply::Integer(1), vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn times_to_live_answer_as_on_the_real_server() {
        Server::master().replies(&[
            ("SET n 1", "OK"),
            ("TTL n", "(integer) -1"),
            ("TTL nokey", "(integer) -2"),
            ("EXPIRE n 10 LT", "(integer) 1"),
            ("EXPIRE n 5 GT", "(integer) 0"),
            ("EXPIRE n 20 GT", "(integer) 1"),
            ("EXPIRE n 5 lt", "(integer) 1"),
            ("EXPIRE n 5 NX", "(integer) 0"),
            ("PERSIST n", "(integer) 1"),
            ("PERSIST n", "(integer) 0"),
            ("EXPIRE n 10 GT", "(integer) 0"),
            ("EXPIRE n 10 XX", "(integer) 0"),
            ("EXPIRE n 10 NX NX", "(integer) 1"),
            ("EXPIRE n 1000 LT XX", "(integer) 0"),
            ("PEXPIRE n 1499", "(integer) 1"),
            ("TTL n", "(integer) 1"),
            ("PTTL n", "(integer) 1499"),
            ("PEXPIREAT n 99999999999500", "(integer) 1"),
            ("EXPIRETIME n", "(integer) 100000000000"),
            ("PEXPIRETIME n", "(integer) 99999999999500"),
            ("PEXPIREAT n 9223372036854775807", "(integer) 1"),
            ("EXPIRETIME n", "(integer) 9223372036854776"),
            ("EXPIREAT n 1 GT", "(integer) 0"),
            ("EXPIRE n -1", "(integer) 1"),
            ("EXISTS n", "(integer) 0"),
        ]);
    }

    #[test]
    fn wrong_times_fail_as_on_the_real_server() {
        let not_an_integer = "(error) ERR value is not an integer or out of range";
        let nx = "(error) ERR NX and XX, GT or LT options at the same time are not compatible";
        let gt_lt = "(error) ERR GT and LT options at the same time are not compatible";
        let expire = "(error) ERR invalid expire time in 'expire' command";
        Server::master().replies(&[
            ("EXPIRE s x NX GT", nx),
            ("EXPIRE s 10 GT LT", gt_lt),
            ("EXPIRE s x foo", "(error) ERR Unsupported option foo"),
            ("EXPIRE s x", not_an_integer),
            ("EXPIRE s 9223372036854775807", expire),
            ("expire s 9223372036854775", expire),
            ("EXPIRE s -9223372036854775808", expire),
            ("EXPIRE s -9223372036854775", "(integer) 0"),
            (
                "PEXPIRE s 9223372036854775807",
                "(error) ERR invalid expire time in 'pexpire' command",
            ),
            ("PEXPIREAT s 9223372036854775807", "(integer) 0"),
        ]);
    }

    #[test]
    fn expiries_propagate_as_absolute_times() {
        Server::master().propagates(&[
            ("set k v", "set k v"),
            ("expire k 100", "PEXPIREAT k 1000100000"),
            ("expire k 100 nx", ""),
            ("expire k 200 GT", "PEXPIREAT k 1000200000 GT"),
            ("pexpireat k 99999999999999 xx", "pexpireat k 99999999999999 xx"),
            ("expireat k 9999999999", "PEXPIREAT k 9999999999000"),
            ("persist k", "persist k"),
            ("persist k", ""),
            ("expire k -1", "DEL k"),
            ("expire k 10", ""),
        ]);
    }

    #[test]
    fn a_replica_keeps_a_key_that_should_be_over() {
        let mut server = Server::new(crate::Role::Applying);
        server.replies(&[("SET k v", "OK"), ("PEXPIREAT k 1", "(integer) 1"), ("GET k", r#""v""#)]);
    }

    #[test]
    fn expire_and_persist_emit_events() {
        Server::master().emits(&[
            ("SET c 3", "new c | set c"),
            ("EXPIRE c 100", "expire c"),
            ("EXPIRE c 100 NX", ""),
            ("PERSIST c", "persist c"),
            ("PERSIST c", ""),
            ("EXPIREAT c 1", "del c"),
            ("EXPIRE c 1", ""),
        ]);
    }
}
