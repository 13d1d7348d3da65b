//! The server of a live class, with scripted pages.

mod durability;
mod following;
mod limits;
mod privacy;
mod votes;

use std::process::{Command, Output};

use hashslot_core::lab::class::{Message, Request};
use hashslot_tests::class::{ClassServer, PREDICTION, vote};

/// A vote on the prediction.
fn predict(option: usize) -> Request {
    Request::Vote(vote(PREDICTION, &[option]))
}

#[track_caller]
fn assert_refused(reply: Message, words: &str) {
    assert!(matches!(&reply, Message::Refused { hint } if hint.contains(words)), "{reply:?}");
}

/// Runs another command in the folder of the server.
fn hashslot(server: &ClassServer, args: &[&str]) -> Output {
    Command::new(hashslot_tests::binary()).args(args).current_dir(&server.home).output().unwrap()
}
