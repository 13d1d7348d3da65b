//! The run behind a page. It is played by the lab, with the request that "Try it yourself" sends,
//! so both show the same moment.

use std::ops::Range;

use hashslot_base::{SimDuration, TextError};
use hashslot_lab::request::{Inspection, OpenRequest};
use hashslot_lab::sequence::{Excerpt, Sequence, lasting_faults};
use hashslot_lab::{Lab, Request, ResponseKind, ViewState};
use hashslot_lesson::format::Lesson;
use hashslot_lesson::format::sequence::{Options, error};
use hashslot_lesson::run_steps::RunStep;
use hashslot_lesson::{StepRecord, run_steps as steps};
use hashslot_message::Locale;
use hashslot_stage::geometry::Size;
use hashslot_stage::{Figure as Drawing, News, Snapshot};
use hashslot_view::Layer;
use hashslot_view::mesh::Mesh;

/// A lesson that is played forwards, as far as a page needs it.
pub struct Run<'a> {
    lesson: &'a Lesson,
    steps: Vec<RunStep<'a>>,
    /// `None` until the first step is needed.
    lab: Option<Lab>,
    /// `None` also if the lesson's cluster does not form.
    state: Option<Box<ViewState>>,
}

impl<'a> Run<'a> {
    pub fn new(lesson: &'a Lesson) -> Run<'a> {
        Run { lesson, steps: steps::of_lesson(lesson), lab: None, state: None }
    }

    /// Plays on until at least `count` steps are done, and returns all that are.
    pub fn play_to(&mut self, count: usize) -> &[StepRecord] {
        if self.state.as_ref().is_none_or(|state| state.lesson.done.len() < count) {
            let lab = self.lab.get_or_insert_with(|| {
                let (file, source) = (self.lesson.file.clone(), self.lesson.source.clone());
                let mut lab = Lab::new();
                lab.handle(Request { id: 0, ask: OpenRequest::Text { file, source }.into() });
                lab
            });
            let responses =
                lab.handle(Request { id: 0, ask: OpenRequest::SkipTo { steps: count }.into() });
            self.state = responses.into_iter().find_map(|response| match response.answer {
                ResponseKind::Opened { shown, .. } => Some(shown),
                _ => None,
            });
        }
        self.done()
    }

    fn done(&self) -> &[StepRecord] {
        self.state.as_ref().map_or(&[], |state| &state.lesson.done)
    }

    /// Each step in `range` that has been played, with its abridged output.
    pub fn transcript(&self, range: Range<usize>) -> Vec<(String, Vec<String>)> {
        let played = self.done().iter().zip(&self.steps).take(range.end).skip(range.start);
        played.map(|(done, step)| (done.step.clone(), step.abridge(&done.printed))).collect()
    }

    /// The transcript of a figure: the earlier faults that still last, and the steps in `range`.
    pub(crate) fn transcript_with_faults(&self, range: Range<usize>) -> Vec<(String, Vec<String>)> {
        let earlier = if range.is_empty() { &[] } else { &self.steps[..range.start] };
        let faults = lasting_faults(earlier).into_iter();
        let faults = faults.map(|fault| (fault.to_string(), vec![steps::GAP.to_owned()]));
        faults.chain(self.transcript(range)).collect()
    }

    /// Plays and draws the steps in `range`; if it is empty, those of the block that ends there.
    pub fn sequence(
        &mut self,
        mut range: Range<usize>,
        options: &Options,
    ) -> Result<Sequence, TextError> {
        if range.is_empty() {
            let ends = self.lesson.blocks.iter().scan(0, |count, block| {
                *count += steps::of_block(block).len();
                Some(*count)
            });
            range.start = ends.take_while(|end| *end < range.end).last().unwrap_or(0);
        }
        let is_played = !range.is_empty() && self.play_to(range.end).len() >= range.end;
        let player = self.lab.as_ref().and_then(Lab::player).filter(|_| is_played);
        let (player, state) = player.zip(self.state.as_ref()).ok_or_else(|| {
            error("this sequence has no steps to draw", "put it below a `lab` block")
        })?;
        let (session, done, shards) =
            (player.session(), player.done(), &state.picture.scene.shards);
        Sequence::of(&Excerpt { session, steps: &self.steps, done, range, shards }, options)
    }

    /// The mesh after the last step that has been played, if the lesson shows one.
    fn mesh(&mut self) -> Option<Box<Mesh>> {
        let lab = self.lab.as_mut().filter(|_| self.lesson.layers().has(Layer::Mesh))?;
        let request = Request { id: 0, ask: Inspection::Mesh(None).into() };
        match lab.handle(request).pop()?.answer {
            ResponseKind::Mesh(mesh) => mesh,
            _ => None,
        }
    }

    /// Draws the stage after the last step that has been played.
    pub fn draw(&mut self, size: Size, locale: &dyn Locale) -> Option<Drawing> {
        let mesh = self.mesh();
        let news = mesh.as_deref().map(|mesh| News {
            mesh,
            is_message_chosen: false,
            span: SimDuration::ZERO,
        });

        let state = self.state.as_ref()?;
        let snapshot = Snapshot {
            stage: &state.picture.stage,
            scene: &state.picture.scene,
            first_port: state.ports.first().copied().unwrap_or_default(),
            cli_at: state.cli_at,
            is_sandbox: false,
            key_slots: &[],
        };
        Some(Drawing::with_news((&snapshot, news), self.lesson, size, locale))
    }
}
