//! The former module `words`; see [`crate::base`].

pub use hashslot_base::compat::{Few, sort, sort_by, sort_by_key};
pub use hashslot_base::{
    ActorId, Addr, ByConn, ByName, ConnId, Dice, Digest, Document, EventId, Form, NodeId,
    ParseSpanError, QuoteError, QuoteProblem, SLOT_COUNT, Slot, SlotRange, SlotSet, Span,
    TextError, Time, Typed, Unreadable, Word, hash_tag, nearest, push_quoted, quote_arg,
    slot_of_key, split_args, split_bytes, split_words,
};
