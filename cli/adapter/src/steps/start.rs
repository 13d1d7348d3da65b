//! Turns a plan without obstacles into a running [`Cluster`].

use crate::backend::Target;
use crate::backend::docker::Docker;
use crate::error::LiveError;
use crate::plan::{Destination, ReplayPlan};
use crate::steps::Cluster;

impl ReplayPlan {
    /// Starts the nodes, or begins the journal of an existing cluster.
    pub fn start(&self) -> Result<Cluster, LiveError> {
        match (&self.destination, self.review.clone(), &self.obstacles[..]) {
            (Destination::Own(target, options), _, []) => {
                let mut target = match target {
                    Target::Docker(docker) => Target::Docker(Docker::find(docker.image())?),
                    processes => processes.clone(),
                };
                target.prepare(&self.lesson)?;
                Cluster::on(&target, &self.setup, options.clone())
            }
            (Destination::Existing(target), Some((review, twin)), []) => {
                target.captured.wait_until_listed(&target.dialer)?;
                Cluster::on_existing(target, review, twin)
            }
            _ => Err(LiveError::refused("the lesson does not play on this target")),
        }
    }
}
