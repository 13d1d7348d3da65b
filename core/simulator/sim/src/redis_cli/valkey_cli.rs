//! The names that valkey-cli has for options of redis-cli (`valkey-cli.c: parseOptions`).
//!
//! A call is translated when it is parsed, so it also runs with the real redis-cli of a replay.

use bytes::Bytes;

use super::{Mode, Options};

/// Each option of valkey-cli, and its name in redis-cli.
const OPTIONS: [(&str, &str); 5] = [
    ("--cluster-fix-with-unreachable-primaries", "--cluster-fix-with-unreachable-masters"),
    ("--cluster-only-primaries", "--cluster-only-masters"),
    ("--cluster-primary-id", "--cluster-master-id"),
    ("--cluster-replica", "--cluster-slave"),
    ("--cluster-use-empty-primaries", "--cluster-use-empty-masters"),
];
const URI_SCHEMES: [(&str, &str); 2] = [("valkey://", "redis://"), ("valkeys://", "rediss://")];

/// Translates the arguments of valkey-cli into those of redis-cli. A command stays as it is.
pub(crate) fn from_valkey_cli(args: &[Bytes]) -> Vec<Bytes> {
    let translate = |(index, arg): (usize, &Bytes)| {
        let is_uri = index > 0 && args[index - 1] == "-u";
        let translated = if is_uri { redis_uri(arg) } else { redis_option(arg) };
        translated.unwrap_or_else(|| arg.clone())
    };
    let mut translated: Vec<Bytes> = args.iter().enumerate().map(translate).collect();
    if let Ok(Options { mode: Mode::Command(command), .. }) = Options::parse(&translated, false) {
        let start = args.len() - command.len();
        translated[start..].clone_from_slice(&args[start..]);
    }
    translated
}

fn redis_option(arg: &[u8]) -> Option<Bytes> {
    let (_, redis) = OPTIONS.into_iter().find(|(valkey, _)| valkey.as_bytes() == arg)?;
    Some(Bytes::from(redis))
}

fn redis_uri(uri: &[u8]) -> Option<Bytes> {
    URI_SCHEMES.into_iter().find_map(|(valkey, redis)| {
        Some([redis.as_bytes(), uri.strip_prefix(valkey.as_bytes())?].concat().into())
    })
}
