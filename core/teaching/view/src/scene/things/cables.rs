//! The replication links as cables, with the copies that they carry.

use hashslot_base::SimDuration;
use hashslot_sim::requests::Order;
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

use crate::scene::stream::has_dropped;
use crate::scene::{Context, Link, NodeScene};
use crate::{NodeOnStage, ProcessStatus, RoleOnStage};

/// The latency from which a link counts as slow.
const SLOW_LATENCY: SimDuration = SimDuration::from_millis(20);

/// The span of [`Cable::copies`], and the most of them.
const COPIES_WINDOW: SimDuration = SimDuration::from_millis(600);
const COPIES_MAX: usize = 24;

/// The link from a master to one replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cable {
    /// The master.
    pub master: u16,
    /// The replica.
    pub replica: u16,
    /// What it can carry.
    pub state: CableState,
    /// The ages of the latest orders of customers that have reached the replica, oldest first.
    pub copies: Vec<SimDuration>,
    /// Whether the master has sent writes that have not arrived.
    pub is_behind: bool,
    /// Whether the link is down because the master refuses the replica's login.
    #[serde(default)]
    pub is_login_refused: bool,
}

/// What a [`Cable`] can carry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CableState {
    /// It carries each write at once.
    Whole,
    /// Its bandwidth is limited, or its latency is high.
    Slow,
    /// The network path is cut.
    Cut,
    /// One end has stopped, or there is no connection.
    Down,
    /// A full resync occupies it.
    Syncing,
}

pub(super) fn of(context: &Context, nodes: &[NodeScene]) -> Vec<Cable> {
    let world = context.world;
    let is_recent = |order: &Order| world.now().since(order.at) < COPIES_WINDOW;
    let recent = world.requests().orders().take_while(is_recent).filter(|order| order.is_sale);
    let recent: Vec<Order> = recent.take(COPIES_MAX * nodes.len()).collect();

    let cable = |replica: &NodeOnStage| {
        let RoleOnStage::Replica { of: Some(master) } = replica.role else { return None };
        let link = nodes.iter().find(|node| node.port == replica.port)?.replication.link?;
        let state = state(context, master, replica, link);

        let node = &context.server(replica.port)?.node;
        let dataset = node.keyspace();
        let is_open = matches!(state, CableState::Whole | CableState::Slow);
        let arrived = recent.iter().filter(|it| is_open && world.requests().has_order(dataset, it));
        let mut copies: Vec<_> =
            arrived.take(COPIES_MAX).map(|order| world.now().since(order.at)).collect();
        copies.reverse();

        let is_behind = matches!(link, Link::Up { writes } if writes != Some(0));
        let is_login_refused = matches!(link, Link::Down | Link::Connecting)
            && state != CableState::Cut
            && node.replication().is_login_refused();
        let state = if is_login_refused { CableState::Down } else { state };
        Some(Cable { master, replica: replica.port, state, copies, is_behind, is_login_refused })
    };
    context.stage.nodes.iter().filter_map(cable).collect()
}

fn state(context: &Context, master: u16, replica: &NodeOnStage, link: Link) -> CableState {
    let (stage, ends) = (context.stage, [master, replica.port]);
    let fault = stage.faults.iter().find(|fault| [fault.from, fault.to] == ends);
    let is_gone =
        |node: &NodeOnStage| ends.contains(&node.port) && node.truth == ProcessStatus::Gone;

    // A paused replica has not yet noticed that its link is closed.
    let is_dropped = replica.truth == ProcessStatus::Paused && has_dropped(context, ends);
    let ports = Port::new(master).zip(Port::new(replica.port));
    let is_slow = ports.is_some_and(|(from, to)| context.world.bandwidth(from, to).is_some())
        || fault.is_some_and(|fault| fault.latency >= Some(SLOW_LATENCY));

    match link {
        _ if fault.is_some_and(|fault| fault.is_cut) => CableState::Cut,
        _ if is_dropped || stage.nodes.iter().any(is_gone) => CableState::Down,
        Link::Down => CableState::Down,
        Link::Connecting | Link::Syncing => CableState::Syncing,
        Link::Up { .. } if is_slow => CableState::Slow,
        Link::Up { .. } => CableState::Whole,
    }
}
