//! The former names in [`crate::view`].

pub use hashslot_lab::view::{
    Milestone as Moment, ProcessStatus as Truth, WriteStatus as Fate, describe_event as tell,
    format_ms as spoken_ms, is_notable as is_news,
};

#[deprecated(note = "renamed to `SlotArc`")]
pub type Arc = hashslot_lab::view::SlotArc;
#[deprecated(note = "renamed to `KeyCopies`")]
pub type Copies = hashslot_lab::view::KeyCopies;
#[deprecated(note = "renamed to `ReplicaProgress`")]
pub type Follower = hashslot_lab::view::ReplicaProgress;
#[deprecated(note = "renamed to `Milestones`")]
pub type Moments = hashslot_lab::view::Milestones;
#[deprecated(note = "renamed to `KeyInfo`")]
pub type Nature = hashslot_lab::view::KeyInfo;
#[deprecated(note = "renamed to `ReplStream`")]
pub type Stream = hashslot_lab::view::ReplStream;
#[deprecated(note = "renamed to `EventDescription`")]
pub type Told = hashslot_lab::view::EventDescription;
