//! The lab in a real browser, as its users meet it.

mod access;
mod all_lessons;
mod alone;
mod commands;
mod course;
mod crashes;
mod digests;
mod forming;
mod frames;
mod goals;
mod installed;
mod kept;
mod lesson;
mod newcomer;
mod pictures;
mod places;
mod progress;
mod questions;
mod room;
mod served;
mod stage;
mod starts;
mod study;
mod texts;
mod written;
