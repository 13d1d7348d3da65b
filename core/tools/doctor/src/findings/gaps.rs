//! Slots without an owner in a table that may lack their masters.

use hashslot_diagnosis::{Advice, Problem};
use hashslot_message::sentence;

use super::Draft;
use crate::case::Case;
use crate::errors::{self, ErrorKind};
use crate::paste::{PartKind, Quote, Table};

/// Whether a master is missing only because the output of a check is cut off.
pub fn is_cut_off(case: &Case, draft: &Draft) -> bool {
    let paste = case.layout.snapshot.paste;
    let is_whole = |table: &Table| table.kind == PartKind::ClusterCheck && !table.is_partial;
    let confirms = |line: &Quote| {
        let found = errors::find(&line.text);
        let kinds =
            [ErrorKind::CheckUncovered, ErrorKind::UnlistedMaster, ErrorKind::ConnectFailed];
        kinds.into_iter().any(|kind| found.has(kind))
    };
    matches!(draft.problem, Problem::MasterUnlisted(_))
        && !paste.tables.iter().any(is_whole)
        && !paste.errors.iter().any(confirms)
}

/// Withdraws the repair that gives all slots to a node which may have forgotten its cluster.
pub fn spare_lone_node(case: &Case, draft: &mut Draft) {
    if case.layout.members.len() == 1 && matches!(draft.problem, Problem::SlotsUnassigned(_)) {
        (draft.cause, draft.proposal) = (None, None);
        draft.advice = Some(Advice::Specific(sentence!(
            "advice-lone-node",
            "This node knows no other node. If it was in a cluster, it may have lost its \
             nodes.conf: look at the tables of the others first. Give it the other slots only if \
             it is meant to run alone."
        )));
    }
}
