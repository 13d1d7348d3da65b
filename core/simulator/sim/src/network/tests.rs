//! Tests of the network's TCP semantics.

use std::net::Ipv4Addr;

use bytes::Bytes;
use hashslot_base::Time;
use hashslot_node::Service;

use super::*;

const A: ActorId = ActorId(0);
const B: ActorId = ActorId(1);
const BUS: u16 = 17_001;
const DELAY: Delay =
    Delay { latency: SimDuration::from_micros(200), jitter: SimDuration::from_micros(200) };

/// Two hosts, 7000 and 7001, and a log of their inputs: time in µs, receiver and description.
struct Harness {
    network: Network,
    queue: Queue,
    log: Vec<(u64, ActorId, String)>,
    /// The ID of the most recently accepted connection.
    accepted: Option<ConnId>,
}

impl Harness {
    fn new() -> Harness {
        let mut network = Network::new(7, DELAY);
        for port in [7000, 7001] {
            network.add_host(Arc::from(port.to_string()), Some(Addr::loopback(port)));
        }
        Harness { network, queue: Queue::default(), log: Vec::new(), accepted: None }
    }

    /// Connects A to B and returns B's ID for the connection.
    fn linked(service: Service) -> (Harness, ConnId) {
        let mut net = Harness::new();
        net.connect(0, service);
        net.run(1);
        let accepted = net.accepted.expect("B listens");
        net.log.clear();
        (net, accepted)
    }

    fn connect(&mut self, conn: u32, service: Service) {
        let port = if service == Service::Bus { BUS } else { 7001 };
        let to = (Ipv4Addr::LOCALHOST, port);
        self.network.connect((A, ConnId(conn)), to, service, event(), &mut self.queue);
    }

    fn send(&mut self, from: ActorId, conn: ConnId, text: &str) {
        let packet = Packet::Client(Bytes::copy_from_slice(text.as_bytes()));
        self.network.send((from, conn), packet, event(), &mut self.queue);
    }

    fn a_sends(&mut self, text: &str) {
        self.send(A, ConnId(0), text);
    }

    fn run(&mut self, millis: u64) {
        let end = self.queue.now() + SimDuration::from_millis(millis);
        while self.queue.next_at().is_some_and(|next| next <= end) {
            let Some(Due::Net(due)) = self.queue.pop() else { panic!("only the network is here") };
            self.network.handle(due, &mut self.queue);
            self.drain_outputs();
        }
        self.queue.advance(end);
    }

    fn drain_outputs(&mut self) {
        while let Some(output) = self.network.next_output() {
            let Output::Arrival { to, input, .. } = output else { continue };
            let what = match input {
                Input::Accepted { conn, .. } => {
                    self.accepted = Some(conn);
                    "accepted".to_owned()
                }
                Input::LinkUp { .. } => "up".to_owned(),
                Input::LinkRefused { .. } => "refused".to_owned(),
                Input::LinkClosed { .. } => "closed".to_owned(),
                Input::Received { packet: Packet::Client(bytes), .. } => {
                    String::from_utf8(bytes.to_vec()).unwrap()
                }
                Input::Received { .. } | Input::GaveUp { .. } | Input::Started | Input::Tick => {
                    panic!("nobody sent that")
                }
            };
            self.log.push((self.queue.now().micros(), to, what));
        }
    }

    fn inputs_of(&self, by: ActorId) -> Vec<&str> {
        self.log.iter().filter(|entry| entry.1 == by).map(|entry| entry.2.as_str()).collect()
    }

    /// Returns the time of this input, in whole milliseconds.
    fn when(&self, what: &str) -> Option<u64> {
        self.log.iter().find(|entry| entry.2 == what).map(|entry| entry.0 / 1_000)
    }

    fn cut(&mut self, from: ActorId, to: ActorId) {
        self.network.cut(from, to, &mut self.queue);
    }

    fn heal(&mut self) {
        self.network.heal(A, B, &mut self.queue);
        self.network.heal(B, A, &mut self.queue);
    }
}

fn event() -> EventId {
    EventId { owner: A, count: 0 }
}

#[test]
fn a_connection_takes_a_round_trip_and_then_carries_what_waited() {
    let mut net = Harness::new();
    net.connect(0, Service::Client);
    net.a_sends("early");
    net.run(2);
    assert_eq!(net.inputs_of(B), ["accepted", "early"]);
    assert_eq!(net.inputs_of(A), ["up"]);
    assert!((400..=800).contains(&net.log[1].0), "{:?}", net.log);
}

#[test]
fn jitter_never_reorders_a_connection() {
    let (mut net, _) = Harness::linked(Service::Client);
    let path = Delay { latency: SimDuration::from_millis(1), jitter: SimDuration::from_millis(50) };
    net.network.paths_mut().slow(A, B, path);
    let sent: Vec<String> = (0..200).map(|number| number.to_string()).collect();
    for text in &sent {
        net.a_sends(text);
        net.run(1);
    }
    net.run(100);
    assert_eq!(net.inputs_of(B), sent);
}

#[test]
fn a_short_cut_delays_and_loses_nothing() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.cut(A, B);
    net.cut(B, A);
    net.a_sends("one");
    net.run(300);
    net.a_sends("two");
    net.run(400);
    assert!(net.inputs_of(B).is_empty());
    net.heal();
    net.run(1_000);
    // Sent at 1 ms; retransmissions fail at 201 and 601, and succeed at 1,401.
    assert_eq!(net.inputs_of(B), ["one", "two"]);
    assert_eq!(net.when("one"), Some(1_401));
}

#[test]
fn a_cut_of_one_way_soon_stalls_the_other() {
    let (mut net, accepted) = Harness::linked(Service::Client);
    net.run(100);
    net.cut(A, B);
    net.send(B, accepted, "at once");
    net.run(150);
    net.send(B, accepted, "still before the timeout");
    net.run(100);
    net.send(B, accepted, "too late");
    net.run(5_000);
    assert_eq!(net.inputs_of(A), ["at once", "still before the timeout"]);
    net.heal();
    net.run(10_000);
    assert_eq!(net.inputs_of(A).last(), Some(&"too late"));
}

#[test]
fn an_acknowledgement_under_way_survives_a_cut() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.a_sends("before");
    net.run(60);
    net.cut(B, A);
    net.run(1_000);
    net.a_sends("after");
    net.run(10);
    assert_eq!(net.inputs_of(B), ["before", "after"], "nothing was unacknowledged before");
    net.run(300);
    net.a_sends("stalled");
    net.run(1_000);
    assert_eq!(net.inputs_of(B).len(), 2);
}

#[test]
fn the_second_small_message_on_a_bus_link_waits_40_ms() {
    let (mut net, _) = Harness::linked(Service::Bus);
    net.a_sends("auth-request");
    net.run(1);
    net.a_sends("pong");
    net.run(100);
    assert_eq!(net.when("auth-request"), Some(1));
    let pong = net.when("pong").unwrap();
    assert!((41..=44).contains(&pong), "{pong}");
}

#[test]
fn writes_of_one_loop_iteration_arrive_together() {
    let (mut net, _) = Harness::linked(Service::Bus);
    net.a_sends("ping");
    net.a_sends("auth-request");
    net.run(1);
    let when: Vec<_> = net.log.iter().map(|entry| entry.0).collect();
    assert!(when.len() == 2 && when[0] == when[1], "{:?}", net.log);
    net.a_sends("pong");
    net.run(10);
    assert_eq!(net.inputs_of(B), ["ping", "auth-request"]);
}

#[test]
fn an_answer_on_the_same_link_brings_the_acknowledgement_with_it() {
    let (mut net, accepted) = Harness::linked(Service::Bus);
    net.a_sends("ping");
    net.run(1);
    net.send(B, accepted, "pong");
    net.a_sends("next");
    net.run(10);
    assert!(net.when("next").unwrap() <= 3, "{:?}", net.log);
}

#[test]
fn only_the_opener_of_a_bus_link_waits() {
    let (mut net, accepted) = Harness::linked(Service::Bus);
    net.send(B, accepted, "one");
    net.run(1);
    net.send(B, accepted, "two");
    net.run(2);
    assert_eq!(net.inputs_of(A), ["one", "two"]);
}

#[test]
fn a_killed_process_closes_and_then_refuses() {
    let (mut net, _) = Harness::linked(Service::Bus);
    net.network.kill(B, event(), &mut net.queue);
    net.run(1);
    assert_eq!(net.inputs_of(A), ["closed"]);
    net.connect(1, Service::Bus);
    net.run(1);
    assert_eq!(net.inputs_of(A), ["closed", "refused"]);
}

#[test]
fn a_crashed_machine_is_silent() {
    let (mut net, _) = Harness::linked(Service::Bus);
    net.network.crash(B, &mut net.queue);
    net.a_sends("hello");
    net.connect(1, Service::Bus);
    net.run(60_000);
    assert!(net.log.is_empty(), "{:?}", net.log);
    net.run(70_000);
    assert_eq!(net.when("refused"), Some(127_001), "SYNs were sent at 0, 1, 3, ... 63 s");
}

#[test]
fn what_was_under_way_to_a_crashed_machine_is_sent_again() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.a_sends("under way");
    net.network.crash(B, &mut net.queue);
    net.run(10);
    net.network.boot(B, &mut net.queue);
    net.run(1_000);
    assert_eq!(net.inputs_of(B), [""; 0]);
    assert_eq!(net.inputs_of(A), ["closed"], "the new system knows no such connection");
    assert_eq!(net.when("closed"), Some(201));
}

#[test]
fn a_restarted_machine_resets_old_connections_when_they_speak() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.run(100);
    net.network.crash(B, &mut net.queue);
    net.run(5_000);
    net.network.boot(B, &mut net.queue);
    net.run(5_000);
    assert!(net.log.is_empty(), "a silent connection stays half open");
    net.a_sends("hello?");
    net.run(1);
    assert_eq!(net.inputs_of(A), ["closed"]);
}

#[test]
fn an_unacknowledged_connection_is_reset_after_the_restart() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.a_sends("arrives");
    net.run(10);
    net.network.crash(B, &mut net.queue);
    net.run(1_000);
    net.network.boot(B, &mut net.queue);
    net.run(1_000);
    assert_eq!(net.inputs_of(A), ["closed"]);
}

#[test]
fn closing_in_a_cut_is_not_noticed_until_it_heals() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.run(100);
    net.cut(A, B);
    net.network.close(A, ConnId(0), event(), &mut net.queue);
    net.run(1_000);
    assert!(net.inputs_of(B).is_empty());
    net.heal();
    net.run(2_000);
    assert_eq!(net.inputs_of(B), ["closed"]);
}

#[test]
fn writing_to_a_closed_end_is_answered_with_a_reset() {
    let (mut net, accepted) = Harness::linked(Service::Client);
    net.run(100);
    net.cut(A, B);
    net.network.close(A, ConnId(0), event(), &mut net.queue);
    net.run(110_000);
    net.heal();
    net.run(60_000);
    assert!(net.inputs_of(B).is_empty(), "the FIN was given up");
    net.send(B, accepted, "are you there?");
    net.run(1);
    assert_eq!(net.inputs_of(B), ["closed"]);
}

#[test]
fn a_connection_that_never_gets_through_is_given_up() {
    let (mut net, _) = Harness::linked(Service::Client);
    net.cut(A, B);
    net.a_sends("lost");
    net.run(20 * 60_000);
    assert_eq!(net.inputs_of(A), ["closed"]);
}

#[test]
fn a_syn_is_answered_only_if_both_ways_are_open() {
    for (from, to) in [(A, B), (B, A)] {
        let mut net = Harness::new();
        net.cut(from, to);
        net.connect(0, Service::Bus);
        net.run(500);
        assert!(net.log.is_empty());
        net.heal();
        net.run(1_000);
        assert_eq!(net.inputs_of(A), ["up"]);
        assert_eq!(net.when("up"), Some(1_000));
    }
}

#[test]
fn what_arrives_between_accepting_and_connecting_arrives_after_it() {
    let mut net = Harness::new();
    net.connect(0, Service::Client);
    while net.accepted.is_none() {
        let Some(Due::Net(due)) = net.queue.pop() else { panic!("a SYN is under way") };
        net.network.handle(due, &mut net.queue);
        net.drain_outputs();
    }
    net.send(B, net.accepted.unwrap(), "welcome");
    net.run(5);
    assert_eq!(net.inputs_of(A), ["up", "welcome"]);
}

#[test]
fn a_closed_port_refuses_and_an_unknown_host_is_silent() {
    let mut net = Harness::new();
    let mut connect = |conn, ip, port| {
        let service = Service::Client;
        net.network.connect((A, ConnId(conn)), (ip, port), service, event(), &mut net.queue);
    };
    connect(0, Ipv4Addr::LOCALHOST, 9);
    connect(1, Ipv4Addr::new(10, 0, 0, 9), 7000);
    net.run(1_000);
    assert_eq!(net.inputs_of(A), ["refused"]);
    net.run(130_000);
    assert_eq!(net.inputs_of(A), ["refused", "refused"]);
    assert_eq!(net.queue.now(), Time::from_millis(131_000));
}

#[test]
fn each_path_has_its_own_rng() {
    let arrival = |with_noise: bool| {
        let (mut net, accepted) = Harness::linked(Service::Client);
        if with_noise {
            net.send(B, accepted, "noise");
        }
        net.a_sends("x");
        net.run(5);
        net.log.iter().find(|entry| entry.1 == B).unwrap().0
    };
    assert_eq!(arrival(false), arrival(true));
}
