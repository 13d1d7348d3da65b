//! The price of a remedy: how many keys are served after its trial, of those that there were.

use std::collections::BTreeSet;

use bytes::Bytes;
use hashslot_base::{SlotSet, slot_of_key};
use hashslot_message::{Sentence, message, plural};
use hashslot_sim::World;
use hashslot_sim::step::Port;
use hashslot_store::Keyspace;
use serde::{Deserialize, Serialize};

use crate::Cause;
use crate::evidence::Context;
use crate::evidence::old_copies::OldCopies;
use crate::evidence::world::Cluster;
use crate::finding::Finding;
use crate::loss::{self, Compare};

/// The keys that are served after a remedy. Keys with an expiry are not counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Price {
    /// The keys that a master serves after the remedy.
    pub served: usize,
    /// The keys of the affected slots before an outage began, or else all keys at the present.
    pub before: usize,
}

/// The keys by which the remedies of one finding are measured.
pub struct Stock {
    /// The data of each master.
    keyspaces: Vec<(Port, Keyspace)>,
    /// The keys among them that no client misses.
    old_copies: OldCopies,
    /// The slots that count; all if it is empty.
    slots: SlotSet,
}

impl Stock {
    pub fn of(finding: &Finding, Context { cluster, past, .. }: Context) -> Stock {
        // An outage can have destroyed keys already, as when a replica copies an empty master.
        let is_outage = finding.detected.as_ref().is_some_and(|found| found.is_slot_outage());
        let first_cause = finding.causes.iter().copied().map(Cause::position).min();
        let earlier = first_cause.filter(|_| is_outage).and_then(|at| past.world_before(at));

        let world = earlier.as_ref().unwrap_or(cluster.world);
        let is_member = |port| cluster.contains(port) || is_outage;
        let masters =
            world.servers().filter(|(_, port, one)| one.node.is_master() && is_member(*port));
        Stock {
            keyspaces: masters.map(|(_, port, it)| (port, it.node.keyspace().clone())).collect(),
            old_copies: OldCopies::find(cluster, past),
            slots: if is_outage { finding.problem.slots() } else { SlotSet::EMPTY },
        }
    }

    /// The price of the remedy that leads to `after`; `None` if there were no keys.
    pub fn price(&self, after: &World, finding: &Finding) -> Option<Price> {
        let after = Cluster::around(after, finding.detected.as_ref()?.observer)?;
        let (mut all, mut lost) = (BTreeSet::new(), BTreeSet::new());
        for (port, keyspace) in &self.keyspaces {
            let counts = |key: &Bytes| {
                (self.slots.is_empty() || self.slots.contains(slot_of_key(key)))
                    && !self.old_copies.contains(*port, key)
            };
            let lasting = keyspace.iter().filter(|(.., expiry)| expiry.is_none());
            all.extend(lasting.map(|(key, ..)| key.clone()).filter(counts));
            lost.extend(
                loss::lost_keys(keyspace, &after, Compare::Names).into_iter().filter(counts),
            );
        }
        (!all.is_empty()).then(|| Price { served: all.len() - lost.len(), before: all.len() })
    }
}

impl Price {
    /// States the price of a remedy, which `has_loss` if it deletes keys itself.
    pub fn sentence(&self, has_loss: bool) -> Sentence {
        let Price { served, before } = *self;
        let message = match served {
            _ if served < before && !has_loss => plural!(
                before - served,
                "This deletes nothing, but it does not bring back the {count} key that is gone.",
                "This deletes nothing, but it does not bring back the {count} keys that are gone."
            ),
            0 => plural!(
                before,
                "No key is left afterwards; there was {count}.",
                "No key is left afterwards; there were {count}."
            ),
            _ if served == before => {
                plural!(
                    before,
                    "The only key at stake still exists.",
                    "All {count} keys at stake still exist."
                )
            }
            _ => message!("Afterwards only {served} of {before} keys are left.", served, before),
        };
        Sentence::keyed("remedy-price", message)
    }
}
