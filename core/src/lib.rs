//! A deterministic simulator of Redis Cluster: nodes, slots, gossip, replication, failover and
//! redirects, in simulated time and on a simulated network.
//!
//! A [`Setup`] describes a cluster, a [`Session`] runs it, and [steps](Step) act on it. This kills
//! a master and reads its key from the promoted replica:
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
//! | inspect a node's state and its view of the cluster | [`World`], [`Node`], [`PeerView`] |
//! | read what happened, and what caused it | [`Trace`], [`Event`], [`Fact`], [`Hazard`] |
//! | simulate Redis 8 or Valkey | [`Setup::with_version`], [`Version`] |
//! | find the shortest run that loses a write | [`search`], [`Property`] |
//! | parse and play a lesson | [`Lesson`], [`Player`] |
//!
//! The examples `failover`, `lost_write` and `search` show more: `cargo run --example failover`.
//! Each module below is one layer of the simulator, from [`base`] up to [`analysis`].

#![warn(missing_docs)]

mod compat;
pub mod lab;
pub mod lesson;
pub mod view;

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
};

#[allow(deprecated)]
#[doc(hidden)]
pub use compat::{data, explore, study, words, world};

// Every name below is a promise to users, so each layer's items are listed and no crate is
// re-exported whole. A front end that alone needs an item depends on the layer's crate.

pub mod base {
    //! Base types of the hashslot simulator: time, RNG, ids, hash slots, digests and argument
    //! quoting.

    #[doc(hidden)]
    pub use hashslot_base::compat;
    #[doc(inline)]
    pub use hashslot_base::{
        ActorId, Addr, ConnId, ConnMap, DecodeError, Digest, Document, EventId, Layer, Layers,
        LineKind, NameMap, NodeId, ParseDurationError, QuoteError, QuoteProblem, SLOT_COUNT,
        SimDuration, SimRng, Slot, SlotRange, SlotSet, TextError, TextFormat, Time, Word,
        escape_arg, hash_tag, is_cjk, narrow, narrowed, nearest, push_quoted, quote_arg,
        slot_of_key, split_args, split_bytes, split_words,
    };
}

pub mod store {
    //! The data layer of a single Redis server: the keyspace, the data types and their commands,
    //! RESP and RDB.
    //!
    //! Each command is a table entry defined next to its handler. [`execute`] looks it up, checks
    //! the arity and runs it on a [`Keyspace`]. The resulting [`Outcome`] is plain data: the reply,
    //! the commands to propagate, and the modified keys. This layer knows nothing of slot ownership
    //! or migration.

    #[doc(hidden)]
    pub use hashslot_store::compat;
    #[doc(inline)]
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

/// One Redis process as a pure state machine: server, cluster protocol and Sentinel.
pub mod node {
    #[doc(inline)]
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
    #[doc(hidden)]
    pub use hashslot_node::{Times, compat};

    #[doc(hidden)]
    pub use crate::compat::node::*;
}

pub mod sim {
    //! The deterministic discrete-event simulator.
    //!
    //! A [`World`] is the current state of a simulation: the actors, the network between them, and
    //! the event queue. `step_once` dispatches the next queue entry; `apply` executes a user's
    //! step. Everything that happens is an event, recorded in the [`Trace`] that the caller passes
    //! in.
    //!
    //! A world is a value. Cloning is cheap because actors and connections are copy-on-write;
    //! rewinding means replaying from an earlier clone.
    //!
    //! A world also evaluates conditions, checks invariants and hazards, and accepts connections
    //! from external clients. A [`Session`] adds history, rewinding and branches.

    #[doc(hidden)]
    pub use hashslot_sim::compat;
    #[doc(inline)]
    pub use hashslot_sim::{
        Client, Error, Event, EventKind, ExternalInput, ExternalOutput, Level, PendingStep,
        Session, Setup, StepWait, Trace, WaitOutcome, Workload, World, actor, bootstrap, checker,
        client, condition, directory, event, external, network, placement, redis_cli, scheduler,
        session, step, trace, wait,
    };
}

pub mod analysis {
    //! Studies: analyses of a whole run or of many runs, shared by the web app and the CLI.
    //!
    //! A study is divided into jobs that can run in parallel. It starts either from a saved run, or
    //! from a cluster specification on which it plays its own runs.

    #[doc(inline)]
    pub use hashslot_analysis::{
        Candidates, Change, ClusterSpec, Comparison, Continuation, Cost, DelayedStep, Experiment,
        FailedRun, Fork, Job, LessonText, METRICS, Metric, MinimalRun, Odds, OddsPoint, OddsReport,
        Outcome, Property, SavedRun, Search, SearchFinding, SearchStrategy, SeededCluster, Seeds,
        Series, SeriesStats, Side, SingleJob, Spread, Study, Sweep, ddmin, deploy, diagram, export,
        histogram, link_to, measure, random_faults, search, shrink,
    };
}

pub mod doctor {
    //! Diagnosis of a real cluster from the text that its nodes and tools print.
    //!
    //! 1. [`paste`] reads the text into tables of nodes, INFO fields, settings, log entries and
    //!    errors.
    //! 2. `copy` rebuilds the cluster in the simulator. There the rules of Why find the problems
    //!    and try the repairs, which `findings` restates for the real cluster. [`capture`] writes
    //!    the same copy as a lesson.
    //! 3. `symptoms` recognises the problems in logs, settings, addresses and errors.
    //!
    //! The result is a [`Report`]. Addresses in the text are only values: nothing connects to them.

    #[doc(inline)]
    pub use hashslot_doctor::{Paste, ReadError, Release, Report, capture, examine, paste, report};
}
