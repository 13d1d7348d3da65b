//! XCLAIM and XAUTOCLAIM: transferring pending entries to another consumer.
//!
//! The rule (Redis 7.0, `t_stream.c: xclaimCommand, xautoclaimCommand`): a consumer that does not
//! acknowledge an entry may have failed, so another can claim it after an idle time. Claiming an
//! entry that was deleted from the stream removes it from the pending entries list (PEL). XCLAIM
//! names the entries; it can set their delivery time and count, and with FORCE creates missing PEL
//! entries, which is how deliveries are replicated. XAUTOCLAIM scans part of the PEL and returns a
//! cursor. JUSTID returns only the IDs and does not increment the delivery count.

use bytes::Bytes;

use super::entries::Entries;
use super::group::{ConsumerGroup, Pending};
use super::id::Id;
use super::propagate::GroupPropagation;
use super::{STREAM, Stream, display_name, no_group};
use crate::execute::{Call, CommandResult};
use crate::number::parse_integer;
use crate::types::string::WRITE_FAST;
use crate::{DataCommand, EventClasses, Flags, KeyUse, Outcome, Reply, Spec};

const CLAIM: Spec = Spec {
    arity: -6,
    flags: WRITE_FAST.with(Flags::GIVES_OLD),
    tips: &["nondeterministic_output"],
    ..STREAM
};

pub(super) const XCLAIM: DataCommand = DataCommand {
    spec: Spec {
        name: "xclaim",
        usage: "key group consumer min-idle-time id [id ...] [IDLE ms] \
                [TIME unix-time-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID last-id]",
        summary: "Claim pending entries for a consumer",
        uses: &[KeyUse::ADJUSTS],
        ..CLAIM
    },
    run: xclaim,
};

pub(super) const XAUTOCLAIM: DataCommand = DataCommand {
    spec: Spec {
        name: "xautoclaim",
        usage: "key group consumer min-idle-time start [COUNT count] [JUSTID]",
        summary: "Scan for idle pending entries and claim them",
        since: "6.2.0",
        uses: &[KeyUse::SHRINKS],
        ..CLAIM
    },
    run: xautoclaim,
};

/// The parameters and state of an XCLAIM or XAUTOCLAIM.
struct Claim<'a> {
    consumer: &'a Bytes,
    now_ms: i64,
    min_idle_ms: i64,
    /// The delivery time to record, in Unix milliseconds.
    delivered_ms: i64,
    /// The delivery count to record (RETRYCOUNT), if given.
    retry_count: Option<u64>,
    force: bool,
    just_id: bool,
    /// Whether this command created the consumer.
    is_new: bool,
    /// Whether this version creates the consumer up front and tracks its active time.
    tracks_active: bool,
}

/// The result of trying to claim one entry.
enum Claimed {
    Taken(Reply),
    /// The entry was deleted from the stream, and has been removed from the PEL.
    Deleted,
    Skipped,
}

impl<'a> Claim<'a> {
    /// Creates a claim from the command's consumer and `min-idle-time` arguments.
    fn new(call: &Call<'a>, command: &str) -> Result<Claim<'a>, Reply> {
        let now_ms = call.context.now_ms();
        let min_idle_ms = number(&call.args[4], "min-idle-time argument", command)?.max(0);
        Ok(Claim {
            consumer: &call.args[3],
            now_ms,
            min_idle_ms,
            delivered_ms: now_ms,
            retry_count: None,
            force: false,
            just_id: false,
            is_new: false,
            tracks_active: call.context.dialect().consumers_are_noted,
        })
    }

    /// Tries to claim the entry `id`; `written` is the ID's text to propagate.
    fn claim_entry(
        &mut self,
        (id, written): (Id, Bytes),
        entries: &Entries,
        group: &mut ConsumerGroup,
        propagation: &mut GroupPropagation,
    ) -> Claimed {
        let Some(entry) = entries.get(id) else {
            let Some(pending) = group.remove_pending(id) else { return Claimed::Skipped };
            propagation.claim(written, &pending, group.last_delivered);
            return Claimed::Deleted;
        };
        let idle_ms = |pending: &Pending| self.now_ms.wrapping_sub(pending.delivered_ms);
        let times = match group.pending.get(&id) {
            Some(pending) if self.min_idle_ms > 0 && idle_ms(pending) < self.min_idle_ms => {
                return Claimed::Skipped;
            }
            Some(pending) => pending.delivery_count,
            None if self.force => 1,
            None => return Claimed::Skipped,
        };
        self.is_new |= group.touch_consumer(self.consumer, self.now_ms);
        let counted = if self.just_id { times } else { times.wrapping_add(1) };
        let pending = Pending {
            consumer: self.consumer.clone(),
            delivered_ms: self.delivered_ms,
            delivery_count: self.retry_count.unwrap_or(counted),
        };
        propagation.claim(written, &pending, group.last_delivered);
        group.add_pending(id, pending);
        if self.tracks_active {
            group.mark_active(self.consumer, self.now_ms);
        }
        Claimed::Taken(if self.just_id { id.reply() } else { entry.reply() })
    }

    /// Parses one XCLAIM option and returns the remaining arguments.
    fn read_option<'b>(&mut self, words: &'b [Bytes], last: &mut Id) -> Result<&'b [Bytes], Reply> {
        let (word, behind) = words.split_first().expect("there is a word");
        let number =
            |value: &[u8], name| number(value, &format!("{name} option argument"), "XCLAIM");
        match (word.to_ascii_uppercase().as_slice(), behind) {
            (b"FORCE", _) => self.force = true,
            (b"JUSTID", _) => self.just_id = true,
            (b"IDLE", [value, behind @ ..]) => {
                self.delivered_ms = self.now_ms.wrapping_sub(number(value, "IDLE")?);
                return Ok(behind);
            }
            (b"TIME", [value, behind @ ..]) => {
                self.delivered_ms = number(value, "TIME")?;
                return Ok(behind);
            }
            (b"RETRYCOUNT", [value, behind @ ..]) => {
                self.retry_count = u64::try_from(number(value, "RETRYCOUNT")?).ok();
                return Ok(behind);
            }
            (b"LASTID", [value, behind @ ..]) => {
                *last = Id::parse(value)?;
                return Ok(behind);
            }
            _ => {
                let word = display_name(word);
                return Err(Reply::error(format!("ERR Unrecognized XCLAIM option '{word}'")));
            }
        }
        Ok(behind)
    }
}

/// Parses an integer; the error names the argument and the command.
fn number(text: &[u8], what: &str, command: &str) -> Result<i64, Reply> {
    parse_integer(text).ok_or_else(|| Reply::error(format!("ERR Invalid {what} for {command}")))
}

/// Returns NOGROUP unless the command's stream and group exist.
fn check_group(call: &mut Call) -> Result<(), Reply> {
    let (key, group) = (&call.args[1], &call.args[2]);
    let stream = call.get::<Stream>(key)?;
    match stream.is_some_and(|stream| stream.groups.contains_key(group)) {
        true => Ok(()),
        false => Err(no_group(key, group)),
    }
}

/// The common part of XCLAIM and XAUTOCLAIM: `take` moves pending entries of the group, which must
/// exist, to the consumer; this builds the outcome and its propagation.
fn run_claim<'a>(
    call: &mut Call<'a>,
    mut claim: Claim<'a>,
    take: impl FnOnce(&mut Claim, &Entries, &mut ConsumerGroup, &mut GroupPropagation) -> Reply,
) -> CommandResult {
    let (key, name) = (&call.args[1], &call.args[2]);
    let mut propagation = GroupPropagation::new(key, name);
    let reply = call.modify(key, |stream: &mut Stream| {
        let group = stream.groups.get_mut(name).expect("the group was looked for");
        claim.is_new = claim.tracks_active && group.touch_consumer(claim.consumer, claim.now_ms);
        Ok(take(&mut claim, &stream.entries, group, &mut propagation))
    })?;
    if claim.is_new {
        call.notify(EventClasses::STREAM, "xgroup-createconsumer", key);
    }
    let reply = reply.expect("the stream was looked for");
    Ok(Outcome { propagate: propagation.commands, ..reply.into() })
}

fn xclaim(call: &mut Call) -> CommandResult {
    check_group(call)?;
    let args = &call.args[5..];
    let mut claim = Claim::new(call, "XCLAIM")?;
    let ids: Vec<Id> = args.iter().map_while(|text| Id::parse(text).ok()).collect();
    let (mut rest, mut last) = (&args[ids.len()..], Id::MIN);
    while !rest.is_empty() {
        rest = claim.read_option(rest, &mut last)?;
    }
    if !(0..=claim.now_ms).contains(&claim.delivered_ms) {
        claim.delivered_ms = claim.now_ms;
    }
    run_claim(call, claim, |claim, entries, group, propagation| {
        let goes_on = last > group.last_delivered;
        group.last_delivered = group.last_delivered.max(last);
        let mut taken = Vec::new();
        for id in ids.into_iter().zip(args.iter().cloned()) {
            if let Claimed::Taken(reply) = claim.claim_entry(id, entries, group, propagation) {
                taken.push(reply);
            }
        }
        // A propagated XCLAIM already carries LASTID.
        if goes_on && propagation.commands.is_empty() {
            propagation.set_id(group);
        }
        Reply::Array(taken)
    })
}

fn xautoclaim(call: &mut Call) -> CommandResult {
    let args = call.args;
    // Lazy expiry happens even if the arguments are invalid.
    call.exists(&args[1]);
    let mut claim = Claim::new(call, "XAUTOCLAIM")?;
    let start = Id::parse_start(&args[5])?;
    let (mut count, mut rest) = (100, &args[6..]);
    while let Some((word, behind)) = rest.split_first() {
        rest = match (word.to_ascii_uppercase().as_slice(), behind) {
            (b"COUNT", [number, behind @ ..]) => {
                count = read_count(number)?;
                behind
            }
            (b"JUSTID", _) => {
                claim.just_id = true;
                behind
            }
            _ => return Err(Reply::syntax_error()),
        };
    }
    check_group(call)?;
    check_allocation(count)?;
    run_claim(call, claim, |claim, entries, group, propagation| {
        let pending = group.pending.clone();
        let mut ids = pending.range(start..).map(|(&id, _)| id);
        let (mut taken, mut gone) = (Vec::new(), Vec::new());
        let mut tries = count * ATTEMPTS_FACTOR;
        while tries > 0 && ((taken.len() + gone.len()) as u64) < count {
            let Some(id) = ids.next() else { break };
            match claim.claim_entry((id, id.text()), entries, group, propagation) {
                Claimed::Taken(reply) => taken.push(reply),
                Claimed::Deleted => gone.push(id.reply()),
                Claimed::Skipped => {}
            }
            tries -= 1;
        }
        let next = ids.next().unwrap_or(Id::MIN);
        Reply::Array(vec![next.reply(), Reply::Array(taken), Reply::Array(gone)])
    })
}

/// XAUTOCLAIM examines at most this many times COUNT entries.
const ATTEMPTS_FACTOR: u64 = 10;
/// The bytes that a real server preallocates per entry of COUNT.
const ID_BYTES: u64 = 16;

fn read_count(text: &[u8]) -> Result<u64, Reply> {
    let count = parse_integer(text).and_then(|count| u64::try_from(count).ok());
    let count = count.filter(|count| (1..=i64::MAX as u64 / ID_BYTES).contains(count));
    count.ok_or_else(|| Reply::error("ERR COUNT must be > 0"))
}

/// Fails if the preallocation for `count` would exceed a process's address space.
fn check_allocation(count: u64) -> Result<(), Reply> {
    const ROOM_BYTES: u64 = 1 << 47;
    match count * ID_BYTES < ROOM_BYTES {
        true => Ok(()),
        false => Err(Reply::error(
            "ERR Insufficient memory, failed allocating transient memory, COUNT too high.",
        )),
    }
}
