//! The round trip: a simulated cluster gets a known fault, and the doctor gets only the text that
//! its running nodes print.

mod little;

use std::collections::BTreeMap;

use hashslot_base::{SimRng, slot_of_key};
use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Certainty, Finding, Outcome};
use hashslot_doctor::{Paste, Report, examine};
use hashslot_lesson::perform;
use hashslot_node::Version;
use hashslot_sim::session::Budget;
use hashslot_sim::step::{Line, Port};
use hashslot_sim::{Level, Session, Setup, Trace};
use hashslot_store::Reply;
use hashslot_view::log_of;

/// A kind of fault.
struct Kind {
    name: &'static str,
    /// The numbers of replicas per master with which it is a fault.
    replicas: &'static [u16],
    plant: fn(&mut Run),
    /// The keys that name this cause. One must be a finding's cause or problem.
    accepted: &'static [&'static str],
    /// Other causes that are true of such a cluster, so that they may be stated as certain.
    also_true: &'static [&'static str],
}

const fn kind(
    name: &'static str,
    replicas: &'static [u16],
    plant: fn(&mut Run),
    accepted: &'static [&'static str],
) -> Kind {
    Kind { name, replicas, plant, accepted, also_true: &[] }
}

const ANY: &[u16] = &[0, 1, 1, 2];
const SOME: &[u16] = &[1, 1, 2];

const KINDS: [Kind; 16] = [
    kind("master without replica stops", &[0], stop_master, &["obstacle-no-replica"]),
    kind("whole shard stops", SOME, stop_shard, &["obstacle-replicas-absent"]),
    kind("most masters stop", ANY, stop_majority, &["obstacle-no-majority"]),
    kind("replicas may not take over", SOME, forbid_failover, &["obstacle-no-failover"]),
    kind("replicas restart without master", SOME, restart_replicas, &["obstacle-never-linked"]),
    kind("node without slots stops", SOME, stop_spare_node, &["obstacle-no-answer"]),
    Kind {
        also_true: &["obstacle-no-address", "obstacle-old-id", "obstacle-no-replica"],
        ..kind(
            "master loses nodes.conf",
            ANY,
            wipe_master,
            &["problem-master-new-id", "problem-old-id"],
        )
    },
    kind("replica loses nodes.conf", SOME, wipe_replica, &["obstacle-old-id"]),
    kind("slots deleted", ANY, delete_slots, &["obstacle-no-claim"]),
    kind("reshard interrupted", ANY, open_slot, &["obstacle-slot-open"]),
    kind("master forgotten", &[0], forget_master, &["obstacle-unknown-owner"]),
    kind("all nodes move", ANY, move_all, &["obstacle-old-address", "obstacle-address-dropped"]),
    kind("partition", ANY, partition, &["obstacle-cut"]),
    kind("bus port closed", ANY, close_bus, &["obstacle-firewall", "obstacle-closed"]),
    kind("wrong masterauth", SOME, change_password, &["obstacle-password"]),
    kind("disk full", ANY, fill_disk, &["cause-disk-full"]),
];

struct Run {
    session: Session,
    rng: SimRng,
    script: Vec<String>,
    /// The nodes of which a finding must name one; any node if it is empty.
    victims: Vec<Port>,
}

impl Run {
    fn new(seed: u64, replicas: &[u16]) -> Run {
        let mut rng = SimRng::new(seed, "round trip", 0);
        let (masters, replicas) = (pick(&mut rng, &[3, 3, 3, 4, 5]), pick(&mut rng, replicas));
        let address = "192.0.2.11:6379".parse().ok().filter(|_| rng.range(2) == 0);
        let setup = Setup { masters, replicas, seed, address, ..Setup::default() }
            .with_version(pick(&mut rng, &Version::ALL))
            .with_setting("cluster-node-timeout", pick(&mut rng, &["2000", "5000", "15000"]))
            .and_then(|it| it.with_setting("appendonly", pick(&mut rng, &["yes", "no"])))
            .expect("these are settings");
        let script = vec![format!("# {}, {masters} x {replicas}", setup.profile.version)];
        let session = Session::with(setup, Level::Facts, Budget::default());
        let mut run = Run { session, rng, script, victims: Vec::new() };
        (0..6).for_each(|key| run.play(&format!("> SET k{key} 1")));
        run.play("$ run 1s");
        run
    }

    fn play(&mut self, line: &str) {
        perform(&mut self.session, &Line::parse(line).expect("the line is a step"));
        self.script.push(line.to_owned());
    }

    /// Waits for three to five node timeouts, and for a full resync.
    fn wait(&mut self) {
        let millis = self.session.setup().config.node_timeout_ms * (3 + self.rng.range(3));
        self.play(&format!("$ run {}ms", millis + 7_000));
    }

    fn node(&self, port: Port) -> &hashslot_node::Node {
        self.session.world().node(port).expect("the node exists")
    }

    fn nodes(&self) -> Vec<Port> {
        self.session.world().servers().map(|(_, port, _)| port).collect()
    }

    /// The masters with slots, in random order.
    fn masters(&mut self) -> Vec<Port> {
        let mut all = self.nodes();
        all.retain(|&port| !self.node(port).own_slots().is_empty());
        (0..all.len()).map(|_| all.swap_remove(self.rng.index(all.len()))).collect()
    }

    /// A random master as the victim, and its replicas.
    fn shard(&mut self) -> (Port, Vec<Port>) {
        let master = self.masters()[0];
        let mut replicas = self.nodes();
        replicas.retain(|&port| self.node(port).master() == Some(self.node(master).id()));
        self.victims = vec![master];
        (master, replicas)
    }

    fn stop(&mut self, node: Port) {
        let verb = pick(&mut self.rng, &["kill", "kill", "crash", "pause"]);
        self.play(&format!("$ {verb} {node}"));
    }

    /// Does up to two things that leave a cluster healthy.
    fn add_history(&mut self) {
        for _ in 0..self.rng.range(3) {
            let ((master, replicas), target) = (self.shard(), self.masters()[0]);
            match (self.rng.range(3), replicas.first()) {
                (0, Some(replica)) => self.play(&format!("{replica}> CLUSTER FAILOVER")),
                (1, Some(_)) => {
                    self.play(&format!("$ kill {master}"));
                    self.wait();
                    self.play(&format!("$ restart {master}"));
                }
                _ if master == target => {}
                _ => {
                    let (address, slots) = (self.address(master), 1 + self.rng.range(4));
                    self.play(&format!(
                        "$ redis-cli --cluster reshard {address} --cluster-from <id {master}> \
                         --cluster-to <id {target}> --cluster-slots {slots} --cluster-yes"
                    ));
                }
            }
            self.wait();
        }
        self.victims.clear();
    }

    fn address(&self, port: Port) -> String {
        let addr = self.session.world().addr_of(port).expect("the node exists");
        format!("{}:{}", addr.ip, addr.port)
    }

    /// What an operator collects from each node that answers: three replies, and its log.
    fn texts(&self) -> Vec<(String, String)> {
        let (mut world, mut files) = (self.session.world().clone(), Vec::new());
        for (actor, port, _) in self.session.world().servers().filter(|it| it.2.is_running()) {
            let address = self.address(port);
            let ask = |command: &str| {
                let words: Vec<&[u8]> = command.split(' ').map(str::as_bytes).collect();
                let reply = world.command(actor, &words, &mut Trace::new(Level::Off));
                let (Reply::Bulk(text) | Reply::Verbatim { text, .. }) = reply else {
                    panic!("{reply:?} is no text")
                };
                format!("{address}> {command}\n{}\n", String::from_utf8_lossy(&text))
            };
            let replies = ["CLUSTER NODES", "CLUSTER INFO", "INFO"].map(ask).concat();
            let log = log_of(self.session.world(), self.session.trace(), actor, port.number());
            files.extend([
                (format!("{address}.txt"), replies),
                (format!("{address}.log"), log.join("\n")),
            ]);
        }
        files
    }

    fn examine(&self) -> Report {
        let texts = self.texts();
        let inputs: Vec<Input> = texts.iter().map(|(name, text)| Input { name, text }).collect();
        examine(&Paste::read(&inputs).expect("nodes print what the doctor reads"))
    }

    fn describe(&self, seed: u64, report: &Report) -> String {
        let finding = |it: &Finding| {
            let cause =
                it.cause.as_ref().map(|it| (it.certainty, &it.statement.kind, &it.statement.text));
            format!("  {:?} {}: {} {cause:?}\n", it.severity, it.problem.kind, it.problem.text)
        };
        let differences = report.copy.as_ref().map(|copy| copy.differences.first());
        let findings: String = report.findings.iter().map(finding).collect();
        format!(
            "seed {seed}: {}\n{findings}  {differences:?} {:?}\n",
            self.script.join("; "),
            report.unexplained
        )
    }
}

fn pick<T: Copy>(rng: &mut SimRng, from: &[T]) -> T {
    from[rng.index(from.len())]
}

fn stop_master(run: &mut Run) {
    let (master, _) = run.shard();
    run.stop(master);
}

fn stop_shard(run: &mut Run) {
    let (master, replicas) = run.shard();
    replicas.into_iter().chain([master]).for_each(|node| run.stop(node));
}

fn stop_majority(run: &mut Run) {
    let masters = run.masters();
    run.victims = masters[..masters.len().div_ceil(2)].to_vec();
    run.victims.clone().into_iter().for_each(|node| run.stop(node));
}

fn forbid_failover(run: &mut Run) {
    let (master, replicas) = run.shard();
    for replica in replicas {
        run.play(&format!("$ config {replica} cluster-replica-no-failover yes"));
    }
    run.stop(master);
}

fn restart_replicas(run: &mut Run) {
    let (master, replicas) = run.shard();
    run.play(&format!("$ kill {master}"));
    for replica in replicas {
        run.play(&format!("$ kill {replica}"));
        run.play(&format!("$ restart {replica}"));
    }
}

/// Stops a replica, or a master that a replica then replaces.
fn stop_spare_node(run: &mut Run) {
    let (master, replicas) = run.shard();
    let node = pick(&mut run.rng, &[master, replicas[0]]);
    run.victims = vec![node];
    run.stop(node);
}

fn wipe(run: &mut Run, node: Port) {
    run.victims = vec![node];
    run.play(&format!("$ kill {node}"));
    run.play(&format!("$ restart {node} without nodes.conf"));
}

fn wipe_master(run: &mut Run) {
    let (master, _) = run.shard();
    wipe(run, master);
}

fn wipe_replica(run: &mut Run) {
    let (_, replicas) = run.shard();
    wipe(run, replicas[0]);
}

fn delete_slots(run: &mut Run) {
    let master = run.masters()[0];
    let slot = run.node(master).own_slots().iter().nth(100).expect("a master has many slots");
    for node in if run.rng.range(2) == 0 { run.nodes() } else { vec![master] } {
        run.play(&format!("{node}> CLUSTER DELSLOTS {slot}"));
    }
}

fn open_slot(run: &mut Run) {
    let masters = run.masters();
    let slot = slot_of_key(b"k0");
    let (owner, others): (Vec<Port>, Vec<Port>) =
        masters.iter().partition(|&&it| run.node(it).own_slots().contains(slot));
    let (source, target) = (owner[0], others[0]);
    run.victims = vec![source];
    run.play(&format!("{target}> CLUSTER SETSLOT {slot} IMPORTING <id {source}>"));
    if run.rng.range(3) > 0 {
        run.play(&format!("{source}> CLUSTER SETSLOT {slot} MIGRATING <id {target}>"));
    }
}

fn forget_master(run: &mut Run) {
    let (master, _) = run.shard();
    for node in run.nodes().into_iter().filter(|&node| node != master) {
        run.play(&format!("{node}> CLUSTER FORGET <id {master}>"));
    }
}

fn move_all(run: &mut Run) {
    run.nodes().iter().for_each(|node| run.play(&format!("$ kill {node}")));
    for (index, node) in run.nodes().into_iter().enumerate() {
        run.play(&format!("$ restart {node} at 192.0.2.{}", 101 + index));
    }
}

fn partition(run: &mut Run) {
    let (master, replicas) = run.shard();
    let with_replica = replicas.first().filter(|_| run.rng.range(2) == 0);
    let replica = with_replica.map(Port::to_string).unwrap_or_default();
    run.play(format!("$ partition {master} {replica}").trim_end());
}

fn close_bus(run: &mut Run) {
    let (master, _) = run.shard();
    run.play(&format!("$ close {master} bus"));
}

fn change_password(run: &mut Run) {
    let (master, replicas) = run.shard();
    run.victims.clear();
    run.play(&format!("$ config {master} requirepass secret"));
    run.play(&format!("{}> CLIENT KILL TYPE master", replicas[0]));
}

fn fill_disk(run: &mut Run) {
    let master = run.masters()[0];
    run.play(&format!("$ config {master} save \"3600 1\""));
    run.play(&format!("$ disk {master} full"));
    run.play(&format!("{master}> BGSAVE"));
}

/// The result of one broken cluster.
struct Verdict {
    kind: &'static str,
    is_named: bool,
    is_certainly_wrong: bool,
    is_repair_tried: bool,
    description: String,
}

fn break_and_examine(seed: u64) -> Verdict {
    let kind = &KINDS[seed as usize % KINDS.len()];
    let mut run = Run::new(seed, kind.replicas);
    run.add_history();
    (kind.plant)(&mut run);
    run.wait();
    let report = run.examine();
    let victims: Vec<String> = run.victims.iter().map(|&node| run.address(node)).collect();
    let names_it = |finding: &&Finding| {
        let statements = finding.cause.iter().map(|it| &it.statement).chain([&finding.problem]);
        let is_about = |victim: &String| statements.clone().any(|it| it.text.contains(victim));
        statements.clone().any(|it| kind.accepted.contains(&it.kind.as_str()))
            && (victims.is_empty() || victims.iter().any(is_about))
    };
    let is_wrong = |finding: &Finding| {
        let is_true = |key: &str| kind.accepted.contains(&key) || kind.also_true.contains(&key);
        let cause = finding.cause.as_ref().filter(|it| it.certainty == Certainty::Certain);
        !names_it(&finding) && cause.is_some_and(|it| !is_true(&it.statement.kind))
    };
    let named = report.findings.iter().find(names_it);
    Verdict {
        kind: kind.name,
        is_named: named.is_some(),
        is_certainly_wrong: report.findings.iter().any(is_wrong),
        is_repair_tried: named.and_then(|it| it.repair.as_ref()).is_some_and(|it| it.is_tried),
        description: format!("{}, {}", kind.name, run.describe(seed, &report)),
    }
}

fn assert_causes_are_named(count: u64) {
    let verdicts: Vec<Verdict> = (0..count).map(break_and_examine).collect();
    let mut counts: BTreeMap<&str, [usize; 3]> = BTreeMap::new();
    for verdict in &verdicts {
        let [all, named, tried] = counts.entry(verdict.kind).or_default();
        *all += 1;
        *named += usize::from(verdict.is_named);
        *tried += usize::from(verdict.is_repair_tried);
    }
    for (kind, [all, named, tried]) in counts {
        println!("{kind}: {named} of {all} named, {tried} with a tried repair");
    }
    let described = |select: fn(&Verdict) -> bool| -> Vec<&str> {
        verdicts.iter().filter(|it| select(it)).map(|it| it.description.as_str()).collect()
    };
    let (missed, wrong) = (described(|it| !it.is_named), described(|it| it.is_certainly_wrong));
    println!("{} of {count} missed:\n{}", missed.len(), missed.join("\n"));
    assert!(wrong.is_empty(), "a wrong cause is certain:\n{}", wrong.join("\n"));
    assert!(missed.len() * 10 <= verdicts.len());
}

fn assert_no_fault_is_found(count: u64) {
    let alarm = |seed| {
        let mut run = Run::new(1_000_000 + seed, ANY);
        run.add_history();
        let report = run.examine();
        assert_eq!(report.nodes.len(), run.nodes().len());
        (report.outcome != Outcome::Healthy || !report.disagreements.is_empty())
            .then(|| run.describe(seed, &report))
    };
    let alarms: Vec<String> = (0..count).filter_map(alarm).collect();
    assert!(alarms.is_empty(), "{} false alarms:\n{}", alarms.len(), alarms.join("\n"));
}

#[test]
fn the_planted_cause_is_named() {
    assert_causes_are_named(32);
}

#[test]
fn a_closed_bus_port_is_named_although_the_copy_flags_other_nodes() {
    for seed in [125, 221, 253, 461] {
        let verdict = break_and_examine(seed);
        assert!(verdict.is_named, "{}", verdict.description);
    }
}

#[test]
fn a_healthy_cluster_has_no_fault() {
    assert_no_fault_is_found(20);
}

#[test]
#[ignore = "make conformance runs it"]
fn slow_the_planted_cause_is_named_in_500_clusters() {
    assert_causes_are_named(500);
}

#[test]
#[ignore = "make conformance runs it"]
fn slow_500_healthy_clusters_have_no_fault() {
    assert_no_fault_is_found(500);
}
