//! The former module `world`; see [`crate::sim`].

pub use hashslot_sim::{
    Client, Event, EventKind, ExternalInput as Outside, ExternalOutput as News, Level, Session,
    Setup, StepWait as Waits, Trace, WaitOutcome as Waited, Workload, World,
};

#[deprecated(note = "renamed to `PendingStep`")]
pub type Begun = hashslot_sim::PendingStep;

pub mod actor {
    pub use hashslot_sim::actor::{
        Actor, Busy, Process, Server, TICK, User, UserKind as Who, client_input,
    };

    #[deprecated(note = "renamed to `MissedInputs`")]
    pub type Missed = hashslot_sim::actor::MissedInputs;
    #[deprecated(note = "renamed to `PendingEffects`")]
    pub type Unfinished = hashslot_sim::actor::PendingEffects;
    #[deprecated(note = "renamed to `PendingInput`")]
    pub type Waiting = hashslot_sim::actor::PendingInput;
}

pub mod agreement {
    pub use hashslot_sim::checker::agreement::{
        Disagreement, DisagreementKind as Matter, agreement,
    };

    #[deprecated(note = "renamed to `AgreementView`")]
    pub type Beliefs<'a> = hashslot_sim::checker::agreement::AgreementView<'a>;
}

pub mod client {
    pub use hashslot_sim::client::{
        Args, CacheChange as News, Client, ClientEffect, ClientInput, ClientNote, Endpoint,
        Failure, KeyNumber, Recovery as Then, Redirect, Timing, WAITING_AFTER as PATIENCE,
        WorkloadError as Refusal, resolve,
    };
}

pub mod condition {
    pub use hashslot_sim::condition::{Condition, FORMS, Form, Opinion};
}

pub mod connection {
    pub use hashslot_sim::network::connection::{Connection, Side, SocketState as EndState};

    #[deprecated(note = "renamed to `Socket`")]
    pub type End = hashslot_sim::network::connection::Socket;
    #[deprecated(note = "renamed to `ConnKey`")]
    pub type Key = hashslot_sim::network::connection::ConnKey;
    #[deprecated(note = "renamed to `SocketId`")]
    pub type Place = hashslot_sim::network::connection::SocketId;
    #[deprecated(note = "renamed to `ConnTable`")]
    pub type Table = hashslot_sim::network::connection::ConnTable;
}

pub mod event {
    pub use hashslot_sim::event::{
        Event, EventKind, HoldReason as Hold, Lifecycle as Life, LossReason as Loss,
        PacketSummary as What, ReplicationPart,
    };

    #[deprecated(note = "renamed to `SubjectMessage`")]
    pub type News = hashslot_sim::event::SubjectMessage;
}

pub mod forming {
    pub use hashslot_sim::bootstrap::progress::{Forming, listen};
}

pub mod hazard {
    pub use hashslot_sim::checker::hazard::{
        HAZARDS, Hazard, HazardTrigger as Moment, WriteLossCause as LostHow, overlap,
    };
    pub use hashslot_sim::compat::Master;

    #[deprecated(note = "renamed to `HazardDetector`")]
    pub type Hazards = hashslot_sim::checker::hazard::HazardDetector;
    #[deprecated(note = "renamed to `HazardSpec`")]
    pub type Row = hashslot_sim::checker::hazard::HazardSpec;
    #[deprecated(note = "renamed to `HazardContext`")]
    pub type Scene<'a> = hashslot_sim::checker::hazard::HazardContext<'a>;
}

pub mod heirs {
    pub use hashslot_sim::checker::slot_owner_candidates::ClusterClaims as Members;

    #[deprecated(note = "renamed to `NodeClaims`")]
    pub type Member<'a> = hashslot_sim::checker::slot_owner_candidates::NodeClaims<'a>;
}

pub mod held {
    #[deprecated(note = "renamed to `InputBacklog`")]
    pub type Held = hashslot_sim::external::input_backlog::InputBacklog;
}

pub mod invariant {
    pub use hashslot_sim::checker::invariant::{
        INVARIANTS, Invariant, Invariants, ObservationKind as Seen, Offsets,
    };

    #[deprecated(note = "renamed to `Violation`")]
    pub type Broken = hashslot_sim::checker::invariant::Violation;
    #[deprecated(note = "renamed to `InvariantHistory`")]
    pub type Memory = hashslot_sim::checker::invariant::InvariantHistory;
    #[deprecated(note = "renamed to `NodeObservation`")]
    pub type Sight<'a> = hashslot_sim::checker::invariant::NodeObservation<'a>;
    #[deprecated(note = "renamed to `NodeCounters`")]
    pub type Stance = hashslot_sim::checker::invariant::NodeCounters;
}

pub mod ledger {
    pub use hashslot_sim::checker::ledger::{
        Acknowledged, Ledger, key_name, key_number, key_slot, read_value,
    };
}

pub mod network {
    pub use hashslot_sim::network::{Network, Output};

    pub mod connection {
        pub use hashslot_sim::network::connection::{Connection, Side, SocketState as EndState};

        #[deprecated(note = "renamed to `Socket`")]
        pub type End = hashslot_sim::network::connection::Socket;
        #[deprecated(note = "renamed to `ConnKey`")]
        pub type Key = hashslot_sim::network::connection::ConnKey;
        #[deprecated(note = "renamed to `SocketId`")]
        pub type Place = hashslot_sim::network::connection::SocketId;
        #[deprecated(note = "renamed to `ConnTable`")]
        pub type Table = hashslot_sim::network::connection::ConnTable;
    }

    pub mod paths {
        pub use hashslot_sim::network::paths::{
            AddrLookup as Found, Delay, Filter, Host, HostState, PathFault, Paths,
        };
    }

    pub mod pipe {
        pub use hashslot_sim::network::pipe::{
            Nagle, PathState as Way, Payload as Load, Pipe, RetryOutcome as Retried, Segment,
            SegmentSlab as Yard, SendOutcome as Passage, SocketOwner as Holder,
        };

        #[deprecated(note = "renamed to `SegmentTimes`")]
        pub type Passed = hashslot_sim::network::pipe::SegmentTimes;
        #[deprecated(note = "renamed to `SendContext`")]
        pub type Road<'a> = hashslot_sim::network::pipe::SendContext<'a>;
    }

    pub mod yard {
        pub use hashslot_sim::network::slab::Slab as Yard;

        #[deprecated(note = "renamed to `SlabList`")]
        pub type Line = hashslot_sim::network::slab::SlabList;
    }
}

pub mod paths {
    pub use hashslot_sim::network::paths::{
        AddrLookup as Found, Delay, Filter, Host, HostState, PathFault, Paths,
    };
}

pub mod pipe {
    pub use hashslot_sim::network::pipe::{
        Nagle, PathState as Way, Payload as Load, Pipe, RetryOutcome as Retried, Segment,
        SegmentSlab as Yard, SendOutcome as Passage, SocketOwner as Holder,
    };

    #[deprecated(note = "renamed to `SegmentTimes`")]
    pub type Passed = hashslot_sim::network::pipe::SegmentTimes;
    #[deprecated(note = "renamed to `SendContext`")]
    pub type Road<'a> = hashslot_sim::network::pipe::SendContext<'a>;
}

pub mod queue {
    pub use hashslot_sim::scheduler::{Due, NetDue, Queue};
}

pub mod sentinels {
    pub use hashslot_sim::bootstrap::sentinels::{
        COUNT_MAX, LINKED_WITHIN, MASTER_NAME, are_settled, formation_phases as founding,
    };

    #[deprecated(note = "renamed to `FormationPhase`")]
    pub type Round = hashslot_sim::bootstrap::sentinels::FormationPhase;
}

pub mod session {
    pub use hashslot_sim::session::{
        Bookmark, Branch, Budget, Dropped, Ending, Entry, LoadError, Loader, Progress,
        ReplayStop as Played, Script, Session,
    };

    #[deprecated(note = "renamed to `ScriptTruncated`")]
    pub type Forgotten = hashslot_sim::session::ScriptTruncated;
    #[deprecated(note = "renamed to `ReplayState`")]
    pub type Moment = hashslot_sim::session::ReplayState;
    #[deprecated(note = "renamed to `RunRecorder`")]
    pub type Scribe = hashslot_sim::session::RunRecorder;
}

pub mod setup {
    pub use hashslot_sim::bootstrap::{Setup, slots_of};
}

pub mod slot_cache {
    pub use hashslot_sim::client::slot_cache::SlotCache;

    #[deprecated(note = "renamed to `CachedRange`")]
    pub type Owned = hashslot_sim::client::slot_cache::CachedRange;
}

pub mod step {
    pub use hashslot_sim::step::{
        ClientKind, ClientName, ClockOffset as Offset, DiskState as Data, ForcedSample as Draw,
        Line, MESSAGE_KINDS, MessageKind, Name, Party, PathDirection as Way, Port, Query as Ask,
        Setting, Step, VERBS, Verb,
    };
}

pub mod trace {
    pub use hashslot_sim::compat::Traffic;
    pub use hashslot_sim::trace::{Level, Trace};
}

pub mod wait {
    pub use hashslot_sim::wait::{StepWait as Waits, WaitOutcome as Waited};

    #[deprecated(note = "renamed to `PendingStep`")]
    pub type Begun = hashslot_sim::wait::PendingStep;
}

pub mod workload {
    pub use hashslot_sim::client::workload::Workload;

    #[deprecated(note = "renamed to `WorkloadPlan`")]
    pub type Plan = hashslot_sim::client::workload::WorkloadPlan;
}

pub mod yard {
    pub use hashslot_sim::network::slab::Slab as Yard;

    #[deprecated(note = "renamed to `SlabList`")]
    pub type Line = hashslot_sim::network::slab::SlabList;
}
