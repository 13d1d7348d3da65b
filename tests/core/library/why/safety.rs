//! Soundness of the diagnosis: its statements hold in the run, and a remedy that reports no data
//! loss loses no key under other seeds.

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::{SimRng, Slot, slot_of_key};
use hashslot_core_tests::random_steps::pick;
use hashslot_core_tests::seeds;
use hashslot_node::{Node, Version};
use hashslot_sim::step::{Port, Step};
use hashslot_sim::{Level, Setup, Trace, World};

use super::{Run, setup};

const STALE_NODE: &str = "$ kill 7000
    7001> CLUSTER RESET HARD
    7002> CLUSTER RESET HARD
    $ add node 7003
    cluster create @7001 @7002 @7003 --cluster-yes
    $ run 5s
    7001> SET bar new
    $ restart 7000
    $ run 10s";

/// `A` and `B` stand for two nodes. The key `k2` is in slot 449, which begins at 7000.
const DISTURBANCES: [&str; 12] = [
    "$ kill A",
    "$ kill A\n$ restart A",
    "$ kill A\n$ run 4s\n$ restart A",
    "$ kill A\n$ restart A without nodes.conf",
    "A> CLUSTER RESET",
    "A> FLUSHALL\nA> CLUSTER RESET",
    "A> FLUSHALL\nA> CLUSTER RESET HARD",
    "A> CLUSTER REPLICATE <id B>",
    "7003> CLUSTER REPLICATE <id 7001>\n$ kill 7001",
    "A> CLUSTER SETSLOT 9 IMPORTING <id B>",
    "7001> CLUSTER SETSLOT 449 IMPORTING <id 7000>\n7000> CLUSTER SETSLOT 449 MIGRATING <id 7001>\n\
     7000> MIGRATE 127.0.0.1 7001 k2 0 1000",
    "$ partition A",
];

type Check = fn(&World, &[u16]) -> bool;

/// Statements of the detectors, in which `#` is a number, each with what makes it true.
const STATEMENTS: [(&str, Check); 10] = [
    ("# is a master with # slots", |world, it| {
        node(world, it[0]).is_master() && node(world, it[0]).own_slots().len() == it[1]
    }),
    ("# is a replica of #", |world, it| !node(world, it[0]).is_master()),
    ("the master # is not running", |world, it| !is_running(world, it[0])),
    ("# has a new id", |world, it| {
        world.node_ids().any(|(actor, id)| {
            Some(actor) == world.find(port(it[0])) && id != node(world, it[0]).id()
        })
    }),
    ("# has no replica that could take over", |world, it| {
        let is_heir = |other: &Node| other.master() == Some(node(world, it[0]).id());
        !world.servers().any(|(.., other)| other.is_running() && is_heir(&other.node))
    }),
    ("The move of slot # from # to # is not finished", |world, it| {
        let is_open = |(slot, _)| Some(slot) == Slot::new(it[0].into());
        it[1..].iter().any(|&end| node(world, end).open_slots().any(is_open))
    }),
    ("The network between # and # is cut", |world, it| {
        let [one, other] = [it[0], it[1]].map(|end| world.find(port(end)).unwrap());
        world.network().paths().is_cut(one, other) || world.network().paths().is_cut(other, one)
    }),
    ("# counts #, the master of # slots, as failed, although it is running", |world, it| {
        is_running(world, it[1])
    }),
    ("# is back in the cluster", |world, it| node(world, it[0]).known_nodes() > 1),
    ("# still serves # slots, but # is the new owner", |world, it| {
        node(world, it[2]).config_epoch() > node(world, it[0]).config_epoch()
    }),
];

fn port(number: u16) -> Port {
    Port::new(number).unwrap()
}

fn node(world: &World, number: u16) -> &Node {
    world.node(port(number)).unwrap()
}

fn is_running(world: &World, number: u16) -> bool {
    world.servers().any(|(_, own, server)| own == port(number) && server.is_running())
}

/// The numbers of each place in `text` that fits `statement`.
fn numbers_in(text: &str, statement: &str) -> Vec<Vec<u16>> {
    let split = |text: &str| {
        let words = text.split_whitespace().map(|word| word.trim_end_matches(['.', ',', ':']));
        Vec::from_iter(words.map(str::to_owned))
    };
    let (words, wanted) = (split(text), split(statement));
    let read = |window: &[String]| {
        let pairs = window.iter().zip(&wanted).filter(|(word, wanted)| word != wanted);
        pairs.map(|(word, wanted)| word.parse().ok().filter(|_| wanted == "#")).collect()
    };
    words.windows(wanted.len()).filter_map(read).collect()
}

/// The keys that a client can get from a running master.
fn served_keys(world: &World) -> BTreeSet<Bytes> {
    let masters = world.servers().filter(|(.., it)| it.is_running() && it.node.is_master());
    let of_node = |node: &Node| {
        let serves =
            |slot| node.own_slots().contains(slot) || node.open_slots().any(|it| it.0 == slot);
        Vec::from_iter(node.keyspace().names().filter(|key| serves(slot_of_key(key))).cloned())
    };
    masters.flat_map(|(.., server)| of_node(&server.node)).collect()
}

/// Checks the answer at `asked`. Returns the numbers of statements and of safe remedies in it.
fn check(run: &Run, asked: u16, script: &str) -> [usize; 2] {
    let (diagnosis, world) = (run.why(asked), run.0.world());
    let answer = diagnosis.lines().join("\n");

    // The experiment and the events speak of other runs and times.
    let findings = Vec::from_iter(diagnosis.finding.iter().chain(&diagnosis.other_finding));
    let is_present = |line: &&str| !line.starts_with(['+', ' ']) && !line.starts_with("Without");
    let present = Vec::from_iter(answer.lines().filter(is_present)).join("\n");
    let mut statements = 0;
    for (statement, is_true) in STATEMENTS.iter().filter(|_| !diagnosis.is_about_command()) {
        for numbers in numbers_in(&present, statement) {
            assert!(is_true(world, &numbers), "{statement}: {numbers:?}\n{script}\n{answer}");
            statements += 1;
        }
    }

    let remedies = findings.iter().flat_map(|finding| &finding.remedies);
    let safe = Vec::from_iter(remedies.filter(|remedy| remedy.loss.is_none()));
    for (remedy, seed) in safe.iter().flat_map(|it| [1_001, 1_002].map(|seed| (it, seed))) {
        let (mut other, mut trace) = (world.clone(), Trace::new(Level::Off));
        other.reseed(seed);
        for line in remedy.steps.iter().map(String::as_str).chain(["$ run 10s"]) {
            other.apply(&Step::parse(line).unwrap(), &mut trace);
        }
        let lost = &served_keys(world) - &served_keys(&other);
        assert!(lost.is_empty(), "seed {seed} loses {lost:?}\n{script}\n{answer}");
    }
    [statements, safe.len()]
}

#[test]
fn random_troubles_get_true_statements_and_safe_remedies() {
    let count = seeds::count_by_tier(24, 600);
    let counts = seeds::play(count, |seed| {
        let mut rng = SimRng::new(seed, "troubled cluster", 0);
        let version = pick(&mut rng, &seeds::VERSIONS);
        let mut script = format!("> SET k0 {seed}\n> SET k1 1\n> SET k2 1\n> SET k3 1\n$ run 1s");
        for _ in 0..=rng.range(3) {
            let (one, distance) = (rng.range(6), 1 + rng.range(5));
            let [a, b] = [one, (one + distance) % 6].map(|index| 7000 + index);
            let lines = pick(&mut rng, &DISTURBANCES).replace("A>", &format!("{a}>"));
            let lines = lines.replace(" A", &format!(" {a}")).replace(" B>", &format!(" {b}>"));
            script += &format!("\n{lines}\n$ run {}", pick(&mut rng, &["100ms", "1s", "6s"]));
        }

        // A step that the state does not allow, such as a second kill, is refused.
        let mut run = Run::of(Setup { seed, ..setup(3, 1) }.with_version(version));
        script.lines().for_each(|line| _ = run.0.execute(line));
        run = run.play("> PING");
        check(&run, 7000 + rng.range(6) as u16, &format!("# {version}, seed {seed}\n{script}"))
    });

    let [statements, remedies] =
        [0, 1].map(|at| counts.iter().map(|it| it[at]).sum::<usize>() as u64);
    assert!(statements >= count && remedies >= count / 4, "{statements}, {remedies}");
}

#[test]
fn a_stale_node_is_reset_before_it_meets_the_new_cluster() {
    for seed in 1..=4 {
        let run = Run::of(Setup { seed, ..setup(3, 0) }).play(STALE_NODE);
        run.says(7000, &["Remedy: Reset 7000 first", "7000> CLUSTER RESET HARD", "CLUSTER MEET"]);
        assert_eq!(check(&run, 7000, STALE_NODE)[1], 1);
        assert!(!run.why(7000).lines().join("\n").contains("has lost"), "7001 still has its key");
    }
}

#[test]
fn a_stale_node_with_keys_is_not_said_to_join_without_a_loss() {
    let run = Run::of(setup(3, 0)).play("7000> SET hello old").play(STALE_NODE);
    let remedies = run.why(7000).finding.unwrap().remedies;
    assert!(remedies.iter().all(|it| it.english().contains("lose")), "{remedies:#?}");
}

#[test]
fn a_cluster_that_is_created_again_has_no_fault() {
    for kind in ["HARD", "SOFT"] {
        let resets = (7000..7003).map(|node| format!("{node}> CLUSTER RESET {kind}\n"));
        let script = String::from_iter(resets) + "cluster create @7000 @7001 @7002 --cluster-yes";
        let run = Run::of(setup(3, 0)).play(&script).play("$ run 5s");
        for node in 7000..7003 {
            let answer = run.why(node).lines().join("\n");
            assert!(!answer.contains("FORGET") && !answer.contains("still knew"), "{answer}");
        }
    }
}

#[test]
fn a_moved_replica_that_takes_over_too_early_is_the_cause() {
    let run = Run::cluster().play(
        "> SET user:1 alice
         $ run 2s
         $ kill 7004
         $ run 5s
         7003> CLUSTER REPLICATE <id 7001>
         $ kill 7001
         $ run 10s",
    );
    let answer = run.says(7003, &["lost 1 write", "CLUSTER REPLICATE", "before its first copy"]);
    assert!(!answer.lines().join("\n").contains("WAIT"));
}

#[test]
fn all_open_slots_get_one_remedy_that_does_not_use_fix() {
    let open = "7001> CLUSTER SETSLOT 9 IMPORTING <id 7000>
        7001> CLUSTER SETSLOT 32 IMPORTING <id 7000>";
    Run::cluster().play(open).says(7001, &["Remedy: ", "of slot 9", "of slot 32"]);

    let checked = Run::cluster().play(open).play("cluster check @7000");
    assert!(!checked.why(7000).lines().join("\n").contains("cluster fix"));
    checked.mends(&["Finish the move of slot 9", "of slot 32"]);
}

#[test]
fn a_binary_key_is_quoted_as_redis_cli_does() {
    Run::cluster().play(r#"7000> TYPE "\xac\xed""#).says(7000, &[r#"The key "\xac\xed" is in"#]);
}

#[test]
fn a_lost_value_comes_first_and_is_not_called_kept() {
    let run = Run::cluster()
        .play("7002> SET foo 10\n$ run 1s\n$ partition 7002\n7002> DECR foo\n$ run 8s");
    let answer = run.says(7002, &["Remedy: This loses the data of 1 key"]).lines().join("\n");
    assert!(!answer.contains("still exist"), "{answer}");
}

#[test]
fn keys_that_a_successor_serves_are_not_called_lost() {
    let run = Run::cluster().play(
        "> SET user:1 alice
         $ kill 7001
         $ run 10s
         $ restart 7001 without nodes.conf
         7001> CLUSTER MEET 127.0.0.1 7000
         $ run 6s",
    );
    let answer = run.why(7001).lines().join("\n");
    assert!(!answer.contains("lost") && !answer.contains("backup"), "{answer}");
    run.prints("> GET user:1", "alice");
}

#[test]
fn a_duplicate_key_is_traced_to_the_migrate_that_has_timed_out() {
    let run = Run::cluster().play(
        "> SET k2 old
         7001> CLUSTER SETSLOT 449 IMPORTING <id 7000>
         7000> CLUSTER SETSLOT 449 MIGRATING <id 7001>
         $ pause 7001
         7000> MIGRATE 127.0.0.1 7001 k2 0 500
         $ resume 7001
         $ run 1s
         7000> SET k2 new
         7000> MIGRATE 127.0.0.1 7001 k2 0 600
         cluster fix @7000",
    );
    assert!(!run.why(7000).lines().join("\n").contains("k2 0 600"));
    run.mends(&["k2 0 500", "loses the data"]).prints("> GET k2", "new");
}

#[test]
fn a_second_create_is_told_that_the_cluster_works_already() {
    let run = Run::cluster().play("> SET user:1 alice\ncluster create @7000 @7001 @7002");
    run.says(7000, &["That cluster works, so you need to do nothing", "Remedy: This loses"]);
}

#[test]
fn a_passing_disagreement_is_not_said_to_last() {
    let rebalance = "cluster rebalance @7000 --cluster-weight <id 7003>=0 <id 7004>=0";
    let run = Run::of(Setup { seed: 7, masters: 5, ..Setup::default() }).play(rebalance);
    let answer = run.says(7000, &["rebalance failed"]).lines().join("\n");
    assert!(!answer.contains("does not heal"), "{answer}");
}

#[test]
fn keys_that_a_replica_has_brought_back_later_need_no_backup() {
    let setup = setup(3, 1).with_setting("appendonly", "no").unwrap();
    let run = Run::of(setup).play(
        "> SET user:1 alice
         $ run 1s
         $ kill 7001
         $ restart 7001 without nodes.conf
         7004> CLUSTER FAILOVER TAKEOVER
         7001> CLUSTER MEET 127.0.0.1 7000
         $ run 6s",
    );
    let answer = run.why(7001).lines().join("\n");
    assert!(!answer.contains("backup"), "{answer}");
    run.prints("> GET user:1", "alice");
}

#[test]
fn a_node_that_returns_during_its_ban_is_not_blamed_on_the_end_of_the_ban() {
    let forget = [7000, 7001, 7002, 7003, 7004].map(|at| format!("{at}> CLUSTER FORGET <id 7005>"));
    let run = Run::of(setup(3, 1).with_version(Version::Valkey9)).play(&forget.join("\n"));
    run.play("$ run until 7000 knows 7005")
        .says(7000, &["knows 7005 again", "has introduced itself"]);
}

#[test]
fn a_node_that_lists_its_old_address_says_so_until_it_is_met() {
    let run = Run::cluster().play("$ kill 7001\n$ restart 7001 at 10.0.0.9\n$ run 10s");
    run.says(7001, &["still lists itself at 127.0.0.1:7001", "CLUSTER MEET 10.0.0.9 7001"]);

    let met = run.play("7000> CLUSTER MEET 10.0.0.9 7001\n$ run 3s");
    assert!(!met.why(7001).lines().join("\n").contains("still lists"));
}

#[test]
fn a_replica_that_connects_to_the_old_address_of_its_master_has_a_remedy() {
    let each = |line: fn(u16) -> String| Vec::from_iter((7000..7006).map(line)).join("\n");
    let mut mended = 0;
    for seed in 1..=3 {
        let mut run = Run::of(Setup { seed, ..Setup::default() })
            .play("$ run 2s")
            .play(&each(|node| format!("$ kill {node}")))
            .play(&each(|node| format!("$ restart {node} at 10.0.0.{}", node - 6900)))
            .play("$ run 15s")
            .play(&each(|node| format!("7000> CLUSTER MEET 10.0.0.{} {node}", node - 6900)))
            .play("$ run 30s");

        for replica in 7000..7006 {
            let own = node(run.0.world(), replica);
            if own.is_master() || own.replication().is_connected() {
                continue;
            }
            let answer = run.says(replica, &["still tries to copy from", "CLUSTER REPLICATE"]);
            run = run.play(&answer.finding.unwrap().remedies[0].steps.join("\n"));
            assert!(node(run.0.world(), replica).replication().is_connected());
            mended += 1;
        }
    }
    assert!(mended > 0);
}
