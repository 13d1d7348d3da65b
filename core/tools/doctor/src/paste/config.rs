//! The directives of `redis.conf`, of a server's command line, and of replies to CONFIG GET.
//!
//! Many names are also English words, so a line counts only if its arguments have the right form.

use super::{first_word, is_among, is_number, split_before};

/// The first words of hyphenated redis.conf directives, such as `cluster` of `cluster-enabled`.
const FAMILIES: &str = "acl acllog active always aof auto busy client cluster commandlog crash \
    disable dual dynamic enable hash hll io jemalloc latency lazyfree lfu list loading locale lua \
    max maxmemory min no notify oom proc protected proto rdb rename repl replica set shutdown \
    slave slowlog stop stream syslog tcp tls tracking zset";
const SWITCHES: &str = "appendonly daemonize rdbchecksum rdbcompression activedefrag \
    activerehashing";
const NUMBERS: &str = "port timeout databases hz maxclients maxmemory unixsocketperm";
const WORDS: &str = "aclfile appenddirname appendfilename appendfsync dbfilename logfile loglevel \
    masterauth masteruser pidfile primaryauth primaryuser requirepass supervised unixsocket";
/// The directives that may occur several times in one configuration file.
const REPEATABLE: &str = "save sentinel user include loadmodule rename-command \
    client-output-buffer-limit";
/// The directives that the configuration files of other programs have too.
const GENERIC: &str = "port timeout bind dir include logfile loglevel pidfile user daemonize";
const SENTINEL_OPTIONS: &str = "monitor myid quorum";

/// Whether the directive `name` may occur several times in one configuration file.
pub fn is_repeatable(name: &str) -> bool {
    is_among(name, REPEATABLE)
}

/// Whether a directive with this name shows that a text is about Redis.
pub fn is_specific(name: &str) -> bool {
    let families = "cluster repl replica maxmemory sentinel aof rdb";
    let family = name.split('-').next().unwrap_or(name);
    let is_known = || hashslot_node::Config::names().any(|known| known == name);
    !is_among(name, GENERIC) && (!name.contains('-') || is_among(family, families) || is_known())
}

/// Parses a line of redis.conf. Returns the raw text, canonical name and value of each directive.
pub fn directives(line: &str) -> Option<Vec<(&str, String, String)>> {
    if !is_name(first_word(line).0) {
        return None;
    }
    if let Some((name, value)) = directive(line).filter(|(name, _)| !is_repeatable(name)) {
        return Some(vec![(line, name, value)]);
    }
    // Do not split `user` and `sentinel` lines: their arguments look like directive names.
    let is_whole = is_among(first_word(line).0, "user sentinel");
    let is_start = |rest: &str| match first_word(super::head(rest, 100)).0 {
        word if is_whole => is_among(word, "user sentinel"),
        word => is_name(word),
    };
    let pieces = split_before(line, is_start);
    pieces.map(|text| directive(text).map(|(name, value)| (text, name, value))).collect()
}

/// The directives in `redis-server --port 7000 --cluster-enabled yes`.
pub fn arguments(line: &str) -> Vec<(String, String)> {
    let options = line.split_once("-server ").map_or("", |(_, rest)| rest);
    let pieces = split_before(options, |rest| rest.starts_with("--"));
    pieces
        .filter_map(|option| directive(option.strip_prefix("--")?.trim_end_matches(['\\', ' '])))
        .collect()
}

/// Whether `word` can be the name of a directive.
pub fn is_name(word: &str) -> bool {
    let is_plain = word.bytes().all(|byte| byte.is_ascii_alphabetic() || byte == b'-');
    is_plain
        && match word.split_once('-') {
            Some((family, rest)) => !rest.is_empty() && is_among(family, FAMILIES),
            None => [SWITCHES, NUMBERS, WORDS, REPEATABLE, "bind dir replicaof slaveof"]
                .iter()
                .any(|names| is_among(word, names)),
        }
}

/// Returns a directive's name and value in their modern spelling: `replica` for `slave`.
pub fn normalize(name: &str, value: &str) -> (String, String) {
    let name = name.to_ascii_lowercase().replace("slave", "replica").replace("ziplist", "listpack");
    let value = match name.as_str() {
        "client-output-buffer-limit" => value.replace("slave", "replica"),
        _ if is_among(value, "yes no") => value.to_ascii_lowercase(),
        _ => value.to_owned(),
    };
    (name.strip_prefix("primary").map_or(name.clone(), |rest| format!("master{rest}")), value)
}

/// Parses one directive to its canonical name and its value.
pub fn directive(line: &str) -> Option<(String, String)> {
    let (name, rest) = first_word(line);
    let rest =
        rest.split_once(" #").filter(|_| name != "user").map_or(rest, |(value, _)| value.trim());
    let args: Vec<&str> = rest.split_ascii_whitespace().take(64).collect();
    let value = unquoted(rest);
    let is_one = args.len() == 1 || value.len() < rest.len();
    let is_numeric = |arg: &str| arg.starts_with(|c: char| c.is_ascii_digit() || "$<{".contains(c));
    let is_valid = match name.to_ascii_lowercase().as_str() {
        _ if args.is_empty() || !is_name(name) => false,
        name if is_among(name, SWITCHES) => is_among(value, "yes no"),
        name if is_among(name, NUMBERS) => is_one && is_numeric(value),
        "save" => value.split_ascii_whitespace().all(is_number),
        "bind" => args.iter().all(|arg| arg.contains(['.', ':', '*', '$']) || *arg == "localhost"),
        "dir" | "include" => is_one && value.contains(['/', '.', '\\']),
        "loadmodule" => args[0].contains(".so"),
        "replicaof" | "slaveof" => args.len() == 2 && is_numeric(args[1]),
        "user" => args.iter().skip(1).take(2).any(|arg| is_among(arg, "on off")) && has_rule(&args),
        "sentinel" => {
            let is_option = args[0].contains('-') || is_among(args[0], SENTINEL_OPTIONS);
            // The sample sentinel.conf has a few directives in capitals, like commands.
            let is_directive = name == "sentinel" || args[0].ends_with("-hostnames");
            is_option && (2..=6).contains(&args.len()) && is_directive
        }
        "rename-command" => args.len() == 2,
        "client-output-buffer-limit" => args.len().is_multiple_of(4),
        _ => is_one || args.iter().all(|arg| is_numeric(arg)),
    };
    let value = if is_one { value.to_owned() } else { args.join(" ") };
    is_valid.then(|| normalize(name, &value))
}

fn has_rule(args: &[&str]) -> bool {
    args.iter().any(|arg| arg.starts_with(['+', '-', '~', '>', '#']) || *arg == "nopass")
}

fn unquoted(text: &str) -> &str {
    let inner = |quote| {
        text.strip_prefix(quote)?.strip_suffix(quote).filter(|inner| !inner.contains(quote))
    };
    inner('"').or_else(|| inner('\'')).unwrap_or(text)
}
