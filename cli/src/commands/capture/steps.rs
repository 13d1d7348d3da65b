//! The steps that bring the simulated cluster into the state that the queried node reports.
//!
//! `CLUSTER NODES` shows only effects, so the steps are one possible cause. They need not succeed:
//! `compare` checks the result. The order matters, because FAIL needs a majority of live masters:
//!
//! 1. Build the cluster, unless the front matter can describe it. Copy settings and open slots.
//! 2. Stop the FAIL nodes. Restart their replicas, which then cannot start an election.
//! 3. Make the PFAIL nodes unreachable.
//! 4. Add the faults that need no node timeout: `noaddr`, closed links and handshakes.

use hashslot::real::NodeEntry;
use hashslot_core::base::SimDuration;
use hashslot_core::sim::Setup;

use super::layout::{Layout, handshakes, open_slots, port};
use super::snapshot::{FULL_COVERAGE, Snapshot, VALIDITY_FACTOR, unassigned_slots};

/// The longest wait that a step may have.
const WAIT_MAX: SimDuration = SimDuration::from_secs(3_600);
/// Long enough for every node to reconnect, which it attempts every 100 ms. The wait ends between
/// two attempts, because a link counts as connected during an attempt.
const RECONNECT: SimDuration = SimDuration::from_millis(250);

/// How a node becomes PFAIL without becoming FAIL.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pfail {
    /// Stop the node. Works if too few masters remain to agree on FAIL.
    Stop,
    /// Partition the node from the queried node only.
    Cut,
}

/// Returns candidate step sequences, the most promising first.
pub fn candidates(snapshot: &Snapshot, layout: &Layout) -> Vec<Vec<String>> {
    let is_down = |row: &NodeEntry| row.has("fail") || row.has("fail?");
    let live = layout.select(|row| reports_failures(layout, row) && !is_down(row)).len();
    let [first, second] =
        if live < majority(layout) { [Pfail::Stop, Pfail::Cut] } else { [Pfail::Cut, Pfail::Stop] };
    // A silent link is closed for one tick in every node timeout; a longer wait ends after it.
    let attempts =
        [(first, RECONNECT), (first, SimDuration::from_millis(450)), (second, RECONNECT)];
    let mut lists = Vec::new();
    for (pfail, last_wait) in attempts {
        let mut script = Script { snapshot, layout, steps: Vec::new() };
        script.build();
        script.configure();
        let suspects = script.mark_fail();
        script.mark_pfail(&suspects, pfail);
        script.finish(last_wait);
        if !lists.contains(&script.steps) {
            lists.push(script.steps);
        }
    }
    lists
}

/// How many failure reports FAIL needs.
fn majority(layout: &Layout) -> usize {
    layout.select(|row| !row.slots.is_empty()).len() / 2 + 1
}

/// Whether the failure reports of this node count.
fn reports_failures(layout: &Layout, row: &NodeEntry) -> bool {
    let profile = Setup::default().with_version(layout.shape.version).profile;
    !row.slots.is_empty() || row.has("master") && profile.empty_masters_judge
}

struct Script<'a> {
    snapshot: &'a Snapshot,
    layout: &'a Layout<'a>,
    steps: Vec<String>,
}

impl Script<'_> {
    fn myself(&self) -> usize {
        port(self.layout.myself)
    }

    fn verb(&mut self, verb: &str, node: usize) {
        self.steps.push(format!("$ {verb} {}", port(node)));
    }

    fn config(&mut self, node: usize, name: &str, value: &str) {
        self.steps.push(format!("$ config {} {name} {value}", port(node)));
    }

    /// Adds a `run until` step whose timeout is long enough for gossip to reach all nodes.
    fn wait_until(&mut self, condition: &str) {
        let limit = (self.snapshot.node_timeout * 3).clamp(SimDuration::from_secs(60), WAIT_MAX);
        self.steps.push(format!("$ run until {condition} within {limit}"));
    }

    /// Stops a node so that its link stays in the reported state.
    fn stop(&mut self, node: usize) {
        self.verb(if self.layout.rows[node].is_connected { "pause" } else { "kill" }, node);
    }

    fn build(&mut self) {
        let shape = &self.layout.shape;
        if shape.as_uniform().is_some() {
            return;
        }
        for (index, node) in shape.nodes.iter().enumerate() {
            let ends = node.slots.iter().flat_map(|range| [range.first, range.last]);
            let ends: Vec<String> = ends.map(|slot| slot.to_string()).collect();
            let node = port(index);
            if !ends.is_empty() {
                self.steps.push(format!("{node}> CLUSTER ADDSLOTSRANGE {}", ends.join(" ")));
            }
            self.steps.push(format!("{node}> CLUSTER SET-CONFIG-EPOCH {}", index + 1));
        }
        for index in 1..shape.nodes.len() {
            self.steps.push(format!("{}> CLUSTER MEET 127.0.0.1 {}", port(0), port(index)));
        }
        let replicas = || {
            let nodes = shape.nodes.iter().enumerate();
            nodes.filter_map(|(index, node)| Some((port(index), port(node.master?))))
        };
        for (replica, master) in replicas() {
            self.steps.push(format!("$ run until {replica} knows {master}"));
            self.steps.push(format!("{replica}> CLUSTER REPLICATE <id {master}>"));
        }
        self.wait_until("settled");
        // A replica that was never linked cannot take over.
        for (replica, master) in replicas() {
            self.steps.push(format!("$ run until {replica} linked to {master}"));
        }
    }

    fn configure(&mut self) {
        let (snapshot, layout, myself) = (self.snapshot, self.layout, self.myself());
        for (name, value) in &snapshot.settings {
            (0..layout.rows.len()).for_each(|node| self.config(node, name, value));
        }
        let table = &snapshot.view.table;
        let can_be_up = unassigned_slots(table) == 0
            || table.slot_count() > 0 && snapshot.setting(FULL_COVERAGE).is_some();
        if layout.shape.as_uniform().is_none() && can_be_up {
            self.steps.push(format!("$ run until {myself} cluster ok"));
        }
        let no_failover = layout.select(|row| row.has("nofailover"));
        for &node in &no_failover {
            self.config(node, "cluster-replica-no-failover", "yes");
        }
        if !no_failover.is_empty() {
            // Heartbeats carry the flag.
            let wait = snapshot.node_timeout.clamp(SimDuration::from_secs(2), WAIT_MAX);
            self.steps.push(format!("$ run {wait}"));
        }
        for open in open_slots(layout.rows[layout.myself]) {
            if let Some(peer) = layout.index_of(open.peer).map(port) {
                let (slot, state) = (open.slot, open.state);
                self.steps.push(format!("{myself}> CLUSTER SETSLOT {slot} {state} <id {peer}>"));
            }
        }
    }

    /// Adds the steps that put nodes into FAIL. Returns the nodes to make PFAIL, including the FAIL
    /// nodes that had to stay up to form a majority.
    fn mark_fail(&mut self) -> Vec<usize> {
        let (snapshot, layout, myself) = (self.snapshot, self.layout, self.myself());
        let reporters = layout.select(|row| reports_failures(layout, row));
        let mut spare = reporters.len().saturating_sub(majority(layout));
        let (mut failed, mut suspects) = (Vec::new(), layout.select(|row| row.has("fail?")));
        // Masters without slots come last in the layout, and are stopped first.
        for node in layout.select(|row| row.has("fail")).into_iter().rev() {
            match (reporters.contains(&node), spare) {
                (true, 0) => suspects.push(node),
                (is_reporter, _) => {
                    spare -= usize::from(is_reporter);
                    failed.insert(0, node);
                }
            }
        }
        failed.iter().for_each(|&node| self.stop(node));
        for (replica, _) in layout.stuck_replicas() {
            self.verb("kill", replica);
            self.verb("restart", replica);
            // A restart resets the settings. `finish` restores the validity factor.
            for (name, value) in snapshot.settings.iter().filter(|it| it.0 != VALIDITY_FACTOR) {
                self.config(replica, name, value);
            }
        }
        for node in failed {
            self.wait_until(&format!("{myself} sees {} fail", port(node)));
        }
        suspects
    }

    fn mark_pfail(&mut self, suspects: &[usize], pfail: Pfail) {
        let myself = self.myself();
        let mut to_kill = Vec::new();
        for &node in suspects {
            match (pfail, self.layout.rows[node].is_connected) {
                (Pfail::Stop, _) => self.stop(node),
                (Pfail::Cut, true) => self.verb(&format!("cut {myself} <->"), node),
                // A partition would also hide that the connection was closed.
                (Pfail::Cut, false) => {
                    for kind in ["ping", "pong"] {
                        self.steps.push(format!("$ drop {kind} {} -> {myself}", port(node)));
                    }
                    to_kill.push(node);
                }
            }
        }
        for &node in suspects {
            self.wait_until(&format!("{myself} sees {} pfail", port(node)));
        }
        to_kill.iter().for_each(|&node| self.verb("kill", node));
        if !to_kill.is_empty() {
            self.steps.push("$ drop none".to_owned());
        }
    }

    fn finish(&mut self, last_wait: SimDuration) {
        let (snapshot, layout, myself) = (self.snapshot, self.layout, self.myself());
        let is_marked = |row: &NodeEntry| row.has("fail") || row.has("fail?");
        for node in layout.select(|row| !row.is_connected && !is_marked(row)) {
            self.verb("kill", node);
        }
        // Another id at the address of a node gives `noaddr`.
        let replaced = layout.select(|row| row.has("noaddr"));
        for &node in &replaced {
            self.steps.push(format!("$ restart {} without nodes.conf", port(node)));
        }
        // A FAIL master that answers pings again keeps the flag for two node timeouts.
        let is_back =
            |row: &NodeEntry| row.has("fail") && row.is_connected && row.ping_sent_ms == 0;
        for node in layout.select(|row| is_back(row) && !row.slots.is_empty()) {
            self.verb("resume", node);
        }
        if layout.rows.iter().any(|row| !row.is_connected || is_marked(row)) {
            self.steps.push(format!("$ run {last_wait}"));
        }
        // The new node must not replicate to a replica whose link is down in the real cluster.
        let master = layout.shape.nodes[layout.myself].master;
        let is_link_down = snapshot.view.master_link.as_deref() == Some("down");
        if let Some(master) = master.filter(|node| is_link_down && replaced.contains(node)) {
            self.verb("kill", master);
        }
        if let Some(factor) = snapshot.setting(VALIDITY_FACTOR) {
            for (replica, _) in layout.stuck_replicas() {
                self.config(replica, VALIDITY_FACTOR, factor);
            }
        }
        for offset in 0..handshakes(&snapshot.view.table).count() {
            let unused = port(layout.rows.len() + offset);
            self.steps.push(format!("{myself}> CLUSTER MEET 127.0.0.1 {unused}"));
        }
    }
}
