//! The options of HGETEX and HSETEX that precede FIELDS.
//!
//! The rule (Redis 8.0, `t_hash.c: parseExpireTime`; Valkey 9, `server.c:
//! parseExtendedCommandArgumentsOrReply`): at most one option of each kind is allowed. Valkey
//! allows the same option to be repeated, and also has conditions on the key.

use bytes::Bytes;

use super::expire::parse_expiry;
use crate::execute::Call;
use crate::expire::TimeForm;
use crate::{Expiry, Reply};

/// An existence condition: FNX or FXX on the fields, NX or XX on the key.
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

/// The TTL option: none, KEEPTTL, PERSIST or an expiry.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TtlOption {
    Unspecified,
    Keep,
    Persist,
    /// EX, PX, EXAT or PXAT, at this argument index; the time is the next argument.
    Until(usize),
}

/// The parsed options of HGETEX or HSETEX.
pub(super) struct Options {
    /// NX or XX on the key itself; Valkey only.
    pub key: Condition,
    pub fields: Condition,
    pub lifetime: TtlOption,
    /// The number of arguments that the options take.
    pub len: usize,
}

impl Options {
    /// Parses the time of an EX, PX, EXAT or PXAT option; `None` without one.
    pub fn expiry(&self, words: &[Bytes], call: &Call) -> Result<Option<Expiry>, Reply> {
        let TtlOption::Until(place) = self.lifetime else { return Ok(None) };
        let form = TimeForm::of_option(&words[place]).expect("this word was read as a time option");
        parse_expiry(form, &words[place + 1], call).map(Some)
    }
}

pub(super) fn parse_options(words: &[Bytes], call: &Call) -> Result<Options, Reply> {
    let is_valkey = call.context.dialect().field_options_repeat;
    let (key, fields, lifetime) = (Condition::Always, Condition::Always, TtlOption::Unspecified);
    let mut options = Options { key, fields, lifetime, len: 0 };
    // The option seen of each kind; Valkey allows the same one again.
    let mut chosen: [Option<&Bytes>; 3] = [None; 3];
    while let Some(word) = words.get(options.len) {
        let is = |name: &str| word.eq_ignore_ascii_case(name.as_bytes());
        let kind = match (TimeForm::of_option(word), words.get(options.len + 1)) {
            _ if is("FIELDS") => break,
            (Some(_), Some(_)) => {
                options.lifetime = TtlOption::Until(options.len);
                // Valkey parses only the effective time, after all other checks.
                if !is_valkey {
                    options.expiry(words, call)?;
                }
                options.len += 1;
                0
            }
            _ if is("PERSIST") => set(&mut options.lifetime, TtlOption::Persist, 0),
            _ if is("KEEPTTL") => set(&mut options.lifetime, TtlOption::Keep, 0),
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

/// Stores `value` in `option` and returns `kind` unchanged.
fn set<T>(option: &mut T, value: T, kind: usize) -> usize {
    *option = value;
    kind
}
