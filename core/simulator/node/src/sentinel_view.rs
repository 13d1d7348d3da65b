//! Converts a Sentinel's view of its instances to the form that views and conditions use for all
//! nodes.

use hashslot_base::{Addr, NodeId, SlotSet};

use crate::sentinel::{Down, InstanceKind, InstanceView, Sentinel};
use crate::{Linked, Opinion, PeerView, Role};

static NO_SLOTS: SlotSet = SlotSet::EMPTY;

/// The Sentinel's view of every instance, preceded by an entry for itself at `addr`.
pub(super) fn peer_views(sentinel: &Sentinel, addr: Addr) -> Vec<PeerView<'static>> {
    let others = sentinel.instance_views().into_iter().map(peer_view);
    [default_view(addr, Role::Sentinel)].into_iter().chain(others).collect()
}

/// A healthy, connected node with this address and role, and all other fields zero.
fn default_view(addr: Addr, role: Role) -> PeerView<'static> {
    PeerView {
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

fn peer_view(instance: InstanceView) -> PeerView<'static> {
    let InstanceView { addr, config_epoch, offset, heard_ms, .. } = instance;
    let role = match instance.kind {
        InstanceKind::Master => Role::Master,
        InstanceKind::Replica => Role::Replica { of: Some(NodeId::at(instance.master)) },
        InstanceKind::Sentinel => Role::Sentinel,
    };
    let opinion = match instance.down {
        Down::No => Opinion::Ok,
        Down::Subjectively => Opinion::Sdown,
        Down::Objectively => Opinion::Odown,
    };
    let linked = if instance.is_connected { Linked::Yes } else { Linked::No };
    let ping_sent_ms = instance.ping_sent_ms.unwrap_or(0);
    PeerView {
        opinion,
        config_epoch,
        offset,
        heard_ms,
        ping_sent_ms,
        linked,
        ..default_view(addr, role)
    }
}
