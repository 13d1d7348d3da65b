//! The former names in [`crate::lab`].

pub use hashslot_lab::compat::Outgrown;
pub use hashslot_lab::{
    BUILTIN_LESSONS as SHELF, RequestKind as Ask, ResponseKind as Answer, WatchMode as Watched,
};

#[deprecated(note = "newcomers start with the first of `BUILTIN_LEVELS`")]
pub const FIRST_LESSON: &str = "why-a-cluster";
#[deprecated(note = "replaced by `BUILTIN_LEVELS`")]
pub const ONE_HOUR: &[&str] =
    &["why-a-cluster", "hash-slots", "redirects", "a-master-dies", "moving-slots"];

#[deprecated(note = "renamed to `StepRecord`")]
pub type Exchanged = hashslot_lesson::StepRecord;
#[deprecated(note = "renamed to `ServedStatus`")]
pub type Served = hashslot_lab::ServedStatus;
#[deprecated(note = "renamed to `BuiltinLesson`")]
pub type Shelf = hashslot_lab::BuiltinLesson;
#[deprecated(note = "renamed to `LessonInfo`")]
pub type Shelved = hashslot_lab::LessonInfo;
#[deprecated(note = "renamed to `ViewState`")]
pub type Shown = hashslot_lab::ViewState;

pub mod compat {
    pub use hashslot_lab::compat::Outgrown;
    pub use hashslot_lesson::compat::FrontMatterAliases;
    pub use hashslot_message::compat::TEMPLATES;
    pub use hashslot_view::typing::with_prefix as beginning;
}
