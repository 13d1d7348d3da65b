//! Matching of a prediction's options against a step's output.
//!
//! Options are compared by kind and content, not verbatim: an error matches by its code, a MOVED or
//! ASK also by its target address. The redirect notes of `redis-cli -c` are compared only if the
//! option contains one. Asynchronous output of other clients is compared only if some option of the
//! question contains such a line. Everything else is compared like expected output.
//!
//! If two options differ only after the error code (`(error) ERR a`, `(error) ERR b`), they are
//! compared verbatim: see [`matching_options`].

use hashslot_sim::step::ClientName;

use super::expected::{ExpectedLine, Ids, Order, matches, trimmed};
use super::predict::Choice;

/// Returns the indices of the options that match `output`. If several errors match by code, only
/// verbatim matches are returned.
pub(crate) fn matching_options(options: &[Choice], output: &[String], ids: &Ids) -> Vec<usize> {
    let output = &filter_async(options, output);
    let is_right = |option: &Choice| is_loose_match(&option.output, output, &mut ids.clone());
    let right: Vec<usize> = (0..options.len()).filter(|&index| is_right(&options[index])).collect();
    if right.len() < 2 || !right.iter().all(|&index| is_error(&options[index].output)) {
        return right;
    }
    let is_exact =
        |index: &usize| is_exact_match(&options[*index].output, output, &mut ids.clone());
    right.into_iter().filter(is_exact).collect()
}

/// Whether option `index` matches `output`, printed after the option's `counter:` steps. A match by
/// error code alone counts unless another option matches verbatim.
pub(crate) fn option_matches(
    options: &[Choice],
    index: usize,
    output: &[String],
    ids: &Ids,
) -> bool {
    let output = &filter_async(options, output);
    let is_exact = |option: &Choice| is_exact_match(&option.output, output, &mut ids.clone());
    let own = &options[index];
    let is_taken = || options.iter().any(is_exact);
    is_loose_match(&own.output, output, &mut ids.clone()) && (is_exact(own) || !is_taken())
}

/// Returns `output` without the asynchronous output of other clients, unless an option contains
/// such a line.
fn filter_async(options: &[Choice], output: &[String]) -> Vec<String> {
    let keep_async = options.iter().any(|option| has_async(&option.output));
    output.iter().filter(|line| keep_async || !is_async(line)).cloned().collect()
}

/// Returns the reply in a step's output, without redirect notes and the output of other clients.
pub fn reply_in(output: &[String]) -> Vec<String> {
    comparable_output(&[], &filter_async(&[], output))
}

fn has_async(option: &[ExpectedLine]) -> bool {
    option.iter().any(|line| is_async(&line.text))
}

fn is_error(option: &[ExpectedLine]) -> bool {
    matches!(option, [line] if parse_error(&line.text).is_some())
}

/// Whether `option` matches a step's `output`, without regard to any other options.
pub fn is_answer(option: &[ExpectedLine], output: &[String], ids: &mut Ids) -> bool {
    let is_relevant = |line: &&String| has_async(option) || !is_async(line);
    let output: Vec<String> = output.iter().filter(is_relevant).cloned().collect();
    is_loose_match(option, &output, ids)
}

fn is_loose_match(option: &[ExpectedLine], output: &[String], ids: &mut Ids) -> bool {
    is_exact_match(option, output, ids) || is_same_error(option, &comparable_output(option, output))
}

/// Whether `option` matches `output` in full, not just by error code.
fn is_exact_match(option: &[ExpectedLine], output: &[String], ids: &mut Ids) -> bool {
    matches(option, &comparable_output(option, output), Order::Ordered, ids)
}

/// Trims `output`, and drops its redirect notes unless `option` contains one.
fn comparable_output(option: &[ExpectedLine], output: &[String]) -> Vec<String> {
    let has_redirect = option.iter().any(|line| is_redirect_note(&line.text));
    let counts = |line: &&String| has_redirect || !is_redirect_note(line);
    trimmed(output).iter().filter(counts).cloned().collect()
}

/// Whether `line` is asynchronous output, received by a client outside its own step:
/// `app< "world"`.
fn is_async(line: &str) -> bool {
    line.split_once("< ").is_some_and(|(name, _)| ClientName::parse(name).is_some())
}

/// Whether `line` is the note that `redis-cli -c` prints when it follows a redirect.
pub(crate) fn is_redirect_note(line: &str) -> bool {
    line.starts_with("-> Redirected to slot ")
}

fn is_same_error(option: &[ExpectedLine], output: &[String]) -> bool {
    let ([option], [output]) = (option, output) else { return false };
    parse_error(&option.text).is_some_and(|expected| parse_error(output) == Some(expected))
}

/// Parses an error line into its code and, for MOVED and ASK, the target address.
fn parse_error(line: &str) -> Option<(&str, Option<&str>)> {
    let mut words = line.strip_prefix("(error) ")?.split(' ');
    let code = words.next()?;
    match code {
        "MOVED" | "ASK" => Some((code, Some(words.nth(1)?))),
        _ => Some((code, None)),
    }
}

/// Whether `option` and `output` are both MOVED or ASK redirects, but name different slots. Such an
/// option can still match, but is reported to the author.
pub(crate) fn has_other_slot(option: &[ExpectedLine], output: &[String]) -> bool {
    let slot = |line: &str| {
        let mut words = line.strip_prefix("(error) ")?.split(' ');
        words.next().filter(|code| ["MOVED", "ASK"].contains(code))?;
        words.next()?.parse::<u16>().ok()
    };
    let ([option], [output]) = (option, output) else { return false };
    slot(&option.text).zip(slot(output)).is_some_and(|(written, printed)| written != printed)
}

/// Returns the error code of an `(error) ...` output line.
pub(super) fn error_code(line: &str) -> Option<&str> {
    line.strip_prefix("(error) ")?.split(' ').next()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(option: &str, output: &str) -> bool {
        let option: Vec<ExpectedLine> =
            option.lines().map(|text| ExpectedLine::parse(1, text)).collect();
        let output: Vec<String> = output.lines().map(str::to_owned).collect();
        is_answer(&option, &output, &mut Ids::default())
    }

    #[test]
    fn errors_match_by_code_and_redirects_by_target() {
        assert!(check(
            "(error) CLUSTERDOWN The cluster is down",
            "(error) CLUSTERDOWN Hash slot not served"
        ));
        assert!(check("(error) MOVED 1 127.0.0.1:7001", "(error) MOVED 1 127.0.0.1:7001"));
        assert!(!check("(error) MOVED 1 127.0.0.1:7001", "(error) MOVED 1 127.0.0.1:7004"));
        assert!(!check("(error) MOVED 1 127.0.0.1:7001", "(error) ASK 1 127.0.0.1:7001"));
        assert!(!check("(nil)", "\"alice\""));
    }

    #[test]
    fn a_redirect_with_another_slot_is_noticed() {
        let has = |option: &str| {
            let output = ["(error) MOVED 1 127.0.0.1:7001".to_owned()];
            has_other_slot(&[ExpectedLine::parse(1, option)], &output)
        };
        assert!(has("(error) MOVED 2 127.0.0.1:7001"));
        let right = ["(error) MOVED 1 127.0.0.1:7001", "(error) MOVED <int> 127.0.0.1:7001"];
        assert!(![right[0], right[1], "(error) ERR 2", "(nil)"].into_iter().any(has));
    }

    #[test]
    fn errors_that_differ_only_behind_the_code_are_told_apart() {
        let choice = |text: &&str| Choice {
            line: 1,
            output: vec![ExpectedLine::parse(1, text)],
            counters: Vec::new(),
            never: None,
        };
        let right = |options: &[&str], output: &str| {
            let options: Vec<Choice> = options.iter().map(choice).collect();
            matching_options(&options, &[output.to_owned()], &Ids::default())
        };
        let both = ["(error) ERR a", "(error) ERR b", "(nil)"];
        assert_eq!(right(&both, "(error) ERR a"), [0]);
        assert_eq!(right(&both, "(error) ERR b"), [1]);
        assert!(right(&both, "(error) ERR c").is_empty());
        assert_eq!(right(&both, "(nil)"), [2]);
        assert_eq!(right(&["(error) ERR a", "(nil)"], "(error) ERR c"), [0]);
        let moved = ["(error) MOVED 1 127.0.0.1:7001", "(error) MOVED 2 127.0.0.1:7001"];
        assert_eq!(right(&moved, "(error) MOVED 2 127.0.0.1:7001"), [1]);
        assert_eq!(right(&["<any>", "(nil)"], "(nil)"), [0, 1]);
        let options: Vec<Choice> = both.iter().map(choice).collect();
        let comes_true = |index, output: &str| {
            option_matches(&options, index, &[output.to_owned()], &Ids::default())
        };
        assert!(comes_true(1, "(error) ERR b") && comes_true(1, "(error) ERR c"));
        assert!(!comes_true(1, "(error) ERR a"));
    }

    #[test]
    fn redirect_note_counts_if_the_option_has_one() {
        let output = "-> Redirected to slot [1] located at 127.0.0.1:7001\n\"x\"";
        assert!(check("\"x\"", output));
        assert!(check(output, output));
        assert!(!check(output, "\"x\""));
    }

    #[test]
    fn async_output_counts_if_the_option_has_some() {
        let output = "sub< 1) \"message\"\n7001< \"x\"\n(integer) 1";
        assert!(check("(integer) 1", output) && check(output, output));
        assert!(!check("(integer) 0", output) && !check(output, "(integer) 1"));
        assert!(check("\"a< b\"", "\"a< b\""));
    }

    #[test]
    fn async_output_counts_if_any_option_has_some() {
        let choice = |text: &&str| Choice {
            line: 1,
            output: text.lines().map(|text| ExpectedLine::parse(1, text)).collect(),
            counters: Vec::new(),
            never: None,
        };
        let right = |options: &[&str], output: &str| {
            let options: Vec<Choice> = options.iter().map(choice).collect();
            let output: Vec<String> = output.lines().map(str::to_owned).collect();
            matching_options(&options, &output, &Ids::default())
        };
        assert_eq!(right(&["OK", "app< \"x\"\nOK"], "app< \"x\"\nOK"), [1]);
        assert_eq!(right(&["OK", "app< \"x\"\nOK"], "OK"), [0]);
        assert!(right(&["OK", "app< \"x\"\nOK"], "app< \"y\"\nOK").is_empty());
        assert_eq!(right(&["OK", "(nil)"], "app< \"x\"\nOK"), [0]);
    }
}
