//! The former names in [`crate::view`].

pub use hashslot_message::format_ms as spoken_ms;
pub use hashslot_view::{
    Milestone as Moment, ProcessStatus as Truth, WriteStatus as Fate, describe_event as tell,
    is_notable as is_news,
};

pub use hashslot_message::compat::counted;

pub mod english {
    pub use hashslot_message::compat::{TEMPLATES, tables, template};
}

#[deprecated(note = "renamed to `SlotArc`")]
pub type Arc = hashslot_view::SlotArc;
#[deprecated(note = "renamed to `KeyCopies`")]
pub type Copies = hashslot_view::KeyCopies;
#[deprecated(note = "renamed to `ReplicaProgress`")]
pub type Follower = hashslot_view::ReplicaProgress;
#[deprecated(note = "renamed to `Milestones`")]
pub type Moments = hashslot_view::Milestones;
#[deprecated(note = "renamed to `KeyInfo`")]
pub type Nature = hashslot_view::KeyInfo;
#[deprecated(note = "renamed to `ReplStream`")]
pub type Stream = hashslot_view::ReplStream;
#[deprecated(note = "renamed to `EventDescription`")]
pub type Told = hashslot_view::EventDescription;
