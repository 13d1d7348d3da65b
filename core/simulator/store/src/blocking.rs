//! Blocking commands: timeouts, and blocking on keys.
//!
//! The rule (Redis 7.0, `timeout.c: getTimeoutFromObjectOrReply`, `blocked.c`): a command that
//! finds no data blocks on all its keys until a timeout; 0 means forever. When a key becomes ready,
//! the command is served from that key alone. A value of the wrong type is an error for a new
//! command, but a blocked one stays blocked. A timeout too large to represent counts as negative.

use bytes::Bytes;

use crate::double::{parse_double, strtod};
use crate::execute::Call;
use crate::number::parse_integer;
use crate::types::string::long_double::LongDouble;
use crate::value::Collection;
use crate::{BlockRequest, Context, Group, Outcome, Reply};

/// The unit of a timeout argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    /// Seconds, possibly fractional.
    Seconds,
    Millis,
}

/// Parses a timeout argument into a deadline in Unix milliseconds; `None` means block forever.
pub(super) fn parse_deadline_ms(
    timeout: &[u8],
    unit: Unit,
    context: &Context,
) -> Result<Option<i64>, Reply> {
    let millis = match unit {
        Unit::Seconds => seconds(timeout)
            .map(|seconds| (seconds * 1_000.0).ceil())
            .map(|millis| if millis < i64::MAX as f64 { millis as i64 } else { i64::MIN })
            .ok_or_else(|| Reply::error("ERR timeout is not a float or out of range"))?,
        Unit::Millis => parse_integer(timeout)
            .ok_or_else(|| Reply::error("ERR timeout is not an integer or out of range"))?,
    };
    match millis {
        ..0 => Err(Reply::error("ERR timeout is negative")),
        0 => Ok(None),
        _ => Ok(Some(millis.saturating_add(context.now_ms()))),
    }
}

fn seconds(text: &[u8]) -> Option<f64> {
    // Redis parses it as a `long double`, which has a wider range than a double.
    let is_number = parse_double(text).is_some() || LongDouble::parse(text).is_some();
    is_number.then(|| strtod(text).value)
}

impl Call<'_> {
    /// Returns the keys a blocking command should try: all of `keys` on the first attempt; after a
    /// wake-up only the ready key, if it holds a `T`.
    pub fn ready_keys<T: Collection>(&self, keys: &[Bytes]) -> Vec<Bytes> {
        let Some(ready) = &self.context.woken_by else {
            return keys.to_vec();
        };
        let fits = self.keyspace.get_stored(ready).is_some_and(|value| T::of(value).is_some());
        if fits { vec![ready.clone()] } else { Vec::new() }
    }

    /// Marks `key` as ready for clients blocked on it by stream commands.
    pub fn wake_readers(&mut self, key: &[u8]) {
        self.context.ready.push((Group::Stream, Bytes::copy_from_slice(key)));
    }

    /// Returns an outcome that blocks the client on `keys` until `until_ms`. `missed` is the reply
    /// if the client cannot block.
    pub fn block_on(&self, keys: &[Bytes], until_ms: Option<i64>, missed: Reply) -> Outcome {
        let waits = BlockRequest { keys: keys.to_vec(), until_ms, again: self.args.clone() };
        Outcome { waits: Some(Box::new(waits)), ..missed.into() }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::Time;

    use super::*;
    use crate::Role;

    #[test]
    fn a_timeout_is_a_moment() {
        let context = Context::new(Time::from_millis(1_000), Role::Master);
        let wrong = |text: &str| Err(Reply::error(format!("ERR timeout is {text}")));
        let no_float = "not a float or out of range";
        for (timeout, unit, expected) in [
            ("0", Unit::Seconds, Ok(None)),
            ("1.5", Unit::Seconds, Ok(Some(2_500))),
            ("0.0001", Unit::Seconds, Ok(Some(1_001))),
            ("-1", Unit::Seconds, wrong("negative")),
            ("inf", Unit::Seconds, wrong("negative")),
            ("0x1p-1", Unit::Seconds, Ok(Some(1_500))),
            ("x", Unit::Seconds, wrong(no_float)),
            ("", Unit::Seconds, wrong(no_float)),
            ("7", Unit::Millis, Ok(Some(1_007))),
            ("1.5", Unit::Millis, wrong("not an integer or out of range")),
        ] {
            assert_eq!(
                parse_deadline_ms(timeout.as_bytes(), unit, &context),
                expected,
                "{timeout}"
            );
        }
    }
}
