//! The former module `world`; see [`crate::sim`].

pub use hashslot_sim::{
    Begun, Client, Event, EventKind, Level, News, Outside, Session, Setup, Trace, Waited, Waits,
    Workload, World,
};

pub mod actor {
    pub use hashslot_sim::actor::{
        Actor, Busy, Missed, Process, Server, TICK, Unfinished, User, Waiting, Who, client_input,
    };
}

pub mod agreement {
    pub use hashslot_sim::checker::agreement::{Beliefs, Disagreement, Matter, agreement};
}

pub mod client {
    pub use hashslot_sim::client::{
        Args, Client, ClientEffect, ClientInput, ClientNote, Endpoint, Failure, KeyNumber, News,
        PATIENCE, Redirect, Refusal, Then, Timing, resolve,
    };
}

pub mod condition {
    pub use hashslot_sim::condition::{Condition, FORMS, Form, Opinion};
}

pub mod connection {
    pub use hashslot_sim::network::connection::{
        Connection, End, EndState, Key, Place, Side, Table,
    };
}

pub mod event {
    pub use hashslot_sim::event::{
        Event, EventKind, Hold, Life, Loss, News, ReplicationPart, What,
    };
}

pub mod forming {
    pub use hashslot_sim::bootstrap::progress::{Forming, listen};
}

pub mod hazard {
    pub use hashslot_sim::checker::hazard::{
        HAZARDS, Hazard, Hazards, LostHow, Moment, Row, Scene, overlap,
    };
    pub use hashslot_sim::compat::Master;
}

pub mod heirs {
    pub use hashslot_sim::checker::slot_owner_candidates::{Member, Members};
}

pub mod held {
    pub use hashslot_sim::external::input_backlog::Held;
}

pub mod invariant {
    pub use hashslot_sim::checker::invariant::{
        Broken, INVARIANTS, Invariant, Invariants, Memory, Offsets, Seen, Sight, Stance,
    };
}

pub mod ledger {
    pub use hashslot_sim::checker::ledger::{
        Acknowledged, Ledger, key_name, key_number, key_slot, read_value,
    };
}

pub mod network {
    pub use hashslot_sim::network::{Network, Output};

    pub mod connection {
        pub use hashslot_sim::network::connection::{
            Connection, End, EndState, Key, Place, Side, Table,
        };
    }

    pub mod paths {
        pub use hashslot_sim::network::paths::{
            Delay, Filter, Found, Host, HostState, PathFault, Paths,
        };
    }

    pub mod pipe {
        pub use hashslot_sim::network::pipe::{
            Holder, Load, Nagle, Passage, Passed, Pipe, Retried, Road, Segment, Way, Yard,
        };
    }

    pub mod yard {
        pub use hashslot_sim::network::slab::{Line, Yard};
    }
}

pub mod paths {
    pub use hashslot_sim::network::paths::{
        Delay, Filter, Found, Host, HostState, PathFault, Paths,
    };
}

pub mod pipe {
    pub use hashslot_sim::network::pipe::{
        Holder, Load, Nagle, Passage, Passed, Pipe, Retried, Road, Segment, Way, Yard,
    };
}

pub mod queue {
    pub use hashslot_sim::scheduler::{Due, NetDue, Queue};
}

pub mod sentinels {
    pub use hashslot_sim::bootstrap::sentinels::{
        COUNT_MAX, LINKED_WITHIN, MASTER_NAME, Round, are_settled, founding,
    };
}

pub mod session {
    pub use hashslot_sim::session::{
        Bookmark, Branch, Budget, Dropped, Ending, Entry, Forgotten, LoadError, Loader, Moment,
        Played, Progress, Scribe, Script, Session,
    };
}

pub mod setup {
    pub use hashslot_sim::bootstrap::{Setup, slots_of};
}

pub mod slot_cache {
    pub use hashslot_sim::client::slot_cache::{Owned, SlotCache};
}

pub mod step {
    pub use hashslot_sim::step::{
        Ask, ClientKind, ClientName, Data, Draw, Line, MESSAGE_KINDS, MessageKind, Name, Offset,
        Party, Port, Setting, Step, VERBS, Verb, Way,
    };
}

pub mod trace {
    pub use hashslot_sim::compat::Traffic;
    pub use hashslot_sim::trace::{Level, Trace};
}

pub mod wait {
    pub use hashslot_sim::wait::{Begun, Waited, Waits};
}

pub mod workload {
    pub use hashslot_sim::client::workload::{Plan, Workload};
}

pub mod yard {
    pub use hashslot_sim::network::slab::{Line, Yard};
}
