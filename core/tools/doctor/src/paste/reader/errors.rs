//! The lines that report an error, known or not.

use super::Reader;
use crate::paste::errors::{self, Verdict};
use crate::paste::prefix::Prefixed;
use crate::paste::{Part, PartKind, Quote};
use crate::symptoms::Subject;

/// The most lines that are kept of those that may not be about Redis.
const DOUBTFUL_MAX: usize = 100;
/// Stands for a line of [`Paste::unrecognized`](crate::Paste) in a transcript, because prose can
/// have names in any place.
const LEFT_OUT: &str = "Error: this line was left out.";
const FAILED_STATES: [&str; 2] = ["cluster_state:fail", "master_link_status:down"];

impl Reader {
    /// Returns whether the line is an error of Redis or a client. Others can still be headings.
    pub(super) fn read_error(&mut self, number: usize, line: &Prefixed) -> bool {
        let (verdict, matches) = errors::judge(line.body);
        if let (None, Some(library)) = (self.paste.library, matches.library) {
            self.paste.library = Some(library);
            self.transcribe(None, &format!("at {}", library.markers()[0]));
        }
        match verdict {
            Verdict::OfRedis => {
                self.note(PartKind::ClientError, number, None);
                self.paste.errors.push(self.quote(number, line.body));
                self.transcribe(None, line.body);
            }
            Verdict::Generic if self.generic_errors.len() < DOUBTFUL_MAX => {
                let mut text = before_secrets(line.body);
                if crate::errors::find(&text).kind().is_none() {
                    text.extend(matches.excerpt().map(|error| format!(" {error}")));
                }
                self.generic_errors.push(self.quote(number, &text));
                let address = Subject::first_in(line.body).and_then(|node| node.address());
                let words = matches.excerpt().into_iter().chain(address);
                self.transcribe(None, &words.collect::<Vec<_>>().join(" "));
            }
            Verdict::Complaint => {
                self.add_unrecognized(self.quote(number, &before_secrets(line.body)))
            }
            Verdict::Generic | Verdict::None => {}
        }
        verdict == Verdict::OfRedis
    }

    pub(super) fn add_unrecognized(&mut self, quote: Quote) {
        if self.paste.unrecognized.len() < DOUBTFUL_MAX {
            self.paste.unrecognized.push(quote);
            self.transcribe(None, LEFT_OUT);
        }
    }

    /// Reads a failed state that a message quotes, as a readiness probe does, if no reply has one.
    pub(super) fn accept_quoted_state(&mut self) {
        let quoted = |line: &Quote| {
            let is_script = line.text.contains("grep") || line.text.contains(['$', '=']);
            let state = FAILED_STATES.into_iter().find(|state| line.text.contains(state))?;
            (!is_script).then(|| (line.clone(), state))
        };
        if self.paste.infos.is_empty()
            && self.paste.tables.is_empty()
            && let Some((line, state)) = self.paste.unrecognized.iter().find_map(quoted)
            && let Some((name, value)) = state.split_once(':')
        {
            self.place.file = line.file;
            self.add_field(line.line, None, state, name.to_owned(), value);
        }
    }

    /// Counts the errors that any program can print, once the text has proved to be about Redis.
    pub(super) fn accept_generic_errors(&mut self) {
        if let Some(Quote { file, line, .. }) = self.generic_errors.first().cloned() {
            let lines = self.generic_errors.len();
            self.paste.parts.push(Part { kind: PartKind::ClientError, file, line, lines });
        }
        self.paste.errors.append(&mut self.generic_errors);
    }
}

/// Cuts prose or source code after a word that a password can follow in any form.
fn before_secrets(line: &str) -> String {
    let lower = line.to_ascii_lowercase();
    let ends = ["password", "passwd", "pwd", "secret", "auth"].into_iter();
    let end = ends.filter_map(|word| Some(lower.find(word)? + word.len())).min();
    end.map_or_else(|| line.to_owned(), |end| format!("{} [...]", &line[..end]))
}
