//! The migration of one slot: open it at both ends, move its keys in batches, and announce its
//! owner to the target, the source and the other masters, in that order.

use bytes::Bytes;
use hashslot_base::Slot;
use hashslot_store::Reply;

use super::NodeIdx;
use super::request::{items, text};
use crate::redis_cli::failure::{FailedCheck, SlotMigration};
use crate::redis_cli::program::{Program, words};

/// The reply of a source that has become a replica, because it has lost its last slot.
const NOW_A_REPLICA: &str = "ERR Please use SETSLOT only with masters.";

#[derive(Clone, Copy)]
pub(super) struct Migration {
    pub slot: Slot,
    pub source: NodeIdx,
    pub target: NodeIdx,
    pub purpose: Purpose,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// Prints a line with a dot for each key. The caller prints the error.
    Reshard,
    /// Prints nothing. The caller prints the error.
    Rebalance,
    /// Prints the line and the error.
    Fix,
    /// Like `Fix`, but only moves the keys.
    FixKeys,
}

impl Migration {
    pub fn run(self, p: &mut Program) {
        let Migration { slot, source, target, purpose } = self;
        let line = format!("Moving slot {slot} from {} to {}: ", p.node(source), p.node(target));
        self.print(p, line);
        let (from, to) = (p.node(source).endpoint, p.node(target).endpoint);
        p.then(move |p| p.migration = Some(SlotMigration { slot, source: from, target: to }));

        if purpose != Purpose::FixKeys {
            self.set_slot(p, target, "importing", source);
            self.set_slot(p, source, "migrating", target);
        }
        p.attempt(
            move |p| self.move_keys(p),
            move |p, is_moved| {
                self.print(p, "\n".to_owned());
                match (is_moved, purpose) {
                    (false, _) => p.fail(),
                    (true, Purpose::FixKeys) => {}
                    (true, _) => self.announce(p),
                }
            },
        );
        p.then(|p| p.migration = None);
    }

    fn print(self, p: &mut Program, text: String) {
        if self.purpose != Purpose::Rebalance {
            p.print(text);
        }
    }

    fn is_fix(self) -> bool {
        matches!(self.purpose, Purpose::Fix | Purpose::FixKeys)
    }

    fn announce(self, p: &mut Program) {
        let Migration { slot, source, target, .. } = self;
        let others = p.cluster.masters().into_iter().filter(|it| ![source, target].contains(it));
        for node in [target, source].into_iter().chain(others) {
            self.set_slot(p, node, "node", target);
        }
        p.then(move |p| {
            p.cluster.nodes[source].slots.remove(slot);
            p.cluster.nodes[target].slots.insert(slot);
            p.progress.moved += 1;
        });
    }

    fn set_slot(self, p: &mut Program, node: NodeIdx, state: &'static str, peer: NodeIdx) {
        let command = format!("CLUSTER SETSLOT {} {state} {}", self.slot, p.node(peer).id);
        p.request(node, words(command), move |p, result| {
            let Err(error) = result else { return };
            if self.is_fix() {
                p.report(node, error.as_deref());
            }
            let is_tolerable = self.is_fix() || error.as_deref() == Some(NOW_A_REPLICA);
            if !(is_tolerable && node == self.source && state == "node") {
                p.cluster.migration_error = error.or(Some("CLUSTER SETSLOT failed to run".into()));
                p.fail();
            }
        });
    }

    fn move_keys(self, p: &mut Program) {
        let command = format!("CLUSTER GETKEYSINSLOT {} {}", self.slot, p.options.cluster.pipeline);
        p.request(self.source, words(command), move |p, result| {
            let keys: Vec<Bytes> = match result {
                Ok(reply) => items(&reply).iter().filter_map(bytes_of).collect(),
                Err(error) => return self.give_up(p, error),
            };
            if keys.is_empty() {
                return;
            }
            let dots = ".".repeat(keys.len());
            p.request(self.source, self.command(p, &keys, &[]), move |p, result| match result {
                Ok(_) => {}
                Err(Some(error)) if error.contains("BUSYKEY") => self.replace_keys(p, keys.clone()),
                Err(Some(error)) => self.retry_if_unserved(p, keys.clone(), error),
                Err(None) => p.fail(),
            });
            self.print(p, dots);
            p.then(move |p| self.move_keys(p));
        });
    }

    fn give_up(self, p: &mut Program, error: Option<String>) {
        p.report(self.source, error.as_deref());
        p.cluster.migration_error = error;
        p.fail();
    }

    fn command(self, p: &Program, keys: &[Bytes], options: &[&'static str]) -> Vec<Bytes> {
        let (target, timeout) = (p.node(self.target).endpoint, p.options.cluster.timeout);
        // The two spaces enclose the empty key, which KEYS replaces.
        let mut args = words(format!("MIGRATE {} {}  0 {timeout}", target.ip(), target.port()));
        args.extend(options.iter().copied().map(Bytes::from));
        if let Some(mut auth) = p.options.auth_command() {
            auth[0] = if p.options.user.is_some() { "AUTH2" } else { "AUTH" }.into();
            args.extend(auth);
        }
        args.push("KEYS".into());
        args.extend_from_slice(keys);
        args
    }

    /// Sends MIGRATE a second time; another error is final.
    fn retry(self, p: &mut Program, keys: &[Bytes], options: &[&'static str]) {
        p.request(self.source, self.command(p, keys, options), move |p, result| {
            if let Err(error) = result {
                p.say("");
                self.give_up(p, error);
            }
        });
    }

    /// Handles an error of MIGRATE. It is repeated if the source knows no owner of the slot.
    fn retry_if_unserved(self, p: &mut Program, keys: Vec<Bytes>, error: String) {
        p.ask_owner(self.source, self.slot, move |p, owner| {
            if owner.is_some() {
                p.say("");
                return self.give_up(p, Some(error.clone()));
            }
            if self.is_fix() {
                let target = p.node(self.target);
                p.say(format!("*** Slot was not served, setting owner to node {target}."));
                self.set_slot(p, self.source, "node", self.target);
            }
            self.retry(p, &keys, &[]);
        });
    }

    /// Overwrites keys that the target has too, if they are equal or the options allow it.
    fn replace_keys(self, p: &mut Program, keys: Vec<Bytes>) {
        p.say("\n*** Target key exists");
        if !p.options.cluster.replace {
            p.say("*** Checking key values on both nodes...");
            self.require_equal(p, keys.clone());
        }
        p.say("*** Replacing target keys...");
        self.retry(p, &keys, &["REPLACE"]);
    }

    fn require_equal(self, p: &mut Program, keys: Vec<Bytes>) {
        let command = [words("DEBUG DIGEST-VALUE"), keys.clone()].concat();
        p.request(self.source, command.clone(), move |p, first| {
            let keys = keys.clone();
            p.request(self.target, command.clone(), move |p, second| match (&first, &second) {
                (Ok(first), Ok(second)) => self.compare(p, &keys, items(first), items(second)),
                _ => {
                    for (node, result) in [(self.source, &first), (self.target, &second)] {
                        p.report(node, result.as_ref().err().and_then(Option::as_deref));
                    }
                    p.refuse(FailedCheck::KeyOnBothNodes, "*** Value check failed!");
                }
            });
        });
    }

    fn compare(self, p: &mut Program, keys: &[Bytes], first: &[Reply], second: &[Reply]) {
        // The digest of a missing key is zero.
        let exists = |digest: &Reply| text(digest).bytes().any(|digit| digit != b'0');
        let pairs = keys.iter().zip(first.iter().zip(second));
        let different: Vec<String> = pairs
            .filter(|(_, (one, other))| one != other && exists(one) && exists(other))
            .map(|(key, _)| format!("    - {}\n", String::from_utf8_lossy(key)))
            .collect();
        if !different.is_empty() {
            p.blame(FailedCheck::KeyOnBothNodes);
            p.fail_with(format!(
                "*** Found {} key(s) in both source node and target node having different \
                 values.\n    Source node: {}\n    Target node: {}\n    Keys(s):\n{}Please fix \
                 the above key(s) manually and try again or relaunch the command \nwith \
                 --cluster-replace option to force key overriding.",
                different.len(),
                p.node(self.source),
                p.node(self.target),
                different.concat()
            ));
        }
    }
}

fn bytes_of(reply: &Reply) -> Option<Bytes> {
    if let Reply::Bulk(bytes) = reply { Some(bytes.clone()) } else { None }
}
