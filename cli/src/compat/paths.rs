//! The paths and names of earlier releases, as deprecated aliases. Nothing in hashslot uses them;
//! `tests/released/*/api.rs` checks that they compile.

#[deprecated(note = "moved to `real::diff`")]
#[cfg(unix)]
pub mod compare {
    pub use crate::real::diff::{
        Against, Difference, Kind, NotDone, Outcome, Pace, Paint, Plan, Recording, Report, Rule,
        SEEDS, Said, Simulated, Stage, Stopped, Taken, all_rules, call_of, compare, differences,
        kind_of, lines_of, masked, nodes, page, play_on, report, simulate, simulate_all,
    };
}

#[deprecated(note = "moved to `real`")]
#[cfg(unix)]
pub mod live {
    pub use crate::real::{
        Afterwards, Answer, Captured, Cluster, Connection, Endpoint, Existing, Fault, LogLine,
        Login, Member, NODES_CONF, Names, Nodes, Noted, Options, Persistence, Processes, Program,
        Roll, Row, Stamp, Standing, Target, TargetKind, Topology, Trouble, Verdict, clean, connect,
        look_up, play,
    };

    pub mod docker {
        pub use crate::real::docker::{
            Containers, DEFAULT_IMAGE, Docker, Reach, leave_first_interrupt, sweep,
        };
    }

    pub mod stop {
        pub use crate::real::stop::{is_wanted, stop};
    }
}

/// The former names in `hashslot::serve`.
pub mod in_serve {
    #[deprecated(note = "moved to `serve::resp`")]
    pub mod redis {
        pub use crate::serve::resp::{RedisArgs, Served, speed_percent, start};

        pub mod clock {
            pub use crate::serve::resp::clock::{
                Clock, Flow, SPEED_PERCENT, is_speed, speed_percent,
            };
        }

        pub mod control {
            pub use crate::serve::resp::control::{ClockChange, Command, Control, Gone, Snapshot};
        }

        pub mod status {
            pub use crate::serve::resp::status::{RecordStatus, Refused, Status};
        }
    }
}
