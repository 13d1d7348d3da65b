//! Unit test fixture: a single node's cluster state and server.

use std::sync::Arc;

use hashslot_base::{Addr, Dice, Time};

use super::{Beginning, Durable, Member};
use crate::server::{Config, Found, Profile, Server, Start};

/// Creates a node, from a saved nodes.conf if one is given. Its clock is at Unix time 1,000 s.
pub(crate) fn member(port: u16, durable: Option<Arc<Durable>>) -> (Member, Server) {
    let (addr, now) = (Addr::loopback(port), Time::from_millis(1_000_000));
    let mut dice = Dice::new(1, &port.to_string(), 0);
    let beginning = Beginning::new(durable, addr, now.millis(), &mut dice);
    let mut server = Server::new(Start {
        addr,
        seed: 1,
        incarnation: 0,
        config: Config::default(),
        profile: Profile::REDIS_7_0,
        now,
        dice,
        role: beginning.part(),
        found: Found::default(),
    });
    let member = Member::new(beginning, &mut server);
    (member, server)
}
