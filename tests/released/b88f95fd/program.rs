//! A program that uses the libraries of commit b88f95fd.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use hashslot::real::diff::{self, Outcome, Pace, Plan, Report, Stopped, TargetInfo};
use hashslot::real::{
    Address, Cluster, Connection, Endpoint, LiveError, LiveResult, LogLine, Login,
    NODES_CONF, NodeEntry, Nodes, ObservedNote, Options, ServerBinary, Stamp, Target, TargetKind,
    Topology, connect, log_in, look_up, play,
};
use hashslot_core::lab::{Lab, Request, RequestKind, ResponseKind};
use hashslot_core::lesson::Finding;
use hashslot_core::sim::step::{Line, Step};
use hashslot_core::store::Reply;
use hashslot_core::{Lesson, Player, Port, SimDuration, Setup, Version};

const LEVEL: &str = include_str!("levels/06-a-server-dies.md");

/// `node` is the first master of a cluster of three masters and three replicas, without a password.
pub fn main(node: SocketAddr) {
    play_a_challenge();
    read_what_servers_print();
    ask_a_cluster(node).unwrap();
}

fn play_a_challenge() {
    let level = Lesson::parse("level.md", LEVEL).unwrap();
    assert!(level.is_level() && Player::test(Arc::new(level)).findings().is_empty());
    let ask = RequestKind::OpenText { file: "level.md".into(), source: LEVEL.into() };
    let answer = Lab::new().handle(Request { id: 1, ask }).remove(0).answer;
    let ResponseKind::Opened { shown, .. } = answer else { panic!("{answer:?}") };
    assert!(!shown.level.unwrap().is_day);
}

fn read_what_servers_print() {
    let address: Address = "rediss://ann:secret@redis.example:6380".parse().unwrap();
    assert_eq!((address.host.as_str(), address.port, address.is_tls), ("redis.example", 6380, true));
    assert!(Login::of(None, &address).unwrap().is_some() && !address.to_string().contains("secret"));

    let endpoint = Endpoint::parse("10.0.0.1:6379@16379,redis-1").unwrap();
    assert_eq!((endpoint.bus_port, endpoint.hostname.as_str()), (Some(16379), "redis-1"));

    let line = LogLine::parse("7:M 01 Jan 2026 00:00:02.500 * Ready to accept connections").unwrap();
    assert_eq!((line.role, line.level, line.stamp.millis_since(Stamp::of_day(2_000))), ('M', '*', 500));

    assert_eq!("docker".parse::<TargetKind>().unwrap(), TargetKind::Docker);
    assert!("cloud".parse::<TargetKind>().is_err());
}

fn ask_a_cluster(node: SocketAddr) -> Result<(), Box<dyn std::error::Error>> {
    let mut first: Connection = connect(look_up("127.0.0.1", node.port())?, None)?;
    assert_eq!(first.send(&["SET", "b", "1"])?, Reply::ok());
    let Reply::Bulk(text) = first.send(&["CLUSTER", "NODES"])? else { panic!("it is a text") };
    let topology = Topology::parse(std::str::from_utf8(&text)?).unwrap();
    let myself: &NodeEntry = topology.myself().unwrap();
    assert!(myself.has("master") && topology.row(myself.id) == Some(myself));
    assert_eq!((topology.rows.len(), topology.slot_count()), (6, 16384));
    assert_eq!(Endpoint::parse(&myself.address).unwrap().resolve(node.ip())?, node);

    let mut second = Connection::open(node, Duration::from_secs(120))?;
    log_in(&mut second, &node, None)?;
    assert_eq!(second.send(&["GET", "b"])?, Reply::bulk("1"));
    Ok(())
}

/// This needs real servers, so it only has to compile.
#[allow(dead_code)]
fn on_real_servers(lesson: Arc<Lesson>, setup: Setup, port: Port, step: Step) -> Result<(), LiveError> {
    let program: ServerBinary = ServerBinary::find(Version::Redis7)?;
    let mut cluster = Cluster::start(&program, &setup)?;
    let _: Vec<Finding> = play(lesson.clone(), &mut cluster, |_: usize, _: &Line, _: &[String]| ());
    let _: (Vec<ObservedNote>, LiveResult) = cluster.apply(&step);
    let _: Vec<String> = cluster.perform(&Line::Step(step));
    cluster.run_for(SimDuration::from_secs(1));
    let _: (Option<Reply>, Option<Topology>) = (cluster.ask_node(port, &["PING"]), cluster.topology(port));
    let nodes: &dyn Nodes = cluster.nodes();
    let _: (Vec<Port>, String, String) = (nodes.ports(), nodes.log_text(port), nodes.file(port, NODES_CONF));
    let _: Option<SocketAddr> = nodes.door(port).map(Into::into);

    let against = TargetInfo { target: "processes".into(), version: program.version().into(), warnings: Vec::new() };
    let mut cluster = Cluster::on(&Target::Processes(program), &setup, Options::default())?;
    let pace = Pace::as_written(SimDuration::from_secs(5));
    let plan = Plan { lesson: &lesson, pace, against, again: String::new(), leaves_out: &[], setup, form: &|_| None };
    let report: Result<Report, Stopped> =
        diff::simulate_all(&plan).and_then(|simulated| diff::compare(plan, &simulated, &mut cluster, |_, _| ()));
    let _: bool = report.is_ok_and(|report| report.outcome == Outcome::Equal && report.first().is_none());
    let _: Vec<String> = hashslot::real::clean();
    Ok(())
}
