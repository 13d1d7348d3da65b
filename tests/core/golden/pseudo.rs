//! No English bypasses the locale: neither as text of a message, nor inside a verbatim argument.

use std::collections::BTreeSet;

use hashslot_message::{Arg, English, Message, Piece, Pseudo, Sentence, message, sentence};

/// The arguments that quote text of Redis, of redis-cli or of a step, by key and name.
const QUOTATIONS: [(&str, &str); 10] = [
    ("step", "text"),
    ("client-asked", "command"),
    ("client-answered", "reply"),
    ("client-told", "reply"),
    ("client-heard", "message"),
    ("client-printed", "text"),
    ("election-stalled", "why"),
    ("write-refused", "why"),
    ("blocked-command", "command"),
    // The simulator words its refusal of a step, in English only.
    ("refused", "hint"),
];

/// The names of the simulator's own clients.
const CLIENT_NAMES: &str = "cli outside workload";
/// The template whose argument names a packet of the replication protocol.
const REPLICATION_PACKET: &str = "replication {part}";

/// The words that a verbatim argument may have: those that the user has typed.
pub struct Vocabulary(BTreeSet<String>);

impl Vocabulary {
    pub fn of<'a>(steps: impl IntoIterator<Item = &'a str>) -> Vocabulary {
        let words = steps.into_iter().chain([CLIENT_NAMES]).flat_map(words);
        Vocabulary(words.map(str::to_ascii_lowercase).collect())
    }

    /// Finds a word of our own in the shown verbatim arguments, except in quotations.
    pub fn prose_in<'a>(&self, sentence: &'a Sentence) -> Option<&'a str> {
        sentence.message().pieces(&English).into_iter().find_map(|piece| match piece {
            Piece::Text(_) => None,
            Piece::Arg(name, Arg::Verbatim(_)) if QUOTATIONS.contains(&(&sentence.key, name)) => {
                None
            }
            Piece::Arg(_, arg) => self.prose_in_arg(arg),
        })
    }

    fn prose_in_arg<'a>(&self, arg: &'a Arg) -> Option<&'a str> {
        match arg {
            Arg::Verbatim(text) => words(text).find(|word| {
                word.bytes().all(|letter| letter.is_ascii_lowercase()) && !self.0.contains(*word)
            }),
            Arg::Message(packet) if packet.template().english() == REPLICATION_PACKET => None,
            Arg::Message(message) => message.args().find_map(|(_, arg)| self.prose_in_arg(arg)),
            Arg::List(items) => items.iter().find_map(|item| self.prose_in_arg(item)),
            _ => None,
        }
    }
}

/// Splits at spaces, and drops the punctuation around each word.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(' ').map(|word| word.trim_matches(|end: char| !end.is_alphanumeric()));
    words.filter(|word| !word.is_empty())
}

/// Asserts that the pseudo-language leaves no plain vowel outside the verbatim arguments.
pub fn assert_translated(message: &Message) {
    for piece in message.pieces(&Pseudo) {
        match piece {
            Piece::Text(text) => assert_accented(&text, message),
            Piece::Arg(_, arg) => assert_arg_translated(arg, message),
        }
    }
}

fn assert_arg_translated(arg: &Arg, message: &Message) {
    match arg {
        Arg::Verbatim(_) => {}
        Arg::Message(nested) => assert_translated(nested),
        Arg::List(items) => items.iter().for_each(|item| assert_arg_translated(item, message)),
        _ => assert_accented(&arg.render(&Pseudo), message),
    }
}

fn assert_accented(text: &str, message: &Message) {
    assert!(!text.contains(['a', 'e', 'i', 'o', 'u']), "{}", message.render(&Pseudo));
}

/// The test of [`Vocabulary`] itself.
pub fn prose_in_a_verbatim_argument_is_found() {
    let typed = Vocabulary::of(["$ client app plain via 7000"]);
    let prose = |who: &dyn hashslot_message::ToArg| {
        let sentence = sentence!("waits", "{who} waits.", who);
        typed.prose_in(&sentence).map(str::to_owned)
    };
    assert_eq!(prose(&"app"), None);
    assert_eq!(prose(&message!("2 masters")), None);
    assert_eq!(prose(&"2 masters").as_deref(), Some("masters"));
    assert_eq!(prose(&Arg::list(["app", "somebody"])).as_deref(), Some("somebody"));
}
