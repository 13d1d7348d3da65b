//! `ExistingCluster`, from the time when an existing cluster had an executor of its own.

use std::collections::BTreeMap;

use hashslot_core::sim::World;
use hashslot_core::sim::step::{Line, Port, Step};
use hashslot_core::store::Reply;

use crate::diff::{SkippedStep, Stage};
use crate::plan::Script;
use crate::plan::existing::Review;
use crate::{
    Access, CapturedCluster, Cluster, Dialer, ExistingTarget, Fault, LiveError, LiveResult,
    LogLine, Login, ObservedNote,
};

/// A [`Cluster`] that plays as a guest. Dropping it undoes the lesson's changes.
pub struct ExistingCluster(Cluster);

impl ExistingCluster {
    /// Checks that `lines` may run on the cluster, of which `reference` is the twin.
    pub fn open(
        captured: CapturedCluster,
        login: Option<Login>,
        lines: &[(usize, Line)],
        allowed: &[Fault],
        reference: &World,
    ) -> Result<ExistingCluster, LiveError> {
        let (access, dialer) = (Access::Guest(allowed.to_vec()), Dialer::without_tls(login));
        let target =
            ExistingTarget { captured, access, dialer, containers: BTreeMap::new(), lent: None };
        let mut script = Script::new(lines.to_vec());
        let review = Review::of(&mut script, &target, reference)?;
        review.rehearse(&mut script, &target, reference.clone(), reference.setup().profile.version);
        if let Some(SkippedStep { line, action, why }) = script.into_obstacles().first() {
            return Err(LiveError::refused(format!("line {line}: {action}: {why}")));
        }
        Cluster::on_existing(&target, review, reference.clone()).map(ExistingCluster)
    }
}

impl Stage for ExistingCluster {
    fn ports(&self) -> Vec<Port> {
        self.0.ports()
    }

    fn apply(&mut self, step: &Step) -> (Vec<ObservedNote>, LiveResult) {
        self.0.apply(step)
    }

    fn ask(&mut self, node: Port, words: &[&str]) -> Option<Reply> {
        self.0.ask(node, words)
    }

    fn log(&self, node: Port) -> Option<Vec<LogLine>> {
        self.0.log(node)
    }
}
