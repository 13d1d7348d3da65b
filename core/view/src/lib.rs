//! View models: the plain data that a front end renders, in the learner's terms.
//!
//! A front end reads views and sends steps; it contains no Redis logic. Every view states whose
//! perspective it shows.

#![warn(missing_docs)]

mod beliefs;
mod events;
mod explain;
mod facts;
mod flights;
mod hashing;
mod lineage;
mod list;
mod log;
pub mod lookback;
mod manager_story;
mod names;
mod own_writes;
mod ports;
mod preview;
mod reason;
mod redirects;
mod rules;
pub mod scene;
mod slot_map;
mod stage;
mod timeline;
pub mod typing;
mod writes;

pub use beliefs::{BeliefOf, Beliefs, beliefs};
pub use events::shortened;
pub use events::{named, sentence_of};
pub use explain::full_chain;
pub use explain::{Because, why, why_belief, why_node};
pub use flights::{Flight, Traffic, flights};
pub use hashing::{Hashing, POLYNOMIAL, hashing, shifts};
pub use list::{EventKinds, EventList, event_list};
pub use log::{log_lines_of, log_of};
pub use names::Names;
pub use own_writes::{OwnWrite, WriteStatus, own_writes};
pub use ports::{is_stranger, ports, strangers};
pub use preview::KeyInfo;
pub use preview::preview;
pub use reason::Reason;
pub use redirects::{Redirected, redirects};
pub use rules::{RULES, rule_of};
pub use slot_map::{SlotMap, owner_in, slot_map};
pub use stage::{
    Fault, NodeOnStage, OpinionOnStage, ProcessStatus, RoleOnStage, SlotArc, Stage, stage,
    stage_seen_by,
};
pub use timeline::is_fault;
pub use timeline::{
    Direction, EventDescription, Filter, Milestone, Milestones, describe_event, is_notable,
    next_shown,
};
pub use writes::{KEYS_MAX, KeyCopies, ReplStream, ReplicaProgress, Writes, writes};

use hashslot_base::{Addr, NodeId};
use hashslot_sim::World;

impl Names {
    /// Collects the names of all current and former actors of `world`.
    pub fn of(world: &World) -> Names {
        let mut names = Names::default();
        names.directory = world.directory().clone();
        for actor in world.actors() {
            names.add_actor(actor, world.name(actor));
        }
        for (actor, id) in world.node_ids() {
            names.add_id(id, actor);
        }
        if !world.setup().config.cluster_enabled.is_on() {
            for (node, at) in world.directory().history() {
                let id = NodeId::at(Addr::of(*at.ip(), at.port()));
                world.find(node).into_iter().for_each(|actor| names.add_id(id, actor));
            }
        }
        for (actor, _, server) in world.servers().filter(|(.., it)| it.node.is_standalone()) {
            names.add_id(server.node.known_as(), actor);
        }
        names
    }
}
