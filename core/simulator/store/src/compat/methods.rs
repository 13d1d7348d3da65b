//! The former names of renamed methods.

use hashslot_base::Time;

use crate::command::Categories;
use crate::command::key_use::KeyUse;
use crate::command::spec::{Flags, Spec};
use crate::function_library::ScriptFlags;
use crate::keyspace::Keyspace;
use crate::keyspace::access::AccessTracking;
use crate::keyspace::memory::{MemoryAccounting, MemoryUsage};
use crate::outcome::BlockRequest;
use crate::resp::command::CommandReader;
use crate::sizes::EncodingLimits;
use crate::{Dialect, Reply};

#[doc(hidden)]
impl BlockRequest {
    #[deprecated(note = "renamed to `TIMEOUT_REPLY`")]
    pub const OVER: Reply = Self::TIMEOUT_REPLY;
}

#[doc(hidden)]
impl CommandReader {
    #[deprecated(note = "renamed to `buffered_bytes`")]
    pub fn held(&self) -> usize {
        self.buffered_bytes()
    }
}

#[doc(hidden)]
impl EncodingLimits {
    #[deprecated(note = "renamed to `DEFAULT`")]
    pub const USUAL: EncodingLimits = Self::DEFAULT;
}

#[doc(hidden)]
impl Flags {
    #[deprecated(note = "renamed to `NOT_QUEUED`")]
    pub const AT_ONCE: Flags = Self::NOT_QUEUED;

    #[deprecated(note = "renamed to `ALLOW_SUBSCRIBED`")]
    pub const LISTENING: Flags = Self::ALLOW_SUBSCRIBED;

    #[deprecated(note = "renamed to `NO_KEYMISS`")]
    pub const LOOKS_ASIDE: Flags = Self::NO_KEYMISS;

    #[deprecated(note = "renamed to `SETS_ASKING`")]
    pub const MARKS_NEXT: Flags = Self::SETS_ASKING;

    #[deprecated(note = "renamed to `intersection`")]
    pub const fn common(self, other: Flags) -> Flags {
        self.intersection(other)
    }
}

#[doc(hidden)]
impl KeyUse {
    #[deprecated(note = "renamed to `READS_METADATA`")]
    pub const LOOKS_AT: KeyUse = Self::READS_METADATA;

    #[deprecated(note = "renamed to `INSPECTS`")]
    pub const LOOKS_INTO: KeyUse = Self::INSPECTS;

    #[deprecated(note = "renamed to `READS_AND_SETS_TTL`")]
    pub const READS_AND_DATES: KeyUse = Self::READS_AND_SETS_TTL;
}

#[doc(hidden)]
impl Keyspace {
    #[deprecated(note = "renamed to `lfu_count`")]
    pub fn count_uses(&self, key: &[u8], uses: AccessTracking, now: Time) -> u64 {
        self.lfu_count(key, uses, now)
    }

    #[deprecated(note = "renamed to `allocations`")]
    pub fn pieces(&self, key: &[u8]) -> u64 {
        self.allocations(key)
    }

    #[deprecated(note = "renamed to `set_memory_accounting`")]
    pub fn set_weighs(&mut self, accounting: MemoryAccounting) {
        self.set_memory_accounting(accounting);
    }

    #[deprecated(note = "renamed to `memory_usage`")]
    pub fn weight(&self) -> MemoryUsage {
        self.memory_usage()
    }
}

#[doc(hidden)]
impl crate::reply::Reply {
    #[deprecated(note = "renamed to `format_doubles`")]
    pub fn spelled_in(self, dialect: &Dialect) -> crate::reply::Reply {
        self.format_doubles(dialect)
    }
}

#[doc(hidden)]
impl ScriptFlags {
    #[deprecated(note = "renamed to `command_flags`")]
    pub fn of_command(self, command: crate::Flags) -> crate::Flags {
        self.command_flags(command)
    }
}

#[doc(hidden)]
impl Spec {
    #[deprecated(note = "renamed to `with_categories`")]
    pub const fn within(self, categories: Categories) -> Spec {
        self.with_categories(categories)
    }
}
