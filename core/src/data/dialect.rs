//! What commands about keys do otherwise in some versions.
//!
//! The commands follow Redis 7.0. Where another version answers differently, the command asks for a
//! field here. Whole commands that only some versions have stand in tables of their own, which the
//! server's profile names.

use super::{format_double, shortest_double};

/// Which texts SORT takes for numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SortedNumbers {
    /// Also those in hexadecimal digits, and no text at all is 0.
    #[default]
    AsInC,
    DecimalOrNothing,
    Decimal,
}

/// The differences of one version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dialect {
    /// Doubles have as few digits as are needed to read them again.
    pub shortest_doubles: bool,
    /// The same holds for places on a map.
    pub shortest_places: bool,
    /// Small lists and sets are kept as one piece.
    pub packs_small_values: bool,
    /// The version of the format in which DUMP writes, and the greatest that RESTORE reads.
    pub dump_version: u16,
    /// SCAN refuses a type that there is not.
    pub types_are_known: bool,
    /// SCAN for the type `none` names the keys that it finds expired.
    pub expired_keys_are_none: bool,
    /// A key that gets a time that is over counts as expired, and SET does not set it.
    pub past_times_expire: bool,
    /// The options of HEXPIRE and its kin may come more than once.
    pub field_options_repeat: bool,
    /// SET has the option IFEQ.
    pub sets_if_equal: bool,
    /// GETEX looks at the time before it looks for the key.
    pub times_come_first: bool,
    /// A group that is behind all that a stream has left lacks just that.
    pub lag_counts_the_rest: bool,
    /// All that was deleted counts when it is told what a group has read.
    pub minds_all_gaps: bool,
    /// Which texts SORT takes for numbers.
    pub sorted_numbers: SortedNumbers,
    /// No text at all is no cursor, and blanks may stand before one.
    pub cursors_are_numbers: bool,
    /// LPOS and LREM refuse the one number that has no opposite.
    pub ranks_have_opposites: bool,
    /// BITCOUNT and BITPOS look at their options before they look for the key.
    pub bit_options_come_first: bool,
    /// BITCOUNT may be told where to begin, and not where to end.
    pub bits_may_have_no_end: bool,
    /// A consumer is there as soon as it asks, and it is known when it last got something.
    pub consumers_are_noted: bool,
    /// XSETID keeps the greatest id that was deleted in mind.
    pub deleted_ids_are_kept: bool,
}

impl Dialect {
    pub const REDIS_7_0: Dialect = Dialect {
        shortest_doubles: false,
        shortest_places: false,
        packs_small_values: false,
        dump_version: 10,
        types_are_known: false,
        expired_keys_are_none: true,
        past_times_expire: false,
        field_options_repeat: false,
        sets_if_equal: false,
        times_come_first: false,
        lag_counts_the_rest: false,
        minds_all_gaps: false,
        sorted_numbers: SortedNumbers::AsInC,
        cursors_are_numbers: false,
        ranks_have_opposites: false,
        bit_options_come_first: false,
        bits_may_have_no_end: false,
        consumers_are_noted: false,
        deleted_ids_are_kept: false,
    };

    pub const REDIS_8_0: Dialect = Dialect {
        shortest_doubles: true,
        shortest_places: true,
        packs_small_values: true,
        dump_version: 12,
        expired_keys_are_none: false,
        lag_counts_the_rest: true,
        minds_all_gaps: true,
        sorted_numbers: SortedNumbers::DecimalOrNothing,
        cursors_are_numbers: true,
        ranks_have_opposites: true,
        bit_options_come_first: true,
        consumers_are_noted: true,
        deleted_ids_are_kept: true,
        ..Dialect::REDIS_7_0
    };

    pub const VALKEY_8_1: Dialect = Dialect {
        shortest_places: false,
        lag_counts_the_rest: false,
        dump_version: 11,
        sorted_numbers: SortedNumbers::AsInC,
        types_are_known: true,
        past_times_expire: true,
        sets_if_equal: true,
        bits_may_have_no_end: true,
        ..Dialect::REDIS_8_0
    };

    pub const VALKEY_9: Dialect = Dialect {
        dump_version: 80,
        sorted_numbers: SortedNumbers::Decimal,
        field_options_repeat: true,
        times_come_first: true,
        ..Dialect::VALKEY_8_1
    };

    /// A double in its digits.
    pub(super) fn double(&self, value: f64) -> String {
        if self.shortest_doubles { shortest_double(value) } else { format_double(value) }
    }
}
