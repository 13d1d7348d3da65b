//! One line of the log of a server or Sentinel.
//!
//! | version | line |
//! |---|---|
//! | 2.8 | `[3844] 25 Dec 21:59:08.894 * message` |
//! | 3 and 4 | `3844:M 25 Dec 21:59:08.894 * message` |
//! | 5 and later | `3844:M 25 Dec 2026 21:59:08.894 * message` |
//! | Valkey, optionally | other timestamps; logfmt; JSON |
//! | in a signal handler | `3844:signal-handler (1798235951) message` |

use super::{first_word, head, is_among, prefix, time};
use crate::errors;
use crate::symptoms::is_log_message;

/// The maximum byte offset at which the `pid:role time` header of a log line is searched for.
const PREFIX_BYTES_MAX: usize = 400;

/// The maximum byte offset of a message in a sentence.
const SENTENCE_BYTES_MAX: usize = 200;

/// The names of Sentinel events, without the leading `+` or `-`.
const EVENTS: &str = "sdown odown switch-master try-failover new-epoch vote-for-leader tilt \
    elected-leader reboot monitor convert-to-slave fix-slave-config promoted-slave selected-slave \
    config-update-from dup-sentinel sentinel-address-switch sentinel-invalid-addr sentinel slave \
    reset-master";

/// The parts of a log line.
#[derive(Clone, Copy, Debug, Default)]
pub struct LogLine<'a> {
    /// The container, pod, host or file that a prefix names.
    pub source: Option<&'a str>,
    /// The process id.
    pub pid: Option<u32>,
    /// The role in the log header: `M` (master), `S` (replica), `C` (child) or `X` (Sentinel).
    pub role: Option<char>,
    /// The time, from the header or else from a prefix.
    pub time_ms: Option<u64>,
    /// The line without its prefixes.
    pub text: &'a str,
    /// The offset of the message in `text`.
    pub message_start: usize,
}

/// Parses a Redis log line, which may follow prefixes of docker, kubectl or syslog.
pub fn parse(line: &str) -> Option<LogLine<'_>> {
    let line = line.trim_end();
    let mut starts = header_starts(head(line, PREFIX_BYTES_MAX));
    let Some(entry) = starts.find_map(|at| with_header(&line[at..])) else {
        return without_header(line);
    };
    let before = prefix::split(&line[..line.len() - entry.text.len()]);
    // Tools such as stern print the name of the pod, and no separator.
    let word = first_word(before.body).0.trim_matches(['[', ']', ':']);
    let is_name = prefix::is_name(word)
        && word.starts_with(char::is_alphabetic)
        && (word.contains(|c: char| c.is_ascii_digit() || c == '-')
            || is_among(word, "master replica slave primary sentinel"));
    Some(LogLine { source: before.source.or(is_name.then_some(word)), ..entry })
}

/// Splits a line in which several entries follow each other.
pub fn split_joined(line: &str) -> impl Iterator<Item = &str> {
    let is_header = |at: &usize| {
        let is_word_start = line[..*at].ends_with([' ', '.']) || *at == 0;
        is_word_start
            && with_header(head(&line[*at..], 80)).is_some_and(|header| header.pid.is_some())
    };
    // Split before a docker compose prefix (`name | `), which belongs to the next log entry.
    let with_prefix = |at: usize| match line[..at].strip_suffix("| ") {
        Some(before) => before.trim_end().rfind(' ').map_or(at, |space| space + 1),
        None => at,
    };
    let cuts = header_starts(line).filter(is_header).skip(1).map(with_prefix);
    cuts.chain([line.len()]).scan(0, |start, end| {
        let piece = line.get(*start..end).unwrap_or_default();
        *start = end.max(*start);
        Some(piece)
    })
}

/// The offsets of the numbers that can be a process id at the start of a header.
fn header_starts(line: &str) -> impl Iterator<Item = usize> {
    let bytes = line.as_bytes();
    (1..bytes.len().saturating_sub(2)).filter_map(move |at| {
        let is_bracket = match bytes[at] {
            b':' if bytes[at + 1].is_ascii_alphabetic() => false,
            b']' if bytes[at + 1] == b' ' => true,
            _ => return None,
        };
        let digits =
            bytes[..at].iter().rev().take(8).take_while(|byte| byte.is_ascii_digit()).count();
        let start = (at - digits).checked_sub(usize::from(is_bracket))?;
        (digits > 0 && (!is_bracket || bytes[start] == b'[')).then_some(start)
    })
}

fn with_header(text: &str) -> Option<LogLine<'_>> {
    let (word, rest) = first_word(text);
    let (pid, role) = match word.strip_prefix('[') {
        Some(pid) => (pid.strip_suffix(']')?, ""),
        None => word.split_once(':')?,
    };
    let (time_ms, message) = match role {
        "signal-handler" => (None, first_word(rest).1),
        "" | "M" | "S" | "C" | "X" | "m" | "s" | "c" | "x" => {
            let (ms, rest) = time::of_server(rest)?;
            (Some(ms), after_level(rest).or((!role.is_empty()).then(|| rest.trim_start()))?)
        }
        _ => return None,
    };
    let role =
        role.chars().next().filter(|_| role.len() == 1).map(|letter| letter.to_ascii_uppercase());
    let message_start = text.len() - message.len();
    Some(LogLine { source: None, pid: Some(pid.parse().ok()?), role, time_ms, text, message_start })
}

fn after_level(text: &str) -> Option<&str> {
    let (level, message) = first_word(text.trim_start());
    matches!(level, "*" | "#" | "-" | ".").then_some(message)
}

/// Parses the structured formats of Valkey, what a server sends to syslog, and shortened lines.
fn without_header(line: &str) -> Option<LogLine<'_>> {
    let prefix = prefix::split(line);
    let text = prefix.body;
    let entry = LogLine {
        source: prefix.source,
        pid: prefix.server_pid,
        time_ms: prefix.time_ms,
        text,
        ..LogLine::default()
    };
    if text.starts_with("pid=") || text.starts_with("{\"pid\":") {
        return structured(entry);
    }
    // People replace the process id by a label, such as `[M]`.
    let (label, after_label) = first_word(text);
    let label = Some(label.trim_matches(['[', ']', ':'])).filter(|name| prefix::is_name(name));
    for (label, text) in [(None, text), (label, after_label)] {
        let dated = time::of_redis(text).and_then(|(ms, rest)| Some((ms, after_level(rest)?)));
        if let Some((ms, message)) = dated {
            let (source, message_start) = (entry.source.or(label), text.len() - message.len());
            return Some(LogLine { source, time_ms: Some(ms), text, message_start, ..entry });
        }
    }
    let (time_ms, rest) = time::clock(text).map_or((None, text), |(ms, after)| (Some(ms), after));
    let message = after_level(rest).or_else(|| after_damaged_header(text));
    let message = message.unwrap_or(rest.trim_start_matches([' ', '"']));
    let event = first_word(message).0.strip_prefix(['+', '-']);
    let is_event =
        event.is_some_and(|name| is_among(name, EVENTS) || name.starts_with("failover-"));
    let is_known = is_event || is_log_message(message);
    // Redis prints a fatal config error before logging starts, so that is no log entry, even in
    // syslog.
    let is_logged = prefix.server_pid.is_some() && !text.contains("FATAL CONFIG FILE ERROR");
    if !is_known && !is_logged {
        return Some(LogLine { text: in_sentence(text)?, ..entry });
    }
    Some(LogLine {
        role: is_event.then_some('X'),
        time_ms: entry.time_ms.or(time_ms),
        message_start: text.len() - message.len(),
        ..entry
    })
}

/// Finds a known message that a person quotes at the end of a sentence.
fn in_sentence(text: &str) -> Option<&str> {
    let is_mark = |at: &usize| text[..*at].ends_with([',', ':']);
    let starts =
        head(text, SENTENCE_BYTES_MAX).match_indices(' ').map(|(at, _)| at).filter(is_mark);
    let message = starts
        .map(|at| text[at..].trim_start_matches([' ', '"']))
        .find(|rest| is_log_message(rest))?;
    (!text.starts_with('#') && !errors::find(text).is_specific).then_some(message)
}

/// Finds a known message after a header that an editor or a translator has changed.
fn after_damaged_header(text: &str) -> Option<&str> {
    let level = head(text, 60).find(['#', '*'])?;
    let is_header = text[..level].trim_end().ends_with(|c: char| c.is_ascii_digit());
    let message = after_level(&text[level..]).filter(|_| is_header)?;
    is_log_message(message).then_some(message)
}

fn structured(entry: LogLine<'_>) -> Option<LogLine<'_>> {
    let text = entry.text.trim_end_matches('}');
    let text = text.strip_suffix('"').unwrap_or(text);
    let value = |name: &str| Some(text.split_once(name)?.1.trim_start_matches(['"', ':', '=']));
    let role = match value("role")?.get(..3)? {
        "pri" | "mas" => 'M',
        "rep" | "sla" => 'S',
        "sen" => 'X',
        _ => 'C',
    };
    Some(LogLine {
        source: entry.source,
        pid: Some(value("pid")?.split([' ', ',']).next()?.parse().ok()?),
        role: Some(role),
        time_ms: Some(time::of_server(value("timestamp")?)?.0),
        text,
        message_start: text.len() - value("message")?.len(),
    })
}
