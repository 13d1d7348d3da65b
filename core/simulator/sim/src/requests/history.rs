//! The tree of histories, which tells whether a dataset has a write.
//!
//! A dataset has the writes on the path from the root to its position. Migration is the exception:
//! a key takes its writes out of one history and into another. So each key has a list of moves.

use std::collections::BTreeSet;

use hashslot_store::HistoryPosition;
use imbl::{OrdMap, OrdSet};

use super::write_log::{Write, WriteLog};

/// The number of new moves after which the completed ones are applied to the log and dropped.
const MOVES_MAX: usize = 16_384;
/// The number of a key's exports and imports that are kept then, if no removal has followed them.
const OPEN_MOVES_MAX: usize = 4;

/// A step of a key's migration, at a position of the node that took it.
#[derive(Clone, Copy, Debug)]
enum Move {
    Export { at: HistoryPosition, payload: u64 },
    Import { at: HistoryPosition, from: HistoryPosition, replaces: bool },
    Removal { at: HistoryPosition },
}

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// The position after which each branch began.
    parents: OrdMap<u64, HistoryPosition>,
    /// The moves by the hash of the key, oldest first.
    moves: OrdMap<u64, Vec<Move>>,
    new_moves: usize,
    /// The branch and depth of the removals that reached neither the replicas nor the AOF.
    unlogged: OrdSet<(u64, u64)>,
}

impl History {
    pub fn add_branch(&mut self, branch: u64, from: HistoryPosition) {
        if from != HistoryPosition::default() {
            self.parents.insert(branch, from);
        }
    }

    pub fn add_export(&mut self, key: u64, payload: u64, at: HistoryPosition) {
        self.add(key, Move::Export { at, payload });
    }

    /// The payload finds the export, even if that MIGRATE has timed out and others have followed.
    pub fn add_import(&mut self, key: u64, received: u64, at: HistoryPosition, replaces: bool) {
        let from = self.moves_of(key).iter().rev().find_map(|step| match *step {
            Move::Export { at, payload } if payload == received => Some(at),
            _ => None,
        });
        if let Some(from) = from {
            self.add(key, Move::Import { at, from, replaces });
        }
    }

    pub fn add_removal(&mut self, key: u64, at: HistoryPosition) {
        self.add(key, Move::Removal { at });
    }

    pub fn mark_unlogged(&mut self, removal: HistoryPosition) {
        self.unlogged.insert((removal.branch, removal.depth));
    }

    fn add(&mut self, key: u64, step: Move) {
        self.moves.entry(key).or_default().push(step);
        self.new_moves += 1;
    }

    fn moves_of(&self, key: u64) -> &[Move] {
        self.moves.get(&key).map_or(&[], Vec::as_slice)
    }

    /// Whether `earlier` is on the path from the root to `position`.
    fn descends(&self, mut position: HistoryPosition, earlier: HistoryPosition) -> bool {
        while position.depth >= earlier.depth {
            if position.branch == earlier.branch {
                return true;
            }
            let Some(&parent) = self.parents.get(&position.branch) else { break };
            position = parent;
        }
        false
    }

    /// Whether two positions have a write in common.
    pub fn are_related(&self, one: HistoryPosition, mut other: HistoryPosition) -> bool {
        while let Some(&parent) = self.parents.get(&other.branch) {
            other = parent;
        }
        self.descends(one, HistoryPosition { depth: 1, ..other })
    }

    /// Whether the dataset at `position` has the write.
    pub fn holds(&self, position: HistoryPosition, write: &Write) -> bool {
        let moves = write.key.map_or(&[][..], |key| self.moves_of(key.hash));
        if moves.is_empty() {
            return self.descends(position, write.position);
        }
        // Follows the key back through its imports.
        let (mut sources, mut followed) = (vec![(position, moves.len())], BTreeSet::new());
        'sources: while let Some((position, end)) = sources.pop() {
            let is_on_path = self.descends(position, write.position);
            let counts = |at: HistoryPosition| {
                self.descends(position, at) && !(is_on_path && at.depth <= write.position.depth)
            };
            for (index, &step) in moves[..end].iter().enumerate().rev() {
                match step {
                    Move::Removal { at } if counts(at) => continue 'sources,
                    Move::Import { at, from, replaces } if counts(at) => {
                        if followed.insert(index) {
                            sources.push((from, index));
                        }
                        if replaces {
                            continue 'sources;
                        }
                    }
                    _ => {}
                }
            }
            if is_on_path {
                return true;
            }
        }
        false
    }

    /// The last move of a write's key before `position`, if that is an unlogged removal.
    pub fn unlogged_removal(
        &self,
        position: HistoryPosition,
        write: &Write,
    ) -> Option<HistoryPosition> {
        self.moves_of(write.key?.hash).iter().rev().find_map(|step| match *step {
            Move::Removal { at } if self.descends(position, at) => {
                Some(self.unlogged.contains(&(at.branch, at.depth)).then_some(at))
            }
            Move::Import { at, .. } if self.descends(position, at) => Some(None),
            _ => None,
        })?
    }

    pub fn needs_compaction(&self) -> bool {
        self.new_moves > MOVES_MAX
    }

    /// Gives each migrated write the position of its last import, and drops the moves that are
    /// then not needed. The keys in `unacknowledged` keep theirs.
    pub fn compact(&mut self, log: &mut WriteLog, unacknowledged: &BTreeSet<u64>) {
        let mut kept = OrdMap::new();
        for &key in unacknowledged {
            kept.insert(key, self.moves_of(key).to_vec());
        }
        log.revise(&mut |write| {
            let key = write.key.filter(|key| !unacknowledged.contains(&key.hash))?.hash;
            let moves = self.moves.get(&key)?;
            let removal = moves.iter().rposition(|step| matches!(step, Move::Removal { .. }));
            let (done, open) = moves.split_at(removal.map_or(0, |index| index + 1));
            if !open.is_empty() {
                kept.insert(key, open[open.len().saturating_sub(OPEN_MOVES_MAX)..].to_vec());
            }
            if write.loss.is_some() {
                return Some(Write { weight: 0, ..*write });
            }
            done.iter().rev().find_map(|step| match *step {
                Move::Import { at, .. } if self.holds(at, write) => {
                    Some(Write { position: at, ..*write })
                }
                _ => None,
            })
        });
        (self.moves, self.new_moves) = (kept, 0);
        self.unlogged.clear();
    }

    pub fn memory_bytes(&self) -> usize {
        let moves: usize = self.moves.values().map(|moves| moves.capacity() + 1).sum();
        moves * size_of::<Move>() + self.parents.len() * size_of::<(u64, HistoryPosition)>()
    }
}
