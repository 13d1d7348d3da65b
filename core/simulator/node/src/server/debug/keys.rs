//! DEBUG subcommands for the keyspace, which test suites use for setup.
//!
//! The rule (Redis 7.0, `debug.c: debugCommand`): SET-ACTIVE-EXPIRE 0 leaves expired keys in memory
//! until they are accessed. RELOAD saves a snapshot and loads it; NOSAVE loads the previous
//! snapshot, and NOFLUSH keeps the existing data. Unless MERGE is given, a conflict with existing
//! data is an error for functions and crashes the process for keys. LOADAOF loads the append-only
//! file. A reload affects WATCH but is not propagated. POPULATE creates keys regardless of slot
//! ownership and does not propagate them.
//!
//! How we differ: loading takes no time. One POPULATE creates at most a million keys.
//! QUICKLIST-PACKED-THRESHOLD is validated but does not affect lists.

use bytes::{Bytes, BytesMut};
use hashslot_store::{Keyspace, Reply, Value};

use crate::io::Effect;
use crate::server::Server;
use crate::server::commands::subcommand_syntax_error;
use crate::server::config::parse_size;
use crate::server::debug::leading_number;
use crate::server::scripting::functions::{self, OnConflict};

const POPULATED_MAX: u64 = 1_000_000;

/// Whether the active expiry cycle runs (DEBUG SET-ACTIVE-EXPIRE).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum ActiveExpire {
    On,
    Off,
}

/// Executes a DEBUG subcommand for the keyspace; `None` if `args` names none.
pub(in crate::server) fn debug_keys(server: &mut Server, args: &[Bytes]) -> Option<Reply> {
    let name = args[1].to_ascii_lowercase();
    Some(match (name.as_slice(), &args[2..]) {
        (b"set-active-expire", [switch]) => {
            let is_on = leading_number(switch) as i64 != 0;
            server.active_expire = if is_on { ActiveExpire::On } else { ActiveExpire::Off };
            Reply::ok()
        }
        (b"digest", []) => Reply::Simple(hashslot_store::dataset_digest(&server.keyspace).into()),
        (b"digest-value", keys) => {
            let digest = |key: &Bytes| {
                Reply::Simple(hashslot_store::value_digest(&server.keyspace, key).into())
            };
            Reply::Array(keys.iter().map(digest).collect())
        }
        (b"object", [key]) => {
            match hashslot_store::debug_object(&server.keyspace, key, server.now) {
                Some(line) => Reply::Simple(line.into()),
                None => Reply::error("ERR no such key"),
            }
        }
        (b"reload", options) => reload(server, options),
        (b"loadaof", _) => {
            load_keys(server, server.aof_keys().clone(), LoadMode::Replace);
            Reply::ok()
        }
        (b"populate", [_] | [_, _] | [_, _, _]) => populate(server, &args[2..]),
        (b"populate", _) => subcommand_syntax_error(args),
        (b"quicklist-packed-threshold", [size]) => set_packed_threshold(size),
        _ => return None,
    })
}

/// Validates the size from which list elements would get a plain quicklist node. It has no effect.
fn set_packed_threshold(size: &[u8]) -> Reply {
    const BYTES_MAX: u64 = (1 << 32) - (1 << 20);
    match std::str::from_utf8(size).ok().and_then(parse_size) {
        Some(..=BYTES_MAX) => Reply::ok(),
        _ => Reply::error("ERR argument must be a memory value bigger than 1 and smaller than 4gb"),
    }
}

/// Whether loaded keys replace the keyspace or are merged into it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LoadMode {
    Replace,
    Merge,
}

fn reload(server: &mut Server, options: &[Bytes]) -> Reply {
    let is = |option: &Bytes, word: &str| option.eq_ignore_ascii_case(word.as_bytes());
    let has = |word: &str| options.iter().any(|option| is(option, word));
    let words = ["MERGE", "NOFLUSH", "NOSAVE"];
    if !options.iter().all(|option| words.iter().any(|word| is(option, word))) {
        let error = "ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.";
        return Reply::error(error);
    }
    if !has("NOSAVE") {
        server.rdb_save();
    }
    let found = server.snapshot_keys();
    if !has("NOFLUSH") {
        load_keys(server, found, LoadMode::Replace);
        return Reply::ok();
    }
    let mut libraries = server.keyspace.libraries().clone();
    let taken = if has("MERGE") { OnConflict::Replace } else { OnConflict::Reject };
    if functions::restore(
        &mut libraries,
        &found.libraries().payload(),
        taken,
        &server.profile().speech,
    )
    .is_err()
    {
        return Reply::error("ERR Error trying to load the RDB dump");
    }
    let is_there = |key: &Bytes| server.keyspace.get_stored(key).is_some();
    if !has("MERGE") && found.iter().any(|(key, ..)| is_there(key)) {
        server.out.push(Effect::Exit);
    }
    *server.keyspace.libraries_mut() = libraries;
    load_keys(server, found, LoadMode::Merge);
    Reply::ok()
}

fn load_keys(server: &mut Server, found: Keyspace, loaded: LoadMode) {
    let before = std::mem::take(&mut server.keyspace);
    server.keyspace = match loaded {
        LoadMode::Replace => found,
        LoadMode::Merge => {
            let mut all = before.clone();
            for (key, value, expiry) in found.iter() {
                all.insert(key.clone(), value.clone());
                all.set_expiry(key, expiry);
            }
            all
        }
    };
    if !server.is_replica() {
        server.keyspace.drop_expired(server.now, usize::MAX);
    }
    server.touch_all_keys(&before);
    server.out.report(crate::Activity::Reloaded(Box::new(before)));
}

/// DEBUG POPULATE: creates `key:0`, `key:1`, ... with the values `value:0`, `value:1`, ...,
/// skipping existing keys.
fn populate(server: &mut Server, args: &[Bytes]) -> Reply {
    let number =
        |arg: &Bytes| hashslot_store::parse_integer(arg).and_then(|n| u64::try_from(n).ok());
    let (count, bytes) = (number(&args[0]), args.get(2).map_or(Some(0), number));
    let (Some(count), Some(bytes)) = (count, bytes) else {
        return Reply::error("ERR value is out of range, must be positive");
    };
    let prefix = args.get(1).map_or(&b"key"[..], |prefix| prefix);
    let bytes = bytes.min(server.config.sizes.string_bytes) as usize;
    server.keyspace.set_now(server.config.access_tracking(), server.now);
    for number in 0..count.min(POPULATED_MAX) {
        let key = Bytes::from([prefix, b":", number.to_string().as_bytes()].concat());
        if server.keyspace.get_stored(&key).is_none() {
            let mut value = BytesMut::from(format!("value:{number}").as_bytes());
            if bytes > 0 {
                value.resize(bytes, 0);
            }
            server.keyspace.insert(key, Value::String(value.freeze()));
        }
    }
    Reply::ok()
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn a_threshold_has_a_size() {
        let mut server = TestServer::start();
        let client = server.connect();
        for (size, is_right) in [("1b", true), ("0", true), ("4gb", false), ("x", false)] {
            let reply = server.send(client, &format!("DEBUG QUICKLIST-PACKED-THRESHOLD {size}"));
            assert_eq!(reply == "+OK\r\n", is_right, "{size}");
        }
    }

    #[test]
    fn reloading_keeps_what_the_snapshot_has() {
        let mut server = TestServer::start();
        let client = server.connect();
        server.send(client, "DEBUG POPULATE 2 k 3");
        let before = server.send(client, "DEBUG DIGEST");
        assert_eq!(server.send(client, "DEBUG RELOAD"), "+OK\r\n");
        assert_eq!(server.send(client, "DEBUG DIGEST"), before);
        server.send(client, "DEBUG POPULATE 1 later");
        server.send(client, "DEBUG RELOAD NOSAVE NOFLUSH MERGE");
        assert_eq!(server.send(client, "DBSIZE"), ":3\r\n");
        server.send(client, "DEBUG RELOAD NOSAVE");
        assert_eq!(server.send(client, "DEBUG DIGEST"), before);
    }
}
