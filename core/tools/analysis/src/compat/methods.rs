//! The former names of renamed methods.

use crate::deploy::plan::DeployPlan;
use crate::deploy::topology::ClusterShape;
use crate::search::property::Property;
use crate::search::searcher::{Candidates, SearchStrategy, SeededCluster};

#[doc(hidden)]
impl DeployPlan {
    #[deprecated(note = "renamed to `connect_command`")]
    pub fn reach(&self, options: &str, secrets: &str) -> String {
        self.connect_command(options, secrets)
    }
}

#[doc(hidden)]
impl SeededCluster {
    #[deprecated(note = "renamed to `search`")]
    pub fn scout(&self, strategy: SearchStrategy, wanted: &[Property]) -> Candidates {
        self.search(strategy, wanted)
    }
}

#[doc(hidden)]
impl ClusterShape {
    #[deprecated(note = "renamed to `as_uniform`")]
    pub fn evenly(&self) -> Option<(u16, u16)> {
        self.as_uniform()
    }
}
