//! A program that uses the library of commit cd5da01.

#![allow(deprecated)]

use std::collections::BTreeMap;

use hashslot_core::lab::{Player, SHELF};
use hashslot_core::lesson::{Ids, Lesson, Version};
use hashslot_core::node::Fact;
use hashslot_core::words::{Span, slot_of_key};
use hashslot_core::world::step::{Port, Step};
use hashslot_core::world::{Event, EventKind, Session, Setup};

fn fact(event: &Event) -> Option<&Fact> {
    if let EventKind::Fact(fact) = &event.kind { Some(fact) } else { None }
}

pub fn main() {
    assert_eq!(slot_of_key(b"user:1").to_string(), "10778");

    // Kill a master, and see its replica take over.
    let mut setup = Setup { seed: 7, ..Setup::default() };
    setup.config.node_timeout_ms = 2_000;
    let mut session = Session::new(setup);
    let start = session.now();
    for line in ["> SET user:1 alice", "$ run 1s", "$ kill 7001"] {
        session.apply(&line.parse::<Step>().unwrap());
    }
    session.run_for(Span::from_secs(10));
    let heir = session.world().node(Port::new(7004).unwrap()).unwrap();
    assert!(heir.is_master() && heir.keyspace().len() == 1);
    let voter = session.world().node(Port::new(7000).unwrap()).unwrap();
    assert_eq!(voter.last_vote_epoch(), heir.config_epoch());
    assert_eq!(Session::load(&session.save().unwrap()).unwrap().digest(), session.digest());

    // Walk through its events.
    let is_win = |event: &Event| matches!(fact(event), Some(Fact::BecameMaster { .. }));
    let is_fail = |event: &Event| matches!(fact(event), Some(Fact::FailSet { .. }));
    session.seek(start);
    let win = session.step_event(is_win).unwrap();
    let fail = session.back_event(is_fail).unwrap();
    assert!(fail.at < win.at && session.now() == fail.at);
    let (win, fail) = (fact(&win).unwrap(), fact(&fail).unwrap());
    assert!(win.subject().is_some() && win.subject() == fail.subject());

    // Check a lesson.
    let lesson = Lesson::parse(SHELF[0].file, SHELF[0].source).unwrap();
    assert_eq!(lesson.front.redis, Version::V7_0);
    assert!(Player::test(lesson.into()).findings().is_empty());
    let ids: Ids = BTreeMap::new();
    assert!(ids.is_empty());
}
