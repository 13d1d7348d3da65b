//! UI sentences and log lines for node events about slow operations, output buffers and full disks.

use hashslot_message::{Arg, Sentence, message, sentence};
use hashslot_node::{Blocker, Fact, FailedWrite, Work};

use super::{Presenter, Reporter};
use crate::log::{Line, NOTICE, WARNING, addr};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn work_of(fact: &Fact) -> &Work {
    fact.work().expect("the topic has only such facts")
}

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *work_of(fact) {
        Work::Blocked { by: ref blocker, bytes, span_ms } => {
            blocked(node, blocker, Arg::Bytes(bytes), Arg::Millis(span_ms))
        }
        Work::LoadStarted { bytes, span_ms } => sentence!(
            "load-started",
            "{node} begins to load {size}: it answers LOADING for {span}.",
            node,
            size = Arg::Bytes(bytes),
            span = Arg::Millis(span_ms)
        ),
        Work::LoadDone { span_ms } => sentence!(
            "load-done",
            "{node} has loaded its data after {span}.",
            node,
            span = Arg::Millis(span_ms)
        ),
        Work::TransferStarted { replica, bytes, span_ms } => sentence!(
            "transfer-started",
            "{node} begins to send {peer} a copy of {size}, which takes {span}.",
            node,
            size = Arg::Bytes(bytes),
            span = Arg::Millis(span_ms),
            peer = by.at(replica)
        ),
        Work::ReplicaOverflowed { replica, limit, for_s: None, .. } => sentence!(
            "overflow-replica",
            "{node} drops its replica {peer}: the output buffer has reached {limit}.",
            node,
            limit = Arg::Bytes(limit),
            peer = by.at(replica)
        ),
        Work::ReplicaOverflowed { replica, limit, for_s: Some(seconds), .. } => sentence!(
            "overflow-replica-soft",
            "{node} drops its replica {peer}: the output buffer has been above {limit} for \
             {span}.",
            node,
            limit = Arg::Bytes(limit),
            span = message!("{seconds} s", seconds),
            peer = by.at(replica)
        ),
        Work::ClientOverflowed { limit, .. } => sentence!(
            "overflow-client",
            "{node} closes a client: its output buffer has reached {limit}.",
            node,
            limit = Arg::Bytes(limit)
        ),
        Work::LinkOverflowed { peer, limit, .. } => sentence!(
            "overflow-link",
            "{node} closes its link to {peer}: more than {limit} wait to be sent.",
            node,
            limit = Arg::Bytes(limit),
            peer = by.name(peer)
        ),
        Work::WriteFailed(write) => write_failed(node, write),
        Work::AofRecovered => {
            sentence!("write-recovered", "{node} can write its append-only file again.", node)
        }
    }
}

fn blocked(node: &Arg, blocker: &Blocker, size: Arg, span: Arg) -> Sentence {
    match blocker {
        Blocker::Command(name) => sentence!(
            "blocked-command",
            "{node} runs {command} on {size}: it does nothing else for {span}.",
            node,
            size,
            span,
            command = **name
        ),
        Blocker::Fork => sentence!(
            "blocked-fork",
            "{node} forks a process with {size}: it does nothing else for {span}.",
            node,
            size,
            span
        ),
        Blocker::Flush => sentence!(
            "blocked-flush",
            "{node} deletes its old {size}: it does nothing else for {span}.",
            node,
            size,
            span
        ),
        Blocker::Expiry => sentence!(
            "blocked-expiry",
            "{node} frees an expired key of {size}: it does nothing else for {span}.",
            node,
            size,
            span
        ),
    }
}

fn write_failed(node: &Arg, write: FailedWrite) -> Sentence {
    match write {
        FailedWrite::Aof => sentence!(
            "write-failed-aof",
            "{node} cannot write its append-only file: the disk is full.",
            node
        ),
        FailedWrite::AofAlways => sentence!(
            "write-failed-always",
            "{node} exits: its disk is full, and appendfsync is always.",
            node
        ),
        FailedWrite::Replicated => sentence!(
            "write-failed-replicated",
            "{node} exits: it cannot store the writes of its master.",
            node
        ),
        FailedWrite::File => {
            sentence!("write-failed-file", "{node} cannot save its data: the disk is full.", node)
        }
        FailedWrite::Received => sentence!(
            "write-failed-received",
            "{node} cannot store the copy from its master: the disk is full.",
            node
        ),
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
