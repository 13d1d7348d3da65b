//! The former names in [`crate::node`].

pub use hashslot_node::{
    AuthFailure as Gave, BacklogMiss as Held, CorruptNodesConf as Corrupt, FailureScope as End,
    GossipPick as Drawn, PendingWork as Left, RandomChoice as Draw, ReplMessage as Part,
    ReplconfOption as Told, SharedMessage as Shared, all_specs as specs_ever,
    sample_gossip_entries as draw_told, sample_ping_target as draw_oldest,
};

#[deprecated(note = "renamed to `PeerView`")]
pub type Belief<'a> = hashslot_node::PeerView<'a>;
#[deprecated(note = "renamed to `CausedEffect`")]
pub type Caused = hashslot_node::CausedEffect;
#[deprecated(note = "renamed to `NodesConf`")]
pub type Durable = hashslot_node::NodesConf;
#[deprecated(note = "renamed to `LoadedDataset`")]
pub type Found = hashslot_node::LoadedDataset;
