//! Converts a Sentinel's view of its instances to the form that views and conditions use for all
//! nodes.

use hashslot_base::{Addr, NodeId, SlotSet};

use crate::sentinel::{Down, Kind, Sentinel, Sighting};
use crate::{Belief, Linked, Opinion, Role};

static NO_SLOTS: SlotSet = SlotSet::EMPTY;

/// The Sentinel's view of every instance, preceded by an entry for itself at `addr`.
pub(super) fn beliefs(sentinel: &Sentinel, addr: Addr) -> Vec<Belief<'static>> {
    let others = sentinel.sightings().into_iter().map(belief);
    [plain(addr, Role::Sentinel)].into_iter().chain(others).collect()
}

/// A healthy, connected node with this address and role, and all other fields zero.
fn plain(addr: Addr, role: Role) -> Belief<'static> {
    Belief {
        id: NodeId::at(addr),
        addr,
        opinion: Opinion::Ok,
        role,
        config_epoch: 0,
        slots: &NO_SLOTS,
        offset: 0,
        heard_ms: 0,
        ping_sent_ms: 0,
        linked: Linked::Yes,
    }
}

fn belief(sighting: Sighting) -> Belief<'static> {
    let Sighting { addr, config_epoch, offset, heard_ms, .. } = sighting;
    let role = match sighting.kind {
        Kind::Master => Role::Master,
        Kind::Replica => Role::Replica { of: Some(NodeId::at(sighting.master)) },
        Kind::Sentinel => Role::Sentinel,
    };
    let opinion = match sighting.down {
        Down::No => Opinion::Ok,
        Down::Subjectively => Opinion::Sdown,
        Down::Objectively => Opinion::Odown,
    };
    let linked = if sighting.is_connected { Linked::Yes } else { Linked::No };
    let ping_sent_ms = sighting.ping_sent_ms.unwrap_or(0);
    Belief { opinion, config_epoch, offset, heard_ms, ping_sent_ms, linked, ..plain(addr, role) }
}
