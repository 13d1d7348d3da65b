//! Argument parsing shared by XREAD and XREADGROUP.
//!
//! The rule (Redis 7.0, `t_stream.c: xreadCommand`, `db.c: xreadGetKeys`): the options come first;
//! STREAMS is followed by the keys and then as many IDs. A blocked client that gave no COUNT gets
//! at most 1000 entries.

use bytes::Bytes;

use super::STREAM;
use crate::blocking::{Unit, until_ms};
use crate::execute::Call;
use crate::number::integer_argument;
use crate::{Begin, Find, KeyRule, KeySpec, KeyUse, Outcome, Reply, Spec, Waits};

/// The defaults for the specs of XREAD and XREADGROUP.
pub(super) const READS: Spec = Spec { keys: KeySpec::NONE, finds: Some(key_places), ..STREAM };

/// The key spec for the keys after STREAMS, which is searched for from position `from`.
pub(super) const fn behind_streams(from: i32) -> KeyRule {
    KeyRule {
        does: KeyUse::READS,
        begin: Begin::After("STREAMS", from),
        find: Find::Range { last: -1, step: 1, limit: 2 },
    }
}

/// Finds the key positions by parsing the options, since a group or a key may itself be named
/// `STREAMS`.
fn key_places(args: &[Bytes]) -> Vec<usize> {
    let mut at = 1;
    while let Some(word) = args.get(at) {
        at += match word.to_ascii_uppercase().as_slice() {
            b"BLOCK" | b"COUNT" => 2,
            b"GROUP" => 3,
            b"NOACK" => 1,
            b"STREAMS" => {
                let len = args.len() - at - 1;
                let len = if len.is_multiple_of(2) { len / 2 } else { 0 };
                return (at + 1..at + 1 + len).collect();
            }
            _ => break,
        };
    }
    Vec::new()
}

/// Whether delivered entries must be acknowledged; `No` for NOACK.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Confirms {
    Yes,
    No,
}

/// The parsed arguments of XREAD or XREADGROUP.
pub(super) struct Wish<'a> {
    /// COUNT: the maximum number of entries per stream.
    pub count: Option<usize>,
    /// The BLOCK deadline in Unix milliseconds; `None` without BLOCK, `Some(None)` for no timeout.
    waits_until: Option<Option<i64>>,
    /// The GROUP option: the group and consumer names.
    pub group: Option<[&'a Bytes; 2]>,
    pub confirms: Confirms,
    pub keys: &'a [Bytes],
    pub ids: &'a [Bytes],
}

impl<'a> Wish<'a> {
    /// Parses the arguments of `command`, which is XREAD or XREADGROUP.
    pub fn read(call: &Call<'a>, command: &Spec) -> Result<Wish<'a>, Reply> {
        let mut wish = Wish {
            count: None,
            waits_until: None,
            group: None,
            confirms: Confirms::Yes,
            keys: &[],
            ids: &[],
        };
        let only_for_groups = |option: &str| match command.name {
            "xread" => Err(Reply::error(format!(
                "ERR The {option} option is only supported by XREADGROUP. You called XREAD instead."
            ))),
            _ => Ok(()),
        };
        let mut rest = &call.args[1..];
        while let Some((word, behind)) = rest.split_first() {
            rest = match (word.to_ascii_uppercase().as_slice(), behind) {
                (b"BLOCK", [timeout, behind @ ..]) => {
                    wish.waits_until = Some(until_ms(timeout, Unit::Millis, call.context)?);
                    behind
                }
                (b"COUNT", [count, behind @ ..]) => {
                    let count = usize::try_from(integer_argument(count)?.max(0));
                    wish.count = count.ok().filter(|&count| count > 0);
                    behind
                }
                (b"STREAMS", [_, ..]) => {
                    if behind.len() % 2 != 0 {
                        return Err(Reply::error(
                            "ERR Unbalanced XREAD list of streams: for each stream key an ID or \
                             '$' must be specified.",
                        ));
                    }
                    (wish.keys, wish.ids) = behind.split_at(behind.len() / 2);
                    break;
                }
                (b"GROUP", [group, consumer, behind @ ..]) => {
                    only_for_groups("GROUP")?;
                    wish.group = Some([group, consumer]);
                    behind
                }
                (b"NOACK", behind) => {
                    only_for_groups("NOACK")?;
                    wish.confirms = Confirms::No;
                    behind
                }
                _ => return Err(Reply::syntax_error()),
            };
        }
        if wish.keys.is_empty() { Err(Reply::syntax_error()) } else { Ok(wish) }
    }

    /// Returns the index in `keys` of the key that unblocked the client, if it was blocked.
    pub fn woken_by(&self, call: &Call) -> Option<usize> {
        let woken_by = call.context.woken_by.as_ref()?;
        self.keys.iter().position(|key| key == woken_by)
    }

    /// Returns the outcome of an empty read: null, or with BLOCK a request to block and retry with
    /// `ids`.
    pub fn wait(&self, call: &Call, ids: impl Iterator<Item = Bytes>) -> Outcome {
        /// The default COUNT of a blocked read.
        const COUNT: &[u8] = b"1000";
        let missed = Reply::NullArray.into();
        let Some(until_ms) = self.waits_until else { return missed };
        let word = call.args.len() - 2 * self.keys.len() - 1;
        let mut again = call.args[..word].to_vec();
        if self.count.is_none() {
            again.extend([&b"COUNT"[..], COUNT].map(Bytes::from_static));
        }
        again.push(call.args[word].clone());
        again.extend_from_slice(self.keys);
        again.extend(ids);
        let waits = Waits { keys: self.keys.to_vec(), until_ms, again: again.into() };
        Outcome { waits: Some(Box::new(waits)), ..missed }
    }
}
