//! The sentences that hashslot adds to a replayed lesson.

use hashslot_message::{Message, message};

/// A remark between the steps of a replay, or at its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remark {
    /// A step follows another without a stop.
    NoStop,
    /// A block of the lesson needs the simulator.
    Skipped,
    /// A step has had another result than in the simulator.
    TimePasses,
    /// The comparison of the whole run has found no unexplained difference.
    Equal,
    /// The comparison of the whole run has found a difference.
    Different,
    /// A step has failed, or the user has ended the run early.
    Incomplete,
    /// The nodes that hashslot started are gone.
    Removed,
    /// The nodes that hashslot started are left running.
    Kept,
    /// The changes to the user's cluster are undone.
    Restored,
    /// A change to the user's cluster is left.
    NotRestored,
    /// The user's cluster has changed in ways that are not the replay's.
    ChangedMeanwhile,
}

impl Remark {
    /// The sentence for the page.
    pub fn message(self) -> Message {
        match self {
            Remark::NoStop => message!("Real timers do not wait, so the lesson continues at once."),
            Remark::Skipped => message!("A part that needs the simulator is skipped here."),
            Remark::TimePasses => message!(
                "Real time passes while you read, and this can change a result. The comparison at \
                 the end includes your pauses."
            ),
            Remark::Equal => message!("The real run agrees with the simulator."),
            Remark::Different => {
                message!("The real run differs from the simulator. The report says where.")
            }
            Remark::Incomplete => message!("The lesson was not played to its end."),
            Remark::Removed => message!("The real nodes have been removed."),
            Remark::Kept => message!("The real nodes keep running until you run hashslot clean."),
            Remark::Restored => {
                message!("The replay's changes to your cluster are undone.")
            }
            Remark::ChangedMeanwhile => message!(
                "Roles, slots or members of your cluster changed meanwhile, and hashslot leaves \
                 them alone. Your terminal lists them."
            ),
            Remark::NotRestored => {
                message!("Some changes could not be undone. Your terminal lists them.")
            }
        }
    }
}
