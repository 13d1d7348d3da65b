//! The former module `study`; see [`crate::analysis`].

pub use hashslot_analysis::{
    Change, Comparison, Experiment, Figures, Found, Job, Odds, OddsReport, Once, Outcome, Point,
    QUANTITIES, Quantity, Run, Search, Seeds, Series, Side, Spread, Story, Study, Sweep, Terrain,
    histogram, link_to,
};

pub mod deploy {
    pub use hashslot_analysis::deploy::{NODES_MAX, Plan};

    pub mod compose {
        pub use hashslot_analysis::deploy::compose::{Clients, names, write};
    }

    pub mod kubernetes {
        pub use hashslot_analysis::deploy::kubernetes::{names, write};
    }

    pub mod script {
        pub use hashslot_analysis::deploy::script::write;
    }

    pub mod secrets {
        pub use hashslot_analysis::deploy::secrets::{
            ADMIN, AUTHORITY, KEY, NODE, OF_NODES, SETTINGS, Secrets, USERS,
        };
    }

    pub mod shape {
        pub use hashslot_analysis::deploy::topology::{Known, Node, Seat, Shape, seats};
    }
}

pub mod diagram {
    pub use hashslot_analysis::diagram::{Diagram, Order, Row, Sieve, Topic};
}

pub mod export {
    pub use hashslot_analysis::export::{Detail, Events, Format, TooOld};

    pub mod lesson {
        pub use hashslot_analysis::export::lesson::played;
    }
}
