//! Recognizes the sample output that guides show between their commands.
//!
//! A lone number or node id is never output here, because it may answer `--cluster reshard`.

use hashslot_shell::is_listed;
use hashslot_sim::step::{Line, Verb};

/// The starts of the lines that redis-cli prints itself, apart from its question.
const TOOL_OUTPUT: [&str; 29] = [
    "-> Redirected to slot",
    ">>> ",
    "Master[",
    "Adding replica ",
    "[WARNING] ",
    "[OK] ",
    "[ERR] ",
    "Warning: ",
    "Moving slot ",
    "<id> <",
    "M: ",
    "S: ",
    "slots:",
    "replicates ",
    "Waiting for the cluster",
    "1 additional replica",
    "Please enter all the source node IDs",
    "Type 'all' to use",
    "Type 'done' once",
    "Ready to move ",
    "Source nodes:",
    "Destination node:",
    "Resharding plan:",
    "Automatically selected master ",
    "Could not connect to Redis at ",
    "Error: ",
    "*** ",
    "Adding extra replicas",
    "not connected>",
];
/// The start and the end of each question of redis-cli. The reader's answer follows on its line.
const QUESTIONS: [(&str, &str); 6] = [
    ("Can I set", "accept):"),
    ("Fix these slots", "accept):"),
    ("How many slots do you want", ")?"),
    ("What is the receiving node", "?"),
    ("Source node #", ":"),
    ("Do you want to proceed", ")?"),
];
const MONTHS: &str = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec";
/// The length of the shortest id, which is that of a container.
const ID_DIGITS_MIN: usize = 12;

pub fn is_output(line: &str) -> bool {
    let line = line.trim();
    let words = Vec::from_iter(line.split_whitespace());
    TOOL_OUTPUT.iter().any(|start| line.starts_with(start))
        || answer_in(line).is_some()
        || is_log_line(&words)
        || !Line::has_prompt(line) && (is_reply(line, &words) || is_table_row(&words))
}

/// The text after a question of redis-cli; `None` for any other line.
pub fn answer_in(line: &str) -> Option<&str> {
    let answer = |(start, end)| Some(line.trim().strip_prefix(start)?.split_once(end)?.1);
    let answer: &str = QUESTIONS.into_iter().find_map::<&str, _>(answer)?;

    // Guides explain their answer in a comment.
    Some(answer.split(['#', '\u{ff08}']).next().unwrap_or_default().trim())
}

/// Whether a line only marks an omission or the edge of a listing, as `...` and `=>` do.
pub fn is_mark(line: &str) -> bool {
    let line = line.trim();
    !["", ">"].contains(&line) && line.chars().all(|mark| ".=<>-\u{2026}".contains(mark))
}

fn is_reply(line: &str, words: &[&str]) -> bool {
    let Some(&first) = words.first() else { return false };
    let string = line.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    let is_info_field = first.split_once(':').is_some_and(|(name, _)| {
        name == "role" || name.contains('_') && !name.contains(['=', '/', '@'])
    });

    is_listed(line, "OK PONG QUEUED")
        || is_listed(first, "(integer) (nil) (error) (empty (double) (true) (false)")
        || first.strip_suffix(')').is_some_and(is_number)
        || string.is_some_and(|text| !text.contains("\" \"") && !is_command(text))
        || is_info_field && words.get(1).is_none_or(|next| next.starts_with('#'))
}

/// A log line begins with `PID:ROLE`, or with `[PID]` before Redis 3.0, and then has the date.
fn is_log_line(words: &[&str]) -> bool {
    let [process, day, month, ..] = words else { return false };
    let pid = process.split_once(':').map_or(process.trim_matches(['[', ']']), |(pid, _)| pid);
    is_number(pid) && is_number(day) && is_listed(month, MONTHS)
}

/// A row of CLUSTER NODES, `docker ps`, `netstat` or `ps`.
fn is_table_row(words: &[&str]) -> bool {
    let is_id = |word: &str| {
        word.len() >= ID_DIGITS_MIN && word.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let is_time = |word: &&str| word.contains(':') && word.split([':', '.']).all(is_number);
    match words {
        ["CONTAINER", "ID", ..] | ["tcp" | "tcp6", _, _, ..] => true,
        [id, _, _, ..] if is_id(id) => true,
        [user, pid, _, _, rest @ ..] => {
            is_number(pid) && rest.iter().any(is_time) && !is_command(user)
        }
        _ => false,
    }
}

fn is_command(word: &str) -> bool {
    hashslot_node::all_specs().any(|spec| spec.name.eq_ignore_ascii_case(word))
        || Verb::named(word).is_some()
}

fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}
