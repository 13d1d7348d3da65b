//! The log messages that matter, as Redis 3 to 8 and Valkey spell them.

/// What a message reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Started,
    Port,
    Ready,
    Exit,
    Crash,
    OutOfMemory,
    CannotListen,
    BadTlsFiles,
    ConfLocked,
    ConfCorrupt,
    ConfUnwritable,
    AofCorrupt,
    AofTruncated,
    RdbCorrupt,
    RdbVersion,
    KnownId,
    NewId,

    Connecting,
    NewMaster,
    ConnectFailed,
    Refused,
    AuthFailed,
    NoReply,
    MasterLost,
    MasterTimeout,
    PsyncTried,
    CopyStarted,
    CopyLoading,
    CopyVersion,
    CopyTimeout,
    CopyBroken,
    CopyUnwritable,
    KeysLoaded,
    Synced,

    SyncAsked,
    BacklogMissed,
    Overflow,
    ReplicaLost,
    ReplicaTimeout,
    ReplicaSynced,

    StateOk,
    StateFail,
    Minority,
    Uncovered,
    Failed,
    Recovered,
    Forgotten,
    DataTooOld,
    Votes,
    ElectionExpired,
    Elected,
    Promoted,
    Demoted,
    Manual,
    ManualTimeout,
    AddressChanged,
    HandshakeTimeout,
    HandshakeDone,
    BusError,
    StrayKeys,
    StrayKeysDeleted,

    SaveFailed,
    SaveKilled,
    ForkFailed,
    Saved,
    AofFailed,
    AofRecovered,
    SlowFsync,
    SlowScript,
    Overcommit,
    FewFiles,
    AcceptFailed,
    Http,

    Monitor,
    Down,
    Up,
    Agreed,
    NotElected,
    NoGoodReplica,
    PromotionTimeout,
    Switched,
    Tilt,
    TiltOver,
    Unresolved,
    SentinelConf,

    /// Only for the timeline.
    Other,
}

use Kind::*;

/// The start of a message, its kind, and its sentence in the timeline if it has one.
///
/// The start is in lower case, with `master` for `primary` and `replica` for `slave`. What follows
/// a `*` may come anywhere later, and is compared exactly. The first row that matches counts.
pub type Message = (&'static str, Kind, &'static str);

#[rustfmt::skip]
const MESSAGES: &[Message] = &[
    ("redis version=", Started, "Starts."),
    ("valkey version=", Started, "Starts."),
    ("server started, redis version", Started, "Starts."),
    ("running mode=", Port, ""),
    ("ready to accept connections", Ready, "Accepts connections."),
    ("the server is now ready to accept", Ready, "Accepts connections."),
    ("sentinel id is", Ready, ""),
    ("user requested shutdown", Other, "Is told to shut down."),
    ("redis is now ready to exit", Exit, "Exits."),
    ("valkey is now ready to exit", Exit, "Exits."),
    ("sentinel is now ready to exit", Exit, "Exits."),
    ("redis *crashed by signal", Crash, "Crashes."),
    ("valkey *crashed by signal", Crash, "Crashes."),
    ("=== assertion failed", Crash, "Crashes."),
    ("out of memory allocating", OutOfMemory, "Gets no more memory, and ends."),
    ("warning: could not create server tcp", CannotListen, "Cannot listen: {reason}."),
    ("could not create server tcp", CannotListen, "Cannot listen: {reason}."),
    ("creating server tcp", CannotListen, "Cannot listen: {reason}."),
    ("failed to configure tls", BadTlsFiles, "Cannot set up TLS."),
    ("sorry, the cluster configuration file", ConfLocked, "Finds its nodes.conf in use."),
    ("unrecoverable error: corrupted cluster", ConfCorrupt, "Cannot read its nodes.conf."),
    ("guru meditation*corrupted cluster", ConfCorrupt, "Cannot read its nodes.conf."),
    ("can't open *in order to acquire a lock", ConfUnwritable, "Cannot open its nodes.conf."),
    ("fatal: can't update cluster config", ConfUnwritable, "Cannot write its nodes.conf."),
    ("bad file format reading the append", AofCorrupt, "Cannot read its append-only file."),
    ("unexpected end of file reading the app", AofCorrupt, "Cannot read its append-only file."),
    ("aof *loaded anyway", AofTruncated, "Drops the incomplete end of its append-only file."),
    ("short read or oom loading db", RdbCorrupt, "Cannot read a snapshot."),
    ("wrong rdb checksum", RdbCorrupt, "Cannot read a snapshot."),
    ("wrong signature trying to load", RdbCorrupt, "Cannot read a snapshot."),
    ("can't handle rdb format version", RdbVersion, "Cannot read a snapshot of a newer version."),
    ("node configuration loaded", KnownId, ""),
    ("no cluster configuration found", NewId, "Finds no nodes.conf, and takes a new id."),

    ("connecting to master", Connecting, "Connects to its master {address}."),
    ("reconnecting to master", Connecting, "Connects to its master {address}."),
    ("replicaof *enabled", NewMaster, "Is told to replicate {address}."),
    ("replica of *enabled", NewMaster, "Is told to replicate {address}."),
    ("error condition on socket for sync", ConnectFailed, "Cannot reach its master: {reason}."),
    ("unable to connect to master", ConnectFailed, "Cannot reach its master: {reason}."),
    ("timeout connecting to the master", ConnectFailed, "Gets no answer from its master."),
    ("unable to auth to master", AuthFailed, "Its master refuses its password."),
    ("error reply to ping from master*Reading from", NoReply, "Its master hangs up."),
    ("error reply to ping from master", Refused, "Its master refuses it: {code}."),
    ("unexpected reply to psync", Refused, "Its master refuses it: {code}."),
    ("master aborted replication", Refused, "Its master refuses it: {code}."),
    ("master does not support psync", Refused, "Its master refuses it: {code}."),
    ("master is currently unable to psync", Refused, "Its master refuses it: {code}."),
    ("failed to read response from the", NoReply, "Its master hangs up."),
    ("connection with master lost", MasterLost, "Loses the connection to its master."),
    ("master timeout: no data", MasterTimeout, "Hears nothing from its master for too long."),
    ("trying a partial resync", PsyncTried, ""),
    ("full resync from master", CopyStarted, "Begins a full copy of its master."),
    ("psync is not possible, initialize", CopyStarted, "Begins a full copy of its master."),
    ("master <-> replica sync: loading db", CopyLoading, "Replaces its data with the full copy."),
    ("timeout receiving bulk data", CopyTimeout, "Waits too long for the full copy."),
    ("i/o error reading bulk count", CopyBroken, "The full copy breaks off."),
    ("i/o error trying to sync with", CopyBroken, "The full copy breaks off."),
    ("aborting rdb channel sync", CopyBroken, "The full copy breaks off."),
    ("write error or short write writing", CopyUnwritable, "Cannot store the full copy."),
    ("opening the temp file needed for", CopyUnwritable, "Cannot store the full copy."),
    ("failed trying to rename the temp db", CopyUnwritable, "Cannot store the full copy."),
    ("done loading rdb, keys loaded", KeysLoaded, ""),
    ("master <-> replica sync: finished", Synced, "Has a full copy of its master."),
    ("successful partial resync", Synced, "Continues to copy its master."),

    ("replica *asks for synchronization", SyncAsked, "The replica {address} asks for data."),
    ("unable to partial resync", BacklogMissed, "Its backlog is too short for {address}."),
    ("starting bgsave for sync", Other, "Begins a full copy for a replica."),
    ("client *overcoming of output buffer", Overflow, "Drops a connection: its buffer is full."),
    ("connection with replica", ReplicaLost, "Loses the replica {address}."),
    ("disconnecting timedout replica", ReplicaTimeout, "Drops the silent replica {address}."),
    ("synchronization with replica", ReplicaSynced, "Has sent a full copy to {address}."),
    ("partial resynchronization request", ReplicaSynced, "Continues to send data to {address}."),

    ("cluster state changed: ok", StateOk, "Its cluster state is ok."),
    ("cluster state changed: fail", StateFail, "Its cluster state is fail: CLUSTERDOWN."),
    ("cluster is currently down*minority", Minority, "Reaches no majority of the masters."),
    ("cluster is currently down*hash slot", Uncovered, "Knows a slot without a working master."),
    ("marking node", Failed, "Marks {id} as FAIL."),
    ("fail message received", Failed, "Hears that {id} has failed."),
    ("clear fail state", Recovered, "Reaches {id} again."),
    ("cluster forget", Forgotten, "Is told to forget {id}."),
    ("currently unable to failover: discon", DataTooOld, "May not take over: its data is old."),
    ("currently unable to failover: failover", ElectionExpired, "Gets too few votes in time."),
    ("needed quorum", Votes, ""),
    ("starting a failover election", Other, "Asks the masters for their votes."),
    ("failover auth granted", Other, "Votes for {id}."),
    ("failover auth denied", Other, "Refuses its vote to {id}: {reason}."),
    ("failover election won", Elected, "Wins the election, and becomes a master."),
    ("taking over the master", Promoted, "Takes over without an election."),
    ("master mode enabled", Promoted, "Is told to become a master."),
    ("configuration change detected", Demoted, "Becomes a replica of {id}."),
    ("migrating to orphaned master", NewMaster, "Moves to {id}, which has no replica."),
    ("manual failover user request", Manual, "Is told to take over."),
    ("forced failover", Manual, "Is told to take over without its master."),
    ("manual failover requested by", Manual, "Pauses its writes, so that {id} can take over."),
    ("manual failover timed out", ManualTimeout, "Gives up the manual failover."),
    ("address updated for node", AddressChanged, "Finds {id} at {address}."),
    ("pong contains mismatching sender", Other, "Finds another node at a known address."),
    ("clusterbus handshake timeout", HandshakeTimeout, "Gives up the handshake with {address}."),
    ("successfully completed handshake", HandshakeDone, ""),
    ("error accepting cluster node conn", BusError, "Refuses a connection on the bus."),
    ("bad message length or signature", BusError, "Refuses a connection on the bus."),
    ("i have keys for slot *Deleting keys", StrayKeysDeleted, "Deletes keys in a foreign slot."),
    ("deleting keys in dirty slot", Other, "Deletes the keys of a slot that has a new owner."),
    ("i have keys for slot", StrayKeys, "Has keys in a slot of another node."),

    ("failed opening *for saving", SaveFailed, "Cannot write a snapshot: {reason}."),
    ("write error saving db", SaveFailed, "Cannot write a snapshot: {reason}."),
    ("write error while saving db", SaveFailed, "Cannot write a snapshot: {reason}."),
    ("error moving temp db file", SaveFailed, "Cannot write a snapshot: {reason}."),
    ("background saving error", SaveFailed, "Its snapshot has failed."),
    ("background saving terminated by signal 9", SaveKilled, "Its snapshot process is killed."),
    ("can't save in background: fork", ForkFailed, "Cannot start a snapshot: {reason}."),
    ("background saving terminated with success", Saved, ""),
    ("db saved on disk", Saved, ""),
    ("error writing to the aof file", AofFailed, "Cannot write its append-only file."),
    ("short write while writing to the aof", AofFailed, "Cannot write its append-only file."),
    ("aof write error looks solved", AofRecovered, "Can write its append-only file again."),
    ("asynchronous aof fsync is taking", SlowFsync, "Waits for its slow disk."),
    ("slow script detected", SlowScript, "Is blocked by a script."),
    ("lua slow script detected", SlowScript, "Is blocked by a script."),
    ("warning overcommit_memory", Overcommit, ""),
    ("warning memory overcommit", Overcommit, ""),
    ("current maximum open files is", FewFiles, ""),
    ("accepting client connection", AcceptFailed, "Cannot accept a client: {reason}."),
    ("error accepting a client connection", AcceptFailed, "Cannot accept a client."),
    ("possible security attack", Http, "Gets an HTTP request on its Redis port."),

    ("+monitor", Monitor, "Monitors {instance}."),
    ("+sdown", Down, "Gets no answer from {instance}."),
    ("-sdown", Up, "Reaches {instance} again."),
    ("+odown", Agreed, "Enough Sentinels agree that {instance} is down."),
    ("+reboot", Other, "Notices that {instance} has restarted."),
    ("+try-failover", Other, "Asks for votes to replace {instance}."),
    ("+elected-leader", Other, "Is elected to lead the failover."),
    ("+promoted-replica", Other, "Has promoted {instance}."),
    ("+convert-to-replica", Other, "Makes {instance} follow the master."),
    ("-failover-abort-not-elected", NotElected, "Gives up the failover: too few votes."),
    ("-failover-abort-no-good", NoGoodReplica, "Gives up the failover: no replica is fit."),
    ("-failover-abort-replica", PromotionTimeout, "Gives up: the replica was not promoted."),
    ("+switch-master", Switched, "The master is {instance} now."),
    ("executing user requested failover", Other, "Is told to do a failover."),
    ("+tilt", Tilt, "Stops acting (TILT): it was stalled, or its clock jumped."),
    ("-tilt", TiltOver, "Acts again after TILT."),
    ("failed to resolve hostname", Unresolved, "Cannot resolve a hostname."),
    ("sentinel config file *not writable", SentinelConf, "Cannot write its configuration."),
    ("warning: sentinel was not able to save", SentinelConf, "Cannot write its configuration."),
];

/// Finds the rows of messages. It compares a message only with the rows of its first byte.
pub struct Classifier {
    /// The start, the later text and the row, by the first byte.
    rows: Vec<Vec<(&'static str, &'static str, &'static Message)>>,
}

/// No start in [`MESSAGES`] is longer.
const START_MAX: usize = 48;

impl Classifier {
    pub fn new() -> Classifier {
        let mut rows = vec![Vec::new(); 256];
        for row in MESSAGES {
            let (start, later) = row.0.split_once('*').unwrap_or((row.0, ""));
            rows[usize::from(start.as_bytes()[0])].push((start, later, row));
        }
        Classifier { rows }
    }

    pub fn row_of(&self, message: &str) -> Option<&'static Message> {
        let start = normalized_start(message.trim_start().as_bytes());
        let mut rows = self.rows[usize::from(start[0])].iter();
        let found = rows.find(|it| start.starts_with(it.0.as_bytes()) && message.contains(it.1));
        found.map(|it| it.2)
    }
}

/// The start of `message` in the spelling of [`MESSAGES`], padded with zeros.
fn normalized_start(mut message: &[u8]) -> [u8; START_MAX] {
    let (mut start, mut length) = ([0; START_MAX], 0);
    while let (Some(first), Some(free)) = (message.first(), start.get_mut(length..)) {
        let first = [first.to_ascii_lowercase()];
        let is_at =
            |word: &[u8]| message.get(..word.len()).is_some_and(|it| it.eq_ignore_ascii_case(word));
        let (read, written): (usize, &[u8]) = match first[0] {
            b'p' if is_at(b"primary") => (7, b"master"),
            b's' if is_at(b"slave") => (5, b"replica"),
            _ => (1, &first),
        };
        free.iter_mut().zip(written).for_each(|(to, from)| *to = *from);
        (message, length) = (&message[read..], length + written.len());
    }
    start
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_row_is_found_by_its_own_message() {
        let classifier = Classifier::new();
        for row in MESSAGES {
            assert_eq!(classifier.row_of(&row.0.replace('*', " ")), Some(row));
        }
    }
}
