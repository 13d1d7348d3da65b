//! Tells the lines that report an error from other text. `crate::errors` has the known ones.

use super::{head, is_among};
use crate::errors::{self, Matches};

/// The codes of the error replies that have no pattern.
const CODES: &str = "ERR BUSY DENIED EXECABORT IOERR LOADING OOM WRONGTYPE";
/// Parts of a line that show that it is about Redis.
const SUBJECTS: [&str; 8] =
    ["redis", "jedis", "valkey", "lettuce", ":6379", ":638", ":26379", ":700"];
/// The words with which programs and people say that something has gone wrong.
const COMPLAINTS: &str = "error errors fail fails failed failing fatal panic cannot can't couldn't \
    doesn't won't unable refused denied unreachable never stuck hangs crashes crashed lost \
    crashloopbackoff down broken wrong problem stopped odd strange unexpected why bug but however \
    instead isn't aren't didn't don't issue failure exception crash hang timed timeouts slow \
    missing stale unhealthy unavailable incorrect";
const NEGATIONS: [&str; 8] =
    ["not work", "does not", "did not", "not able", "can not", "could not", "is not", "are not"];
/// The starts of comments, stack frames and quoted source, which mention errors without being one.
const CODE_STARTS: [&str; 11] = [
    "#", "//", "at ", "raise ", "except ", "throw ", "File \"", "catch", "} catch", "from ",
    "import ",
];

const SENTENCE_WORDS_MIN: usize = 6;

/// What a line says about an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// An error or a message of Redis or of a client.
    OfRedis,
    /// A known error that any program can print, such as a refused connection.
    Generic,
    /// An unknown error, or a sentence that may say that something fails.
    Complaint,
    None,
}

/// Judges a line, and returns the known errors and libraries in it.
pub fn judge(line: &str) -> (Verdict, Matches) {
    let (line, matches) = (head(line, 4_000), errors::find(line));
    let is_heading = line.starts_with("## ") || line.starts_with("### ");
    // A quoted `raise` has the text of the error.
    let is_raised = matches.is_specific
        && ["raise ", "throw "].iter().any(|word| line.starts_with(word))
        && line.contains(['"', '\'']);
    if line.len() < 6
        || !is_heading && !is_raised && CODE_STARTS.iter().any(|start| line.starts_with(start))
    {
        return (Verdict::None, matches);
    }
    if matches.is_specific || is_reply(line) {
        return (Verdict::OfRedis, matches);
    }
    let lower = line.to_ascii_lowercase();
    let has_subject = |text: &str| SUBJECTS.iter().any(|subject| text.contains(subject));
    let words = |text| str::split(text, |c: char| !c.is_alphanumeric() && !"._-'".contains(c));
    let is_class = |word: &str| ["exception", "error"].iter().any(|end| word.ends_with(end));
    let has_message = |word: &str| word.strip_suffix(':').is_some_and(is_class);
    let verdict = match matches.kind() {
        Some(_) if has_subject(&lower) => Verdict::OfRedis,
        Some(_) => Verdict::Generic,
        None if lower.split(' ').any(|word| has_message(word) && has_subject(word))
            || line.split([' ', '-', ':']).any(is_code) =>
        {
            Verdict::OfRedis
        }
        None if lower.split(' ').any(has_message)
            || NEGATIONS.iter().any(|negation| lower.contains(negation))
            || words(&lower).any(|word| is_among(word.trim_end_matches('.'), COMPLAINTS)) =>
        {
            Verdict::Complaint
        }
        None if is_prose(line) => Verdict::Complaint,
        None => Verdict::None,
    };
    (verdict, matches)
}

/// Whether the line has a sentence or a question. No rule reads prose, so it may describe a fault.
/// A last sentence that ends in a colon only introduces some output.
fn is_prose(line: &str) -> bool {
    // Some languages have no spaces, and `COMPLAINTS` has none of their words.
    let foreign_letters = line.chars().filter(|c| c.is_alphabetic() && !c.is_ascii()).count();
    let text = match line.ends_with(':') {
        true => line.rsplit_once(". ").map_or("", |(before, _)| before),
        false => line,
    };
    let is_plain = |word: &&str| word.len() > 1 && word.chars().all(char::is_alphabetic);
    let words = text.split(' ').map(|word| word.trim_end_matches([',', '.', '?', '!']));
    let count = words.filter(is_plain).count();
    count.max(foreign_letters) >= SENTENCE_WORDS_MIN || count > 1 && text.ends_with(['?', '!'])
}

/// Whether the line has an error that a client received or raised.
pub fn is_error(line: &str) -> bool {
    judge(line).0 == Verdict::OfRedis
}

/// Whether the line starts with an error reply, as redis-cli prints it.
pub fn is_reply(line: &str) -> bool {
    line.starts_with("(error) ")
}

fn is_code(word: &str) -> bool {
    word.len() > 2 && word.bytes().all(|byte| byte.is_ascii_uppercase()) && is_among(word, CODES)
}
