//! The former names of renamed methods.

use std::fmt;
use std::sync::Arc;

use hashslot_base::{ConnId, NodeId, SimDuration, SimRng, Time};

use crate::io::alert::Alert;
use crate::io::bus_message::Header;
use crate::io::{Effects, Input, bus_message};
use crate::server::config::profile::Profile;
use crate::{Node, NodesConf, PeerView, PendingWork};

#[doc(hidden)]
impl Alert {
    #[deprecated(note = "renamed to `append`")]
    pub fn saying(self, more: impl fmt::Display) -> Alert {
        self.append(more)
    }
}

#[doc(hidden)]
impl Effects {
    #[deprecated(note = "renamed to `take_pooled`")]
    pub fn spare(&mut self) -> Option<bus_message::SharedMessage> {
        self.take_pooled()
    }

    #[deprecated(note = "renamed to `has_bus_sends`")]
    pub fn speaks_on_bus(&self) -> bool {
        self.has_bus_sends()
    }

    #[deprecated(note = "renamed to `cancel_bus_sends`")]
    pub fn take_back(&mut self, conn: ConnId) {
        self.cancel_bus_sends(conn);
    }
}

#[doc(hidden)]
impl Header {
    #[deprecated(note = "renamed to `eq_except_offset`")]
    pub fn differs_in_offset(&self, other: &Header) -> bool {
        self.eq_except_offset(other)
    }
}

#[doc(hidden)]
impl Node {
    #[deprecated(note = "renamed to `peer_view`")]
    pub fn belief_about(&self, id: NodeId) -> Option<PeerView<'_>> {
        self.peer_view(id)
    }

    #[deprecated(note = "renamed to `peer_views`")]
    pub fn beliefs(&self) -> impl Iterator<Item = PeerView<'_>> {
        self.peer_views()
    }

    #[deprecated(note = "renamed to `sample_timer_period`")]
    pub fn draw_period(&self, rng: &mut SimRng) -> Option<SimDuration> {
        self.sample_timer_period(rng)
    }

    #[deprecated(note = "renamed to `nodes_conf`")]
    pub fn durable(&self) -> Arc<NodesConf> {
        self.nodes_conf()
    }

    #[deprecated(note = "renamed to `inherit_sentinel_state`")]
    pub fn inherit(&mut self, last: &Node) {
        self.inherit_sentinel_state(last);
    }

    #[deprecated(note = "renamed to `is_standalone`")]
    pub fn is_alone(&self) -> bool {
        self.is_standalone()
    }

    #[deprecated(note = "renamed to `handle_queued`")]
    pub fn read_one(&mut self, now: Time, input: Input, out: &mut Effects) -> PendingWork {
        self.handle_queued(now, input, out)
    }

    #[deprecated(note = "renamed to `run_before_sleep`")]
    pub fn sleep(&mut self, now: Time, out: &mut Effects) {
        self.run_before_sleep(now, out);
    }
}

#[doc(hidden)]
impl Profile {
    #[deprecated(note = "renamed to `scale_election_delay_ms`")]
    pub fn before_election_ms(&self, ms: u64, node_timeout_ms: u64) -> u64 {
        self.scale_election_delay_ms(ms, node_timeout_ms)
    }

    #[deprecated(note = "renamed to `matches_release`")]
    pub fn says(&self, release: &str) -> bool {
        self.matches_release(release)
    }
}
