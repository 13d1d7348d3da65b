//! Base types shared by the whole crate: time, RNG, ids, hash slots, digests and argument quoting.

mod by_conn;
mod caseless;
mod cjk;
mod dice;
mod digest;
mod document;
mod id;
mod layer;
mod quote;
mod slot;
mod text;
mod time;
mod typed;

#[allow(deprecated)]
#[doc(hidden)]
pub use crate::compat::removed::{Few, sort, sort_by, sort_by_key};
pub use by_conn::ByConn;
pub use caseless::ByName;
pub use cjk::is_cjk;
pub(crate) use cjk::{narrow, narrowed};
pub use dice::Dice;
pub use digest::Digest;
pub use document::{Document, Form, Unreadable};
pub use id::{ActorId, Addr, ConnId, EventId, NodeId};
pub use layer::{Layer, Layers};
pub(crate) use quote::escape_arg;
pub use quote::{
    QuoteError, QuoteProblem, Word, push_quoted, quote_arg, split_args, split_bytes, split_words,
};
pub use slot::{SLOT_COUNT, Slot, SlotRange, SlotSet, hash_tag, slot_of_key};
pub use text::{TextError, nearest};
pub use time::{ParseSpanError, Span, Time};
pub use typed::Typed;
