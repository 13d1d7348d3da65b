//! Line prefixes of Markdown, docker, compose, kubectl, syslog, grep and loggers.

use super::{first_word, head, is_among, is_number, time};

const LEVELS: &str = "trace debug info notice warn";
/// The maximum number of prefixes stripped from one line.
const DEPTH_MAX: usize = 8;

/// An input line, split into the data of its prefixes (docker, syslog and so on) and its body.
#[derive(Clone, Copy, Debug, Default)]
pub struct Prefixed<'a> {
    /// The container, pod, host or file that the prefixes name.
    pub source: Option<&'a str>,
    /// The time in the prefixes.
    pub time_ms: Option<u64>,
    /// The process id, if syslog attributes the line to a server.
    pub server_pid: Option<u32>,
    /// The rest of the line, trimmed.
    pub body: &'a str,
}

/// Removes the `>` of quoted text, and the spaces around it.
pub fn without_quote_marks(line: &str) -> &str {
    line.trim_start_matches(['>', ' '])
}

/// Splits a line after its prefixes.
pub fn split(line: &str) -> Prefixed<'_> {
    let mut line = Prefixed { body: line.trim(), ..Prefixed::default() };
    for _ in 0..DEPTH_MAX {
        let text = line.body;
        let rest = if let Some((name, rest)) = named(text) {
            line.source = line.source.or(Some(name));
            rest
        } else if let Some((ms, rest)) = timestamp(text) {
            line.time_ms = Some(ms);
            after_syslog_tag(rest, &mut line).unwrap_or(rest)
        } else if let Some(rest) = after_decoration(text) {
            rest
        } else {
            break;
        };
        line.body = rest.trim_start();
    }
    line
}

/// Whether `word` can be the name of a container, pod, host or file.
pub fn is_name(word: &str) -> bool {
    let is_allowed = |c: char| c.is_alphanumeric() || "-_.:/@".contains(c);
    word.len() <= 253 && word.contains(char::is_alphanumeric) && word.chars().all(is_allowed)
}

/// Parses the prefixes of compose, `kubectl logs --prefix` and grep.
fn named(text: &str) -> Option<(&str, &str)> {
    if let Some(rest) = text.strip_prefix("[pod/") {
        let (path, rest) = rest.split_once(']')?;
        return Some((path.split('/').next().filter(|pod| is_name(pod))?, rest));
    }
    let (word, rest) = first_word(text);
    let is_cell = || rest.matches(" | ").count() > 3;
    if let Some(rest) = rest.strip_prefix('|').filter(|_| is_name(word) && !is_cell()) {
        return Some((word, rest));
    }
    let (file, _) = word.split_once(':')?;
    let is_file = file.ends_with(".log") || file.ends_with(".conf") || file.contains(".log.");
    (is_file && is_name(file)).then(|| (file, &text[file.len() + 1..]))
}

fn timestamp(text: &str) -> Option<(u64, &str)> {
    let inner = text.strip_prefix('[').unwrap_or(text);
    let (ms, rest) = time::iso(inner).or_else(|| time::of_syslog(inner))?;
    Some((ms, rest.strip_prefix([']', ':']).unwrap_or(rest).trim_start()))
}

/// Parses `host program[pid]:`, which follows the time in syslog and journald.
fn after_syslog_tag<'a>(text: &'a str, line: &mut Prefixed<'a>) -> Option<&'a str> {
    let (host, rest) = first_word(text);
    let (tag, rest) = first_word(rest);
    let tag = tag.strip_suffix(':')?;
    let (program, pid) =
        tag.strip_suffix(']').map_or(Some((tag, "")), |open| open.split_once('['))?;
    let is_server = ["redis", "valkey", "sentinel"].iter().any(|name| program.starts_with(name));
    let is_tag = is_number(pid) || is_server || program == "kernel";
    if !is_tag || !is_name(host) || is_among(host, LEVELS) || is_among(host, "error warning") {
        return None;
    }
    line.source = line.source.or(Some(host));
    line.server_pid = is_server.then(|| pid.parse().unwrap_or(0));
    Some(rest)
}

/// Skips a line prefix that carries neither a source nor a time; `None` if there is none.
fn after_decoration(text: &str) -> Option<&str> {
    const MARKS: [&str; 9] =
        [">", "- ", "\u{2022} ", "{\"log\":\"", "stdout F ", "stderr F ", "<pre>", "<code>", "~~~"];
    if let Some(rest) = MARKS.iter().find_map(|mark| text.strip_prefix(mark)) {
        return Some(rest);
    }
    let (word, rest) = first_word(text);
    let level = head(word, 12).trim_matches(['[', ']', ':']);
    let is_level = is_among(level, LEVELS) && level.starts_with(char::is_uppercase);
    (is_level && !rest.is_empty()).then_some(rest)
}
