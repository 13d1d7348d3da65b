//! SET, SETNX, SETEX, PSETEX and GETEX.
//!
//! The rule (Redis 7.0, `t_string.c: setGenericCommand`, `getexCommand`,
//! `parseExtendedStringArgumentsOrReply`): options may come in any order and case, and may be
//! repeated (the last time of one kind wins). Mutually exclusive options (NX and XX; any two of EX,
//! PX, EXAT, PXAT, KEEPTTL and PERSIST) are a syntax error, which takes precedence over an invalid
//! time. The time is checked before the condition.
//!
//! Replicas run the command later, so a TTL is propagated as an absolute time: SET with any expiry
//! becomes `SET key value PXAT time`, and GETEX becomes PEXPIREAT, PERSIST or DEL. SET without an
//! expiry is propagated verbatim, minus the GET option.

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::expire::{TimeForm, expire_now};
use crate::number::integer_argument;
use crate::outcome::del_command;
use crate::types::string::{STRING, WRITE_FAST, WRITE_GROW, WRITE_GROW_FAST, value_reply};
use crate::{
    Context, DataCommand, EventClasses, Expiry, Flags, KeyUse, Outcome, Reply, Spec, Value,
};

/// Valkey's SET, with the IFEQ option.
pub(crate) const IF_EQUAL: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "set",
        arity: -3,
        flags: WRITE_GROW.with(Flags::MAY_GIVE_OLD),
        usage: "key value [NX|XX|IFEQ comparison-value] [GET] [EX seconds|PX milliseconds|\
                EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]",
        summary: "Set the string value of a key",
        uses: &[KeyUse::SETS],
        ..STRING
    },
    run: set,
}];

/// DELIFEQ, which only Valkey 9 has.
pub(crate) const DELETE_IF_EQUAL: &[DataCommand] = &[DataCommand {
    spec: Spec {
        name: "delifeq",
        arity: 3,
        flags: WRITE_FAST,
        usage: "key value",
        summary: "Delete a key if it holds this string",
        since: "9.0.0",
        uses: &[KeyUse::DELETES],
        ..STRING
    },
    run: |call| {
        let (key, value) = (&call.args[1], &call.args[2]);
        if call.get_string(key)? != Some(value) {
            return Ok(Reply::Integer(0).into());
        }
        call.remove(key);
        call.notify(EventClasses::GENERIC, "del", key);
        Ok(Outcome::changed(Reply::Integer(1), key, del_command(key)))
    },
}];

/// The defaults for the specs of SETEX and PSETEX.
const WITH_TIME: Spec = Spec { arity: 4, flags: WRITE_GROW, uses: &[KeyUse::REPLACES], ..STRING };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "set",
            arity: -3,
            flags: WRITE_GROW.with(Flags::MAY_GIVE_OLD),
            usage: "key value [NX|XX] [GET] [EX seconds|PX milliseconds|\
                    EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]",
            summary: "Set the string value of a key",
            uses: &[KeyUse::SETS],
            ..STRING
        },
        run: set,
    },
    DataCommand {
        spec: Spec {
            name: "setnx",
            arity: 3,
            flags: WRITE_GROW_FAST,
            usage: "key value",
            summary: "Set the value of a key, only if the key does not exist",
            uses: &[KeyUse::CREATES],
            ..STRING
        },
        run: setnx,
    },
    DataCommand {
        spec: Spec {
            name: "setex",
            usage: "key seconds value",
            summary: "Set the value and expiration of a key",
            since: "2.0.0",
            ..WITH_TIME
        },
        run: |call| setex_generic(call, TimeForm::InSeconds, "setex"),
    },
    DataCommand {
        spec: Spec {
            name: "psetex",
            usage: "key milliseconds value",
            summary: "Set the value and expiration in milliseconds of a key",
            since: "2.6.0",
            ..WITH_TIME
        },
        run: |call| setex_generic(call, TimeForm::InMillis, "psetex"),
    },
    DataCommand {
        spec: Spec {
            name: "getex",
            arity: -2,
            flags: WRITE_FAST.with(Flags::GIVES_OLD),
            usage: "key [EX seconds|PX milliseconds|EXAT unix-time-seconds|\
                    PXAT unix-time-milliseconds|PERSIST]",
            summary: "Get the value of a key and optionally set its expiration",
            since: "6.2.0",
            uses: &[KeyUse::READS_AND_SETS_TTL],
            ..STRING
        },
        run: getex,
    },
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Condition {
    Always,
    IfMissing,
    IfPresent,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SetReply {
    Ok,
    OldValue,
}

/// The TTL option of SET or GETEX.
#[derive(Clone, PartialEq, Eq)]
enum TtlOption {
    /// No option: SET clears the TTL, GETEX keeps it.
    Unspecified,
    Keep,
    Persist,
    Until(TimeForm, Bytes),
}

impl TtlOption {
    /// Returns the absolute expiry, if a time was given; the time must be positive.
    fn expiry(&self, context: &Context, name: &str) -> Result<Option<Expiry>, Reply> {
        let TtlOption::Until(form, amount) = self else {
            return Ok(None);
        };
        let amount = integer_argument(amount)?;
        let expiry = form.expiry(amount, context).filter(|_| amount > 0);
        match expiry {
            Some(expiry) => Ok(Some(expiry)),
            None => Err(TimeForm::invalid(name)),
        }
    }
}

struct Options {
    condition: Condition,
    /// The comparison value of IFEQ.
    expected: Option<Bytes>,
    reply: SetReply,
    lifetime: TtlOption,
}

/// The option syntax to parse; SET and GETEX share only the expiry options.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Grammar {
    Set,
    /// SET with the IFEQ option.
    SetIfEqual,
    Getex,
}

fn parse_options(words: &[Bytes], grammar: Grammar) -> Result<Options, Reply> {
    let mut options = Options {
        condition: Condition::Always,
        expected: None,
        reply: SetReply::Ok,
        lifetime: TtlOption::Unspecified,
    };
    let mut words = words.iter();
    while let Some(word) = words.next() {
        if grammar == Grammar::SetIfEqual && word.eq_ignore_ascii_case(b"IFEQ") {
            if options.condition != Condition::Always || options.expected.is_some() {
                return Err(Reply::syntax_error());
            }
            options.expected = Some(words.next().ok_or_else(Reply::syntax_error)?.clone());
            continue;
        }
        let taken = match grammar {
            Grammar::Set | Grammar::SetIfEqual => take_set_option(&mut options, word),
            Grammar::Getex => take_persist(&mut options, word),
        };
        if taken.is_none() {
            take_time(&mut options, word, &mut words).ok_or_else(Reply::syntax_error)?;
        }
    }
    Ok(options)
}

fn take_set_option(options: &mut Options, word: &[u8]) -> Option<()> {
    match word.to_ascii_uppercase().as_slice() {
        b"NX" | b"XX" if options.expected.is_some() => return None,
        b"NX" if options.condition != Condition::IfPresent => {
            options.condition = Condition::IfMissing;
        }
        b"XX" if options.condition != Condition::IfMissing => {
            options.condition = Condition::IfPresent;
        }
        b"GET" => options.reply = SetReply::OldValue,
        b"KEEPTTL" if matches!(options.lifetime, TtlOption::Unspecified | TtlOption::Keep) => {
            options.lifetime = TtlOption::Keep;
        }
        _ => return None,
    }
    Some(())
}

fn take_persist(options: &mut Options, word: &[u8]) -> Option<()> {
    let is_allowed = matches!(options.lifetime, TtlOption::Unspecified | TtlOption::Persist);
    if !is_allowed || !word.eq_ignore_ascii_case(b"PERSIST") {
        return None;
    }
    options.lifetime = TtlOption::Persist;
    Some(())
}

fn take_time<'a>(
    options: &mut Options,
    word: &[u8],
    rest: &mut impl Iterator<Item = &'a Bytes>,
) -> Option<()> {
    let form = TimeForm::of_option(word)?;
    match options.lifetime {
        TtlOption::Unspecified => {}
        TtlOption::Until(before, _) if before == form => {}
        _ => return None,
    }
    options.lifetime = TtlOption::Until(form, rest.next()?.clone());
    Some(())
}

fn set(call: &mut Call) -> CommandResult {
    let (key, value) = (&call.args[1], &call.args[2]);
    let grammar =
        if call.context.dialect().sets_if_equal { Grammar::SetIfEqual } else { Grammar::Set };
    let options = parse_options(&call.args[3..], grammar)?;
    let expiry = options.lifetime.expiry(call.context, "set")?;
    let present = call.exists(key);
    let reply = match options.reply {
        SetReply::Ok => None,
        SetReply::OldValue => Some(value_reply(call, key)?),
    };
    let wanted = match options.condition {
        Condition::Always if options.expected.is_some() => {
            call.get_string(key)? == options.expected.as_ref()
        }
        Condition::Always => true,
        Condition::IfMissing => !present,
        Condition::IfPresent => present,
    };
    if !wanted {
        return Ok(reply.unwrap_or(Reply::Null).into());
    }
    let is_over = |expiry| {
        call.context.dialect().past_times_store_nothing && call.context.is_already_expired(expiry)
    };
    if expiry.is_some_and(is_over) {
        let reply = reply.unwrap_or(Reply::ok());
        return Ok(match present {
            true => Outcome::changed(reply, key, expire_now(call, key)),
            false => reply.into(),
        });
    }
    let text = Value::String(value.clone());
    match options.lifetime {
        TtlOption::Keep => call.update(key, text),
        _ => call.store(key, text),
    }
    call.notify(EventClasses::STRING, "set", key);
    let propagated = match expiry {
        Some(expiry) => apply_expiry(call, key, value, expiry),
        None => without_get(call.args),
    };
    Ok(Outcome::changed(reply.unwrap_or(Reply::ok()), key, propagated))
}

/// Sets the expiry of a just stored value and returns the `SET ... PXAT` to propagate.
fn apply_expiry(call: &mut Call, key: &Bytes, value: &Bytes, expiry: Expiry) -> Vec<Bytes> {
    call.keyspace.set_expiry(key, Some(expiry));
    call.notify(EventClasses::GENERIC, "expire", key);
    vec![
        Bytes::from_static(b"SET"),
        key.clone(),
        value.clone(),
        Bytes::from_static(b"PXAT"),
        expiry.millis().to_string().into(),
    ]
}

/// Returns the SET command without its GET option, for propagation.
fn without_get(args: &[Bytes]) -> Vec<Bytes> {
    let (head, options) = args.split_at(3);
    let options = options.iter().filter(|word| !word.eq_ignore_ascii_case(b"GET"));
    head.iter().chain(options).cloned().collect()
}

fn setnx(call: &mut Call) -> CommandResult {
    let (key, value) = (&call.args[1], &call.args[2]);
    if call.exists(key) {
        return Ok(Reply::Integer(0).into());
    }
    call.store(key, Value::String(value.clone()));
    call.notify(EventClasses::STRING, "set", key);
    Ok(call.changed(Reply::Integer(1), vec![key.clone()]))
}

fn setex_generic(call: &mut Call, form: TimeForm, name: &str) -> CommandResult {
    let (key, amount, value) = (&call.args[1], &call.args[2], &call.args[3]);
    let lifetime = TtlOption::Until(form, amount.clone());
    let expiry = lifetime.expiry(call.context, name)?.expect("a time was given");
    call.store(key, Value::String(value.clone()));
    call.notify(EventClasses::STRING, "set", key);
    let propagated = apply_expiry(call, key, value, expiry);
    Ok(Outcome::changed(Reply::ok(), key, propagated))
}

/// GETEX. Checks the options first, then the key, and only then the time.
fn getex(call: &mut Call) -> CommandResult {
    let key = &call.args[1];
    let options = parse_options(&call.args[2..], Grammar::Getex)?;
    if call.context.dialect().times_come_first {
        options.lifetime.expiry(call.context, "getex")?;
    }
    let reply = value_reply(call, key)?;
    if reply == Reply::Null {
        return Ok(reply.into());
    }
    if let Some(expiry) = options.lifetime.expiry(call.context, "getex")? {
        let propagated = if call.context.is_already_expired(expiry) {
            expire_now(call, key)
        } else {
            call.keyspace.set_expiry(key, Some(expiry));
            call.notify(EventClasses::GENERIC, "expire", key);
            let moment = expiry.millis().to_string().into();
            [Bytes::from_static(b"PEXPIREAT"), key.clone(), moment].into()
        };
        return Ok(Outcome::changed(reply, key, propagated));
    }
    if options.lifetime == TtlOption::Persist && call.keyspace.set_expiry(key, None).is_some() {
        call.notify(EventClasses::GENERIC, "persist", key);
        let propagated = vec![Bytes::from_static(b"PERSIST"), key.clone()];
        return Ok(Outcome::changed(reply, key, propagated));
    }
    Ok(reply.into())
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const SYNTAX: &str = "(error) ERR syntax error";
    const NOT_AN_INTEGER: &str = "(error) ERR value is not an integer or out of range";

    #[test]
    fn set_obeys_its_options() {
        Server::master().replies(&[
            ("SET k 1", "OK"),
            ("SET k 2 NX", "(nil)"),
            ("SET k 2 NX GET", r#""1""#),
            ("SET k 2 XX GET", r#""1""#),
            ("SET new 2 XX GET", "(nil)"),
            ("SET new 2 XX", "(nil)"),
            ("EXISTS new", "(integer) 0"),
            ("SET k 3 EX 100", "OK"),
            ("TTL k", "(integer) 100"),
            ("SET k 4 KEEPTTL", "OK"),
            ("TTL k", "(integer) 100"),
            ("SET k 5 ex 10 EX 20", "OK"),
            ("TTL k", "(integer) 20"),
            ("SET k 6", "OK"),
            ("TTL k", "(integer) -1"),
            ("SET k 7 PXAT 1", "OK"),
            ("GET k", "(nil)"),
            ("SETNX k 1", "(integer) 1"),
            ("SETNX k 1", "(integer) 0"),
            ("PSETEX k 1500 v", "OK"),
            ("PTTL k", "(integer) 1500"),
            ("GETEX k PERSIST", r#""v""#),
            ("TTL k", "(integer) -1"),
            ("GETEX k EX 10", r#""v""#),
            ("TTL k", "(integer) 10"),
            ("GETEX k PXAT 1", r#""v""#),
            ("GETEX k", "(nil)"),
        ]);
    }

    #[test]
    fn set_fails_as_on_the_real_server() {
        let invalid = |name| format!("(error) ERR invalid expire time in '{name}' command");
        let (set, setex, getex) = (invalid("set"), invalid("setex"), invalid("getex"));
        Server::master().replies(&[
            ("SET s v ex", SYNTAX),
            ("SET s v ex 0", &set),
            ("SET s v exat -5", &set),
            ("SET s v ex x", NOT_AN_INTEGER),
            ("SET s v ex 9223372036854775807", &set),
            ("SET s v px 9223372036854775807", &set),
            ("SET s v pxat 9223372036854775807", "OK"),
            ("SET s v nx xx", SYNTAX),
            ("SET s v ex x nx xx", SYNTAX),
            ("SET s v ex 10 px 10", SYNTAX),
            ("SET s v keepttl ex 10", SYNTAX),
            ("SET s v ex 10 keepttl", SYNTAX),
            ("SET s v persist", SYNTAX),
            ("SET s v foo", SYNTAX),
            ("SETEX s 0 v", &setex),
            ("SETEX s x v", NOT_AN_INTEGER),
            ("GETEX s ex 0", &getex),
            ("GETEX s keepttl", SYNTAX),
            ("GETEX s get", SYNTAX),
            ("GETEX s persist ex 10", SYNTAX),
            ("GETEX nokey ex 0", "(nil)"),
        ]);
    }

    #[test]
    fn set_propagates_an_absolute_expiry() {
        Server::master().propagates(&[
            ("set k v", "set k v"),
            ("Set k v ex 100 nx", ""),
            ("Set k v ex 100", "SET k v PXAT 1000100000"),
            ("set k v EXAT 99999999999", "SET k v PXAT 99999999999000"),
            ("set k v get", "set k v"),
            ("set k v get keepttl", "set k v keepttl"),
            ("set k v nx get", ""),
            ("set k2 v nx", "set k2 v nx"),
            ("setnx k3 v", "setnx k3 v"),
            ("setnx k3 v", ""),
            ("setex k 10 v", "SET k v PXAT 1000010000"),
            ("getex k", ""),
            ("getex k ex 100", "PEXPIREAT k 1000100000"),
            ("getex k persist", "PERSIST k"),
            ("getex k persist", ""),
            ("getex k pxat 1", "DEL k"),
            ("set k v pxat 1", "SET k v PXAT 1"),
            ("set k v", "DEL k | set k v"),
        ]);
    }
}
