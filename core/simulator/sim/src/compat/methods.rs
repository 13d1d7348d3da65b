//! The former names of renamed methods.

use std::ops::ControlFlow;

use hashslot_base::{ActorId, ConnId, SimDuration, SimRng, Slot, Time};

use crate::actor::Server;
use crate::checker::auditor::Auditor;
use crate::checker::hazard::{Hazard, HazardContext, HazardDetector};
use crate::checker::invariant::{Invariants, NodeObservation, Violation};
use crate::checker::slot_owner_candidates::{ClusterClaims, NodeClaims};
use crate::client::Client;
use crate::client::io::ClientNote;
use crate::client::workload::Workload;
use crate::external::input_backlog::InputBacklog;
use crate::network::Network;
use crate::network::connection::{Socket, SocketId};
use crate::network::paths::{Delay, Paths};
use crate::network::pipe::{PathState, Pipe, Segment, SegmentSlab};
use crate::scheduler::Queue;
use crate::session::Session;
use crate::step::Port;
use crate::{ExternalInput, ExternalOutput, Trace, World};

#[doc(hidden)]
impl Auditor {
    #[deprecated(note = "renamed to `violations`")]
    pub fn broken(&mut self, world: &World, trace: &Trace) -> Vec<Violation> {
        self.violations(world, trace)
    }
}

#[doc(hidden)]
impl Client {
    #[deprecated(note = "renamed to `with_waiting_after`")]
    pub fn with_patience(self, waiting_after: SimDuration) -> Client {
        self.with_waiting_after(waiting_after)
    }
}

#[doc(hidden)]
impl ClientNote {
    #[deprecated(note = "renamed to `is_final`")]
    pub fn is_last_word(&self) -> bool {
        self.is_final()
    }
}

#[doc(hidden)]
impl<'a> ClusterClaims<'a> {
    #[deprecated(note = "renamed to `is_candidate`")]
    pub fn is_heir(&self, member: &NodeClaims, slot: Slot) -> bool {
        self.is_candidate(member, slot)
    }
}

#[doc(hidden)]
impl Hazard {
    #[deprecated(note = "renamed to `CATEGORIES`")]
    pub const WAYS: [&str; 6] = Self::CATEGORIES;

    #[deprecated(note = "renamed to `category`")]
    pub fn way(&self) -> &'static str {
        self.category()
    }
}

#[doc(hidden)]
impl HazardDetector {
    #[deprecated(note = "renamed to `detect`")]
    pub fn see(&mut self, ctx: &HazardContext) -> Vec<Hazard> {
        self.detect(ctx)
    }
}

#[doc(hidden)]
impl Invariants {
    #[deprecated(note = "renamed to `observe`")]
    pub fn see(&mut self, observation: &NodeObservation) -> Option<Violation> {
        self.observe(observation)
    }
}

#[doc(hidden)]
impl Network {
    #[deprecated(note = "renamed to `socket_count`")]
    pub fn held(&self, actor: ActorId) -> usize {
        self.socket_count(actor)
    }

    #[deprecated(note = "renamed to `in_flight`")]
    pub fn under_way(&self, end: &Socket) -> impl Iterator<Item = &Segment> {
        self.in_flight(end)
    }
}

#[doc(hidden)]
impl Paths {
    #[deprecated(note = "renamed to `set_zero_delay`")]
    pub fn bring_near(&mut self, actor: ActorId) {
        self.set_zero_delay(actor);
    }

    #[deprecated(note = "renamed to `fault_free_delay`")]
    pub fn calm_delay(&self) -> Option<Delay> {
        self.fault_free_delay()
    }

    #[deprecated(note = "renamed to `rng`")]
    pub fn dice(&mut self, from: ActorId, to: ActorId) -> &mut SimRng {
        self.rng(from, to)
    }

    #[deprecated(note = "renamed to `cut_or_slow`")]
    pub fn troubled(&self) -> Vec<(ActorId, ActorId)> {
        self.cut_or_slow()
    }

    #[deprecated(note = "renamed to `reseed`")]
    pub fn turn_dice(&mut self, seed: u64) {
        self.reseed(seed);
    }

    #[deprecated(note = "renamed to `path_state`")]
    pub fn way(&self, from: ActorId, to: ActorId) -> PathState {
        self.path_state(from, to)
    }
}

#[doc(hidden)]
impl Pipe {
    #[deprecated(note = "renamed to `pop_arrived`")]
    pub fn land(&mut self, slab: &mut SegmentSlab) -> Option<Segment> {
        self.pop_arrived(slab)
    }

    #[deprecated(note = "renamed to `put_in_flight`")]
    pub fn put_on_way(&mut self, segment: Segment, slab: &mut SegmentSlab) {
        self.put_in_flight(segment, slab);
    }
}

#[doc(hidden)]
impl Queue {
    #[deprecated(note = "renamed to `reserve_sequence`")]
    pub fn take_number(&mut self) -> u64 {
        self.reserve_sequence()
    }
}

#[doc(hidden)]
impl Server {
    #[deprecated(note = "renamed to `shift_clock`")]
    pub fn jump(&mut self, micros: i64) {
        self.shift_clock(micros);
    }

    #[deprecated(note = "renamed to `reseed_timer`")]
    pub fn turn_timer(&mut self, seed: u64) {
        self.reseed_timer(seed);
    }
}

#[doc(hidden)]
impl Session {
    #[deprecated(note = "renamed to `drain_external_output`")]
    pub fn drain_news(&mut self, output: &mut Vec<ExternalOutput>) {
        self.drain_external_output(output);
    }

    #[deprecated(note = "renamed to `apply_external`")]
    pub fn outside(&mut self, at: Time, input: ExternalInput) {
        self.apply_external(at, input);
    }

    #[deprecated(note = "renamed to `external_connections`")]
    pub fn outside_connections(&self) -> usize {
        self.external_connections()
    }

    #[deprecated(note = "renamed to `take_external_output`")]
    pub fn take_news(&mut self) -> Vec<ExternalOutput> {
        self.take_external_output()
    }

    #[deprecated(note = "renamed to `sample_history`")]
    pub fn watch(
        &self,
        from: Time,
        every: SimDuration,
        look: impl FnMut(&World) -> ControlFlow<()>,
    ) {
        self.sample_history(from, every, look);
    }
}

#[doc(hidden)]
impl SocketId {
    #[deprecated(note = "renamed to `opposite`")]
    pub const fn across(self) -> SocketId {
        self.opposite()
    }
}

#[doc(hidden)]
impl Workload {
    #[deprecated(note = "renamed to `reseed`")]
    pub fn turn_dice(&mut self, seed: u64) {
        self.reseed(seed);
    }
}

#[doc(hidden)]
impl World {
    #[deprecated(note = "renamed to `violations`")]
    pub fn broken(&self) -> &[Violation] {
        self.violations()
    }

    #[deprecated(note = "renamed to `reseed`")]
    pub fn change_fate(&mut self, seed: u64) {
        self.reseed(seed);
    }

    #[deprecated(note = "renamed to `input_backlog`")]
    pub fn held_of_outside(&self, conn: ConnId) -> InputBacklog {
        self.input_backlog(conn)
    }

    #[deprecated(note = "renamed to `claims`")]
    pub fn members(&self) -> ClusterClaims<'_> {
        self.claims()
    }

    #[deprecated(note = "renamed to `external_actor`")]
    pub fn outside(&self) -> Option<ActorId> {
        self.external_actor()
    }

    #[deprecated(note = "renamed to `external_connections`")]
    pub fn outside_connections(&self) -> usize {
        self.external_connections()
    }

    #[deprecated(note = "renamed to `require_node`")]
    pub fn there(&self, port: Port) -> Result<ActorId, String> {
        self.require_node(port)
    }
}
