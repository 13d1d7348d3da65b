//! The former module `words`; see [`crate::base`].

pub use hashslot_base::compat::{Few, sort, sort_by, sort_by_key};
pub use hashslot_base::{
    ActorId, Addr, ConnId, Digest, Document, EventId, LineKind as Typed, NodeId,
    ParseDurationError as ParseSpanError, QuoteError, QuoteProblem, SLOT_COUNT,
    SimDuration as Span, SimRng as Dice, Slot, SlotRange, SlotSet, TextError, Time, Word, hash_tag,
    nearest, push_quoted, quote_arg, slot_of_key, split_args, split_bytes, split_words,
};

#[deprecated(note = "renamed to `ConnMap`")]
pub type ByConn<T> = hashslot_base::ConnMap<T>;
#[deprecated(note = "renamed to `NameMap`")]
pub type ByName<T> = hashslot_base::NameMap<T>;
#[deprecated(note = "renamed to `TextFormat`")]
pub type Form = hashslot_base::TextFormat;
#[deprecated(note = "renamed to `DecodeError`")]
pub type Unreadable = hashslot_base::DecodeError;
