//! What HGETEX and HSETEX may be told before FIELDS.
//!
//! The rule (Redis 8.0, `t_hash.c: parseExpireTime`; Valkey 9, `server.c:
//! parseExtendedCommandArgumentsOrReply`): of each kind of option there is one. In Valkey the same
//! one may come again, and the key may have conditions, too.

use bytes::Bytes;

use super::expire::moment;
use crate::data::execute::Call;
use crate::data::expire::TimeForm;
use crate::data::{Expiry, Reply};

/// What must be there, or must not, for anything to be set.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Condition {
    Always,
    IfMissing,
    IfPresent,
}

impl Condition {
    pub fn allows(self, mut are_there: impl Iterator<Item = bool>) -> bool {
        match self {
            Condition::Always => true,
            Condition::IfMissing => !are_there.any(|is_there| is_there),
            Condition::IfPresent => are_there.all(|is_there| is_there),
        }
    }
}

/// What becomes of the time to live of fields.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lifetime {
    Unsaid,
    Keep,
    Persist,
    /// Until the time that this word and the next one say.
    Until(usize),
}

/// What stands before FIELDS in HGETEX and HSETEX.
pub(super) struct Options {
    /// On the key itself; only Valkey has it.
    pub key: Condition,
    pub fields: Condition,
    pub lifetime: Lifetime,
    /// How many words that is.
    pub len: usize,
}

impl Options {
    /// The moment that a time option says.
    pub fn expiry(&self, words: &[Bytes], call: &Call) -> Result<Option<Expiry>, Reply> {
        let Lifetime::Until(place) = self.lifetime else { return Ok(None) };
        let form = TimeForm::of_option(&words[place]).expect("this word was read as a time option");
        moment(form, &words[place + 1], call).map(Some)
    }
}

pub(super) fn read_options(words: &[Bytes], call: &Call) -> Result<Options, Reply> {
    let is_valkey = call.context.dialect().field_options_repeat;
    let (key, fields, lifetime) = (Condition::Always, Condition::Always, Lifetime::Unsaid);
    let mut options = Options { key, fields, lifetime, len: 0 };
    // Of each kind there is one; where options may repeat, it is the same one again.
    let mut chosen: [Option<&Bytes>; 3] = [None; 3];
    while let Some(word) = words.get(options.len) {
        let is = |name: &str| word.eq_ignore_ascii_case(name.as_bytes());
        let kind = match (TimeForm::of_option(word), words.get(options.len + 1)) {
            _ if is("FIELDS") => break,
            (Some(_), Some(_)) => {
                options.lifetime = Lifetime::Until(options.len);
                // Valkey reads the time that counts, when everything else is right.
                if !is_valkey {
                    options.expiry(words, call)?;
                }
                options.len += 1;
                0
            }
            _ if is("PERSIST") => set(&mut options.lifetime, Lifetime::Persist, 0),
            _ if is("KEEPTTL") => set(&mut options.lifetime, Lifetime::Keep, 0),
            _ if is("FNX") => set(&mut options.fields, Condition::IfMissing, 1),
            _ if is("FXX") => set(&mut options.fields, Condition::IfPresent, 1),
            _ if is_valkey && is("NX") => set(&mut options.key, Condition::IfMissing, 2),
            _ if is_valkey && is("XX") => set(&mut options.key, Condition::IfPresent, 2),
            _ => return Err(Reply::syntax_error()),
        };
        let is_free = |before: &Bytes| is_valkey && before.eq_ignore_ascii_case(word);
        if !chosen[kind].replace(word).is_none_or(is_free) {
            return Err(Reply::syntax_error());
        }
        options.len += 1;
    }
    Ok(options)
}

/// Sets one option, and returns its kind.
fn set<T>(option: &mut T, value: T, kind: usize) -> usize {
    *option = value;
    kind
}
