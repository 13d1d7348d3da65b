//! The former names of renamed methods.

#[cfg(unix)]
use std::io;
#[cfg(unix)]
use std::net::{Ipv4Addr, TcpStream};

#[cfg(unix)]
use hashslot_core::base::SimDuration;
#[cfg(unix)]
use hashslot_core::sim::step::Port;
#[cfg(unix)]
use hashslot_core::store::Reply;

use crate::course::Course;
#[cfg(unix)]
use crate::real::Login;
#[cfg(unix)]
use crate::real::backend::registry::{NodeRegistry, ProcessState};
#[cfg(unix)]
use crate::real::observe::connection::Connection;
#[cfg(unix)]
use crate::real::steps::cluster::Cluster;
use crate::serve::resp::control::{Control, Snapshot, ThreadEnded};

#[doc(hidden)]
#[cfg(unix)]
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
#[cfg(unix)]
impl Connection {
    #[deprecated(note = "renamed to `send`")]
    pub fn say(&mut self, words: &[&str]) -> io::Result<Reply> {
        self.send(words)
    }
}

#[doc(hidden)]
impl Control {
    #[deprecated(note = "renamed to `snapshot`")]
    pub async fn look(&self) -> Result<Snapshot, ThreadEnded> {
        self.snapshot().await
    }
}

#[doc(hidden)]
impl Course {
    #[deprecated(note = "renamed to `built_in`")]
    pub fn of_shelf() -> Course {
        Self::built_in()
    }
}

#[doc(hidden)]
#[cfg(unix)]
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
#[cfg(unix)]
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
