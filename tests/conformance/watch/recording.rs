//! The polls of one `hashslot watch`, and their abridged copy for the tests of the core.

use std::mem::discriminant;
use std::path::PathBuf;
use std::{env, fs};

use hashslot_tests::root;
use hashslot_watch::{History, Poll};
use tempfile::TempDir;

pub struct Recording(TempDir);

impl Recording {
    pub fn new() -> Recording {
        Recording(TempDir::new().unwrap())
    }

    pub fn path(&self) -> PathBuf {
        self.0.path().join("polls.jsonl")
    }

    pub fn polls(&self) -> Vec<Poll> {
        let text = fs::read_to_string(self.path()).unwrap();
        let complete = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        complete.map(|line| serde_json::from_str(line).unwrap()).collect()
    }

    /// With `UPDATE_GOLDEN`, stores each poll that changes more than a number, and the one before.
    pub fn store(&self, name: &str) {
        if env::var_os("UPDATE_GOLDEN").is_none() {
            return;
        }
        let (polls, mut history) = (self.polls(), History::default());
        let states = Vec::from_iter(polls.iter().map(|poll| state_after(&mut history, poll)));
        let is_change = |index| index == 0 || states.get(index) != states.get(index - 1);
        let mut text = String::new();
        for (index, mut poll) in polls.into_iter().enumerate() {
            if is_change(index) || is_change(index + 1) {
                poll.trim();
                text += &(serde_json::to_string(&poll).unwrap() + "\n");
            }
        }
        fs::write(root().join(format!("tests/data/recordings/watch/{name}.jsonl")), text).unwrap();
    }
}

fn state_after(history: &mut History, poll: &Poll) -> impl PartialEq + use<> {
    history.record(poll);
    let frame = history.frame(None).unwrap();
    let nodes = frame.cluster.nodes.into_iter().map(|node| {
        let kinds = (discriminant(&node.contact), node.link.as_ref().map(discriminant));
        (kinds, node.role, node.slots, node.open, node.opinions, node.dissent)
    });
    (frame.events.len(), Vec::from_iter(nodes))
}
