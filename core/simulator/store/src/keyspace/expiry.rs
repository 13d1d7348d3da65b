//! The absolute expiry time of a key or hash field.

use hashslot_base::Time;

/// The Unix time in milliseconds at which a key expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Expiry(i64);

impl Expiry {
    /// Creates an expiry from Unix milliseconds.
    pub const fn from_millis(millis: i64) -> Expiry {
        Expiry(millis)
    }

    /// The expiry in Unix milliseconds.
    pub const fn millis(self) -> i64 {
        self.0
    }

    /// Whether the clock is past this time (`db.c: keyIsExpired`).
    pub const fn is_past(self, now: Time) -> bool {
        self.0 < now.millis() as i64
    }
}
