//! The settings that each release accepts, from recordings of real servers.
//!
//! The conformance test `redis::settings` writes `recorded.txt`. Its first line names the releases.
//! Every other line has an `x` for each release that it holds for, a name, and a syntax.

mod syntax;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use hashslot_sim::startup::Release;

use crate::compose::deployment::Directive;
use crate::paste::is_among;

/// Directives that are no settings, so that the recordings lack them.
const STATEMENTS: &str = "loadmodule rename-command sentinel user";
/// The official image of Redis 8 loads modules with these settings. The recorded servers have none.
const MODULE_PREFIXES: [&str; 6] = ["search-", "ts-", "bf-", "cf-", "json-", "vset-"];
/// The new settings in the redis.conf of 7.2, which is not recorded.
const SINCE_7_2: &str = "cluster-announce-human-nodename locale-collate set-max-listpack-entries \
    set-max-listpack-value";
/// The last recorded release that Redis and Valkey have in common is below this one.
const FORK: Release = [7, 2, 4];
pub const BUS_PROTECTION: &str = "cluster-bus-port-protected-mode";
/// The first release of Redis that turns [`BUS_PROTECTION`] on by default.
pub const PROTECTED_BUS_SINCE: Release = [8, 12, 0];

/// The reaction of a server to one directive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acceptance {
    Accepted,
    UnknownName,
    BadValue,
    /// The simulator has the rule for this directive.
    Simulated,
    /// The result depends on the machine, or on how the server was built.
    HostDependent,
    /// The release was not recorded, and its neighbours do not settle the question.
    NotRecorded,
}

struct Recording {
    is_valkey: bool,
    release: Release,
    syntaxes: BTreeMap<&'static str, &'static str>,
}

static RECORDINGS: LazyLock<Vec<Recording>> = LazyLock::new(|| {
    let mut lines = include_str!("recorded.txt").lines();
    let titles = lines.next().unwrap_or_default().split(' ');
    let recording = |(column, title): (usize, &str)| {
        let mut numbers = title.split(['-', '.']).filter_map(|number| number.parse().ok());
        let rows = lines.clone().filter(|row| row[column..].starts_with('x'));
        Recording {
            is_valkey: title.starts_with("valkey"),
            release: std::array::from_fn(|_| numbers.next().expect("a title has three numbers")),
            syntaxes: rows.filter_map(|row| row.split_once(' ')?.1.split_once(' ')).collect(),
        }
    };
    titles.enumerate().map(recording).collect()
});

impl Recording {
    fn judge(&self, line: &Directive) -> Acceptance {
        let syntax = self.syntaxes.get(line.spelling.as_str());
        syntax.map_or(Acceptance::UnknownName, |syntax| syntax::check(syntax, line))
    }
}

/// Tells whether a release accepts `line`.
pub fn judge(is_valkey: bool, release: Release, line: &Directive) -> Acceptance {
    let name = line.name.as_str();
    let is_redis_8 = !is_valkey && release >= [8, 0, 0];
    let is_recorded = RECORDINGS.iter().any(|own| own.release == release);

    if is_among(name, STATEMENTS) {
        Acceptance::Simulated
    } else if !name.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.".contains(letter)) {
        Acceptance::UnknownName
    } else if is_redis_8 && MODULE_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
        Acceptance::HostDependent
    } else if is_redis_8 && name == BUS_PROTECTION && !is_recorded {
        // Patch releases of older series have gained this setting too.
        if release >= PROTECTED_BUS_SINCE { Acceptance::Simulated } else { Acceptance::NotRecorded }
    } else {
        by_neighbours(is_valkey, release, line)
    }
}

/// Ranges and enumerations change. No release takes a comment after a value, a path for the name
/// of a data file, or `true` for `yes`.
fn is_always_bad(line: &Directive) -> bool {
    let [value] = &line.args[..] else { return true };
    line.name.ends_with("filename") || is_among(value, "true false")
}

/// Asks the nearest recordings before and after `release`. For a recorded series, both are its own.
fn by_neighbours(is_valkey: bool, release: Release, line: &Directive) -> Acceptance {
    use Acceptance::*;
    let lineage =
        || RECORDINGS.iter().filter(|own| own.is_valkey == is_valkey || own.release < FORK);
    let older = lineage().rfind(|own| own.release[..2] <= release[..2]);
    let newer = lineage().find(|own| own.release[..2] >= release[..2]);

    match (older.map(|own| own.judge(line)), newer.map(|own| own.judge(line))) {
        (Some(before), Some(after)) if before == after => before,
        (Some(_), Some(after)) if is_among(&line.name, SINCE_7_2) => after,
        // Later releases keep old settings, so that old files still load.
        (Some(before @ (Accepted | Simulated | HostDependent)), None) => before,
        // The simulator knows the first release of the common settings.
        (None, Some(Accepted | Simulated)) if !line.spelling.contains("listpack") => Simulated,
        (None, Some(BadValue)) | (Some(BadValue), None) if is_always_bad(line) => BadValue,
        _ => NotRecorded,
    }
}
