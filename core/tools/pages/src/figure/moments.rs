//! The pictures of a lesson's named moments, in the runs of its solutions.

use hashslot_lab::request::{CursorRequest, LessonRequest, OpenRequest, PlayRequest};
use hashslot_lab::task::TaskRequest;
use hashslot_lab::{Lab, Request, RequestKind, ResponseKind, ViewState};
use hashslot_lesson::format::Lesson;
use hashslot_lesson::revisit::Cell;
use hashslot_lesson::{Pause, RunnerRequest};
use hashslot_message::{Locale, Message};
use hashslot_stage::geometry::Size;
use hashslot_stage::{Figure, Snapshot};
use hashslot_view::designs::Heading;

/// A lesson that is played forwards, from one moment to the next.
pub struct MomentRun<'a> {
    lesson: &'a Lesson,
    /// `None` until the first moment is needed.
    lab: Option<Lab>,
}

/// The state of the lab at one moment.
pub struct ShownMoment<'a> {
    lesson: &'a Lesson,
    shown: Box<ViewState>,
}

impl<'a> MomentRun<'a> {
    pub fn new(lesson: &'a Lesson) -> MomentRun<'a> {
        MomentRun { lesson, lab: None }
    }

    /// Plays up to the moment of the `look` block `block`; `None` if it never comes.
    pub fn play_to(&mut self, block: usize) -> Option<ShownMoment<'a>> {
        let (lesson, lab) = (self.lesson, self.reach(block + 1)?);
        ShownMoment::after(lab, lesson)
    }

    /// Plays a repair against a fault. The cells of its row must be played from the left.
    pub fn play_cell(&mut self, cell: Cell) -> Option<ShownMoment<'a>> {
        let (lesson, lab) = (self.lesson, self.reach(cell.block)?);
        view_after(lab, TaskRequest::Repair(cell).into())?;
        ShownMoment::after(lab, lesson)
    }

    /// Plays on until `block`, or a later one, is open.
    fn reach(&mut self, block: usize) -> Option<&mut Lab> {
        let lesson = self.lesson;
        let lab = self.lab.get_or_insert_with(|| {
            let (file, source) = (lesson.file.clone(), lesson.source.clone());
            let mut lab = Lab::new();
            lab.handle(Request { id: 0, ask: OpenRequest::Text { file, source }.into() });
            lab
        });

        let mut shown = view_after(lab, CursorRequest::Show.into())?;
        while shown.lesson.block < block {
            let request: RequestKind = match shown.lesson.ask {
                _ if shown.lesson.pause == Pause::Away => PlayRequest::BackToLesson.into(),
                RunnerRequest::Task { .. } => TaskRequest::Skip.into(),
                RunnerRequest::Predict { .. } | RunnerRequest::Quiz { .. } => {
                    LessonRequest::ChooseAll(Vec::new()).into()
                }
                _ => LessonRequest::Continue.into(),
            };
            shown = view_after(lab, request)?;
        }
        Some(lab)
    }
}

fn view_after(lab: &mut Lab, ask: RequestKind) -> Option<Box<ViewState>> {
    match lab.handle(Request { id: 0, ask }).pop()?.answer {
        ResponseKind::Shown(shown) => Some(shown),
        _ => None,
    }
}

impl<'a> ShownMoment<'a> {
    /// The end of the playback that `lab` has begun.
    fn after(lab: &mut Lab, lesson: &'a Lesson) -> Option<ShownMoment<'a>> {
        let shown = view_after(lab, CursorRequest::CatchUp.into())?;
        shown.picture.exhibit.is_some().then_some(ShownMoment { lesson, shown })
    }

    /// Whether a wide stage has a second side beside this one.
    pub fn is_compared(&self) -> bool {
        self.shown.picture.is_compared()
    }

    /// The name of the side that the text is about.
    pub fn side(&self) -> Option<Message> {
        let experiment = self.shown.picture.experiment.as_ref()?;
        let heading = if experiment.redis.is_some() { Heading::of_redis } else { Heading::of };
        Some(heading(experiment.designs).name)
    }

    /// Draws that side.
    pub fn draw(&self, size: Size, locale: &dyn Locale) -> Option<Figure> {
        let shown = &self.shown;
        let (experiment, exhibit) =
            shown.picture.experiment.as_ref().zip(shown.picture.exhibit.as_ref())?;
        let redis = experiment.redis.as_ref().map(|redis| (&redis.stage, &redis.scene));
        let (stage, scene) = redis.unwrap_or((&shown.picture.stage, &shown.picture.scene));

        let snapshot = Snapshot {
            stage,
            scene,
            first_port: shown.ports.first().copied().unwrap_or_default(),
            cli_at: shown.cli_at,
            is_sandbox: false,
            key_slots: &[],
        };
        let place = (self.lesson, experiment.block?, self.is_compared());
        Some(Figure::of_moment((&snapshot, &exhibit.pointed), place, size, locale))
    }
}
