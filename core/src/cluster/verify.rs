//! Keys that are where they do not belong: what a node does about them when it has loaded them.
//!
//! The rule (Redis 7.0, `cluster.c: verifyClusterConfigWithData`): a master that has loaded its
//! data looks at each slot of which it holds keys. If it owns the slot or is importing it, all is
//! well. If nobody owns it, the node takes it. If somebody else does, the node marks the slot as
//! importing from there, so that the keys can at least be seen by who says ASKING; what becomes of
//! them is for a person to say. A replica does not look: its master knows.
//!
//! How we differ: a process of Redis does it before it listens; ours before its first input.

use super::Member;
use super::peers::MYSELF;
use crate::port::fact::{Fact, ImportReason};
use crate::server::Server;
use crate::words::Slot;

impl Member {
    pub fn verify_slots_of_keys(&mut self, server: &mut Server) {
        if std::mem::replace(&mut self.todo.verified, true) || self.peers.me().is_replica() {
            return;
        }
        let used: Vec<Slot> = server.keyspace().used_slots().collect();
        for slot in used {
            let owner = self.slots.owner(slot);
            if owner == Some(MYSELF) || self.open.importing.contains_key(&slot) {
                continue;
            }
            match owner {
                None => {
                    self.slots.bind(&mut self.peers, slot, MYSELF);
                    server.out().note(Fact::SlotTakenForKeys { slot });
                }
                Some(owner) => {
                    self.open.importing.insert(slot, owner);
                    let (from, why) = (self.peers[owner].id, ImportReason::KeysFound);
                    server.out().note(Fact::SlotImporting { slot, from, why });
                }
            }
            self.todo.save = true;
        }
    }
}
