//! Requests at a goal: time passes by itself after the learner's step.

use hashslot_lesson::goal::{Trigger, useful_wait};
use hashslot_sim::step::{Line, Step};

use crate::response::{LabResult, ResponseKind};
use crate::viewpoint::Viewpoint;
use crate::{RequestKind, Workspace};

impl Workspace {
    /// Handles a request of the learner at a goal, and lets time pass after it if that is of use.
    pub(super) fn handle_at_goal(
        &mut self,
        ask: RequestKind,
        viewpoint: &mut Viewpoint,
    ) -> LabResult {
        match &ask {
            RequestKind::Do { line } if matches!(Line::parse(line), Ok(Line::Step(_))) => {
                let answer = self.handle(ask, viewpoint)?;
                let ResponseKind::Did { printed, .. } = &answer else { return Ok(answer) };
                Ok(match self.wait_at_goal(Trigger::Step, viewpoint) {
                    Some(later) => self.did([printed.clone(), later].concat(), viewpoint),
                    None => answer,
                })
            }
            RequestKind::PlayOn => match self.wait_at_goal(Trigger::Request, viewpoint) {
                Some(_) => self.handle(RequestKind::Show, viewpoint),
                None => self.handle(ask, viewpoint),
            },
            _ => self.handle(ask, viewpoint),
        }
    }

    /// Lets time pass at the end of the attempt, and returns what was printed; `None` if there is
    /// nothing to wait for. The cursor stays put: the front end catches up at its own pace.
    fn wait_at_goal(&mut self, trigger: Trigger, viewpoint: &mut Viewpoint) -> Option<Vec<String>> {
        let cursor = self.cursor;
        self.show_present();
        let goal = self.player.goal().filter(|_| self.player.is_at_goal());
        let span = goal.and_then(|goal| useful_wait(self.player.session(), goal, trigger));
        let request = span.map(|span| RequestKind::Do { line: Step::Run(span).to_string() });
        let answer = request.map(|request| self.handle(request, viewpoint));
        self.move_cursor(cursor);
        self.previous = None;
        match answer? {
            Ok(ResponseKind::Did { printed, .. }) => Some(printed),
            _ => None,
        }
    }
}
