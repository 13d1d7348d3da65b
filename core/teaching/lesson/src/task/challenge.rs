//! The requests and the state of a challenge, as plain data for front ends.

use serde::{Deserialize, Serialize};

use super::{DayBar, Score, StarState};
use crate::format::Move;
use crate::incident::KnownNode;

/// A request to a challenge, other than a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ChallengeRequest {
    /// Leaves the tour, and replaces the session with that of the challenge.
    Begin,
    /// Selects an `option` of a `choice`, both counted from 0.
    Choose { choice: usize, option: usize },
    /// Ends the moves, plays the day, and scores it.
    Finish,
    /// Goes back to before a prepared day, with the plan kept, or to the start of an operated one.
    /// A call begins anew, with its next victim.
    Retry,
    /// Takes all moves and choices back. A call begins anew, with its first victim.
    Restart,
    /// Goes on to the end of the level.
    Skip,
}

/// A challenge that has begun.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChallengeState {
    /// The index of its block.
    pub block: usize,
    /// The selected option of each choice.
    pub chosen: Vec<usize>,
    /// The moves of this try.
    pub plan: Vec<Move>,
    /// The moves of the last try that was scored.
    pub previous: Vec<Move>,
    /// The number of moves that count against the limit.
    pub moves: u32,
    /// The stars at the displayed time.
    pub stars: Vec<StarState>,
    /// The score, if this try is over.
    pub result: Option<Score>,
    /// The day of the first try that was scored.
    pub first_chart: Vec<DayBar>,
    /// The most stars of any try.
    pub best: u8,
    /// The number of tries that were scored.
    pub tries: u32,
    /// Whether there is an action to take back.
    pub can_undo: bool,
    /// The further state of a call.
    pub call: Option<CallState>,
}

/// A try at a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallState {
    /// The 0-based number of the try, which selects its victim.
    pub round: usize,
    /// The node states parsed from the replies of this attempt.
    pub nodes: Vec<KnownNode>,
    /// Each node with the master of its shard when the call began. An operator knows that much.
    pub shards: Vec<(u16, u16)>,
}
