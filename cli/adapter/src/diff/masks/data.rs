//! The masks of commands that read data: random samples, SCAN, and streams.

use hashslot_core::store::Reply;

use super::Check::{Exact, IfConstant, Never};
use super::{Masker, PLACEHOLDER, WHOLE_REPLY, sort};
use crate::diff::not_compared::Reason::{Clock, HashOrder};

const ENTRY_IDS: &str = "generated entry IDs";

/// Reduces a random sample to its size. A sample of everything is the same in every run.
pub(super) fn sample(masker: &mut Masker, reply: Reply) -> Reply {
    let (Reply::Array(mut items) | Reply::Set(mut items)) = reply else {
        return masker.scalar(reply, IfConstant);
    };
    let size = items.len() as i64;

    sort(&mut items);
    masker.take("the sample", &Reply::Array(items), IfConstant);
    Reply::Integer(size)
}

/// Masks a page of SCAN. Its keys are known only if it is the first page and also the last.
pub(super) fn scan(masker: &mut Masker, reply: Reply) -> Reply {
    let is_first = masker.call.get(1).is_some_and(|cursor| cursor == "0");
    if let Reply::Array(mut parts) = reply
        && let [Reply::Bulk(cursor), Reply::Array(keys)] = &mut parts[..]
        && is_first
        && cursor == "0"
    {
        sort(keys);
        return masker.take(WHOLE_REPLY, &parts[1], Exact);
    }
    masker.whole(HashOrder)
}

/// Masks the ID that XADD returns. One that the caller has chosen is compared.
pub(super) fn new_entry(masker: &mut Masker, reply: Reply) -> Reply {
    let is_generated = matches!(&reply, Reply::Bulk(id) if is_generated_id(id));
    masker.scalar(reply, if is_generated { Never(Clock) } else { Exact })
}

/// Masks the generated entry IDs and the idle times in any reply about a stream.
pub(super) fn stream(masker: &mut Masker, reply: Reply) -> Reply {
    let reply = match reply {
        Reply::Bulk(id) if is_generated_id(&id) => {
            masker.values.skip(ENTRY_IDS, Clock);
            return Reply::bulk(PLACEHOLDER);
        }
        Reply::Array(mut items) => {
            // An entry of XPENDING: ID, consumer, idle time, delivery count.
            if let [Reply::Bulk(id), Reply::Bulk(_), idle @ Reply::Integer(_), Reply::Integer(_)] =
                &mut items[..]
                && id.contains(&b'-')
            {
                *idle = masker.take("idle", idle, Never(Clock));
            }
            Reply::Array(items.into_iter().map(|item| stream(masker, item)).collect())
        }
        Reply::Map(pairs) => {
            let both = |(name, value)| (stream(masker, name), stream(masker, value));
            Reply::Map(pairs.into_iter().map(both).collect())
        }
        other => other,
    };
    masker.fields(reply, &["idle", "seen-time"], Never(Clock))
}

/// Whether a text begins like an entry ID from the clock: the milliseconds since 1970, and a dash.
fn is_generated_id(text: &[u8]) -> bool {
    const MILLIS_DIGITS: usize = 13;
    let digits = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
    digits == MILLIS_DIGITS && text.get(digits) == Some(&b'-')
}
