//! The picture of the cluster in a terminal, which stands in for the page's stage.

use hashslot_host::failure::Failure;
use hashslot_host::terminal::Terminal;
use hashslot_lesson::Activity;

use super::play::Play;
use crate::diagram::{Diagram, News};

impl Play {
    /// Draws the cluster on a terminal, if it has changed since the last picture.
    pub(super) fn draw_news(&mut self) -> Result<(), Failure> {
        let Some(terminal) = self.screen.window().filter(|_| self.why_hidden().is_none()) else {
            return Ok(());
        };
        // A moment or a repair has drawn its own run.
        if self.player.focus().is_some() {
            return Ok(());
        }
        // A question of redis-cli must stay the last line.
        let world = self.player.session().world();
        if world.is_asked_by_redis_cli() {
            return Ok(());
        }

        // Tasks are about keys and memory too.
        let is_game = self.player.activity() == Activity::Task;
        let news = if is_game { News::Data } else { News::Shape };
        match self.diagram.update_from(world, news) {
            Some(diagram) => Ok(self.screen.draw(&diagram.lines(&terminal))?),
            None => Ok(()),
        }
    }

    /// Answers `status`.
    pub(super) fn draw_status(&mut self) -> Result<(), Failure> {
        if let Some(reason) = self.why_hidden() {
            return Ok(self.screen.say(reason)?);
        }
        let lines = Diagram::of(self.player.session().world()).lines(&Terminal::stdout());
        Ok(self.screen.draw(&lines)?)
    }

    /// Returns the reason why the picture would give an answer away, if it would.
    fn why_hidden(&self) -> Option<&'static str> {
        if self.player.incident().is_some_and(|incident| !incident.has_ended()) {
            Some("An incident has no picture. Ask the nodes, as in 7000> CLUSTER NODES.")
        } else if self.player.is_on_call() {
            Some("A call has no picture. Ask the nodes, as in 7000> CLUSTER NODES.")
        } else if !self.withheld.is_empty() {
            Some("The picture comes after your prediction.")
        } else if self.player.task().is_some_and(|task| task.hides_slots) {
            Some("This task hides the picture, because it shows who owns the slots.")
        } else {
            None
        }
    }
}
