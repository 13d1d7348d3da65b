//! The rows of a cluster node's failure detector: its timer, its flags, and its count of masters.
//!
//! Every number is the node's own. No node knows how many masters suspect a peer; it knows only
//! the reports that have reached it.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::{Designs, Opinion};
use hashslot_view::scene::{Change, NodeScene, Suspicion};
use hashslot_view::{NodeOnStage, RoleOnStage};

use super::opinions::{flag_name, flag_row, own_flags, tone};
use super::{Kind, Row, Tone, node_name, part_of, time};
use crate::{Sources, duration};

/// The ranks of the rows of a master and of a replica, whose flags matter less.
const MASTER_RANK: u8 = 6;
const REPLICA_RANK: u8 = 11;

/// The rows of a node that does not act.
pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    // On a replica, only the timer for its own master has an effect.
    let (rank, master) = match node.role {
        RoleOnStage::Replica { of } => (REPLICA_RANK, of),
        RoleOnStage::Master | RoleOnStage::Sentinel => (MASTER_RANK, None),
    };
    let matters = |one: &&Suspicion| {
        master.is_none_or(|master| master == one.peer) && scene.opinions.candidacy.is_none()
    };
    let all = || scene.suspicions.iter().filter(matters);

    // Only a master that has one open case has room for the evidence.
    let open: Vec<&Suspicion> = all().filter(|one| is_open(one)).collect();
    let case = match open[..] {
        [only] if only.is_voter => Some(only),
        _ => None,
    };
    let others = || all().filter(|&one| Some(one) != case);

    // A flag that a moment has shown must stay, or the peer would seem to have recovered.
    let flagged = scene.suspicions.iter().filter(|&one| Some(one) != case);
    let flags: Vec<_> =
        flagged.filter_map(|one| Some((one.peer, one.flag, tone(one.flag)?))).collect();
    let mut rows = own_flags(rank + 1, &flags);

    // The node timeout does not run for a peer without an address.
    let has_timer = |one: &&Suspicion| {
        let mut wrong = scene.wrong_addresses.iter();
        one.is_waiting() && !wrong.any(|wrong| wrong.peer == one.peer && wrong.address.is_none())
    };
    let longest = others().filter(has_timer).max_by_key(|one| one.waited);
    rows.extend(longest.map(|one| timer(sources, scene, rank, one)));

    if let Some(case) = case.filter(|case| case.flag == Opinion::Pfail || has_timer(case)) {
        rows.push(state(sources, scene, rank, case));
        rows.extend(evidence(sources, rank, case));
    }
    rows
}

/// Whether the node itself misses the peer, and has not yet flagged it FAIL.
fn is_open(suspicion: &Suspicion) -> bool {
    suspicion.is_waiting() || suspicion.flag == Opinion::Pfail
}

/// The rows for a `change` of a timer, a flag or the reports.
pub fn changed(sources: &Sources, scene: &NodeScene, change: &Change) -> Vec<Row> {
    let find = |peer: u16| scene.suspicions.iter().find(|one| one.peer == peer);
    match *change {
        Change::Timer { peer } => {
            Vec::from_iter(find(peer).map(|one| state(sources, scene, 0, one).changed()))
        }
        Change::Flag { peer, before, told_by } => {
            let suspicion = find(peer);
            let now = suspicion.map_or(Opinion::Ok, |one| one.flag);
            let mut row = flag_row(0, peer, now, tone(now).unwrap_or(Tone::Good));
            if let Some(before) = before.filter(|_| !sources.is_narrow()) {
                let (from, to) = (flag_name(before), flag_name(now));
                row.value = Some(message!("{from} \u{2192} {to}", from, to));
            }

            let mut rows = vec![row.changed()];
            match (told_by, suspicion) {
                (Some(by), _) => rows.push(Row::pair(5, message!("told by"), node_name(by))),
                (None, Some(one))
                    if one.timed_out.is_some() && (one.is_voter || now == Opinion::Fail) =>
                {
                    rows.extend(evidence(sources, 0, one));
                }
                (None, _) => {}
            }
            rows
        }
        Change::Reports { peer } => {
            let Some(one) = find(peer) else { return Vec::new() };
            let mut rows = vec![state(sources, scene, 1, one)];
            rows.extend(evidence(sources, 0, one));
            if let Some(count) = rows.pop() {
                rows.push(count.changed());
            }
            rows
        }
        _ => Vec::new(),
    }
}

/// The row that names the peer: with its timer while that runs, and else with its flag.
fn state(sources: &Sources, scene: &NodeScene, rank: u8, suspicion: &Suspicion) -> Row {
    let Suspicion { peer, flag, .. } = *suspicion;
    match suspicion.waited {
        Some(_) => timer(sources, scene, rank, suspicion),
        None => flag_row(rank, peer, flag, tone(flag).unwrap_or(Tone::Plain)),
    }
}

fn timer(sources: &Sources, scene: &NodeScene, rank: u8, suspicion: &Suspicion) -> Row {
    // A node looks at its timers ten times a second, so one can be a little overdue.
    let timeout = SimDuration::from_millis(scene.opinions.timeout_ms);
    let waited = suspicion.waited.unwrap_or_default().min(timeout);
    let times = match sources.is_narrow() {
        true => time(waited),
        false => part_of(duration(waited), duration(timeout)),
    };

    let node = Arg::Node(suspicion.peer);
    let parts = (waited.millis(), timeout.millis());
    let gauge = Row::gauge(rank, message!("{node} is silent", node), times, parts);
    gauge.or(message!("{node}?", node)).toned(Tone::Warn)
}

/// The rows that add up to the node's count, and last the count; none while nothing is counted.
fn evidence(sources: &Sources, rank: u8, suspicion: &Suspicion) -> Vec<Row> {
    let mut rows = Vec::new();
    if let Some(age) = suspicion.timed_out {
        let row = match suspicion.is_voter {
            true => Row::pair(rank + 2, message!("\u{2713} its own timer ran out"), ago(age)),
            false => Row::pair(rank + 2, message!("its own timer"), message!("does not count")),
        };
        rows.push(if suspicion.is_voter { row.or(message!("\u{2713} timer")) } else { row });
    }

    if !suspicion.reporters.is_empty() {
        let nodes = Arg::list(suspicion.reporters.iter().copied().map(Arg::Node));
        let reports = plural!(
            suspicion.reporters.len(),
            "\u{2713} a report from {nodes}",
            "\u{2713} reports from {nodes}",
            nodes
        );
        rows.push(Row::plain(rank + 1, reports).or(message!("\u{2713} {nodes}", nodes)));
    }

    if !rows.is_empty() {
        rows.push(count(sources.scene.designs, rank, suspicion));
    }
    rows
}

fn count(designs: Designs, rank: u8, suspicion: &Suspicion) -> Row {
    let (have, masters) = (suspicion.count(), suspicion.masters);
    let name = plural!(masters, "{have} of {count} master", "{have} of {count} masters", have);
    let needed = designs.fail_quorum(masters);
    let (verdict, tone) = match (have >= needed, suspicion.flag) {
        (false, _) => (message!("needs {needed}", needed), Tone::Warn),
        (true, Opinion::Fail) if designs.changes_fail_quorum() => (message!("enough"), Tone::Bad),
        (true, Opinion::Fail) => (message!("a majority"), Tone::Bad),
        // Redis 7.0 compares the count only when a report arrives, and only after its own PFAIL.
        (true, Opinion::Pfail) => (message!("FAIL soon"), Tone::Warn),
        (true, _) => (message!("awaits its timer"), Tone::Warn),
    };
    let short = message!("{have} of {masters}", have, masters);
    Row::new(Kind::Count, rank, name, Some(verdict)).or(short).toned(tone)
}

fn ago(age: SimDuration) -> Message {
    match age {
        SimDuration::MAX => Message::default(),
        _ if age.millis() < 50 => message!("now"),
        _ => message!("{time} ago", time = duration(age)),
    }
}
