//! The horizon: the point at which playback stops, so as not to reveal a prediction's answer.

use hashslot_base::{SimDuration, Time};
use hashslot_sim::step::{Line, Step};
use hashslot_view as view;

use super::{LESSON, Player};
use crate::RunnerRequest;
use crate::format::{Block, Exchange};

/// The point at which playback must stop until the learner has answered a prediction question.
#[derive(Clone, Copy, Debug)]
pub struct Horizon {
    /// The trace position of the first hidden event.
    pub position: usize,
    /// The time of the first hidden event.
    pub at: Time,
}

impl Player {
    /// Returns where playback must stop if the next prediction asks about a visible role or state.
    /// That is before the preceding block's trailing waits or, without any, before its last step if
    /// that step injects a fault or changes a role.
    #[doc(hidden)]
    pub fn horizon(&self) -> Option<Horizon> {
        let (blocks, is_live) = (&self.lesson().blocks, |block: &Block| !block.is_text());
        let next = self.block() + blocks.get(self.block()..)?.iter().position(is_live)?;
        let Block::Predict(predict) = &blocks[next] else { return None };
        let is_open = next > self.block() || matches!(self.next(), RunnerRequest::Predict { .. });
        if !is_open || !predict.needs_curtain() || self.session.current() != LESSON {
            return None;
        }
        let Block::Lab(lab) = blocks[..next].iter().rfind(|block| is_live(block))? else {
            return None;
        };
        let is_wait = |exchange: &&Exchange| {
            matches!(exchange.action, Line::Step(Step::Run(_) | Step::RunUntil { .. }))
        };
        let waits = lab.exchanges.iter().rev().take_while(is_wait).count();
        let is_fault =
            matches!(&lab.exchanges.last()?.action, Line::Step(step) if view::is_fault(step));
        let hidden = Some(waits.max(usize::from(is_fault))).filter(|&count| count > 0)?;
        let first = self.done.len().checked_sub(hidden)?;
        let before =
            first.checked_sub(1).map_or(SimDuration::ZERO, |index| self.done[index].elapsed);
        let at = self.session.world().origin() + before;
        Some(Horizon { position: self.done[first].position, at })
    }
}
