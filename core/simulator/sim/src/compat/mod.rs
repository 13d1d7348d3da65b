//! Deprecated names of earlier releases. Nothing in hashslot uses them; `hashslot-core` exports
//! them at their old paths.

#![allow(deprecated, missing_docs)]

mod methods;

use std::net::SocketAddrV4;
use std::ops::{Deref, DerefMut};

use hashslot_base::{ActorId, ConnId, NodeId, SimDuration, SlotSet};
use hashslot_node::Node;
use hashslot_store::Keyspace;

use crate::actor::{Busy, PendingEffects};
use crate::network::Network;
use crate::network::pipe::Segment;
use crate::{Event, Level, Session, Trace, World};

#[doc(hidden)]
impl Session {
    /// Seeks to the next event that passes the filter.
    #[deprecated(note = "find the event in `Session::trace`, then call `Session::seek`")]
    pub fn step_event(&mut self, shows: impl Fn(&Event) -> bool) -> Option<Event> {
        let found = self.trace().from(self.position()).find(|event| shows(event)).cloned()?;
        self.seek(found.at);
        Some(found)
    }

    /// Seeks to the last earlier event that passes the filter.
    #[deprecated(note = "find the event in `Session::trace`, then call `Session::seek`")]
    pub fn back_event(&mut self, shows: impl Fn(&Event) -> bool) -> Option<Event> {
        let trace = self.trace();
        let past = (trace.start()..trace.at(self.now())).rev();
        let found = past.filter_map(|at| trace.get(at)).find(|event| shows(event)).cloned()?;
        self.seek(found.at);
        Some(found)
    }
}

#[deprecated(note = "use `Trace::keeps_traffic`")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Traffic {
    Yes,
    No,
}

#[doc(hidden)]
impl Trace {
    #[deprecated(note = "use `Trace::keeps_traffic` or `Trace::level`")]
    pub fn keeps(&self, is_traffic: Traffic) -> bool {
        match is_traffic {
            Traffic::Yes => self.keeps_traffic(),
            Traffic::No => self.level() >= Level::Facts,
        }
    }
}

#[doc(hidden)]
impl Network {
    #[deprecated(note = "use `Network::ends_of`")]
    pub fn far_end(&self, actor: ActorId, conn: ConnId) -> Option<(ActorId, ConnId)> {
        self.ends_of(actor, conn).map(|(_, far)| (far.actor, far.conn))
    }

    #[deprecated(note = "use `Network::under_way`")]
    pub fn each_under_way(&self, actor: ActorId, conn: ConnId, show: impl FnMut(&Segment)) {
        if let Some((near, _)) = self.ends_of(actor, conn) {
            self.in_flight(near).for_each(show);
        }
    }
}

/// Keeps `busy.rest`, `busy.input` and `busy.facts`, which are fields of `busy.left` now.
#[doc(hidden)]
impl Deref for Busy {
    type Target = PendingEffects;

    fn deref(&self) -> &PendingEffects {
        &self.left
    }
}

#[doc(hidden)]
impl DerefMut for Busy {
    fn deref_mut(&mut self) -> &mut PendingEffects {
        &mut self.left
    }
}

#[deprecated(note = "use `World::servers`")]
#[derive(Clone, Copy)]
pub struct Master<'a> {
    pub actor: ActorId,
    pub addr: SocketAddrV4,
    pub id: NodeId,
    pub config_epoch: u64,
    pub slots: &'a SlotSet,
    pub keyspace: &'a Keyspace,
}

impl<'a> Master<'a> {
    /// `None` for a replica.
    pub fn of(actor: ActorId, addr: SocketAddrV4, node: &'a Node) -> Option<Master<'a>> {
        node.is_master().then(|| Master {
            actor,
            addr,
            id: node.id(),
            config_epoch: node.config_epoch(),
            slots: node.own_slots(),
            keyspace: node.keyspace(),
        })
    }
}

#[doc(hidden)]
impl World {
    #[deprecated(note = "always zero: the nodes exchange every heartbeat")]
    pub fn time_in_lulls(&self) -> SimDuration {
        SimDuration::ZERO
    }
}
