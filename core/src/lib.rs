//! A deterministic simulator of Redis Cluster: nodes, slots, gossip, replication, failover and
//! redirects, in simulated time and on a simulated network.
//!
//! A [`Setup`] describes a cluster, and a [`Session`] runs it. You act on it with [steps](Step),
//! which are lines of text. `7001> GET k` sends a Redis command to the node on port 7001. A line
//! that begins with `$` is the operator's: it causes a fault, or lets time pass.
//!
//! This program kills a master, and reads its key from the promoted replica:
//!
//! ```
//! use hashslot_core::{Error, Node, Port, Session, Setup};
//!
//! // Three masters on ports 7000 to 7002, and their replicas on 7003 to 7005.
//! let setup = Setup::default().with_setting("cluster-node-timeout", "2000")?;
//! let mut session = Session::start(setup)?;
//! assert_eq!(session.execute("7001> SET user:1 alice")?, "OK");
//!
//! session.execute("$ kill 7001")?;
//! session.execute("$ run until 7004 is master")?;
//! session.execute("$ run 1s")?;
//!
//! assert_eq!(session.execute("7000> GET user:1")?, "(error) MOVED 10778 127.0.0.1:7004");
//! assert_eq!(session.execute("7004> GET user:1")?, "\"alice\"");
//! let promoted = Port::new(7004).and_then(|port| session.world().node(port));
//! assert!(promoted.is_some_and(Node::is_master));
//! # Ok::<(), Error>(())
//! ```
//!
//! # Determinism
//!
//! The simulator has no clock, socket, thread or file. The same setup and steps give the same
//! events on every machine and in WebAssembly, so a session can be rewound, branched and saved:
//!
//! ```
//! use hashslot_core::{Session, Setup};
//!
//! let mut session = Session::start(Setup { seed: 42, ..Setup::default() })?;
//! let start = session.now();
//! session.execute("$ run 1s")?;
//! session.execute("7001> SET user:1 alice")?;
//! assert_eq!(Session::load(&session.save()?)?.digest(), session.digest());
//!
//! session.seek(start);
//! assert_eq!(session.execute("7001> GET user:1")?, "(nil)");
//! assert_eq!(session.branches().len(), 2);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Where to go next
//!
//! | To | Use |
//! |---|---|
//! | describe a cluster | [`Setup`], [`Config`] |
//! | simulate Redis 8 or Valkey | [`Setup::with_version`], [`Version`] |
//! | run steps, rewind and save | [`Session`], [`Step`], [`Error`] |
//! | wait for a state, or read a typed reply | [`Condition`], [`Reply`] |
//! | count simulated time | [`Time`], [`SimDuration`] |
//! | inspect a node | [`World`], [`Port`], [`Node`], [`NodeId`], [`Role`] |
//! | see what a node believes about another | [`PeerView`] |
//! | find the hash slot of a key | [`slot_of_key`], [`Slot`], [`SLOT_COUNT`] |
//! | read what happened, and what caused it | [`Trace`], [`Event`], [`EventKind`], [`Fact`] |
//! | choose how much is recorded | [`Level`] |
//! | print an event as a sentence | [`sentence_of`], [`Names`] |
//! | detect a lost write or a split brain | [`Hazard`] |
//! | find the shortest such run | [`search`], [`ClusterSpec`], [`Property`], [`SearchFinding`] |
//! | parse and play a lesson | [`Lesson`], [`Player`] |
//!
//! The examples `failover`, `lost_write` and `search` show more: `cargo run --example failover`.

#![warn(missing_docs)]

mod compat;

// Each of these names needs a row in the table above, which says why a user wants it.
#[doc(inline)]
pub use {
    hashslot_analysis::{ClusterSpec, Property, SearchFinding, search},
    hashslot_base::{NodeId, SLOT_COUNT, SimDuration, Slot, Time, slot_of_key},
    hashslot_lesson::{Player, format::Lesson},
    hashslot_node::{Config, Fact, Node, PeerView, Role, Version},
    hashslot_sim::checker::hazard::Hazard,
    hashslot_sim::condition::Condition,
    hashslot_sim::step::{Port, Step},
    hashslot_sim::{Error, Event, EventKind, Level, Session, Setup, Trace, World},
    hashslot_store::Reply,
    hashslot_view::{Names, sentence_of},
};

#[allow(deprecated)]
#[doc(hidden)]
pub use compat::{data, explore, study, words, world};

// The paths below were released, and so keep compiling. They are hidden, and their lists do not
// grow: a front end that needs a further item depends on the crate that defines it.

#[doc(hidden)]
pub mod lab;
#[doc(hidden)]
pub mod lesson;
#[doc(hidden)]
pub mod view;

#[doc(hidden)]
pub mod base {
    pub use hashslot_base::compat;
    pub use hashslot_base::{
        ActorId, Addr, ConnId, ConnMap, DecodeError, Digest, Document, EventId, Layer, Layers,
        LineKind, NameMap, NodeId, ParseDurationError, QuoteError, QuoteProblem, SLOT_COUNT,
        SimDuration, SimRng, Slot, SlotRange, SlotSet, TextError, TextFormat, Time, Word,
        escape_arg, hash_tag, is_cjk, narrow, narrowed, nearest, push_quoted, quote_arg,
        slot_of_key, split_args, split_bytes, split_words,
    };
}

#[doc(hidden)]
pub mod store {
    pub use hashslot_store::compat;
    pub use hashslot_store::{
        AccessTracking, Args, Aux, BeginSearch, BlockRequest, Categories, CommandReader, Context,
        DATABASES, DataCommand, Dialect, EncodingLimits, EventClasses, Expiry, FindKeys, Flags,
        Function, Group, IntegerSharing, KeyAccess, KeyEvent, KeyRule, KeySpec, KeyUse, Keyspace,
        Libraries, Library, Limits, LookupStats, MemoryAccounting, MemoryUsage, NEWER_COMMANDS,
        Outcome, Peer, PrintForm, Protocol, ProtocolError, Reply, Role, SLOT_LINK_BYTES,
        ScriptFlags, Spec, Value, active_expire, append_footer, c_text, command_len, data_commands,
        dataset_digest, debug_object, debug_sdslen, decode_command, decode_reply,
        encode_array_head, encode_command, encode_reply, execute, field_expiries,
        find_data_command, for_each_chunk, format_digits, format_double, glob_matches,
        has_valid_footer, in_transaction, int_argument, integer_argument, keyspace_lookups,
        parse_function_dump, parse_integer, print_reply, push_command, random_key, rdb_file,
        sha1_hex, shortest_double, subcommands, unknown_command, unknown_subcommand, value_digest,
    };
}

#[doc(hidden)]
pub mod node {
    pub use hashslot_node::{
        Alert, Announced, AuthFailure, BacklogMiss, Blocker, Body, BrokenRule, BusRules,
        CausedEffect, CommandRules, ConfError, Config, CorruptNodesConf, Design, Designs,
        DiskError, Effect, Effects, ElectionImpossible, Endpoint, EpochSet, Exchanged, Fact,
        FailCleared, FailedWrite, FailoverRules, FailoverWay, FailureScope, Figure, Flags, Fsync,
        FullSyncReason, Gauges, Gossip, GossipPick, HandoverRefused, HandshakeError, Hardware,
        Header, Health, Identity, ImportReason, Input, Kind, LinkPhase, Linked, LoadedDataset,
        LoadedFrom, Manual, Message, MigrationFailure, MigrationRefused, MonitoredMaster, Node,
        NodesConf, NotContinued, Notice, Open, Opinion, Packet, PeerIdx, PeerView, PendingWork,
        Profile, Progress, Publication, PubsubRouting, QuorumCheck, RandomChoice, Reassignment,
        ReplId, ReplMessage, ReplconfOption, ReplicaBuffer, ReplicaReason, ResetKind, Role, Round,
        Service, SettingGroup, Setup, SharedMessage, Signal, StateHeld, StateReason, Switch, Topic,
        UnknownVersion, Update, UpdateIgnored, Version, VoteIgnored, VoteRefused, Work, WorkStatus,
        all_specs, digest_heartbeat, process_id, sample_gossip_entries, sample_ping_target,
        spec_of, specs,
    };
    pub use hashslot_node::{Times, compat};

    pub use crate::compat::node::*;
}

#[doc(hidden)]
pub mod sim {
    pub use hashslot_sim::compat;
    pub use hashslot_sim::{
        Client, Error, Event, EventKind, ExternalInput, ExternalOutput, Level, PendingStep,
        Session, Setup, StepWait, Trace, WaitOutcome, Workload, World, actor, bootstrap, checker,
        client, condition, directory, event, external, network, placement, redis_cli, scheduler,
        session, step, trace, wait,
    };
}

#[doc(hidden)]
pub mod analysis {
    pub use hashslot_analysis::{
        Candidates, Change, ClusterSpec, Comparison, Continuation, Cost, DelayedStep, Experiment,
        FailedRun, Fork, Job, LessonText, METRICS, Metric, MinimalRun, Odds, OddsPoint, OddsReport,
        Outcome, Property, SavedRun, Search, SearchFinding, SearchStrategy, SeededCluster, Seeds,
        Series, SeriesStats, Side, SingleJob, Spread, Study, Sweep, ddmin, deploy, diagram, export,
        histogram, link_to, measure, random_faults, search, shrink,
    };
}

#[doc(hidden)]
pub mod doctor {
    pub use hashslot_doctor::{Paste, ReadError, Release, Report, capture, examine, paste, report};
}
