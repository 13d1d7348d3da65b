//! Handles requests during a `goal` block, where time advances automatically after each step.

use hashslot_lesson::goal::{Trigger, useful_wait};
use hashslot_lesson::transcript::Output;
use hashslot_sim::step::Step;

use super::Workspace;
use crate::request::{CursorRequest, PlayRequest, RunRequest};
use crate::response::{LabResult, ResponseKind};
use crate::viewpoint::Viewpoint;

impl Workspace {
    /// Handles a learner's request at a goal, then runs the simulation on if waiting can have an
    /// effect.
    pub(super) fn handle_at_goal(
        &mut self,
        request: RunRequest,
        viewpoint: &mut Viewpoint,
    ) -> LabResult {
        if request == RunRequest::Play(PlayRequest::PlayOn)
            && self.wait_at_goal(Trigger::Request, viewpoint).is_some()
        {
            return self.handle(RunRequest::Cursor(CursorRequest::Show), viewpoint);
        }
        let is_step = request.step().is_some();
        let response = self.handle(request, viewpoint)?;
        if let (true, ResponseKind::Did { printed, shown, .. }) = (is_step, &response)
            && let Some(later) = self.wait_at_goal(Trigger::Step, viewpoint)
        {
            let lines = [printed.clone(), later].concat();
            return Ok(self.did(Output { lines, refusal: shown.refusal.clone() }, viewpoint));
        }
        Ok(response)
    }

    /// Advances the simulation of a goal attempt, and returns the output; `None` if waiting is
    /// useless. The displayed time does not move: the front end advances it with later requests.
    fn wait_at_goal(&mut self, trigger: Trigger, viewpoint: &mut Viewpoint) -> Option<Vec<String>> {
        let cursor = self.cursor;
        self.show_present();
        let goal = self.player.goal().filter(|_| self.player.is_at_goal());
        let span = goal.and_then(|goal| useful_wait(self.player.session(), goal, trigger));
        let request = span.map(|span| RunRequest::from(Step::Run(span)));
        let answer = request.map(|request| self.handle(request, viewpoint));
        self.move_cursor(cursor);
        self.previous = None;
        match answer? {
            Ok(ResponseKind::Did { printed, .. }) => Some(printed),
            _ => None,
        }
    }
}
