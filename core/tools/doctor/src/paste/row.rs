//! The entries of CLUSTER NODES and `nodes.conf`:
//!
//! ```text
//! id address flags master ping-sent pong-received config-epoch link-state slot...
//! ```
//!
//! They are parsed from a stream of words, so it does not matter where the lines end. If a line
//! ends inside a word, the two pieces are joined when that gives a valid field.

use std::collections::BTreeSet;

use hashslot_base::{Slot, SlotRange};

use super::ids::{Address, is_id};
use super::{is_among, is_hex, is_number};

const FLAGS: &str = "myself master slave fail? fail handshake noaddr nofailover noflags primary \
    replica pfail";
const LINK_STATES: &str = "connected disconnected";
/// The most lines that one address is spread over.
const ADDRESS_PIECES_MAX: usize = 5;

/// A word of the text.
#[derive(Clone, Copy, Debug)]
pub struct Word<'a> {
    /// The word, without quotes around it.
    pub text: &'a str,
    /// The index of the line that contains the word.
    pub line: usize,
    /// Whether the word is the first of its line.
    pub is_first: bool,
    /// Whether only a line break separates this word from the previous one.
    pub can_continue: bool,
}

/// A parsed CLUSTER NODES entry. Its node ids are still text, and may be shortened or masked.
#[derive(Debug, Default)]
pub struct Entry {
    /// The id, unless it was cut off.
    pub id: Option<String>,
    /// The address.
    pub address: Address,
    /// The flags, by the names that Redis prints.
    pub flags: BTreeSet<String>,
    /// The master's id.
    pub master: Option<String>,
    /// The times of the ping and the pong, and the config epoch.
    pub numbers: [u64; 3],
    /// The link state; `None` if the entry ends before it.
    pub is_connected: Option<bool>,
    /// The slots.
    pub slots: Vec<SlotRange>,
    /// Each open slot, whether it is importing, and the peer's id.
    pub open_slots: Vec<(Slot, bool, String)>,
    /// The text of the entry, normalised to single spaces between fields.
    pub text: String,
}

/// Splits a line into words. Where a line break was deleted, an id is split from the word before.
pub fn words(line: &str) -> impl Iterator<Item = &str> {
    let words = line.split([' ', '|']).map(|word| word.trim_matches(['"', '\'']));
    let pieces = words.flat_map(|word| {
        let at = word.len().saturating_sub(40);
        let has_id = word.get(at..).is_some_and(is_hex) && !word.contains(['=', '[']);
        let (before, id) = word.split_at(if has_id { at } else { 0 });
        [before, id]
    });
    pieces.filter(|word| !word.is_empty())
}

/// Whether `line` contains the start of a CLUSTER NODES entry.
pub fn is_in(line: &str) -> bool {
    let mut before = "";
    words(line).any(|word| {
        let is_start = before.contains([':', 'x', 'X', '*', '<'])
            && is_flags(word)
            && Address::parse(before).is_some()
            || before.len() == 40 && is_hex(before) && word.contains([':', '.']);
        before = word;
        is_start
    })
}

/// Whether the line can be the rest of a wrapped entry.
pub fn can_be_rest(line: &str) -> bool {
    let is_field = |word: &str| {
        let is_numeric = word.chars().all(|c| c.is_ascii_hexdigit() || "-[]<>.,".contains(c));
        let is_piece = || FLAGS.contains(word) || "disconnected".contains(word);
        is_numeric || is_flags(word) || is_piece() || word.contains(['@', '=', ':', ','])
    };
    let mut words = words(line);
    let Some(first) = words.next() else { return false };
    let mut rest = words.peekable();
    let is_address_end = rest.peek().is_some_and(|next| is_flags(next));
    let is_address_piece = rest.peek().is_none() && first.len() >= 40;
    (is_field(first) && !first.ends_with(':') || is_address_end || is_address_piece)
        && rest.all(is_field)
}

/// Whether `word` marks omitted text.
pub fn is_ellipsis(word: &str) -> bool {
    let word = word.trim_matches(['[', ']', '(', ')', '<', '>']);
    word.len() >= 2 && word.bytes().all(|byte| byte == b'.') || is_among(word, "snip truncated")
}

/// Whether `word` is the flags field of an entry. Unknown flags may follow the known ones, as in
/// forks and later versions.
fn is_flags(word: &str) -> bool {
    let mut flags = word.split(',');
    let is_word =
        |text: &str| !text.is_empty() && text.chars().all(|c| c.is_alphabetic() || c == '?');
    flags.next().is_some_and(|first| is_among(first, FLAGS)) && flags.all(is_word)
}

/// Parses the entry at the start of `words`, and returns it with the number of its words.
pub fn parse(words: &[Word]) -> Option<(Entry, usize)> {
    let mut fields = Fields { words, at: 0, text: String::new() };
    let mut entry = fields.start()?;
    let master = fields.take(|id| id == "-" || id.len() == 40 && is_hex(id));
    let is_replica = entry.flags.contains("slave");
    let master = master.or_else(|| fields.take_word(|id| is_replica && parse_range(id).is_none()));
    let master = master.or_else(|| fields.take_word(|id| is_replica && id.len() > 5));
    entry.master = master.filter(|id| id != "-");
    let numbers_start = fields.at;
    entry.numbers = fields.numbers();
    let link = fields.take(|state| is_among(state.trim_end_matches([',', '"']), LINK_STATES));
    let link = link.or_else(|| fields.damaged_link());
    entry.is_connected = link.map(|state| state.starts_with(['c', 'C']));
    if entry.is_connected.is_none() {
        // Accept a truncated entry only if its id starts with hex digits; otherwise it may be
        // prose.
        entry.id.as_ref().filter(|id| id.get(..8).is_some_and(is_hex))?;
    }
    if entry.is_connected.is_some() || fields.at == numbers_start {
        fields.slots(&mut entry);
    }
    entry.text = fields.text.trim_start().to_owned();
    Some((entry, fields.at))
}

/// A cursor that consumes the fields of a CLUSTER NODES entry from a list of words.
struct Fields<'a> {
    words: &'a [Word<'a>],
    at: usize,
    /// The text of the fields consumed so far.
    text: String,
}

impl Fields<'_> {
    /// Takes the id, the address and the flags.
    fn start(&mut self) -> Option<Entry> {
        let full_id = self.take(|id| id.len() == 40 && is_hex(id));
        let pieces_max = if full_id.is_some() { ADDRESS_PIECES_MAX } else { 1 };
        let is_address_first = full_id.is_none() && self.address_pieces(1).is_some();
        let is_label = |text: &str| is_id(text) || text.len() <= 48 && !text.contains(':');
        let id = match is_address_first {
            true => None,
            false => Some(full_id.or_else(|| self.take_word(is_label))?),
        };
        let pieces = self.address_pieces(pieces_max)?;
        let address = Address::parse(&self.accept(pieces)?)?;
        let flags = self.take(is_flags)?.to_ascii_lowercase();
        let flags = flags.split(',').map(|flag| match flag {
            "primary" => "master",
            "replica" => "slave",
            "pfail" => "fail?",
            flag => flag,
        });
        Some(Entry { id, address, flags: flags.map(str::to_owned).collect(), ..Entry::default() })
    }

    /// The number of next words that join to one wrapped address and are followed by a flags field.
    fn address_pieces(&self, pieces_max: usize) -> Option<usize> {
        (1..=pieces_max).find(|&count| {
            let has_flags =
                |length| self.joined(count, length).is_some_and(|flags| is_flags(&flags));
            (has_flags(1) || has_flags(2))
                && self.joined(0, count).is_some_and(|text| Address::parse(&text).is_some())
        })
    }

    /// Consumes ping-sent, pong-recv and config-epoch. A masked or omitted value is 0.
    fn numbers(&mut self) -> [u64; 3] {
        let mut numbers = [0; 3];
        for (index, number) in numbers.iter_mut().enumerate() {
            let is_whole = |text: &str| {
                is_number(text) && (index == 2 || text.len() == 13 && !text.starts_with('0'))
            };
            let is_masked =
                |text: &str| text.chars().all(|c| c.is_ascii_digit() || "xX*.".contains(c));
            let word = self.take(is_whole).or_else(|| self.take_word(is_masked));
            *number = word.and_then(|text| text.parse().ok()).unwrap_or(0);
        }
        numbers
    }

    /// Takes a link state that has lost its last letters, if slots follow it on its line.
    fn damaged_link(&mut self) -> Option<String> {
        let next = self.words.get(self.at + 1).filter(|next| !next.is_first)?;
        parse_range(next.text)?;
        self.take_word(|cut| {
            cut.len() >= 4 && LINK_STATES.split(' ').any(|all| all.starts_with(cut))
        })
    }

    fn slots(&mut self, entry: &mut Entry) {
        loop {
            if let Some(open) = self.take(|mark| parse_open_slot(mark).is_some()) {
                entry.open_slots.extend(parse_open_slot(&open));
                continue;
            }
            let Some(word) = self.words.get(self.at) else { return };
            let next = self.words.get(self.at + 1).filter(|next| !next.is_first);
            let last = entry.slots.last().map(|range| range.last);
            // A bare number may not be a slot: it can be prose, or the line number of the next
            // entry.
            let is_line_number = is_number(word.text) && next.is_some_and(|id| id.text.len() == 40);
            let is_ours = !word.is_first || !entry.flags.contains("slave") && !is_line_number;
            let is_range = |text: &str| {
                let is_later = |range: SlotRange| last.is_none_or(|last| last < range.first);
                parse_range(text).is_some_and(|range| is_later(range) || text.contains('-'))
            };
            let Some(range) = is_ours.then(|| self.take(is_range)).flatten() else { return };
            entry.slots.extend(parse_range(&range));
        }
    }

    /// Consumes the next field if `is_valid` accepts it. Tries first to rejoin a field that was
    /// wrapped.
    fn take(&mut self, is_valid: impl Fn(&str) -> bool) -> Option<String> {
        let is_field = |count: &usize| self.joined(0, *count).is_some_and(|text| is_valid(&text));
        let count = [2, 1].into_iter().find(is_field)?;
        self.accept(count)
    }

    /// Takes the next word if it is valid, and on the same line as the one before.
    fn take_word(&mut self, is_valid: impl Fn(&str) -> bool) -> Option<String> {
        let word = self.words.get(self.at)?;
        let is_in_place = self.at == 0 || !word.is_first || is_number(word.text);
        (is_in_place && is_valid(word.text)).then(|| self.accept(1))?
    }

    fn accept(&mut self, count: usize) -> Option<String> {
        let field = self.joined(0, count)?;
        self.at += count;
        self.text.extend([" ", &field]);
        Some(field)
    }

    /// Skips `skipped` words and concatenates the next `count`; `None` unless only line breaks part
    /// them.
    fn joined(&self, skipped: usize, count: usize) -> Option<String> {
        let words = self.words.get(self.at + skipped..)?.get(..count)?;
        let is_one = words.iter().skip(1).all(|word| word.can_continue);
        is_one.then(|| words.iter().map(|word| word.text).collect())
    }
}

/// Parses `5` or `0-5460`, also with punctuation after it.
pub fn parse_range(word: &str) -> Option<SlotRange> {
    let word = word.trim_end_matches([',', '"', ')', ']', '}', ';']);
    let (first, last) = word.split_once('-').unwrap_or((word, word));
    let slot = |text: &str| {
        let is_plain = is_number(text) && (text == "0" || !text.starts_with('0'));
        Slot::new(text.parse().ok().filter(|_| is_plain)?)
    };
    Some(SlotRange { first: slot(first)?, last: slot(last)? })
        .filter(|range| range.first <= range.last)
}

/// Parses `[slot->-id]` or `[slot-<-id]`.
fn parse_open_slot(word: &str) -> Option<(Slot, bool, String)> {
    let inner = word.strip_prefix('[')?.trim_end_matches([',', '"']).strip_suffix(']')?;
    let (slot, peer) = inner.split_once("->-").or_else(|| inner.split_once("-<-"))?;
    let slot = Slot::new(slot.parse().ok()?).filter(|_| !peer.contains('['))?;
    Some((slot, inner.contains("-<-"), peer.to_owned()))
}
