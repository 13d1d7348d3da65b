//! The interactive lab that the web app drives through requests and responses.

pub use hashslot_lab::{
    Arrow, BUILTIN_INCIDENTS, BUILTIN_LESSONS, BUILTIN_LEVELS, BUILTIN_WORKSHOPS, BuiltinLesson,
    CHAPTERS, Chapter, Clock, Fetch, LINK_LEAD, Lab, Lane, LessonInfo, Live, Mark, Request,
    RequestKind, Response, ResponseKind, ServedStatus, ViewState, WatchMode, authoring,
    course_order, hand_in, mended_address, own_key, paste_link, sandbox, task as level,
};
pub use hashslot_lesson::{
    LessonState, Pause, Player, Refusal, StepRecord, goal::Check, inspect, perform, setup_of,
};
pub use hashslot_sim::session::{lines_of, printed};
pub use hashslot_view::Reason;

pub use crate::compat::lab::*;
pub use crate::{lesson, view};

pub mod class {
    pub use hashslot_lab::class::{
        Credentials, HAND_IN_BYTES_MAX, Invitation, Lead, Message, Overview, Pace, Place, Position,
        Request, RosterRow, SOCKET_PATH, Solution, Solvers, StudentChange, Tally, TaskKind, Vote,
        step_towards,
    };

    pub use crate::compat::class::*;
}

pub mod diagnosis {
    pub use hashslot_diagnosis::report::{
        ClusterFinding, Diagnosis, Experiment, ExperimentVerdict, Finding, NamedStep, NextFailure,
        Obstacle, Outlook, Price, Remedy, RunWithout, Severity, diagnose, overview,
    };
}

pub mod survival {
    pub use hashslot_diagnosis::survival::{
        Demand, NODES_MAX, Outcome, Repair, Scope, Survival, Verdict, survival,
    };
}

pub mod incident {
    pub use hashslot_lesson::incident::{
        CauseQuestion, CheckResult, Contact, Debrief, IncidentCheck, IncidentRequest,
        IncidentState, KnownNode, NamedCause, NextFailure, Seen, SettingFlaw, SettingFlawKind,
        Surprise, TOOLS, TriedFailure, Typed, Verdict,
    };
}
