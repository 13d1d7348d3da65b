//! ACL LOG: denied commands and failed authentications.
//!
//! The rule (Redis 7.0, `acl.c: addACLLogEntry, ACLLogMatchEntry`): the log holds at most
//! `acllog-max-len` entries, newest first. A denial that matches one of the ten newest entries
//! within a minute increments that entry's count instead of adding one.

use bytes::Bytes;
use hashslot_base::Time;
use hashslot_store::{Reply, Spec};

use super::check::AclDenied;

/// How many of the newest entries are searched for a match.
const MATCH_DEPTH: usize = 10;
const GROUPING_WINDOW_MS: u64 = 60_000;

/// The ACL log, newest entry first.
#[derive(Clone, Debug, Default)]
pub(super) struct AclLog(Vec<Entry>);

#[derive(Clone, Debug)]
struct Entry {
    denial: Denial,
    count: i64,
    at: Time,
    /// The CLIENT LIST line of the client that was denied most recently.
    client: String,
}

/// The reason, context, object and user of a denial; equal denials share a log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Denial {
    pub reason: &'static str,
    pub context: &'static str,
    /// The denied command, key or channel.
    pub object: Bytes,
    pub user: Bytes,
}

impl Denial {
    /// Builds the log record for a denied command.
    pub fn from_command(
        denied: AclDenied,
        spec: &Spec,
        args: &[Bytes],
        (context, user): (&'static str, Bytes),
    ) -> Denial {
        let (reason, object) = match denied {
            AclDenied::Command => ("command", Bytes::from_static(spec.name.as_bytes())),
            AclDenied::Key(index) => ("key", args[index].clone()),
            AclDenied::Channel(index) => ("channel", args[index].clone()),
        };
        Denial { reason, context, object, user }
    }
}

impl AclLog {
    pub fn add(&mut self, denial: Denial, at: Time, client: String, limit: usize) {
        let is_same = |entry: &Entry| {
            entry.denial == denial && at.millis().abs_diff(entry.at.millis()) <= GROUPING_WINDOW_MS
        };
        let known = self.0.iter().take(MATCH_DEPTH).position(is_same);
        let count = known.map_or(0, |index| self.0.remove(index).count);
        self.0.insert(0, Entry { denial, count: count + 1, at, client });
        if known.is_none() {
            self.0.truncate(limit);
        }
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns the reply of ACL LOG with up to `limit` entries, newest first.
    pub fn to_reply(&self, limit: usize, now: Time) -> Reply {
        Reply::Array(self.0.iter().take(limit).map(|entry| entry.to_reply(now)).collect())
    }
}

impl Entry {
    fn to_reply(&self, now: Time) -> Reply {
        let age_ms = now.millis() as i64 - self.at.millis() as i64;
        let pairs = [
            ("count", Reply::Integer(self.count)),
            ("reason", Reply::bulk(self.denial.reason)),
            ("context", Reply::bulk(self.denial.context)),
            ("object", Reply::Bulk(self.denial.object.clone())),
            ("username", Reply::Bulk(self.denial.user.clone())),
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
        let mut log = AclLog::default();
        let mut add = |object: &'static str, at_s: u64, limit| {
            let (object, user) = (Bytes::from(object), Bytes::from("u"));
            let denial = Denial { reason: "key", context: "toplevel", object, user };
            log.add(denial, Time::from_millis(at_s * 1_000), String::new(), limit);
            let entries = log.0.iter();
            entries.map(|entry| format!("{:?} {}", entry.denial.object, entry.count)).collect()
        };
        for (object, at_s, limit, entries) in [
            ("a", 0, 9, &["b\"a\" 1"][..]),
            ("b", 1, 9, &["b\"b\" 1", "b\"a\" 1"]),
            ("a", 60, 9, &["b\"a\" 2", "b\"b\" 1"]),
            ("a", 121, 9, &["b\"a\" 1", "b\"a\" 2", "b\"b\" 1"]),
            ("c", 121, 2, &["b\"c\" 1", "b\"a\" 1"]),
        ] {
            let told: Vec<String> = add(object, at_s, limit);
            assert_eq!(told, entries);
        }
    }
}
