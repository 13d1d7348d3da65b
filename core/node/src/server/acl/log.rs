//! ACL LOG: denied commands and failed authentications.
//!
//! The rule (Redis 7.0, `acl.c: addACLLogEntry, ACLLogMatchEntry`): the log holds at most
//! `acllog-max-len` entries, newest first. A denial that matches one of the ten newest entries
//! within a minute increments that entry's count instead of adding one.

use bytes::Bytes;
use hashslot_base::Time;
use hashslot_store::{Reply, Spec};

use super::check::Lack;

/// How many of the newest entries are searched for a match.
const COMPARED: usize = 10;
const SAME_WITHIN_MS: u64 = 60_000;

/// The ACL log, newest entry first.
#[derive(Clone, Debug, Default)]
pub(super) struct Log(Vec<Entry>);

#[derive(Clone, Debug)]
struct Entry {
    what: Refusal,
    count: i64,
    at: Time,
    /// The CLIENT LIST line of the client that was denied most recently.
    client: String,
}

/// The reason, context, object and user of a denial; equal denials share a log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Refusal {
    pub reason: &'static str,
    pub context: &'static str,
    /// The denied command, key or channel.
    pub object: Bytes,
    pub user: Bytes,
}

impl Refusal {
    /// Builds the log record for a denied command.
    pub fn of_call(
        lack: Lack,
        spec: &Spec,
        args: &[Bytes],
        (context, user): (&'static str, Bytes),
    ) -> Refusal {
        let (reason, object) = match lack {
            Lack::Command => ("command", Bytes::from_static(spec.name.as_bytes())),
            Lack::Key(place) => ("key", args[place].clone()),
            Lack::Channel(place) => ("channel", args[place].clone()),
        };
        Refusal { reason, context, object, user }
    }
}

impl Log {
    pub fn add(&mut self, what: Refusal, at: Time, client: String, most: usize) {
        let is_same = |entry: &Entry| {
            entry.what == what && at.millis().abs_diff(entry.at.millis()) <= SAME_WITHIN_MS
        };
        let known = self.0.iter().take(COMPARED).position(is_same);
        let count = known.map_or(0, |place| self.0.remove(place).count);
        self.0.insert(0, Entry { what, count: count + 1, at, client });
        if known.is_none() {
            self.0.truncate(most);
        }
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns the reply of ACL LOG with up to `most` entries, newest first.
    pub fn tell(&self, most: usize, now: Time) -> Reply {
        Reply::Array(self.0.iter().take(most).map(|entry| entry.tell(now)).collect())
    }
}

impl Entry {
    fn tell(&self, now: Time) -> Reply {
        let age_ms = now.millis() as i64 - self.at.millis() as i64;
        let pairs = [
            ("count", Reply::Integer(self.count)),
            ("reason", Reply::bulk(self.what.reason)),
            ("context", Reply::bulk(self.what.context)),
            ("object", Reply::Bulk(self.what.object.clone())),
            ("username", Reply::Bulk(self.what.user.clone())),
            ("age-seconds", Reply::Double(age_ms as f64 / 1_000.0)),
            ("client-info", Reply::bulk(self.client.clone())),
        ];
        Reply::Map(pairs.into_iter().map(|(name, value)| (Reply::bulk(name), value)).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_happens_again_soon_counts_in_its_entry() {
        let mut log = Log::default();
        let mut add = |object: &'static str, at_s: u64, most| {
            let (object, user) = (Bytes::from(object), Bytes::from("u"));
            let what = Refusal { reason: "key", context: "toplevel", object, user };
            log.add(what, Time::from_millis(at_s * 1_000), String::new(), most);
            let entries = log.0.iter();
            entries.map(|entry| format!("{:?} {}", entry.what.object, entry.count)).collect()
        };
        for (object, at_s, most, entries) in [
            ("a", 0, 9, &["b\"a\" 1"][..]),
            ("b", 1, 9, &["b\"b\" 1", "b\"a\" 1"]),
            ("a", 60, 9, &["b\"a\" 2", "b\"b\" 1"]),
            ("a", 121, 9, &["b\"a\" 1", "b\"a\" 2", "b\"b\" 1"]),
            ("c", 121, 2, &["b\"c\" 1", "b\"a\" 1"]),
        ] {
            let told: Vec<String> = add(object, at_s, most);
            assert_eq!(told, entries);
        }
    }
}
