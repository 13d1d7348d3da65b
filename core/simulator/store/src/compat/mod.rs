//! Deprecated names of earlier releases. Nothing in hashslot uses them; `hashslot-core` exports
//! them at their old paths.

#![allow(deprecated, missing_docs)]

mod methods;

use std::ops::Deref;

use bytes::Bytes;

use crate::{Categories, Context, Flags, LookupStats, Outcome, Reply};

#[deprecated(note = "every build has all commands")]
pub const IS_WHOLE: bool = true;

#[deprecated(note = "every build has all commands")]
pub fn has_lacked() -> bool {
    false
}

#[deprecated(note = "every build has all commands")]
pub fn lacked() -> Reply {
    Reply::error("ERR this command is not in this build")
}

#[deprecated(note = "use `Option<Box<T>>`")]
#[derive(Clone, Debug)]
pub struct IfWhole<T>(Option<Box<T>>);

impl<T> IfWhole<T> {
    pub const NONE: IfWhole<T> = IfWhole(None);

    pub fn fill(&mut self, make: impl FnOnce() -> T) {
        self.0 = Some(Box::new(make()));
    }

    pub fn get(&self) -> Option<&T> {
        self.0.as_deref()
    }

    pub fn get_mut(&mut self) -> Option<&mut T> {
        self.0.as_deref_mut()
    }
}

/// The removed field of [`Outcome`]. It is always empty: no command of `cd5da01` blocked on keys.
pub struct OutcomeAliases {
    #[deprecated(note = "use `waits`")]
    pub block_on: Vec<Bytes>,
}

#[doc(hidden)]
impl Deref for Outcome {
    type Target = OutcomeAliases;

    fn deref(&self) -> &OutcomeAliases {
        static EMPTY: OutcomeAliases = OutcomeAliases { block_on: Vec::new() };
        &EMPTY
    }
}

#[doc(hidden)]
impl Context {
    #[deprecated(note = "use the field `seen`")]
    pub fn seen(&self) -> LookupStats {
        self.seen
    }
}

#[doc(hidden)]
impl Categories {
    #[deprecated(note = "use `Categories::with`")]
    pub const fn and(self, other: Categories) -> Categories {
        self.with(other)
    }
}

#[doc(hidden)]
impl Flags {
    #[deprecated(note = "use `Flags::with`")]
    pub const fn and(self, other: Flags) -> Flags {
        self.with(other)
    }
}

#[deprecated(note = "use `seal(Vec::new())`")]
pub fn empty_payload() -> Bytes {
    crate::append_footer(Vec::new())
}
