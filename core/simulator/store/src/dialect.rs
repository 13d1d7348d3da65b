//! Version-specific behaviour of data commands.
//!
//! The commands follow Redis 7.0. Where another version replies differently, the handler checks a
//! field here. Commands that exist only in some versions have separate tables, selected by the
//! server's profile.

use crate::{format_double, shortest_double};

/// The number syntax that SORT accepts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SortedNumbers {
    /// Whatever `strtod` accepts, including hexadecimal; the empty string is 0.
    #[default]
    AsInC,
    DecimalOrNothing,
    Decimal,
    /// Like `AsInC`, but the whole text must be a number: no blanks, no NUL, not empty.
    Whole,
}

/// The behaviour of data commands in one server version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dialect {
    /// Doubles are formatted with the fewest digits that round-trip.
    pub shortest_doubles: bool,
    /// Geo coordinates are formatted with the fewest digits that round-trip.
    pub shortest_places: bool,
    /// Small lists and sets use the listpack encoding.
    pub packs_small_values: bool,
    /// The RDB version that DUMP writes, and the highest that RESTORE accepts.
    pub dump_version: u16,
    /// SCAN rejects an unknown TYPE.
    pub types_are_known: bool,
    /// SCAN with `TYPE none` returns the keys that it finds expired.
    pub expired_keys_are_none: bool,
    /// Setting an expiry in the past emits `expired` instead of `del`.
    pub past_times_expire: bool,
    /// SET with an expiry in the past does not store the key.
    pub past_times_store_nothing: bool,
    /// XGROUP limits ENTRIESREAD to the number of entries that were ever added.
    pub entries_read_is_limited: bool,
    /// The options of the HEXPIRE family may be repeated.
    pub field_options_repeat: bool,
    /// SET supports the IFEQ option.
    pub sets_if_equal: bool,
    /// GETEX validates the expiry before it looks up the key.
    pub times_come_first: bool,
    /// The lag of a consumer group that is behind the stream's first entry is the stream's length.
    pub lag_counts_the_rest: bool,
    /// A consumer group's `entries-read` and lag take every deleted entry into account.
    pub minds_all_gaps: bool,
    /// The number syntax that SORT accepts.
    pub sorted_numbers: SortedNumbers,
    /// In a cluster, SORT accepts the BY and GET patterns whose keys are in the sorted key's slot.
    pub sort_patterns_have_slots: bool,
    /// An empty SCAN cursor is invalid, and leading whitespace is allowed.
    pub cursors_are_numbers: bool,
    /// LPOS and LREM reject `i64::MIN`, which cannot be negated.
    pub ranks_have_opposites: bool,
    /// BITCOUNT and BITPOS parse their options before they look up the key.
    pub bit_options_come_first: bool,
    /// BITCOUNT accepts a start without an end.
    pub bits_may_have_no_end: bool,
    /// A stream consumer is created even by a read or claim that returns nothing, and its active
    /// time is tracked.
    pub consumers_are_noted: bool,
    /// XSETID rejects an ID below the stream's `max-deleted-entry-id`.
    pub deleted_ids_are_kept: bool,
    /// HINCRBY and HINCRBYFLOAT propagate the result together with the field's expiry.
    pub increments_propagate_expiry: bool,
    /// The options of the HEXPIRE family, HGETEX and HSETEX may also follow the fields.
    pub field_options_may_follow: bool,
    /// XINFO STREAM has the fields about idempotent producers and released entries.
    pub stream_info_tells_producers: bool,
}

impl Dialect {
    /// The behaviour of Redis 7.0.
    pub const REDIS_7_0: Dialect = Dialect {
        shortest_doubles: false,
        shortest_places: false,
        packs_small_values: false,
        dump_version: 10,
        types_are_known: false,
        expired_keys_are_none: true,
        past_times_expire: false,
        past_times_store_nothing: false,
        entries_read_is_limited: false,
        field_options_repeat: false,
        sets_if_equal: false,
        times_come_first: false,
        lag_counts_the_rest: false,
        minds_all_gaps: false,
        sorted_numbers: SortedNumbers::AsInC,
        sort_patterns_have_slots: false,
        cursors_are_numbers: false,
        ranks_have_opposites: false,
        bit_options_come_first: false,
        bits_may_have_no_end: false,
        consumers_are_noted: false,
        deleted_ids_are_kept: false,
        increments_propagate_expiry: false,
        field_options_may_follow: false,
        stream_info_tells_producers: false,
    };

    /// The behaviour of Redis 8.0.
    pub const REDIS_8_0: Dialect = Dialect {
        shortest_doubles: true,
        shortest_places: true,
        packs_small_values: true,
        dump_version: 12,
        expired_keys_are_none: false,
        lag_counts_the_rest: true,
        minds_all_gaps: true,
        sorted_numbers: SortedNumbers::DecimalOrNothing,
        sort_patterns_have_slots: true,
        cursors_are_numbers: true,
        ranks_have_opposites: true,
        bit_options_come_first: true,
        consumers_are_noted: true,
        deleted_ids_are_kept: true,
        ..Dialect::REDIS_7_0
    };

    /// The behaviour of Redis 8.8.
    pub const REDIS_8_8: Dialect = Dialect {
        dump_version: 14,
        sorted_numbers: SortedNumbers::Whole,
        past_times_store_nothing: true,
        entries_read_is_limited: true,
        field_options_may_follow: true,
        stream_info_tells_producers: true,
        ..Dialect::REDIS_8_0
    };

    /// The behaviour of Valkey 8.1.
    pub const VALKEY_8_1: Dialect = Dialect {
        shortest_places: false,
        lag_counts_the_rest: false,
        dump_version: 11,
        sorted_numbers: SortedNumbers::AsInC,
        types_are_known: true,
        past_times_expire: true,
        past_times_store_nothing: true,
        sets_if_equal: true,
        bits_may_have_no_end: true,
        ..Dialect::REDIS_8_0
    };

    /// The behaviour of Valkey 9.
    pub const VALKEY_9: Dialect = Dialect {
        dump_version: 80,
        sorted_numbers: SortedNumbers::Decimal,
        field_options_repeat: true,
        times_come_first: true,
        increments_propagate_expiry: true,
        ..Dialect::VALKEY_8_1
    };

    /// Whether this version loads a file or a DUMP payload of this RDB version. Valkey leaves the
    /// numbers from 12 to 79 to Redis, and loads none of them.
    pub fn reads_rdb(&self, version: u16) -> bool {
        const OF_REDIS: std::ops::Range<u16> = 12..80;
        version <= self.dump_version
            && (OF_REDIS.contains(&self.dump_version) || !OF_REDIS.contains(&version))
    }

    /// Formats a double as this version does.
    pub(super) fn double(&self, value: f64) -> String {
        if self.shortest_doubles { shortest_double(value) } else { format_double(value) }
    }
}
