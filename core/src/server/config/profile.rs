//! The profile: rules that differ between versions of Redis and Valkey, as named fields.
//!
//! Nowhere else is a version tested. The first fields are those of `cluster.h` and `cluster.c`; the
//! others say what one version does and another does not. One more field breaks a rule on purpose,
//! so that tests can show that what guards it is able to fail: an invariant, or the comparison with
//! a real cluster.

use std::fmt;

use super::broken_rule::BrokenRule;
use super::speech::Speech;
use super::version::Version;
use crate::data::Dialect;
use crate::server::Additions;

/// The rules of one version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Profile {
    pub version: Version,
    pub speech: Speech,
    /// What its commands about keys do otherwise.
    pub dialect: &'static Dialect,
    /// The commands that this version has, and others lack.
    pub additions: Additions,
    /// A report that a node fails counts for this many node timeouts.
    pub report_validity_factor: u64,
    /// A failed master with slots is taken back after this many node timeouts.
    pub fail_undo_factor: u64,
    /// A voter votes once about one master in this many node timeouts; 0 is no limit.
    pub vote_pause_factor: u64,
    /// How long a restarted master waits before it may serve, in ms.
    pub writable_delay_ms: u64,
    /// Bounds of the wait of a master that comes back from a minority, in ms.
    pub rejoin_delay_ms: (u64, u64),
    /// The fixed part of the delay before an election, in ms.
    pub election_delay_ms: u64,
    /// The random part is below this, in ms.
    pub election_jitter_ms: u64,
    /// What each rank adds, in ms.
    pub rank_delay_ms: u64,
    /// With a short node timeout, all that is waited for before an election is shorter: the fixed
    /// part is no longer than the node timeout divided by this.
    pub election_timeout_part: Option<u64>,
    /// What each other shard adds whose master has failed too, and whose id is smaller, in ms.
    pub shard_delay_ms: u64,
    /// What a replica without any data adds, in ms.
    pub blank_delay_ms: u64,
    /// Of two replicas that are equally far, the one with the smaller id comes first; and a rank
    /// may shrink.
    pub ranks_are_strict: bool,
    /// The first in rank waits no longer once all its fellows know that their master has failed.
    pub best_starts_at_once: bool,
    /// A replica that need not wait asks for votes in the same turn of its loop.
    pub asks_in_same_turn: bool,
    /// A master without slots counts when others judge whether a node fails.
    pub empty_masters_judge: bool,
    /// A master that has just started, and does not serve yet, votes.
    pub newcomers_vote: bool,
    /// A replica whose slots are out of date learns so from whoever refuses it a vote.
    pub refusals_correct: bool,
    /// A node tells everybody at once that it has another role.
    pub tells_role_at_once: bool,
    /// Replicas know of open slots, which outlive a failover.
    pub replicas_know_open_slots: bool,
    /// A slot can move as a whole, with CLUSTER MIGRATESLOTS.
    pub moves_whole_slots: bool,
    /// Replicas are told of the keys that go with a slot that was lost.
    pub lost_keys_are_told: bool,
    /// A slot cannot migrate to, or be imported from, the node itself.
    pub slots_open_to_others_only: bool,
    /// What stands before the name of a port that CLUSTER MEET cannot read.
    pub port_prefix: &'static str,
    /// How many databases a node of a cluster says it has, and how many it looks for.
    pub databases_shown: i64,
    pub databases: i64,
    /// Another database than the first is refused as one that there is not, and not because there
    /// is a cluster.
    pub databases_are_counted: bool,
    /// Two keys of different slots are an error before it is asked who serves them.
    pub slots_are_compared_first: bool,
    /// A master that follows another node of its shard, in a message older than what is known of
    /// either, is not listened to.
    pub old_roles_are_ignored: bool,
    /// Who is told to forget a node tells the others, and they forget it as well.
    pub forgetting_spreads: bool,
    /// Each shard has an id, which outlives its masters.
    pub shards_have_ids: bool,
    /// CLUSTER SHARDS tells these ids.
    pub shards_show_ids: bool,
    /// CLUSTER INFO counts the nodes that fail.
    pub info_counts_failures: bool,
    /// What a link that is idle keeps for what it sends, in bytes.
    pub link_buffer_bytes: i64,
    /// The usual `repl-backlog-size`.
    pub backlog_bytes: u64,
    /// How long a manual failover may take, in ms.
    pub manual_failover_ms: u64,
    /// A master that is asked to hand over holds writes back for at most this many times as long.
    pub manual_pause_factor: u64,
    /// How long a master must have been without replicas before one migrates to it, in ms.
    pub migration_delay_ms: u64,
    /// A replica that cannot take over writes nothing of it to its log for node-timeout and this,
    /// in ms, after its master failed.
    pub hindrance_quiet_ms: u64,
    /// After this long it writes the same reason again, in seconds.
    pub hindrance_again_s: u64,
    /// A rule broken on purpose, for tests of what should notice it.
    pub broken: Option<BrokenRule>,
}

impl fmt::Debug for Profile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the rules of {}, broken: {:?}", self.version, self.broken)
    }
}

impl Profile {
    pub const REDIS_7_0: Profile = Profile {
        version: Version::Redis7,
        speech: Speech::REDIS_7_0,
        dialect: &Dialect::REDIS_7_0,
        additions: Additions::NONE,
        report_validity_factor: 2,
        fail_undo_factor: 2,
        vote_pause_factor: 2,
        writable_delay_ms: 2_000,
        rejoin_delay_ms: (500, 5_000),
        election_delay_ms: 500,
        election_jitter_ms: 500,
        rank_delay_ms: 1_000,
        election_timeout_part: None,
        shard_delay_ms: 0,
        blank_delay_ms: 0,
        ranks_are_strict: false,
        best_starts_at_once: false,
        asks_in_same_turn: false,
        empty_masters_judge: true,
        newcomers_vote: true,
        refusals_correct: false,
        tells_role_at_once: false,
        replicas_know_open_slots: false,
        moves_whole_slots: false,
        lost_keys_are_told: false,
        slots_open_to_others_only: false,
        port_prefix: "TCP ",
        databases_shown: 16,
        databases: 16,
        databases_are_counted: false,
        slots_are_compared_first: false,
        old_roles_are_ignored: false,
        forgetting_spreads: false,
        shards_have_ids: false,
        shards_show_ids: false,
        info_counts_failures: false,
        link_buffer_bytes: 0,
        backlog_bytes: 1 << 20,
        manual_failover_ms: 5_000,
        manual_pause_factor: 2,
        migration_delay_ms: 5_000,
        hindrance_quiet_ms: 5_000,
        hindrance_again_s: 300,
        broken: None,
    };

    pub const REDIS_8_0: Profile = Profile {
        version: Version::Redis8,
        speech: Speech::REDIS_8_0,
        dialect: &Dialect::REDIS_8_0,
        additions: Additions::REDIS_8_0,
        forgetting_spreads: true,
        lost_keys_are_told: true,
        shards_have_ids: true,
        port_prefix: "",
        databases_shown: 1,
        databases: 1,
        link_buffer_bytes: 48,
        ..Profile::REDIS_7_0
    };

    pub const VALKEY_8_1: Profile = Profile {
        version: Version::Valkey8,
        speech: Speech::VALKEY_8_1,
        dialect: &Dialect::VALKEY_8_1,
        additions: Additions::VALKEY_8_1,
        vote_pause_factor: 0,
        shard_delay_ms: 500,
        ranks_are_strict: true,
        asks_in_same_turn: true,
        empty_masters_judge: false,
        tells_role_at_once: true,
        replicas_know_open_slots: true,
        backlog_bytes: 10 << 20,
        old_roles_are_ignored: true,
        ..Profile::REDIS_8_0
    };

    pub const VALKEY_9: Profile = Profile {
        version: Version::Valkey9,
        speech: Speech::VALKEY_9,
        dialect: &Dialect::VALKEY_9,
        additions: Additions::VALKEY_9,
        election_timeout_part: Some(30),
        blank_delay_ms: 500,
        best_starts_at_once: true,
        newcomers_vote: false,
        moves_whole_slots: true,
        slots_open_to_others_only: true,
        databases_shown: 16,
        databases_are_counted: true,
        slots_are_compared_first: true,
        shards_show_ids: true,
        info_counts_failures: true,
        refusals_correct: true,
        ..Profile::VALKEY_8_1
    };

    /// The rules of a version.
    pub fn of(version: Version) -> Profile {
        match version {
            Version::Redis7 => Profile::REDIS_7_0,
            Version::Redis8 => Profile::REDIS_8_0,
            Version::Valkey8 => Profile::VALKEY_8_1,
            Version::Valkey9 => Profile::VALKEY_9,
        }
    }

    /// Whether a server that says it has this release follows these rules. Valkey tells one of
    /// Redis.
    pub fn says(&self, release: &str) -> bool {
        self.version.includes(release) || release == self.speech.redis_version
    }

    /// A part of what is waited for before an election, which has this length if the node timeout
    /// is long.
    pub fn before_election_ms(&self, ms: u64, node_timeout_ms: u64) -> u64 {
        let Some(part) = self.election_timeout_part else { return ms };
        let fixed_ms = (node_timeout_ms / part).min(self.election_delay_ms);
        ms * fixed_ms / self.election_delay_ms
    }

    /// The same rules but one.
    pub fn breaking(self, broken: Option<BrokenRule>) -> Profile {
        Profile { broken, ..self }
    }

    pub(crate) fn breaks(&self, rule: BrokenRule) -> bool {
        self.broken == Some(rule)
    }
}
