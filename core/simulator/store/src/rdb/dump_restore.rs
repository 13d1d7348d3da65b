//! DUMP, RESTORE and RESTORE-ASKING.
//!
//! The rule (Redis 7.0, `cluster.c: dumpCommand, restoreCommand`): DUMP returns the value without
//! its TTL. RESTORE parses its options first and then checks, in this order, that the key does not
//! exist (unless REPLACE), that the TTL is a non-negative integer, that the footer is valid, and
//! that the payload holds a value. A TTL of 0 means none; an expiry in the past stores nothing and
//! replies OK. It is propagated with an absolute expiry (ABSTTL), or as DEL if it only deleted the
//! old key.
//!
//! RESTORE-ASKING is RESTORE with an implicit ASKING, for an importing slot. IDLETIME and FREQ set
//! the key's LRU or LFU data, whichever this server tracks.

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::keyspace::access::AccessInfo;
use crate::number::integer_argument;
use crate::outcome::del_command;
use crate::rdb::PayloadError;
use crate::types::string::{STRING, WRITE_GROW};
use crate::{
    AccessTracking, Categories, DataCommand, EventClasses, Expiry, Flags, Group, KeyUse, Outcome,
    Reply, Spec,
};

const RESTORE: Spec = Spec {
    name: "restore",
    arity: -4,
    flags: WRITE_GROW,
    usage: "key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]",
    summary: "Create a key using the provided serialized value, previously obtained using DUMP.",
    since: "2.6.0",
    group: Group::Generic,
    uses: &[KeyUse::REPLACES],
    categories: Some(Categories::KEYSPACE.with(Categories::DANGEROUS)),
    ..STRING
};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "dump",
            arity: 2,
            flags: Flags::READONLY,
            usage: "key",
            summary: "Return a serialized version of the value stored at the specified key.",
            since: "2.6.0",
            group: Group::Generic,
            uses: &[KeyUse::READS],
            tips: &["nondeterministic_output"],
            ..STRING
        },
        run: dump,
    },
    DataCommand { spec: RESTORE, run: restore },
    DataCommand {
        spec: Spec {
            name: "restore-asking",
            flags: WRITE_GROW.with(Flags::ASKING),
            summary: "An internal command for migrating keys in a cluster",
            since: "3.0.0",
            group: Group::Server,
            ..RESTORE
        },
        run: restore,
    },
];

fn dump(call: &mut Call) -> CommandResult {
    let version = call.context.dialect().dump_version;
    let payload = call.lookup(&call.args[1]).map(|value| super::encode_payload(value, version));
    Ok(payload.map_or(Reply::Null, Reply::Bulk).into())
}

/// The parsed options of RESTORE.
#[derive(Clone, Copy, Default)]
struct Options {
    replace: bool,
    absolute: bool,
    idle_s: Option<u64>,
    freq: Option<u64>,
}

impl Options {
    fn parse(mut words: &[Bytes]) -> Result<Options, Reply> {
        let mut options = Options::default();
        while let Some((word, rest)) = words.split_first() {
            words = rest;
            match (word.to_ascii_uppercase().as_slice(), rest.first()) {
                (b"REPLACE", _) => options.replace = true,
                (b"ABSTTL", _) => options.absolute = true,
                (b"IDLETIME", Some(value)) if options.freq.is_none() => {
                    let seconds = u64::try_from(integer_argument(value)?)
                        .map_err(|_| Reply::error("ERR Invalid IDLETIME value, must be >= 0"))?;
                    (options.idle_s, words) = (Some(seconds), &rest[1..]);
                }
                (b"FREQ", Some(value)) if options.idle_s.is_none() => {
                    let uses = u8::try_from(integer_argument(value)?).map_err(|_| {
                        Reply::error("ERR Invalid FREQ value, must be >= 0 and <= 255")
                    })?;
                    (options.freq, words) = (Some(uses.into()), &rest[1..]);
                }
                _ => return Err(Reply::syntax_error()),
            }
        }
        Ok(options)
    }
}

fn restore(call: &mut Call) -> CommandResult {
    let args = call.args;
    let dialect = call.context.dialect();
    let is_foreign = super::version_of(&args[3]).is_some_and(|it| !dialect.reads_rdb(it));
    let version = if is_foreign { 0 } else { dialect.dump_version };
    let options = Options::parse(&args[4..])?;
    let key = &args[1];
    let is_busy = !options.replace && call.exists(key);
    if is_busy {
        return Err(Reply::error("BUSYKEY Target key name already exists."));
    }
    let ttl = integer_argument(&args[2])?;
    if ttl < 0 {
        return Err(Reply::error("ERR Invalid TTL value, must be >= 0"));
    }
    let value =
        super::decode(&args[3], &call.context.sizes, version).map_err(|error| match error {
            PayloadError::Footer => Reply::error("ERR DUMP payload version or checksum are wrong"),
            PayloadError::Format => Reply::error("ERR Bad data format"),
        })?;
    let deleted = options.replace && call.remove(key).is_some();
    let expiry = (ttl != 0).then(|| {
        let start_ms = if options.absolute { 0 } else { call.context.now_ms() };
        Expiry::from_millis(ttl.wrapping_add(start_ms))
    });
    if expiry.is_some_and(|expiry| call.context.is_already_expired(expiry)) {
        if !deleted {
            return Ok(Reply::ok().into());
        }
        call.notify(EventClasses::GENERIC, "del", key);
        return Ok(Outcome::changed(Reply::ok(), key, del_command(key)));
    }
    call.store(key, value);
    if expiry.is_some() {
        call.keyspace.set_expiry(key, expiry);
    }
    let now = call.context.now;
    let used = match call.context.uses {
        AccessTracking::Last => options.idle_s.map(|seconds| AccessInfo::idle_for(seconds, now)),
        AccessTracking::Often { .. } => options.freq.map(|uses| AccessInfo::with_freq(uses, now)),
    };
    if let Some(used) = used {
        call.keyspace.set_access(key, used);
    }
    call.notify(EventClasses::GENERIC, "restore", key);
    Ok(Outcome::changed(Reply::ok(), key, propagated(args, expiry, options)))
}

/// Rewrites RESTORE for propagation, with an absolute expiry instead of a relative TTL.
fn propagated(args: &[Bytes], expiry: Option<Expiry>, options: Options) -> Vec<Bytes> {
    let mut call = args.to_vec();
    if let (Some(expiry), false) = (expiry, options.absolute) {
        call[2] = expiry.millis().to_string().into();
        call.push(Bytes::from_static(b"ABSTTL"));
    }
    call
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const TEN: &str = r#""\x00\xc0\n\n\x00n\x9fWE\x0e\xaec\xbb""#;

    #[test]
    fn a_value_is_dumped_and_restored() {
        let restore = |line: &str| line.replace("TEN", TEN);
        let mut server = Server::master();
        server.replies(&[
            ("SET ten 10", "OK"),
            ("DUMP ten", TEN),
            ("DUMP nothing", "(nil)"),
            (&restore("RESTORE k 0 TEN"), "OK"),
            ("GET k", "\"10\""),
            ("TTL k", "(integer) -1"),
            (&restore("RESTORE k 0 TEN"), "(error) BUSYKEY Target key name already exists."),
            (&restore("RESTORE k 5000 TEN REPLACE"), "OK"),
            ("PTTL k", "(integer) 5000"),
            (&restore("RESTORE k 1000000007000 TEN REPLACE ABSTTL"), "OK"),
            ("EXPIRETIME k", "(integer) 1000000007"),
            (&restore("RESTORE k 1 TEN REPLACE ABSTTL"), "OK"),
            ("EXISTS k", "(integer) 0"),
            (&restore("RESTORE k 9223372036854775807 TEN"), "OK"),
            ("EXISTS k", "(integer) 0"),
        ]);
    }

    #[test]
    fn restore_errors_have_an_order() {
        let footer = "(error) ERR DUMP payload version or checksum are wrong";
        let syntax = "(error) ERR syntax error";
        Server::master().replies(&[
            ("SET k v", "OK"),
            ("RESTORE k x y", "(error) BUSYKEY Target key name already exists."),
            ("RESTORE a x y", "(error) ERR value is not an integer or out of range"),
            ("RESTORE a -1 y", "(error) ERR Invalid TTL value, must be >= 0"),
            ("RESTORE a 0 y", footer),
            ("RESTORE a 0 y nope", syntax),
            ("RESTORE a 0 y IDLETIME", syntax),
            ("RESTORE a 0 y IDLETIME x", "(error) ERR value is not an integer or out of range"),
            ("RESTORE a 0 y IDLETIME -1", "(error) ERR Invalid IDLETIME value, must be >= 0"),
            ("RESTORE a 0 y FREQ 256", "(error) ERR Invalid FREQ value, must be >= 0 and <= 255"),
            ("RESTORE a 0 y FREQ 1 IDLETIME 1", syntax),
            ("RESTORE a 0 y IDLETIME 1 FREQ 1", syntax),
            ("RESTORE a 0 y IDLETIME 1 IDLETIME 2", footer),
        ]);
    }

    #[test]
    fn restore_propagates_an_absolute_expiry() {
        let line = |line: &str| line.replace("TEN", TEN);
        let mut server = Server::master();
        server.propagates(&[
            (&line("restore k 0 TEN"), &line("restore k 0 TEN")),
            (&line("restore k 500 TEN replace"), &line("restore k 1000000500 TEN replace ABSTTL")),
            (
                &line("restore-asking k 1000000700 TEN absttl replace"),
                &line("restore-asking k 1000000700 TEN absttl replace"),
            ),
            (&line("restore k 1 TEN absttl replace"), "DEL k"),
            (&line("restore k 1 TEN absttl replace"), ""),
        ]);
    }

    #[test]
    fn restore_emits_an_event() {
        for (line, events) in [
            ("RESTORE k 0 TEN", "new k | restore k"),
            ("RESTORE k 10 TEN REPLACE", "new k | restore k"),
            ("RESTORE k 1 TEN REPLACE ABSTTL", "del k"),
            ("RESTORE k 1 TEN REPLACE ABSTTL", ""),
        ] {
            let mut server = Server::master();
            if line.contains("REPLACE") && !events.is_empty() {
                server.run("SET k v");
            }
            server.emits(&[(&line.replace("TEN", TEN), events)]);
        }
        Server::master().emits(&[
            ("SET e v PXAT 1", "new e | set e | expire e"),
            (&format!("RESTORE e 0 {TEN}"), "expired e | new e | restore e"),
            ("SET e v PXAT 1", "set e | expire e"),
            (&format!("RESTORE e 0 {TEN} REPLACE"), "new e | restore e"),
        ]);
    }
}
