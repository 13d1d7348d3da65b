//! A program that uses the library of commit 6928b8e.

#![allow(deprecated)]

use hashslot_core::data::IS_WHOLE;
use hashslot_core::lab::{Answer, Ask, Lab, Request};
use hashslot_core::node::Version;
use hashslot_core::words::{Few, Span, sort_by_key, split_args};
use hashslot_core::world::step::{Port, Step};
use hashslot_core::world::{Session, Setup};

pub fn main() {
    const { assert!(IS_WHOLE) };

    // A failover under the rules of Valkey 9.
    let mut setup = Setup { seed: 7, ..Setup::default() }.with_version(Version::Valkey9);
    setup.config.node_timeout_ms = 2_000;
    let mut session = Session::new(setup);
    let Ok(Step::Command { client, .. }) = Step::parse("7001> PING") else { panic!() };
    let args = split_args("RPUSH user:1 a b").unwrap();
    session.apply(&Step::Command { client, args, ids: Few::default() });
    session.run_for(Span::from_secs(1));
    session.apply(&Step::Kill(Port::new(7001).unwrap()));
    session.run_for(Span::from_secs(10));
    let servers = session.world().servers();
    let mut sizes: Vec<_> = servers.map(|(_, port, it)| (port, it.node.keyspace().len())).collect();
    sort_by_key(&mut sizes, |&(port, size)| (size, port));
    assert_eq!(sizes.last(), Some(&(Port::new(7004).unwrap(), 1)));
    assert!(session.world().node(Port::new(7004).unwrap()).unwrap().is_master());

    // Open a lesson as the page does.
    let request = Request { id: 1, ask: Ask::Open { lesson: "redirects".to_owned() } };
    let Ok(mut responses) = Lab::new().handle_or_outgrow(request) else { panic!() };
    let Answer::Opened { lesson, shown, .. } = responses.remove(0).answer else { panic!() };
    assert_eq!((&*lesson.front.title, lesson.front.version), ("Redirects", Version::Redis7));
    assert!(shown.lesson.verdicts.is_empty());
}
