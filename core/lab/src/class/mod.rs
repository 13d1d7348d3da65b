//! The protocol of a live class, and the rule by which a student's lab follows the teacher's.
//!
//! Every participant simulates in their own browser. The server only gets places, votes and saved
//! labs, as JSON over a WebSocket. A page sends one [`Request`] at a time, and gets one reply.
//! Every request is idempotent, so a page resends the unanswered one after it has reconnected.
//! Between replies, the server pushes snapshots: the [`Lead`] to students, the [`Overview`] to the
//! teacher.

mod follow;
mod overview;
mod refusal;

use serde::{Deserialize, Serialize};

pub use follow::{Place, step_towards};
pub use overview::{Invitation, Overview, Position, RosterRow, Solvers, Tally, TaskKind};
pub use refusal::Refusal;

/// The URL path of the WebSocket.
pub const SOCKET_PATH: &str = "class";
/// The maximum size of a [`Request::HandIn`], in bytes of JSON.
pub const HAND_IN_BYTES_MAX: usize = 2 << 20;

/// A request of a page. The first on a connection is `Teach` or `Join`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Request {
    /// Enters as the teacher.
    Teach { secret: String },
    /// Enters as a student, who is new unless the token is known.
    Join(Credentials),
    /// Reports the sender's place. The teacher's becomes part of the [`Lead`].
    Move(Place),
    /// Answers a question. For students only.
    Vote(Vote),
    /// Asks for help, or withdraws the request. For students only.
    Help { is_wanted: bool },
    /// Hands in the saved lab of each begun lesson. For students only.
    HandIn { labs: Vec<String> },
    /// Reports reached goals. For students only.
    Solve(Solution),
    /// Changes the student with this [`RosterRow::number`]. For the teacher only.
    Manage { student: usize, change: StudentChange },
    /// Sets the pace. For the teacher only.
    SetPace(Pace),
    /// Tests the connection.
    Ping,
}

/// A message of the server: a reply, or a pushed snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Message {
    /// The reply to `Teach`.
    Teaching(Invitation),
    /// The reply to `Join`, with this student's votes that count.
    Joined { votes: Vec<Vote>, lead: Lead },
    /// The reply to any other request. What it changed is on disk.
    Done,
    /// The request does not count, and must not be resent. `reason` says what to do, and `hint` is
    /// its English text.
    Refused {
        hint: String,
        #[serde(default)]
        reason: Option<hashslot_message::Message>,
    },
    /// The server closes the connection, as at a limit. The page may reconnect and resend. The
    /// fields are those of `Refused`.
    Busy {
        hint: String,
        #[serde(default)]
        reason: Option<hashslot_message::Message>,
    },
    /// The server closes the connection because the same person has opened another.
    Replaced,
    /// Pushed to students.
    Lead(Lead),
    /// Pushed to the teacher.
    Overview(Overview),
}

/// A student's class code, token and name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// The code of the class.
    pub code: String,
    /// A random secret that identifies the student. The page chooses it, so that a repeated `Join`
    /// does not add a second student.
    pub token: String,
    /// The student's name; with a class list, also an id or e-mail address on it. Only the first
    /// `Join` of a token uses it.
    pub name: String,
}

/// A student's answer to a prediction or a quiz. It is a part of the stored journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vote {
    /// The lesson's storage key.
    pub lesson: String,
    /// The index of the question's block.
    pub block: usize,
    /// The indices of the chosen options, ascending. Empty withdraws the vote; if it is final, the
    /// student has seen the verdict without answering.
    pub options: Vec<usize>,
    /// Whether the student has seen the verdict, so that no later vote replaces this one.
    pub is_final: bool,
}

impl Vote {
    /// Whether this answers the question in `block` of `lesson`.
    pub fn is_for(&self, lesson: &str, block: usize) -> bool {
        self.lesson == lesson && self.block == block
    }
}

/// The goals that a student has reached in one lesson. It is a part of the stored journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Solution {
    /// The lesson's storage key.
    pub lesson: String,
    /// The blocks of the goals or of a level's tasks, or [`Solution::INCIDENT`].
    pub blocks: Vec<usize>,
    /// The saved lab that reaches them.
    pub lab: String,
}

impl Solution {
    /// Stands for the block of a lesson's incident, which a page does not know.
    pub const INCIDENT: usize = u32::MAX as usize;
}

/// A teacher's change to a student of the roster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StudentChange {
    /// Lets the next device that joins with this name take over the roster entry. Also undoes
    /// `Remove`.
    Release,
    /// Sets the name.
    Rename(String),
    /// Merges the student into the student with this number, whose name is kept.
    MergeInto(usize),
    /// Takes the student out of the class and its results.
    Remove,
}

/// The pacing of a class: who advances the students' lessons.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Pace {
    /// The teacher advances all lessons, and a verdict stays hidden until the teacher reveals it.
    #[default]
    Follow,
    /// Each student advances their own lesson.
    Own,
}

/// The pace and the teacher's place, as pushed to students. It is a part of the stored journal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lead {
    /// The pacing of the class.
    pub pace: Pace,
    /// `None` until the teacher has opened a lesson.
    pub place: Option<Place>,
}

impl Lead {
    /// The place that students follow; `None` at their own pace.
    pub fn followed(&self) -> Option<&Place> {
        self.place.as_ref().filter(|_| self.pace == Pace::Follow)
    }
}
