//! Going back to the run of a finished experiment: to its named moments, and to its fault under a
//! repair.
//!
//! The player keeps such a run as a `Recording`, apart from its own session. So the lesson can go
//! on, and an earlier paragraph still has its picture. An [`Exhibit`] is a player of its own that
//! stands at the end of one such run, which a front end displays in place of the lesson's.

mod moment;
mod pointers;
mod recording;
mod repair;
mod validation;

use std::collections::BTreeMap;

use hashslot_base::Time;
use hashslot_sim::Session;
use hashslot_view::scene::things::Pointed;
use serde::{Deserialize, Serialize};

use crate::Player;
use crate::format::{Markdown, Repairs};
pub(crate) use moment::exhibit as exhibit_of_moment;
pub(crate) use recording::Recording;
pub(crate) use repair::{RepairRun, own_fault};
pub(crate) use validation::flaws;

/// One cell of a table of repairs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cell {
    /// The index of the task's block.
    pub block: usize,
    /// The index of the repair.
    pub repair: usize,
    /// The index of the fault.
    pub fault: usize,
}

/// The part of the text that the picture belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Focus {
    /// The moment of the `look` block with this index.
    Moment(usize),
    /// The run of one repair against one fault.
    Repair(Cell),
}

impl Focus {
    /// The index of its block.
    pub fn block(self) -> usize {
        match self {
            Focus::Moment(block) | Focus::Repair(Cell { block, .. }) => block,
        }
    }
}

/// The run that a [`Focus`] shows.
pub struct Exhibit {
    /// A player whose run ends at the moment, or when the repaired cluster is at rest.
    pub player: Player,
    /// The time at which playback begins.
    pub from: Time,
    /// The times of the moves.
    pub moves: Vec<Time>,
    /// The things that the text points at, at the end.
    pub pointed: Vec<Pointed>,
    /// Whether this is the run of the author's solution, because the learner's lacks the moment.
    pub is_substitute: bool,
    /// The broken design under the same fault, if this is a repair against the learner's own.
    pub original: Option<Session>,
}

/// The results in one table of repairs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Results {
    /// Whether the repair held, for each cell that has been played.
    pub holds: BTreeMap<Cell, bool>,
    /// The cell that was played last.
    pub last: Option<Cell>,
}

impl Results {
    /// Whether `cell` can be played: its repair has withstood the fault before it.
    ///
    /// The author's result counts too, so that an unusual fault cannot make the task unsolvable.
    pub fn is_open(&self, repairs: &Repairs, cell: Cell) -> bool {
        let Some(repair) = repairs.options.get(cell.repair) else { return false };
        let Some(fault) = cell.fault.checked_sub(1) else { return true };

        let is_meant = repair.expected.get(fault).is_some_and(|expected| expected.holds);
        let before = self.holds.get(&Cell { fault, ..cell });
        cell.fault < repairs.faults.len() && before.is_some_and(|&holds| holds || is_meant)
    }

    /// The cell of the same repair that follows `cell`, if it is open and has not been played.
    pub fn after(&self, repairs: &Repairs, cell: Cell) -> Option<Cell> {
        let next = Cell { fault: cell.fault + 1, ..cell };
        (self.is_open(repairs, next) && !self.holds.contains_key(&next)).then_some(next)
    }

    /// The author's reason for the result of `cell`; `None` if the run had the other result.
    pub fn reason<'a>(&self, repairs: &'a Repairs, cell: Cell) -> Option<&'a Markdown> {
        let expected = repairs.options.get(cell.repair)?.expected.get(cell.fault)?;
        (self.holds.get(&cell) == Some(&expected.holds)).then_some(&expected.reason)
    }
}
