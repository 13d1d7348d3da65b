//! Presentation of facts about slow work, output buffers and a full disk.

use hashslot_message::{Sentence, format_bytes, format_ms};
use hashslot_node::{Blocker, Fact, FailedWrite, Work};

use super::{Presenter, Reporter};
use crate::log::{Line, NOTICE, WARNING, addr};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn work_of(fact: &Fact) -> &Work {
    fact.work().expect("the topic has only such facts")
}

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let timed = |key, bytes, span_ms| {
        by.say(key).with("size", format_bytes(bytes)).with("span", format_ms(span_ms))
    };
    let limited = |key, limit| by.say(key).with("limit", format_bytes(limit));
    match *work_of(fact) {
        Work::Blocked { by: ref blocker, bytes, span_ms } => match blocker {
            Blocker::Command(name) => {
                timed("blocked-command", bytes, span_ms).with("command", name)
            }
            Blocker::Fork => timed("blocked-fork", bytes, span_ms),
            Blocker::Flush => timed("blocked-flush", bytes, span_ms),
            Blocker::Expiry => timed("blocked-expiry", bytes, span_ms),
        },
        Work::LoadStarted { bytes, span_ms } => timed("load-started", bytes, span_ms),
        Work::LoadDone { span_ms } => by.say("load-done").with("span", format_ms(span_ms)),
        Work::TransferStarted { replica, bytes, span_ms } => {
            timed("transfer-started", bytes, span_ms).with("peer", by.at(replica))
        }
        Work::ReplicaOverflowed { replica, limit, for_s, .. } => match for_s {
            None => limited("overflow-replica", limit),
            Some(for_s) => {
                limited("overflow-replica-soft", limit).with("span", format!("{for_s} s"))
            }
        }
        .with("peer", by.at(replica)),
        Work::ClientOverflowed { limit, .. } => limited("overflow-client", limit),
        Work::LinkOverflowed { peer, limit, .. } => {
            limited("overflow-link", limit).with("peer", by.name(peer))
        }
        Work::WriteFailed(write) => by.say(match write {
            FailedWrite::Aof => "write-failed-aof",
            FailedWrite::AofAlways => "write-failed-always",
            FailedWrite::Replicated => "write-failed-replicated",
            FailedWrite::File => "write-failed-file",
            FailedWrite::Received => "write-failed-received",
        }),
        Work::AofRecovered => by.say("write-recovered"),
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    match work_of(fact) {
        Work::ReplicaOverflowed { .. } | Work::ClientOverflowed { .. } => Some(rules::OUTPUT_LIMIT),
        Work::LinkOverflowed { .. } => Some(rules::CRON),
        Work::WriteFailed(_) | Work::AofRecovered => Some(rules::DISK_ERROR),
        Work::LoadStarted { .. } | Work::LoadDone { .. } => Some(rules::LOADING),
        Work::Blocked { .. } | Work::TransferStarted { .. } => None,
    }
}

fn lines(fact: &Fact) -> Vec<Line> {
    const CLOSED: &str = "scheduled to be closed ASAP for overcoming of output buffer limits.";
    const NO_SPACE: &str = "No space left on device";
    let aof_error = || WARNING.log(format!("Error writing to the AOF file: {NO_SPACE}"));
    match *work_of(fact) {
        Work::Blocked { .. } | Work::LoadStarted { .. } | Work::TransferStarted { .. } => {
            Vec::new()
        }
        Work::LoadDone { span_ms } => NOTICE.log(format!(
            "DB loaded from disk: {}.{:03} seconds",
            span_ms / 1_000,
            span_ms % 1_000
        )),
        Work::ReplicaOverflowed { replica, bytes, .. } => {
            let addr = addr(replica);
            WARNING.log(format!("Client addr={addr} flags=S omem={bytes} cmd=psync {CLOSED}"))
        }
        Work::ClientOverflowed { bytes, .. } => {
            WARNING.log(format!("Client omem={bytes} {CLOSED}"))
        }
        Work::LinkOverflowed { peer, bytes, .. } => WARNING.log(format!(
            "Freeing cluster link(to node {peer}, used memory: {bytes}) due to exceeding send \
             buffer memory limit."
        )),
        Work::WriteFailed(FailedWrite::Aof) => aof_error(),
        Work::WriteFailed(FailedWrite::AofAlways) => {
            let exit = "Can't recover from AOF write error when the AOF fsync policy is 'always'. \
                        Exiting...";
            [aof_error(), WARNING.log(exit)].concat()
        }
        Work::WriteFailed(FailedWrite::Replicated) => {
            WARNING.log("Guru Meditation: Replica was unable to write command to disk.")
        }
        Work::WriteFailed(FailedWrite::File) => {
            WARNING.log(format!("Write error saving DB on disk: {NO_SPACE}"))
        }
        Work::WriteFailed(FailedWrite::Received) => WARNING.log(format!(
            "Write error or short write writing to the DB dump file needed for MASTER <-> REPLICA \
             synchronization: {NO_SPACE}"
        )),
        Work::AofRecovered => WARNING.log("AOF write error looks solved, Redis can write again."),
    }
}
