//! Views: plain data computed from a world and its trace, for front ends.

pub use hashslot_message::{Sentence, format_bytes, format_ms};
pub use hashslot_view::{
    Because, BeliefOf, Beliefs, Direction, EventDescription, EventKinds, EventList, Fault, Filter,
    Flight, Hashing, KEYS_MAX, KeyCopies, KeyInfo, Milestone, Milestones, Names, NodeOnStage,
    OpinionOnStage, OwnWrite, POLYNOMIAL, ProcessStatus, RULES, Redirected, ReplStream,
    ReplicaProgress, RoleOnStage, SlotArc, SlotMap, Stage, Traffic, WriteStatus, Writes, beliefs,
    describe_event, event_list, flights, hashing, is_notable, log_lines_of, log_of, named,
    next_shown, own_writes, owner_in, redirects, rule_of, sentence_of, shifts, slot_map, stage,
    stage_seen_by, why, why_belief, why_node, writes,
};

pub use crate::compat::view::*;

pub mod scene {
    pub use hashslot_view::scene::{
        Access, AtomicMove, Candidacy, Channels, ClientCard, ClientRole, ConsumerGroup,
        DETAILED_NODES_MAX, Disk, File, HashRing, HeldLock, KeyChip, KeyFocus, KeyPlacement,
        KeyState, Keys, Link, LocalCopy, Location, MapEntry, Memory, Message, MessageKind,
        MigrationPhase, NodeScene, OpenSlot, Opinions, Party, PlacedKey, Reach, Replication,
        Requests, Resync, Scene, Vote, WrongAddress, scene,
    };
}

pub mod typing {
    pub use hashslot_view::typing::with_prefix as beginning;
    pub use hashslot_view::typing::*;
}
