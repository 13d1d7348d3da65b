//! Parses the arguments of MIGRATE (rule 1).

use std::net::{IpAddr, Ipv4Addr};

use bytes::Bytes;
use hashslot_base::SimDuration;
use hashslot_store::Reply;

/// The parsed arguments of MIGRATE.
#[derive(Clone, Debug)]
pub(in crate::server) struct MigrateOptions {
    /// The target's IP address; `None` if the host cannot be resolved.
    pub(in crate::server) ip: Option<Ipv4Addr>,
    pub(in crate::server) port: u16,
    pub(in crate::server) database: i64,
    pub(in crate::server) timeout: SimDuration,
    pub(in crate::server) source_key: SourceKey,
    pub(in crate::server) replace: Replace,
    /// The arguments for AUTH on the target; empty if none is sent.
    pub(in crate::server) auth: Vec<Bytes>,
    pub(in crate::server) keys: Vec<Bytes>,
}

/// Whether the source deletes a key that the target has accepted, or keeps it (COPY).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum SourceKey {
    Delete,
    Keep,
}

/// Whether an existing key on the target is overwritten (REPLACE).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum Replace {
    Yes,
    No,
}

pub(in crate::server) const TIMEOUT_MS_MIN: i64 = 1;
pub(in crate::server) const TIMEOUT_MS_DEFAULT: u64 = 1_000;

impl MigrateOptions {
    pub(in crate::server) fn parse(args: &[Bytes]) -> Result<MigrateOptions, Reply> {
        let mut options = MigrateOptions {
            ip: resolve(&args[1]),
            port: leading_port(&args[2]),
            database: 0,
            timeout: SimDuration::from_millis(TIMEOUT_MS_DEFAULT),
            source_key: SourceKey::Delete,
            replace: Replace::No,
            auth: Vec::new(),
            keys: vec![args[3].clone()],
        };
        options.parse_flags(&args[3], &args[6..])?;
        let timeout_ms = hashslot_store::integer_argument(&args[5])?;
        options.database = hashslot_store::integer_argument(&args[4])?;
        if timeout_ms >= TIMEOUT_MS_MIN {
            options.timeout = SimDuration::from_millis(timeout_ms.unsigned_abs());
        }
        Ok(options)
    }

    fn parse_flags(&mut self, key: &[u8], mut words: &[Bytes]) -> Result<(), Reply> {
        while let Some((word, rest)) = words.split_first() {
            words = rest;
            match (word.to_ascii_lowercase().as_slice(), rest) {
                (b"copy", _) => self.source_key = SourceKey::Keep,
                (b"replace", _) => self.replace = Replace::Yes,
                (b"auth", [_, after @ ..]) => (self.auth, words) = (rest[..1].to_vec(), after),
                (b"auth2", [_, _, after @ ..]) => (self.auth, words) = (rest[..2].to_vec(), after),
                (b"keys", _) if !key.is_empty() => {
                    return Err(Reply::error(
                        "ERR When using MIGRATE KEYS option, the key argument \
                         must be set to the empty string",
                    ));
                }
                (b"keys", _) => (self.keys, words) = (rest.to_vec(), &[]),
                _ => return Err(Reply::syntax_error()),
            }
        }
        Ok(())
    }
}

/// Resolves a host without DNS: only IP addresses and `localhost` are understood. Nodes listen on
/// all addresses of their machine, so loopback and unspecified addresses map to 127.0.0.1.
pub(in crate::server) fn resolve(host: &[u8]) -> Option<Ipv4Addr> {
    /// An unreachable documentation address (RFC 5737) that stands in for IPv6 addresses.
    const UNREACHABLE: Ipv4Addr = Ipv4Addr::new(192, 0, 2, 1);
    let host = std::str::from_utf8(host).ok()?;
    let ip = match host {
        "localhost" => IpAddr::V4(Ipv4Addr::LOCALHOST),
        host => host.parse::<IpAddr>().ok()?.to_canonical(),
    };
    Some(match ip {
        ip if ip.is_loopback() || ip.is_unspecified() => Ipv4Addr::LOCALHOST,
        IpAddr::V4(ip) => ip,
        IpAddr::V6(_) => UNREACHABLE,
    })
}

/// Parses the numeric prefix of a port like C's `atoi`, wrapping at 16 bits.
pub(in crate::server) fn leading_port(port: &[u8]) -> u16 {
    let digits = port.iter().take_while(|byte| byte.is_ascii_digit());
    digits.fold(0u16, |port, digit| port.wrapping_mul(10).wrapping_add(u16::from(digit - b'0')))
}
/// Returns the indices of MIGRATE's keys: those after KEYS if the single-key argument is empty. The
/// values of AUTH and AUTH2 are skipped in the search for KEYS (`cluster.c: migrateGetKeys`).
pub(in crate::server) fn key_indices(args: &[Bytes]) -> Vec<usize> {
    const KEY: usize = 3;
    const OPTIONS: usize = 6;
    let mut at = OPTIONS;
    // The last argument is not examined: no keys could follow it.
    while at + 1 < args.len() {
        at += match args[at].to_ascii_lowercase().as_slice() {
            b"keys" if !args[KEY].is_empty() => return Vec::new(),
            b"keys" => return (at + 1..args.len()).collect(),
            b"auth" => 2,
            b"auth2" => 3,
            _ => 1,
        };
    }
    vec![KEY]
}
