//! The former module `study`; see [`crate::analysis`].

pub use hashslot_analysis::{
    Change, Comparison, Experiment, Job, METRICS as QUANTITIES, Odds, OddsReport, Outcome,
    SavedRun as Run, Search, Seeds, Series, Side, Spread, Study, Sweep, histogram, link_to,
};

#[deprecated(note = "renamed to `SeriesStats`")]
pub type Figures = hashslot_analysis::SeriesStats;
#[deprecated(note = "renamed to `SearchFinding`")]
pub type Found = hashslot_analysis::SearchFinding;
#[deprecated(note = "renamed to `SingleJob`")]
pub type Once = hashslot_analysis::SingleJob;
#[deprecated(note = "renamed to `OddsPoint`")]
pub type Point = hashslot_analysis::OddsPoint;
#[deprecated(note = "renamed to `Metric`")]
pub type Quantity = hashslot_analysis::Metric;
#[deprecated(note = "renamed to `LessonText`")]
pub type Story = hashslot_analysis::LessonText;
#[deprecated(note = "renamed to `ClusterSpec`")]
pub type Terrain = hashslot_analysis::ClusterSpec;

pub mod deploy {
    pub use hashslot_analysis::deploy::NODES_MAX;

    #[deprecated(note = "renamed to `DeployPlan`")]
    pub type Plan = hashslot_analysis::deploy::DeployPlan;

    pub mod compose {
        pub use hashslot_analysis::deploy::compose::{ClientLocation as Clients, names, write};
    }

    pub mod kubernetes {
        pub use hashslot_analysis::deploy::kubernetes::{names, write};
    }

    pub mod script {
        pub use hashslot_analysis::deploy::script::write;
    }

    pub mod secrets {
        pub use hashslot_analysis::deploy::secrets::{
            ADMIN, AUTHORITY, KEY, NODE, NODE_FILES as OF_NODES, SETTINGS, Secrets, USERS,
        };
    }

    pub mod shape {
        pub use hashslot_analysis::deploy::topology::canonical_order as seats;

        #[deprecated(note = "renamed to `KnownNode`")]
        pub type Known = hashslot_analysis::deploy::topology::KnownNode;
        #[deprecated(note = "renamed to `TopologyNode`")]
        pub type Node = hashslot_analysis::deploy::topology::TopologyNode;
        #[deprecated(note = "renamed to `NodePosition`")]
        pub type Seat = hashslot_analysis::deploy::topology::NodePosition;
        #[deprecated(note = "renamed to `ClusterShape`")]
        pub type Shape = hashslot_analysis::deploy::topology::ClusterShape;
    }
}

pub mod diagram {
    pub use hashslot_analysis::diagram::{CausalOrder as Order, Diagram, Topic};

    #[deprecated(note = "renamed to `DiagramRow`")]
    pub type Row = hashslot_analysis::diagram::DiagramRow;
    #[deprecated(note = "renamed to `DiagramFilter`")]
    pub type Sieve = hashslot_analysis::diagram::DiagramFilter;
}

pub mod export {
    pub use hashslot_analysis::export::{Detail, Events, Format};

    #[deprecated(note = "renamed to `EventsDiscarded`")]
    pub type TooOld = hashslot_analysis::export::EventsDiscarded;

    pub mod lesson {
        pub use hashslot_analysis::export::lesson::with_output as played;
    }
}
