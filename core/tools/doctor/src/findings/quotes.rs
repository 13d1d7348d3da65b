//! Selects the pasted lines that a finding quotes as evidence.

use hashslot_diagnosis::Problem;
use hashslot_diagnosis::sorting::Arrange;

use super::{Draft, roster};
use crate::case::Case;
use crate::copy::layout::Layout;
use crate::copy::migrations;
use crate::copy::snapshot::is_healthy;
use crate::paste::{Quote, Row};
use crate::report::Severity;

const QUOTES_MAX: usize = 6;

/// Selects the pasted lines to quote as the evidence of a finding.
pub fn of(case: &Case, draft: &Draft) -> Vec<Quote> {
    let layout = &case.layout;
    let view = layout.view_of(draft.subject);
    let mut nodes = [&draft.nodes[..], &draft.others].concat();
    // The evidence that a slot is unassigned is the entries of all masters together.
    if matches!(draft.problem, Problem::SlotsUnassigned(_)) {
        let owners = view.rows.iter().filter(|row| !row.slots.is_empty());
        nodes.extend(owners.filter_map(|owner| layout.index_of(owner.id)));
    }
    let others = beside_entries(layout, &draft.problem);
    let of_node = |&node: &usize| {
        let (member, id) = (&layout.members[node], layout.row(node).id);
        let rows = || layout.snapshot.views.iter().filter_map(|view| view.row(id));
        let is_telling = |row: &&Row| !is_healthy(row) || !draft.problem.slots().is_empty();
        let seen = view.row(id).filter(is_telling).or_else(|| rows().find(|row| !is_healthy(row)));
        let never_linked = layout.snapshot.info(id, "master_link_down_since_seconds");
        [
            seen.filter(|_| draft.severity != Severity::Risk).map(|row| &row.quote),
            (member.is_up() || seen.is_none()).then_some(&member.row.quote),
            member.moved.as_ref().and_then(|moved| moved.quote.as_ref()),
            member.successor.as_ref().map(|row| &row.quote),
            never_linked.filter(|field| field.value == "-1").map(|field| &field.quote),
        ]
    };
    let state = layout.snapshot.info(view.myself, "cluster_state");
    let state = state.filter(|state| state.value == "fail" && draft.severity == Severity::Outage);
    let entries = nodes.iter().flat_map(of_node).flatten();
    distinct(others.iter().chain(entries).chain(state.map(|state| &state.quote)))
}

/// The pasted lines that show `problem`, other than the CLUSTER NODES entries of cluster members.
fn beside_entries(layout: &Layout, problem: &Problem) -> Vec<Quote> {
    match problem {
        Problem::SlotOpen(_) => distinct(migrations::marks(layout).map(|(_, open)| &open.quote)),
        Problem::HandshakeStuck(stuck) => {
            let rows: Vec<&Row> = roster::handshake_rows(layout).collect();
            distinct(stuck.entries.iter().map(|&index| &rows[index].quote))
        }
        Problem::SeparateClusters(_) => {
            distinct(roster::outsider_rows(layout).iter().map(|row| &row.quote))
        }
        _ => Vec::new(),
    }
}

/// Deduplicates `quotes`, keeps a bounded number from the front, and sorts them by input position.
pub fn distinct<'a>(quotes: impl Iterator<Item = &'a Quote>) -> Vec<Quote> {
    let mut found: Vec<Quote> = Vec::new();
    for quote in quotes {
        if found.len() < QUOTES_MAX && !found.contains(quote) {
            found.push(quote.clone());
        }
    }
    found.arrange_by(|quote| (quote.file.clone(), quote.line));
    found
}
