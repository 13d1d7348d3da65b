//! Checks a value against its recorded syntax, like the typed settings of `config.c`.

use super::Acceptance;
use crate::compose::deployment::Directive;
use crate::paste::is_among;

/// Settings that, once set, need a file, a group, a locale or a feature of the kernel or the build.
const HOST_DEPENDENT: &str = "activedefrag locale-collate mptcp repl-mptcp rdma-port";
const UNITS: [(&str, i128); 8] = [
    ("", 1),
    ("b", 1),
    ("k", 1_000),
    ("kb", 1 << 10),
    ("m", 1_000_000),
    ("mb", 1 << 20),
    ("g", 1_000_000_000),
    ("gb", 1 << 30),
];

/// `syntax` is a kind, followed by the values of an enumeration or the bounds of a number.
pub fn check(syntax: &str, line: &Directive) -> Acceptance {
    let (kind, details) = syntax.split_once(' ').unwrap_or((syntax, ""));
    let value = line.args.join(" ");
    let words = Vec::from_iter(value.split_ascii_whitespace());
    let bounds = Vec::from_iter(details.split(' ').filter_map(integer));
    let is_in_range = |number| matches!(bounds[..], [min, max] if (min..=max).contains(&number));
    let has = |flag| is_among(flag, &value);

    let is_valid = match (kind, line.name.as_str()) {
        (_, "bind" | "dir" | "logfile" | "replicaof" | "save") => return Acceptance::Simulated,
        (_, "rdma-bind") => true,
        (_, "client-output-buffer-limit") => !words.is_empty() && words.chunks(4).all(is_limit),
        (_, "latency-tracking-info-percentiles") => words.iter().all(|word| is_percentile(word)),
        (_, "oom-score-adj-values") => {
            let is_score =
                |word: &&str| word.parse().is_ok_and(|own| (-2000..=2000).contains(&own));
            words.len() == 3 && words.iter().all(is_score)
        }
        ("flags", _) if words.is_empty() || has("save") && has("nosave") => false,
        ("flags", _) => words.iter().all(|word| is_among(word, details)),
        _ if line.args.len() != 1 => false,
        ("enum", _) => is_among(&value, details),
        ("letters", _) => value.chars().all(|letter| details.contains(letter)),
        ("integer", _) => integer(&value).is_some_and(is_in_range),
        ("percent", _) if value.ends_with('%') => {
            integer(&value[..value.len() - 1]).is_some_and(|share| (0..=100).contains(&share))
        }
        ("percent", _) => bytes(&value).is_some(),
        ("memory", _) => bytes(&value).is_some_and(is_in_range),
        (_, name) => match has_own_syntax(name, &value) {
            Some(is_valid) if kind == "special" => is_valid,
            None if kind == "special" && !value.is_empty() => return Acceptance::NotRecorded,
            _ => true,
        },
    };

    let is_set = !value.is_empty() && !is_among(&value, "no 0");
    match is_valid {
        false => Acceptance::BadValue,
        true if is_set && is_among(&line.name, HOST_DEPENDENT) => Acceptance::HostDependent,
        true => Acceptance::Accepted,
    }
}

/// The rules of the settings that have a validator; `None` if the rule is not known.
fn has_own_syntax(name: &str, value: &str) -> Option<bool> {
    let is_name = |extra: &str| {
        value.chars().all(|letter| letter.is_ascii_alphanumeric() || extra.contains(letter))
    };
    Some(match name {
        "appenddirname" | "appendfilename" | "dbfilename" if value.is_empty() => {
            name == "dbfilename"
        }
        "appenddirname" | "appendfilename" | "dbfilename" => !value.contains(['/', '\\']),
        "cluster-announce-hostname" => value.len() < 256 && is_name("-."),
        "cluster-announce-human-nodename" if value.contains('{') => false,
        "cluster-announce-human-nodename" if is_name("-._") => true,
        "cluster-announce-ip" if value.len() < 46 => {
            is_name("-.") || value.parse::<std::net::IpAddr>().is_ok()
        }
        _ if value.is_empty() => return None,
        "cluster-announce-client-ipv4" => value.parse::<std::net::Ipv4Addr>().is_ok(),
        "cluster-announce-client-ipv6" => value.parse::<std::net::Ipv6Addr>().is_ok(),
        "unixsocketperm" => u32::from_str_radix(value, 8).is_ok_and(|mode| mode <= 0o777),
        "proc-title-template" => {
            let known = "title listen-addr server-mode config-file port tls-port unixsocket";
            let is_known =
                |rest: &str| rest.split_once('}').is_some_and(|(name, _)| is_among(name, known));
            value.replace("{{", "").split('{').skip(1).all(is_known)
        }
        _ => return None,
    })
}

fn is_limit(words: &[&str]) -> bool {
    let [class, hard, soft, seconds] = words else { return false };
    is_among(class, "normal replica slave pubsub")
        && bytes(hard).and(bytes(soft)).is_some()
        && seconds.parse::<u32>().is_ok()
}

fn is_percentile(word: &str) -> bool {
    word.parse().is_ok_and(|share: f64| (0.0..=100.0).contains(&share))
}

/// Like `string2ll`, which takes neither a plus sign nor leading zeros.
fn integer(text: &str) -> Option<i128> {
    text.parse().ok().filter(|number: &i128| number.to_string() == text)
}

/// Like `memtoull`, for which no digits mean zero.
fn bytes(text: &str) -> Option<i128> {
    let (digits, unit) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    let (_, factor) = UNITS.iter().find(|(name, _)| unit.eq_ignore_ascii_case(name))?;
    let count: u64 = if digits.is_empty() { 0 } else { digits.parse().ok()? };
    Some(i128::from(count) * factor)
}
