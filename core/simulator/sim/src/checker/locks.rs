//! Detection of a lock that is held by two clients at once.
//!
//! A client holds a lock from the OK to `SET key value NX PX time` until it expires; the value
//! identifies the holder. The lock can be lost like any other write, and another client can then
//! acquire it, which no node can detect. The world sees the replies to all clients. The check is
//! conservative: any command of the holder on the key, other than a read, counts as a release.

use bytes::Bytes;
use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_store::{Reply, parse_integer};

use super::hazard::HazardTrigger;
use crate::client::ClientNote;

/// The locks requested and held by simulated clients.
#[derive(Clone, Debug, Default)]
pub(super) struct Locks {
    /// The unanswered lock requests, at most one per client.
    requested: Vec<Lock>,
    /// The most recently granted lock of each key.
    granted: Vec<Lock>,
}

#[derive(Clone, Debug)]
struct Lock {
    key: Bytes,
    client: ActorId,
    /// The lock's value, which identifies its holder.
    holder: Bytes,
    ttl: SimDuration,
    until: Time,
}

impl Locks {
    /// Tracks a client's note. Returns a trigger if a second holder acquires a lock.
    pub(super) fn note(
        &mut self,
        client: ActorId,
        now: Time,
        note: &ClientNote,
    ) -> Option<HazardTrigger> {
        match note {
            ClientNote::Asked { args, .. } => {
                self.requested.retain(|lock| lock.client != client);
                self.requested.extend(parse_lock_request(client, args));
                self.release(client, args);
                None
            }
            ClientNote::Answered { reply, .. } => {
                let at = self.requested.iter().position(|lock| lock.client == client)?;
                let mut lock = self.requested.swap_remove(at);
                if *reply != Reply::ok() {
                    return None;
                }
                lock.until = now + lock.ttl;
                let Lock { key, holder: second, .. } = lock.clone();
                self.granted.retain(|known| known.until > now);
                let at = self.granted.iter().position(|known| known.key == key);
                let first = at.map(|at| self.granted.swap_remove(at).holder);
                self.granted.push(lock);
                let first = first.filter(|first| *first != second)?;
                Some(HazardTrigger::LockedAgain { key, first, second })
            }
            _ => None,
        }
    }

    /// Releases the client's locks on any key in `args`, unless the command is a read.
    fn release(&mut self, client: ActorId, args: &[Bytes]) {
        const READ: [&str; 6] = ["get", "ttl", "pttl", "exists", "type", "watch"];
        let name = args.first().map_or(&b""[..], |name| name);
        if READ.iter().any(|read| name.eq_ignore_ascii_case(read.as_bytes())) {
            return;
        }
        self.granted.retain(|lock| lock.client != client || !args.contains(&lock.key));
    }
}

/// Parses a command as a lock request: SET with NX and either PX or EX.
fn parse_lock_request(client: ActorId, args: &[Bytes]) -> Option<Lock> {
    let [name, key, holder, options @ ..] = args else { return None };
    let place =
        |word: &str| options.iter().position(|option| option.eq_ignore_ascii_case(word.as_bytes()));
    let time = |word: &str| {
        let text = options.get(place(word)? + 1)?;
        u64::try_from(parse_integer(text)?).ok()
    };
    place("nx").filter(|_| name.eq_ignore_ascii_case(b"set"))?;
    let ttl_ms = time("px").or_else(|| time("ex")?.checked_mul(1_000))?;
    let ttl = SimDuration::from_millis(ttl_ms.min(SimDuration::from_secs(1 << 30).millis()));
    let (key, holder) = (key.clone(), holder.clone());
    Some(Lock { key, client, holder, ttl, until: Time::ZERO })
}

#[cfg(test)]
mod tests {
    use hashslot_base::split_bytes;
    use hashslot_store::PrintForm;

    use super::*;
    use crate::client::{Endpoint, Timing};

    const ONE: ActorId = ActorId(6);
    const TWO: ActorId = ActorId(7);

    /// Replies OK to each line, one second apart, and returns whether the last one acquires a lock
    /// that is already held.
    fn is_held_twice(lines: &[(ActorId, &str)]) -> bool {
        let mut locks = Locks::default();
        let node = Endpoint::new(std::net::Ipv4Addr::LOCALHOST, 7000);
        let mut last = None;
        for (second, (client, line)) in lines.iter().enumerate() {
            let now = Time::from_millis(second as u64 * 1_000);
            let args = split_bytes(line.as_bytes()).unwrap().into();
            locks.note(*client, now, &ClientNote::Asked { node, args });
            let answered = ClientNote::Answered {
                node,
                reply: Reply::ok(),
                form: PrintForm::Quoted,
                round_trips: 1,
                waited: SimDuration::ZERO,
                timing: Timing::InTime,
            };
            last = locks.note(*client, now, &answered);
        }
        last.is_some()
    }

    #[test]
    fn a_lock_is_held_twice_if_nobody_gave_it_back() {
        let (one, two) = ((ONE, "SET l one NX PX 5000"), (TWO, "set l two nx ex 5"));
        assert!(is_held_twice(&[one, two]));
        assert!(is_held_twice(&[one, (ONE, "GET l"), two]));
        assert!(is_held_twice(&[one, (TWO, "DEL l"), two]), "another one has deleted it");
        assert!(!is_held_twice(&[one, (ONE, "DEL l"), two]));
        assert!(!is_held_twice(&[one, (ONE, "EVAL script 1 l one"), two]));
        assert!(!is_held_twice(&[one, one]), "that is the same holder");
        assert!(!is_held_twice(&[
            one,
            (ONE, "PING"),
            (ONE, "PING"),
            (ONE, "PING"),
            (ONE, "PING"),
            two
        ]));
        assert!(!is_held_twice(&[one, (TWO, "SET l two PX 5000")]), "who takes it by force knows");
    }
}
