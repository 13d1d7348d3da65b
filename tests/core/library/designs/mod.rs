//! The designs: the harm of each, what it says about itself, and the Redis that runs beside it.

mod calls;
mod chapters;
mod claims;
mod experiments;
mod feedback;
mod harms;
mod last_day;
mod narration;
mod revisits;
mod twin;

use hashslot_node::{Design, Designs};
use hashslot_sim::step::Step;
use hashslot_sim::{Session, Setup};

/// The steps that show the harm of a design.
struct Case {
    design: Design,
    masters: u16,
    replicas: u16,
    steps: Vec<&'static str>,
}

impl Case {
    fn of(design: Design) -> Case {
        let after_shop =
            |steps: &[&'static str]| [&["$ shop open 30/s", "$ run 3s"], steps].concat();
        let after_move = |last: &'static str| [&OPEN_SLOT[..], &[last]].concat();

        let (replicas, steps) = match design {
            Design::DecidesAlone => {
                (1, after_shop(&["$ cut 7001 <-> 7004", "$ run 20s", "$ heal", "$ run 10s"]))
            }
            Design::CountsTheLiving => {
                let split = "$ partition 7000 7001 7005 | 7002 7003 7004";
                (1, after_shop(&[split, "$ run 30s", "$ heal", "$ run 15s"]))
            }
            Design::NoVote => (2, after_shop(&["$ cut 7004 <-> 7007", "$ kill 7001", "$ run 25s"])),
            Design::NoRank => {
                (2, after_shop(&["$ cut 7001 <-> 7007", "$ run 4s", "$ kill 7001", "$ run 25s"]))
            }
            Design::LastClaimWins => {
                (1, after_shop(&["$ kill 7001", "$ run 15s", "$ restart 7001", "$ run 20s"]))
            }
            Design::MinorityServes => {
                let apart = ["$ client ann plain via 7001 beside 7001", "$ partition 7001"];
                let sales = ["ann> INCR user:1", "$ run 1s"].repeat(30);
                (1, [&apart[..], &sales, &["$ heal", "$ run 10s"]].concat())
            }
            Design::NoGossip => (1, after_shop(&["$ kill 7001", "$ run 30s"])),
            Design::AnyMaster => {
                (1, vec!["7000> SET user:1 alice", "7001> SET user:1 bob", "> GET user:1"])
            }
            Design::NoAsk | Design::MovedForAsk => (1, after_move("app> GET {u}a")),
            Design::NoAsking => (1, [&OPEN_SLOT[..], &["app> GET {u}a", "> GET {u}b"]].concat()),
            Design::Modulo => (1, [&CARTS[..], &FOURTH_MASTER].concat()),
            Design::WaitsForReplica => (1, after_shop(&["$ kill 7004", "$ run 10s"])),
            Design::NoBacklog => {
                let hiccup = ["$ data 7001 20gb", "7001> CLIENT KILL TYPE replica", "$ run 10s"];
                (1, after_shop(&[&hiccup[..], &["$ kill 7001", "$ run 15s"]].concat()))
            }
            Design::OneWitness => {
                (1, after_shop(&["$ cut 7001 <-> 7004", "$ cut 7001 <-> 7000", "$ run 25s"]))
            }
            Design::AllWitnesses => {
                (1, after_shop(&["$ kill 7001", "$ run 2s", "$ kill 7003", "$ run 40s"]))
            }
            Design::OneVote => {
                let apart = ["$ partition 7000 7003 7004 7006 | 7002 7005 7007 7008", "$ run 10s"];
                (2, [&RIVALS[..], &apart].concat())
            }
            Design::VotesForAll => {
                let busy = ["$ pause 7000", "$ pause 7002", "$ run 1200ms"];
                (2, [&RIVALS[..], &busy, &["$ resume 7000", "$ resume 7002", "$ run 10s"]].concat())
            }
            Design::FirstClaimWins => (1, after_shop(&["$ kill 7001", "$ run 30s"])),
            other => panic!("{other:?} needs a case"),
        };

        // Of three masters, all others are a majority.
        let masters = if design == Design::AllWitnesses { 5 } else { 3 };
        Case { design, masters, replicas, steps }
    }

    /// Plays the steps under the design.
    fn play(&self, seed: u64) -> Session {
        let mut session = start_with(seed, self.masters, self.replicas);
        session.apply(&Step::Design(Designs::from_iter([self.design])));
        play(&mut session, &["$ run 1ms"]);
        play(&mut session, &self.steps);
        session
    }
}

/// Both replicas of 7001 have heard FAIL, and now cannot hear each other.
const RIVALS: [&str; 4] =
    ["$ kill 7001", "$ run until 7000 sees 7001 fail", "$ run 1ms", "$ cut 7004 <-> 7007"];

/// Slot 11826 moves from 7002 to 7000. The key `{u}a` has moved, and `{u}b` has not.
const OPEN_SLOT: [&str; 6] = [
    "$ client app aware via 7000",
    "app> SET {u}a 1",
    "app> SET {u}b 2",
    "7000> CLUSTER SETSLOT 11826 IMPORTING <id 7002>",
    "7002> CLUSTER SETSLOT 11826 MIGRATING <id 7000>",
    "7002> MIGRATE 127.0.0.1 7000 {u}a 0 1000",
];

/// Sixty customers store a cart, and keep reading it.
const CARTS: [&str; 6] = [
    "$ shop numbers 60",
    "$ shop order SET cart:<n> tea",
    "$ shop open 30/s for 60 customers",
    "$ run 4s",
    "$ shop order GET cart:<n>",
    "$ shop open 30/s",
];

const FOURTH_MASTER: [&str; 3] =
    ["$ add node 7006", "7006> CLUSTER MEET 127.0.0.1 7000", "$ run 15s"];

fn start(seed: u64, replicas: u16) -> Session {
    start_with(seed, 3, replicas)
}

fn start_with(seed: u64, masters: u16, replicas: u16) -> Session {
    let mut setup = Setup { seed, masters, replicas, ..Setup::default() };
    setup.config.node_timeout_ms = 5_000;
    Session::new(setup)
}

fn play(session: &mut Session, lines: &[&str]) {
    for line in lines {
        session.execute(line).unwrap();
    }
}
