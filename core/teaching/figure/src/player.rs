//! The state of one figure on a page: its position, its time, and the reader's clicks.

use std::collections::BTreeMap;

use hashslot_base::SimDuration;
use hashslot_message::Locale;
use hashslot_sim::step::{DiskState, Port, Step};
use hashslot_stage::News;
use hashslot_stage::geometry::Size;
use hashslot_view::Layer;
use hashslot_view::mesh::{Mesh, MessageId};

use crate::experiment::Experiment;
use crate::run::{Run, Runner};
use crate::{Clock, FigureError, LiveFigure, chart, stage};

/// The time for which a repeating figure rests on its result.
const REST: SimDuration = SimDuration::from_secs(2);
/// A running figure begins again after this time, which bounds its memory and its link.
const LIFETIME: SimDuration = SimDuration::from_secs(300);
/// It does so only if the reader has not clicked for this long.
const IDLE: SimDuration = SimDuration::from_secs(60);

/// The layouts of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Width {
    /// For a desktop or a tablet.
    Wide,
    /// For a phone.
    Narrow,
    /// For a projector. It is laid out small, so that its labels are large once it fills a screen.
    Projected,
}

impl Width {
    pub(crate) fn size(self, wide_height: f64, narrow_height: f64) -> Size {
        match self {
            Width::Wide => Size { width: 880.0, height: wide_height },
            Width::Narrow => Size { width: 360.0, height: narrow_height },
            Width::Projected => Size { width: 700.0, height: 300.0 },
        }
    }
}

/// One picture of a figure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    /// An `svg` element, whose size is the same in every frame.
    pub svg: String,
    /// The sentence on what the picture shows.
    pub sentence: String,
}

/// Plays and draws a figure.
pub struct FigurePlayer {
    figure: LiveFigure,
    runner: Runner,
    /// The runs of the listed positions so far.
    runs: BTreeMap<Vec<String>, Run>,
    position: Vec<String>,
    /// The run that is shown. Time and clicks change only this copy.
    current: Run,
    /// The time since the last click, or since a repeating figure reached its end.
    idle: SimDuration,
    opened: Option<MessageId>,
    experiment: Experiment,
}

impl FigurePlayer {
    /// Plays the figure at its initial position.
    ///
    /// # Errors
    ///
    /// Like every method of the player, if a step is refused.
    pub fn new(figure: LiveFigure) -> Result<FigurePlayer, FigureError> {
        let position = figure.initial_position();
        let mut runner = Runner::default();
        let current = runner.play(figure.script(&position)?)?;
        let runs = BTreeMap::from([(position.clone(), current.clone())]);
        let idle = SimDuration::ZERO;
        let opened = None;
        let experiment = Experiment::default();
        Ok(FigurePlayer { figure, runner, runs, position, current, idle, opened, experiment })
    }

    /// Sets the controls, and shows the moment after the last step.
    pub fn select(&mut self, position: Vec<String>) -> Result<(), FigureError> {
        assert_eq!(position.len(), self.position.len(), "each control has a value");
        self.current = self.run(&position)?;
        self.position = position;
        self.idle = SimDuration::ZERO;
        self.opened = None;
        self.experiment = Experiment::default();
        Ok(())
    }

    /// Plays one more listed position ahead of the reader. Returns `false` if none was left.
    pub fn prepare(&mut self) -> Result<bool, FigureError> {
        let mut listed = self.figure.positions().into_iter();
        match listed.find(|position| !self.runs.contains_key(position)) {
            Some(position) => self.run(&position).map(|_| true),
            None => Ok(false),
        }
    }

    fn run(&mut self, position: &Vec<String>) -> Result<Run, FigureError> {
        if let Some(run) = self.runs.get(position) {
            return Ok(run.clone());
        }
        let run = self.runner.play(self.figure.script(position)?)?;
        // A field has any number of values.
        if self.figure.positions().contains(position) {
            self.runs.insert(position.clone(), run.clone());
        }
        Ok(run)
    }

    /// Lets time pass, as the figure's clock says.
    pub fn elapse(&mut self, span: SimDuration) -> Result<(), FigureError> {
        let Run { played, index, began, .. } = &mut self.current;
        let session = &mut played.session;
        self.opened = None;
        self.idle = self.idle + span;

        match self.figure.clock {
            Clock::Waits => {}
            Clock::Runs if session.now() > *began + LIFETIME && self.idle > IDLE => {
                return self.select(self.position.clone());
            }
            Clock::Runs => {
                session.run_for(span);
                index.read(session.trace());
            }
            Clock::Repeats if !session.is_at_end() => {
                session.seek(session.now() + span);
                self.idle = SimDuration::ZERO;
            }
            Clock::Repeats if self.idle >= REST => session.seek(*began),
            Clock::Repeats => {}
        }
        Ok(())
    }

    /// Stops the node at `port`, or starts it again, if the figure has these tools.
    pub fn toggle_node(&mut self, port: u16) {
        let Run { played, index, .. } = &mut self.current;
        let world = played.session.world();
        let Some(node) = Port::new(port).filter(|_| self.figure.has_tools) else { return };
        let Some(server) = world.find(node).and_then(|actor| world.server(actor)) else { return };

        let step = match server.is_running() {
            true => Step::Kill(node),
            false => Step::Restart { node, data: DiskState::Keep },
        };
        played.perform(&step);
        index.read(played.session.trace());
        self.idle = SimDuration::ZERO;
    }

    /// Opens a message of the mesh, until time passes again.
    pub fn open_message(&mut self, id: Option<MessageId>) {
        self.opened = id;
    }

    /// The URL fragment that opens the shown moment in the sandbox.
    pub fn sandbox_link(&self) -> Option<String> {
        self.current.sandbox_link()
    }

    /// Draws the shown moment.
    pub fn frame(&mut self, width: Width, locale: &dyn Locale) -> Result<Frame, FigureError> {
        if !self.figure.counts.is_empty() {
            while self.prepare()? {}
            let svg = chart::draw(&self.figure, &self.runs, &self.position, width, locale);
            return Ok(Frame { svg, sentence: self.figure.caption.clone() });
        }

        let run = &self.current;
        if let Some(frame) = self.experiment.frame(&self.figure, run, width, locale) {
            return Ok(frame);
        }

        let sentence = run.note().unwrap_or_else(|| self.figure.caption.clone());
        let has_mesh = run.script.lesson.layers().has(Layer::Mesh);
        let mesh = has_mesh.then(|| Mesh::of(run.session(), &run.index, self.opened)).flatten();
        let Some(mesh) = mesh else {
            return Ok(stage::frame(&self.figure, run, sentence, width, locale));
        };

        let span = run.session().ends_at().since(run.began);
        let news = News { mesh: &mesh, is_message_chosen: self.opened.is_some(), span };
        Ok(Frame { svg: stage::ring(run, news, width.size(450.0, 470.0), locale), sentence })
    }
}
