//! A Sentinel: a server without keys that watches masters, and replaces one that has failed.
//!
//! The problem: servers without a cluster do not watch each other, so no replica takes over by
//! itself. The idea: other processes do it, as ordinary clients. They ask with PING and INFO, find
//! each other through a channel of the servers, elect a leader, and the leader sends REPLICAOF.
//!
//! | file | concern |
//! |---|---|
//! | `group` | one master with its replicas and the other Sentinels: all decisions |
//! | `instance` | one of these: its connections, its pings, what it has reported |
//! | `settings` | what SENTINEL SET changes |
//! | `tilt` | a Sentinel that cannot trust its clock |
//! | `myself` | its id and epoch, and how it tells what it notices |
//! | `commands`, `mode` | what clients may ask |

mod commands;
mod group;
mod instance;
mod mode;
mod myself;
mod settings;
mod tilt;

use crate::port::Input;
use crate::port::alert::{Alert, Signal};
use crate::port::fact::Fact;
use crate::port::notice::Notice;
use crate::server::Server;
use crate::words::NodeId;
use group::{Group, Hello};
use myself::{Myself, Turn};

pub use commands::specs;
pub use group::{Down, Sighting};
pub use instance::Kind;
pub use tilt::draw_period;

/// What a server knows as a Sentinel.
#[derive(Clone, Debug)]
pub struct Sentinel {
    myself: Myself,
    groups: Vec<Group>,
}

impl Sentinel {
    /// One that watches nobody.
    pub fn new(server: &mut Server) -> Sentinel {
        let id = NodeId::random(server.dice());
        Sentinel { myself: Myself::new(id, 0, server.now_ms()), groups: Vec::new() }
    }

    /// The Sentinel that starts at `now_ms` with the configuration file of this one.
    pub fn restarted(&self, now_ms: u64) -> Sentinel {
        Sentinel {
            myself: Myself::new(self.id(), self.epoch(), now_ms),
            groups: self.groups.iter().map(|group| group.restarted(now_ms)).collect(),
        }
    }

    pub fn id(&self) -> NodeId {
        self.myself.id()
    }

    pub fn epoch(&self) -> u64 {
        self.myself.epoch()
    }

    /// What it believes of each server and each other Sentinel.
    pub fn sightings(&self) -> Vec<Sighting> {
        let mut all: Vec<Sighting> = Vec::new();
        for sighting in self.groups.iter().flat_map(Group::sightings) {
            if all.iter().all(|known| known.addr != sighting.addr) {
                all.push(sighting);
            }
        }
        all
    }

    /// Takes an input in; what concerns its clients goes on to the server.
    pub fn handle(&mut self, server: &mut Server, input: Input) {
        match input {
            Input::Started => self.announce(server),
            Input::Tick => self.on_tick(server),
            _ if input.conn().is_some_and(|conn| conn.is_accepted()) => server.handle(self, input),
            _ => self.on_link(server, &input),
        }
    }

    fn announce(&mut self, server: &mut Server) {
        server.out().note(Fact::Logged(Notice::StartedSentinel));
        let turn = &mut Turn::new(&mut self.myself, server);
        turn.tell(Alert::new(Signal::Started, None, format!("Sentinel ID is {}", turn.id())));
        self.groups.iter().for_each(|group| group.announce(turn));
    }

    fn on_tick(&mut self, server: &mut Server) {
        server.tick();
        let turn = &mut Turn::new(&mut self.myself, server);
        turn.check_clock();
        self.groups.iter_mut().for_each(|group| group.on_tick(turn));
    }

    fn on_link(&mut self, server: &mut Server, input: &Input) {
        let turn = &mut Turn::new(&mut self.myself, server);
        let hellos: Vec<Hello> =
            self.groups.iter_mut().flat_map(|group| group.on_link(input, turn)).collect();
        hellos.iter().for_each(|hello| self.on_hello(server, hello));
    }

    fn on_hello(&mut self, server: &mut Server, hello: &Hello) {
        let turn = &mut Turn::new(&mut self.myself, server);
        self.groups.iter_mut().for_each(|group| group.on_hello(hello, turn));
    }
}
