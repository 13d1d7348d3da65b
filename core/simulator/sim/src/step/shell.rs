//! The shell syntax around a call of redis-cli, as far as guides use it.
//!
//! Before the program there may be a prompt, a wrapper such as `sudo` or `docker exec`, and
//! `echo TEXT |`. After it there may be `<<< TEXT`, filters, `&` and a comment. `{7000..7005}` is
//! expanded, and `$(redis-cli -p 7000 cluster myid)` is `<id 7000>`. Arguments are quoted as in
//! other steps.

use std::fmt;

use bytes::Bytes;
use hashslot_base::{LineKind, TextError, push_quoted, split_words};

use super::{CliCall, Port, ids};
use crate::prompt::ends_shell_prompt;
use crate::redis_cli::{Filter, from_valkey_cli};

const PROGRAMS: [&str; 3] = ["redis-cli", "valkey-cli", "redis-cli.exe"];
/// The programs that run redis-cli, or feed it.
const WRAPPERS: [&str; 9] =
    ["sudo", "time", "docker", "docker-compose", "podman", "kubectl", "echo", "printf", "yes"];
/// The greatest number of words that `{FIRST..LAST}` expands to: one for each slot.
const RANGE_MAX: u32 = 16_384;
/// The length of the longest word that is expanded.
const PATTERN_BYTES_MAX: usize = 100;
/// How many lines `yes` provides: one for each question of `fix`.
const YES_LINES: usize = 3;

/// A mistake and its help.
type Mistake = (String, &'static str);

/// A word of the line. Operators are words without quotes.
struct Token {
    bytes: Bytes,
    is_bare: bool,
}

/// Returns the byte offset at which a call begins after the shell's prompt; `None` for any other
/// line.
pub(super) fn find_call(text: &str) -> Option<usize> {
    if !text.contains("-cli") {
        return None;
    }
    let words: Vec<&str> = text.split_whitespace().collect();
    let program = words.iter().position(|word| is_program(word))?;
    let begins = |&at: &usize| {
        // Why quotes the steps of a remedy in backticks, and these are output.
        let is_prompt = |word: &str| ends_shell_prompt(word) && !word.starts_with('`');
        let follows_prompt = at == 0 || is_prompt(words[at - 1]);
        follows_prompt && (at == program || WRAPPERS.contains(&words[at]))
    };
    let first = words[(0..=program).find(begins)?];
    Some(first.as_ptr() as usize - text.as_ptr() as usize)
}

fn is_program(word: &str) -> bool {
    word.rsplit(['/', '\\', '|']).next().is_some_and(|name| PROGRAMS.contains(&name))
}

/// Parses the call that begins at the byte offset `start`.
pub(super) fn parse(text: &str, start: usize) -> Result<CliCall, TextError> {
    let (prompt, call) = text.split_at(start);
    let located = |(message, help): Mistake| {
        TextError::new(prompt.chars().count() + 1, call.chars().count(), message, help)
    };
    read_call(&LineKind::Call.normalize(call)).map_err(located)
}

fn read_call(text: &str) -> Result<CliCall, Mistake> {
    let mut tokens = tokens(&simplify(text)?)?;
    let is_background = tokens.pop_if(|token| token.is("&")).is_some();
    let mut stages = tokens.split(|token| token.is("|")).peekable();
    let input = stages.next_if(|stage| piped_text(stage).is_some()).and_then(piped_text);
    let stage = stages.next().unwrap_or_default();
    let program = stage.iter().position(|token| is_program(&token.text()));
    let program = program.ok_or_else(|| no_program(stage))?;
    let mut call = CliCall { input, is_background, ..CliCall::default() };
    let mut rest = stage[program + 1..].iter();
    while let Some(token) = rest.next() {
        match &*token.text() {
            _ if !token.is_bare => call.args.push(token.bytes.clone()),
            "<<<" => call.input = Some(rest.next().map(Token::text).unwrap_or_default()),
            "2>&1" | "2>/dev/null" => {}
            word if is_operator(word) => {
                let help = "there are no files here, and each command has a line of its own";
                return Err((format!("`{word}` does not work after redis-cli"), help));
            }
            word => match expand(word) {
                Some(_) if call.args.len() > RANGE_MAX as usize => {
                    let help = "split the command into several";
                    return Err(("the ranges expand to too many arguments".to_owned(), help));
                }
                Some(words) => call.args.extend(words),
                None => call.args.push(token.bytes.clone()),
            },
        }
    }
    if stage[program].bytes.ends_with(b"valkey-cli") {
        call.args = from_valkey_cli(&call.args);
    }
    for stage in stages {
        let words: Vec<String> = stage.iter().map(Token::text).collect();
        let filter = Filter::parse(&words.iter().map(String::as_str).collect::<Vec<_>>());
        call.filters.push(filter.ok_or_else(|| no_program(stage))?);
    }
    Ok(call)
}

fn no_program(stage: &[Token]) -> Mistake {
    let words: Vec<String> = stage.iter().map(Token::text).collect();
    let help = "a pipe can have echo before redis-cli, and grep, head or wc -l after it";
    (format!("`{}` does not work here", words.join(" ")), help)
}

/// Returns what `echo`, `printf` or `yes` would print; `None` for any other program.
fn piped_text(stage: &[Token]) -> Option<String> {
    let words: Vec<String> = stage.iter().map(Token::text).collect();
    let (program, args) = words.split_first()?;
    let is_option = |arg: &&String| ["-e", "-n", "-ne", "-en"].contains(&arg.as_str());
    let text = args.iter().skip_while(is_option).cloned().collect::<Vec<_>>().join(" ");
    match program.as_str() {
        "echo" | "printf" => Some(text.replace("\\n", "\n")),
        "yes" if text.is_empty() => Some("y".to_owned()),
        "yes" => Some([text.as_str(); YES_LINES].join("\n")),
        _ => None,
    }
}

/// Removes a comment, sets pipes apart and replaces command substitutions, all outside of quotes.
fn simplify(text: &str) -> Result<String, Mistake> {
    let (mut simple, mut rest, mut quote) = (String::new(), text, None);
    while let Some(next) = rest.chars().next() {
        let mut length = next.len_utf8();
        match (quote, next) {
            (Some(_), '\\') => {
                length += rest[1..].chars().next().map_or(0, char::len_utf8);
                simple.push_str(&rest[..length]);
            }
            (None, '#') if simple.ends_with(char::is_whitespace) => break,
            (None, '|') => simple.push_str(" | "),
            (None, '$') if rest.starts_with("$(") => {
                length = rest.find(')').map_or(rest.len(), |end| end + 1);
                simple.push_str(&ids::format_id_arg(port_of_myid(&rest[..length])?));
            }
            (None, '"' | '\'') => {
                quote = Some(next);
                simple.push(next);
            }
            _ => {
                quote = quote.filter(|&open| open != next);
                simple.push(next);
            }
        }
        rest = &rest[length..];
    }
    Ok(simple)
}

/// Returns the port in `$(redis-cli -p PORT cluster myid)`.
fn port_of_myid(substitution: &str) -> Result<Port, Mistake> {
    let lower = substitution.trim_end_matches(')').to_ascii_lowercase();
    let words: Vec<&str> = lower.split_whitespace().collect();
    let port = words.iter().skip_while(|word| **word != "-p").nth(1);
    let port =
        port.filter(|_| words.ends_with(&["cluster", "myid"])).and_then(|port| Port::parse(port));
    port.ok_or_else(|| {
        let help = "write the value itself; `<id 7000>` stands for the id of 7000";
        (format!("`{substitution}` does not work here"), help)
    })
}

fn tokens(text: &str) -> Result<Vec<Token>, Mistake> {
    let words = split_words(text).map_err(|error| (error.to_string(), "check the quotes"))?;
    let mut tokens: Vec<Token> = Vec::new();
    for word in words {
        let is_bare = !ids::is_quoted(text, &word);
        match tokens.last_mut() {
            Some(last) if last.is_bare && is_bare && ids::looks_like_id(&last.bytes) => {
                last.bytes = [&last.bytes[..], b" ", &word.bytes].concat().into();
            }
            _ => tokens.push(Token { bytes: word.bytes, is_bare }),
        }
    }
    Ok(tokens)
}

impl Token {
    fn is(&self, operator: &str) -> bool {
        self.is_bare && self.bytes == operator
    }

    fn text(&self) -> String {
        String::from_utf8_lossy(&self.bytes).into_owned()
    }
}

fn is_operator(word: &str) -> bool {
    ["<", "<<<", "&", "&&", ";", "\\"].contains(&word)
        || word.starts_with('>')
        || word.starts_with("2>")
}

/// Expands `{FIRST..LAST}`; `None` if the word has no such range.
fn expand(word: &str) -> Option<impl Iterator<Item = Bytes>> {
    let (before, rest) = word.split_once('{').filter(|_| word.len() <= PATTERN_BYTES_MAX)?;
    let (range, after) = rest.split_once('}')?;
    let (first, last) = range.split_once("..")?;
    let width = if first.starts_with('0') { first.len() } else { 0 };
    let (first, last): (u32, u32) = (first.parse().ok()?, last.parse().ok()?);
    let words = (first..=last).map(move |number| format!("{before}{number:0width$}{after}").into());
    (last.checked_sub(first)? < RANGE_MAX).then_some(words)
}

/// Writes a call in the form that [`parse`] reads.
pub(super) fn write(
    call: &CliCall,
    f: &mut fmt::Formatter<'_>,
    quote: fn(&[u8]) -> String,
) -> fmt::Result {
    f.write_str("$ redis-cli")?;
    call.args.iter().try_for_each(|arg| write!(f, " {}", word(arg, quote)))?;
    if let Some(input) = &call.input {
        write!(f, " <<< {}", word(input.as_bytes(), quote))?;
    }
    call.filters.iter().try_for_each(|filter| write!(f, " | {filter}"))?;
    f.write_str(if call.is_background { " &" } else { "" })
}

/// Formats an argument so that the shell syntax leaves it unchanged.
pub(super) fn word(arg: &[u8], quote: fn(&[u8]) -> String) -> String {
    let text = String::from_utf8_lossy(arg);
    let is_special = is_operator(&text)
        || text.starts_with('#')
        || text.ends_with('\\')
        || text.contains('|')
        || text.contains("$(")
        || expand(&text).is_some()
        || ids::looks_like_id(arg);
    let joined = text.replace("<id ", "<id");
    let has_ids = text.contains("<id ") && ids::ports_in(arg).len() == text.matches("<id ").count();
    if is_special {
        let mut quoted = String::new();
        push_quoted(&mut quoted, arg);
        quoted
    } else if has_ids && quote(joined.as_bytes()) == joined {
        text.into_owned()
    } else {
        quote(arg)
    }
}

#[cfg(test)]
mod tests {
    use crate::step::Line;

    fn canonical(line: &str) -> String {
        assert!(Line::has_prompt(line), "{line}");
        let read = Line::parse(line).unwrap_or_else(|error| panic!("{line}: {error}"));
        assert_eq!(Line::parse(&read.to_string()).as_ref(), Ok(&read));
        read.to_string()
    }

    #[test]
    fn prompts_and_wrappers_are_skipped() {
        for before in [
            "",
            "$ ",
            "  % ./",
            "root@box:/data# /usr/local/bin/",
            "[ann@box redis-7]$ sudo src/",
            "~/cluster \u{bb} ",
            "$ docker exec -it redis-1 ",
            "docker compose exec node1 ",
            "kubectl exec -it redis-0 -- ",
        ] {
            let line = format!("{before}redis-cli -c -p 7000 get x  # it's a comment");
            assert_eq!(canonical(&line), "$ redis-cli -c -p 7000 get x");
        }
    }

    #[test]
    fn shell_syntax_has_one_form() {
        for (typed, printed) in [
            ("echo \"yes\" | redis-cli a", "a <<< yes"),
            ("printf '5\\nall' | docker exec -i r valkey-cli a", "a <<< \"5\\nall\""),
            ("redis-cli a|grep -v master | head -1", "a | grep -v master | head -n 1"),
            ("redis-cli h:700{0..2} {tag}x &", "h:7000 h:7001 h:7002 {tag}x &"),
            ("redis-cli $(redis-cli -p 7001 CLUSTER MYID)=2", "<id 7001>=2"),
            ("redis-cli <id 7000>,<id 7001> 2>&1", "<id 7000>,<id 7001>"),
            ("redis-cli set a b\\ # c", "set a \"b\\\\\""),
            ("redis-cli set '|' '#' '{1..2}' '&'", "set \"|\" \"#\" \"{1..2}\" \"&\""),
        ] {
            assert_eq!(canonical(typed), format!("$ redis-cli {printed}"));
        }
    }

    #[test]
    fn valkey_cli_gets_the_option_names_of_redis_cli() {
        for (typed, printed) in [
            ("--cluster-replica --cluster-primary-id a", "--cluster-slave --cluster-master-id a"),
            ("--cluster-only-primaries", "--cluster-only-masters"),
            ("--cluster-use-empty-primaries", "--cluster-use-empty-masters"),
            ("--cluster-fix-with-unreachable-primaries", "--cluster-fix-with-unreachable-masters"),
            ("-u valkeys://h:7000", "-u rediss://h:7000"),
            ("-u valkey://h GET --cluster-replica", "-u redis://h GET --cluster-replica"),
            ("RPUSH list -u valkey://h", "RPUSH list -u valkey://h"),
        ] {
            let line = format!("src/valkey-cli {typed}");
            assert_eq!(canonical(&line), format!("$ redis-cli {printed}"));
        }
    }

    #[test]
    fn other_shell_syntax_is_named() {
        for (line, message) in [
            ("redis-cli keys a | xargs rm", "`xargs rm` does not work here"),
            ("redis-cli get a > file", "`>` does not work after redis-cli"),
            ("redis-cli get $(whoami)", "`$(whoami)` does not work here"),
        ] {
            assert_eq!(Line::parse(line).unwrap_err().message, message);
        }
    }

    #[test]
    fn a_range_may_name_all_slots_but_a_line_has_a_limit() {
        assert!(canonical("redis-cli cluster addslots {0..16383}").ends_with(" 16382 16383"));
        let error = Line::parse("redis-cli del {0..16383} {0..16383}").unwrap_err();
        assert_eq!(error.message, "the ranges expand to too many arguments");
    }

    #[test]
    fn a_mention_of_redis_cli_is_no_call() {
        assert_eq!(canonical("7000> redis-cli x"), "7000> redis-cli x");
        assert_eq!(canonical("> SET $ redis-cli"), "> SET $ redis-cli");
        for output in
            ["lib-name=redis-cli", "Usage: redis-cli [OPTIONS]", "\\Run `$ redis-cli ping`"]
        {
            assert!(!Line::has_prompt(output), "{output}");
        }
    }
}
