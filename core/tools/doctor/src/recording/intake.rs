//! Takes recordings out of the inputs, before any reader that quotes lines can see them.

use std::borrow::Cow;

use hashslot_base::split_bytes;
use hashslot_message::{Message, message};

use super::line::{Damaged, Entry, MARKER};
use super::requests::{Assembler, Request};
use super::summary::{Remark, Summary};
use super::tally::{PATTERNS_MAX, Tally};
use crate::paste::{
    BYTES_MAX, Input, LINES_MAX, Part, PartKind, Paste, ReadError, first_word, physical,
};

/// The errors with which redis-cli ends.
const ENDINGS: [&str; 2] = ["Error: Server closed", "Error: Connection reset"];

/// Inputs, divided into the summary of their recordings and all other text.
pub struct Separated {
    /// The summary.
    pub summary: Summary,
    /// The name and the text of each input that has more than a recording. The lines keep their
    /// numbers.
    pub rest: Vec<(String, String)>,
}

impl Separated {
    /// Returns `None` if no input has a recording or the summary of one.
    ///
    /// # Errors
    ///
    /// If the recordings exceed a limit.
    pub fn of(inputs: &[Input]) -> Result<Option<Separated>, ReadError> {
        if inputs.iter().map(|input| input.text.len()).sum::<usize>() > BYTES_MAX {
            return Err(ReadError::TooLarge);
        }
        let texts = Vec::from_iter(inputs.iter().map(|input| without_csv(input.text)));
        let inputs = inputs.iter().zip(&texts).map(|(input, text)| Input { text, ..*input });
        let inputs = Vec::from_iter(inputs);
        let (recordings, others): (Vec<&Input>, Vec<&Input>) =
            inputs.iter().partition(|input| has_recording(input.text));
        if recordings.is_empty() {
            return Ok(None);
        }
        if recordings.iter().flat_map(|input| physical(input.text)).nth(LINES_MAX + 1).is_some() {
            return Err(too_long(message!("{limit} lines", limit = LINES_MAX)));
        }

        let (mut tally, mut saved) = (Tally::default(), None);
        let mut rest = Vec::from_iter(others.iter().map(|own| (own.name.into(), own.text.into())));
        for input in recordings {
            saved = saved.or_else(|| physical(input.text).find_map(Summary::from_line));
            let text = read(input, &mut tally)?;
            // Lines of no known format may be pieces of values, so they do not stay on their own.
            if Paste::read_without_recordings(&[Input { name: input.name, text: &text }]).is_ok() {
                rest.push((input.name.to_owned(), text));
            }
        }

        // After a reload, the form still has the old summary when a new recording is added.
        let saved = saved.filter(|_| tally.summary.parts.iter().all(|part| part.lines == 0));
        Ok(Some(Separated { summary: saved.unwrap_or_else(|| tally.finish()), rest }))
    }

    /// Reads the other text, and adds the summary.
    pub(crate) fn into_paste(self) -> Result<Paste, ReadError> {
        let rest = Vec::from_iter(self.rest.iter().map(|(name, text)| Input { name, text }));
        let mut paste = match Paste::read_without_recordings(&rest) {
            Err(ReadError::Empty | ReadError::Unrecognized) => Paste::default(),
            read => read?,
        };
        paste.parts.extend(self.summary.parts.iter().cloned());
        Ok(Paste { recording: Some(self.summary), ..paste })
    }
}

fn too_long(amount: Message) -> ReadError {
    ReadError::RecordingTooLong { amount }
}

/// Undoes `redis-cli --csv`, which prints each line of MONITOR as one quoted string.
fn without_csv(text: &str) -> Cow<'_, str> {
    let unquoted = |line: &str| match split_bytes(line.as_bytes()).as_deref() {
        Ok([inner]) if line.starts_with('"') => Some(String::from_utf8_lossy(inner).into_owned()),
        _ => None,
    };
    let is_entry = |line: String| Entry::parse(&line).is_some();
    if !text.contains("] \\\"") || !physical(text).take(5).filter_map(unquoted).any(is_entry) {
        return text.into();
    }
    physical(text).map(|line| unquoted(line).unwrap_or_else(|| line.to_owned()) + "\n").collect()
}

/// A recording of no requests is only the reply to MONITOR.
fn has_recording(text: &str) -> bool {
    let is_own = |line| Entry::parse(line).is_some() || Summary::from_line(line).is_some();
    text.trim() == "OK"
        || (text.contains(MARKER) || Summary::is_in(text)) && physical(text).any(is_own)
}

/// The kind of the line before the current one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Previous {
    Entry,
    /// A piece of an entry. The next line may continue it with any text.
    Fragment,
    Other,
}

/// Adds the requests of `input` to `tally`, and returns its other lines.
fn read(input: &Input, tally: &mut Tally) -> Result<String, ReadError> {
    let mut part = Part { kind: PartKind::Monitor, file: input.name.to_owned(), line: 1, lines: 0 };
    let (mut assembler, mut previous) = (Assembler::default(), Previous::Other);
    let mut others: Vec<(usize, &str)> = Vec::new();

    for (line, number) in physical(input.text).map(str::trim).zip(1..) {
        let emit = &mut |request: Request| tally.add(input.name, &request);
        let parsed = Entry::parse(line);
        if parsed.is_some() {
            part.line = if part.lines == 0 { number } else { part.line };
            part.lines += 1;
            if let Some(start) = remove_headless_entry(&mut others, number) {
                assembler.cut(start, emit);
            }
        }

        // redis-cli ends like this when the server stops, as it may after the last test.
        if previous == Previous::Entry && ENDINGS.iter().any(|end| line.starts_with(end)) {
            tally.summary.remarks.insert(Remark::ServerClosed);
            previous = Previous::Other;
            continue;
        }

        let is_fragment = match previous {
            Previous::Entry => breaks_off(line),
            Previous::Fragment => !line.is_empty(),
            Previous::Other => false,
        };
        previous = match parsed.or(is_fragment.then_some(Err(Damaged))) {
            Some(Ok(entry)) => {
                assembler.push(number, entry, emit);
                Previous::Entry
            }
            Some(Err(Damaged)) => {
                assembler.cut(number, emit);
                Previous::Fragment
            }
            None => {
                let is_own = matches!(line, "" | "OK" | "^C") || Summary::is_in(line);
                others.extend((!is_own).then_some((number, line)));
                Previous::Other
            }
        };
        if tally.is_overfull() {
            return Err(too_long(message!("{limit} patterns of keys", limit = PATTERNS_MAX)));
        }
    }

    let cut = assembler.finish(&mut |request| tally.add(input.name, &request));
    let Summary { totals, parts, .. } = &mut tally.summary;
    totals.cut_at_line = totals.cut_at_line.or(cut);
    parts.push(part);
    Ok(only_lines(input.text, &others))
}

/// Whether a line after a whole entry shows a loss: it has further arguments, or only the start of
/// an entry.
fn breaks_off(line: &str) -> bool {
    let (time, rest) = first_word(line.trim_end_matches("^C"));
    let is_time = !time.is_empty() && time.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.'));
    line.starts_with('"')
        || line.ends_with('"')
        || is_time && (rest.is_empty() || rest.starts_with('['))
}

/// Removes the lines directly before line `next` if they end like an entry, as after `tail -c`.
/// Returns the number of the first.
fn remove_headless_entry(others: &mut Vec<(usize, &str)>, next: usize) -> Option<usize> {
    let (mut start, _) =
        others.pop_if(|(number, line)| *number + 1 == next && line.ends_with('"'))?;
    while others.pop_if(|(number, _)| *number + 1 == start).is_some() {
        start -= 1;
    }
    Some(start)
}

/// Empties all lines of `text` but those with the numbers in `kept`, and ends after the last.
fn only_lines(text: &str, kept: &[(usize, &str)]) -> String {
    let (mut lines, mut out, mut written) = (physical(text), String::new(), 0);
    for &(number, _) in kept {
        let skipped = number - written - 1;
        out.extend([&"\n".repeat(skipped), lines.nth(skipped).unwrap_or_default(), "\n"]);
        written = number;
    }
    out
}
