//! `World::explain`: the present value of a condition.

use hashslot_sim::condition::Condition;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Setup, Trace, World};

fn after(setup: Setup, steps: &[&str]) -> World {
    let mut world = World::formed(setup);
    for step in steps {
        world.apply(&Step::parse(step).unwrap(), &mut Trace::new(Level::Off));
    }
    world
}

fn explained(world: &World, condition: &str) -> String {
    world.explain(&Condition::parse(condition).unwrap())
}

#[test]
fn each_condition_has_a_present_value() {
    let steps = ["$ kill 7001", "$ run until 7000 sees 7001 fail", "$ pause 7005"];
    let world = after(Setup::default(), &steps);
    for (condition, value) in [
        ("7004 is master", "7004 is a replica of 7001"),
        ("7000 is replica of 7002", "7000 is a master"),
        ("7001 is master", "7001 is not running"),
        ("7005 is master", "7005 is paused"),
        ("7000 knows 7009", "there is no node 7009"),
        ("7000 knows 7001", "7000 knows 7001"),
        ("7000 sees 7001 pfail", "7000 sees 7001 fail"),
        ("7000 sees 7004 master", "7000 sees 7004 as a replica of 7001"),
        ("7000 sees 7004 own 10778", "7000 sees 7001 own 10778"),
        ("nobody but 7002 owns 0", "7000 claims slot 0"),
        ("7000 cluster ok", "7000 has cluster_state:fail, and sees 7001 fail"),
        ("7004 linked to 7001", "7004 is a replica of 7001, and its link is down"),
        ("7000 is loading", "7000 is not loading"),
        ("7000 moves 0", "7000 does not move slot 0"),
    ] {
        assert_eq!(explained(&world, condition), value, "{condition}");
    }
}

#[test]
fn settled_names_the_nodes_that_disagree_and_the_subject() {
    let cases: [(&[&str], &str); 4] = [
        (&[], "all running nodes agree"),
        (
            &["$ add node 7006"],
            "7000, 7001, 7002, 7003, 7004 and 7005 know 7000, but 7006 does not",
        ),
        (
            &["7000> CLUSTER DELSLOTS 5"],
            "the nodes disagree about whether 7000 owns slot 5: 7000 says no; \
             7001, 7002, 7003, 7004 and 7005 say yes",
        ),
        (
            &["$ partition 7005 | 7000 7001 7002 7003 7004", "$ run 40s"],
            "the nodes disagree about whether 7005 has failed: \
             7000, 7001, 7002, 7003 and 7004 say yes; 7005 says no",
        ),
    ];
    for (steps, value) in cases {
        assert_eq!(explained(&after(Setup::default(), steps), "settled"), value);
    }
}

#[test]
fn the_explanation_of_settled_follows_its_value_through_a_failover() {
    let mut world = after(Setup::default(), &["$ kill 7001"]);
    let mut trace = Trace::new(Level::Off);
    while !(world.holds(&Condition::parse("7000 sees 7004 master").unwrap())
        && world.holds(&Condition::Settled))
    {
        world.step_once(&mut trace);
        let agree = explained(&world, "settled") == "all running nodes agree";
        assert_eq!(agree, world.holds(&Condition::Settled));
    }
}

#[test]
fn settled_names_what_sentinels_lack() {
    let after = |steps| after(Setup::default().with_sentinels(2, 3), steps);
    let value = explained(&after(&["$ kill 7000"]), "settled");
    assert_eq!(value, "the sentinels name no running master: they say 7000");

    let value = explained(&after(&["7001> REPLICAOF NO ONE"]), "settled");
    assert_eq!(value, "7001 is a master");
}
