//! The lab in a real browser, as its users meet it.

#![cfg(feature = "browser")]

mod access;
mod all_lessons;
mod alone;
mod commands;
mod course;
mod forming;
mod frames;
mod goals;
mod installed;
mod kept;
mod lesson;
mod live;
mod newcomer;
mod places;
mod progress;
mod questions;
mod room;
mod starts;
mod study;
mod texts;
mod written;
