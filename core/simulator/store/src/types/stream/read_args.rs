//! Argument parsing shared by XREAD and XREADGROUP.
//!
//! The rule (Redis 7.0, `t_stream.c: xreadCommand`, `db.c: xreadGetKeys`): the options come first;
//! STREAMS is followed by the keys and then as many IDs. A blocked client that gave no COUNT gets
//! at most 1000 entries.

use bytes::Bytes;

use super::STREAM;
use crate::blocking::{Unit, parse_deadline_ms};
use crate::execute::Call;
use crate::number::integer_argument;
use crate::{BeginSearch, BlockRequest, FindKeys, KeyRule, KeySpec, KeyUse, Outcome, Reply, Spec};

/// The defaults for the specs of XREAD and XREADGROUP.
pub(super) const READS: Spec = Spec { keys: KeySpec::NONE, finds: Some(xread_get_keys), ..STREAM };

/// The key spec for the keys after STREAMS, which is searched for from position `from`.
pub(super) const fn keys_after_streams(from: i32) -> KeyRule {
    KeyRule {
        does: KeyUse::READS,
        begin: BeginSearch::After("STREAMS", from),
        find: FindKeys::Range { last: -1, step: 1, limit: 2 },
    }
}

/// Finds the key positions by parsing the options, since a group or a key may itself be named
/// `STREAMS`.
fn xread_get_keys(args: &[Bytes]) -> Vec<usize> {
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
pub(super) enum NeedsAck {
    Yes,
    No,
}

/// The parsed arguments of XREAD or XREADGROUP.
pub(super) struct XReadArgs<'a> {
    /// COUNT: the maximum number of entries per stream.
    pub count: Option<usize>,
    /// The BLOCK deadline in Unix milliseconds; `None` without BLOCK, `Some(None)` for no timeout.
    block_until: Option<Option<i64>>,
    /// The GROUP option: the group and consumer names.
    pub group: Option<[&'a Bytes; 2]>,
    pub ack: NeedsAck,
    pub keys: &'a [Bytes],
    pub ids: &'a [Bytes],
}

impl<'a> XReadArgs<'a> {
    /// Parses the arguments of `command`, which is XREAD or XREADGROUP.
    pub fn parse(call: &Call<'a>, command: &Spec) -> Result<XReadArgs<'a>, Reply> {
        let mut request = XReadArgs {
            count: None,
            block_until: None,
            group: None,
            ack: NeedsAck::Yes,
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
                    request.block_until =
                        Some(parse_deadline_ms(timeout, Unit::Millis, call.context)?);
                    behind
                }
                (b"COUNT", [count, behind @ ..]) => {
                    let count = usize::try_from(integer_argument(count)?.max(0));
                    request.count = count.ok().filter(|&count| count > 0);
                    behind
                }
                (b"STREAMS", [_, ..]) => {
                    if behind.len() % 2 != 0 {
                        return Err(Reply::error(
                            "ERR Unbalanced XREAD list of streams: for each stream key an ID or \
                             '$' must be specified.",
                        ));
                    }
                    (request.keys, request.ids) = behind.split_at(behind.len() / 2);
                    break;
                }
                (b"GROUP", [group, consumer, behind @ ..]) => {
                    only_for_groups("GROUP")?;
                    request.group = Some([group, consumer]);
                    behind
                }
                (b"NOACK", behind) => {
                    only_for_groups("NOACK")?;
                    request.ack = NeedsAck::No;
                    behind
                }
                _ => return Err(Reply::syntax_error()),
            };
        }
        if request.keys.is_empty() { Err(Reply::syntax_error()) } else { Ok(request) }
    }

    /// Returns the index in `keys` of the key that unblocked the client, if it was blocked.
    pub fn woken_by(&self, call: &Call) -> Option<usize> {
        let woken_by = call.context.woken_by.as_ref()?;
        self.keys.iter().position(|key| key == woken_by)
    }

    /// Returns the outcome of an empty read: null, or with BLOCK a request to block and retry with
    /// `ids`.
    pub fn block(&self, call: &Call, ids: impl Iterator<Item = Bytes>) -> Outcome {
        /// The default COUNT of a blocked read.
        const COUNT: &[u8] = b"1000";
        let missed = Reply::NullArray.into();
        let Some(until_ms) = self.block_until else { return missed };
        let word = call.args.len() - 2 * self.keys.len() - 1;
        let mut again = call.args[..word].to_vec();
        if self.count.is_none() {
            again.extend([&b"COUNT"[..], COUNT].map(Bytes::from_static));
        }
        again.push(call.args[word].clone());
        again.extend_from_slice(self.keys);
        again.extend(ids);
        let waits = BlockRequest { keys: self.keys.to_vec(), until_ms, again: again.into() };
        Outcome { waits: Some(Box::new(waits)), ..missed }
    }
}
