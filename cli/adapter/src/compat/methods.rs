//! The former names of renamed methods.

use std::io;
use std::net::{Ipv4Addr, TcpStream};

use hashslot_core::base::SimDuration;
use hashslot_core::sim::step::Port;
use hashslot_core::store::Reply;

use crate::{Cluster, Connection, Login, NodeRegistry, ProcessState};

#[doc(hidden)]
impl Cluster {
    #[deprecated(note = "renamed to `probe`")]
    pub fn glance(&mut self, port: Port, words: &[&str]) -> Option<Reply> {
        self.probe(port, words)
    }

    #[deprecated(note = "renamed to `run_for`")]
    pub fn let_pass(&mut self, span: SimDuration) {
        self.run_for(span);
    }
}

#[doc(hidden)]
impl Connection {
    #[deprecated(note = "renamed to `send`")]
    pub fn say(&mut self, words: &[&str]) -> io::Result<Reply> {
        self.send(words)
    }
}

#[doc(hidden)]
impl Login {
    #[deprecated(note = "renamed to `authenticate`")]
    pub fn enter(&self, stream: &mut TcpStream) -> io::Result<()> {
        self.authenticate(stream)
    }

    #[deprecated(note = "renamed to `auth_args`")]
    pub fn words(&self) -> Vec<&str> {
        self.auth_args()
    }
}

#[doc(hidden)]
impl NodeRegistry {
    #[deprecated(note = "renamed to `register`")]
    pub fn admit(&mut self, port: Port, ip: Ipv4Addr) {
        self.register(port, ip);
    }

    #[deprecated(note = "renamed to `set_state`")]
    pub fn note(&mut self, port: Port, state: ProcessState) {
        self.set_state(port, state);
    }

    #[deprecated(note = "renamed to `state`")]
    pub fn standing(&self, port: Port) -> Option<ProcessState> {
        self.state(port)
    }
}
