//! Plays the solution of every task of every chapter, with its moments and its repairs, frame by
//! frame and under several seeds. The things of each frame must be true, and its text legible.

use hashslot_core_tests::seeds;
use hashslot_lab::menu::direct;
use hashslot_lab::request::{CursorRequest, LessonRequest, OpenRequest, PlayRequest};
use hashslot_lab::task::TaskRequest;
use hashslot_lab::{Lab, MoveRequest, Request, RequestKind, ResponseKind, ViewState};
use hashslot_lesson::format::{Lesson, Repairs};
use hashslot_lesson::revisit::Cell;
use hashslot_lesson::{Pause, RunnerRequest};
use hashslot_message::English;
use hashslot_stage::geometry::Size;
use hashslot_stage::{
    EstimatedWidths, LayoutPlan, Markup, Picture, Snapshot, Sources, StageSetup, TaskOverlay,
    visible_messages,
};
use hashslot_view::Stage;
use hashslot_view::scene::Scene;
use libtest_mimic::Trial;

use super::overlap::Boxes;
use super::truth::{Seen, Truth};
use crate::lessons::{LessonFile, trials_of};

/// The picture of an experiment at 1366 by 768, alone and beside Redis, and at 390 by 844.
const SIZES: [Size; 3] = [
    Size { width: 924.0, height: 560.0 },
    Size { width: 454.0, height: 560.0 },
    Size { width: 378.0, height: 400.0 },
];

pub fn trials() -> Vec<Trial> {
    let mut files = LessonFile::lessons();
    files.retain(|file| file.parse().has_experiments());
    let checks = [
        ("::is_true_and_legible", is_true_and_legible as fn(&LessonFile)),
        ("::shows_what_it_names", shows_what_it_names),
    ];
    trials_of("stage/chapters", &files, &checks)
}

fn is_true_and_legible(file: &LessonFile) {
    let id = file.builtin().unwrap().id;
    for seed in 1..=seeds::count_by_tier(3, 10) {
        let source =
            file.builtin().unwrap().source.replace("seed: 1 }", &format!("seed: {seed} }}"));
        let mut walk = Walk::open(&source, seed == 1);
        walk.reach_the_challenge();

        // The checks must have had something to check.
        let Seen { uncopied, misplaced, lost, tokens, successions, entries, disks } =
            walk.truth.seen;
        let least = match id {
            "which-server-has-my-key" => misplaced,
            "when-is-a-write-safe" | "is-it-really-dead" | "both-sides-keep-selling" => {
                uncopied.min(lost).min(tokens).min(successions)
            }
            "how-news-travels" => entries.max(usize::from(seed > 1)),
            "a-server-comes-back" => disks.max(usize::from(seed > 1)),
            "which-replica-takes-over" => tokens.min(successions),
            _ => continue,
        };
        assert!(least > 0, "seed {seed}: {:?}", walk.truth.seen);
    }
}

fn shows_what_it_names(file: &LessonFile) {
    for seed in 1..=seeds::count_by_tier(1, 20) {
        let source =
            file.builtin().unwrap().source.replace("seed: 1 }", &format!("seed: {seed} }}"));
        let warnings = hashslot_pages::sight_warnings(&Lesson::parse("t.md", &source).unwrap());
        assert!(warnings.is_empty(), "seed {seed}: {warnings:#?}");
    }
}

struct Walk {
    lab: Lab,
    lesson: Lesson,
    setup: StageSetup,
    shown: ViewState,
    truth: Truth,
    /// Whether each frame is drawn too.
    is_drawn: bool,
}

fn answer(lab: &mut Lab, ask: RequestKind) -> Option<ViewState> {
    match lab.handle(Request { id: 1, ask }).pop()?.answer {
        ResponseKind::Shown(shown)
        | ResponseKind::Opened { shown, .. }
        | ResponseKind::Played { shown, .. } => Some(*shown),
        _ => None,
    }
}

impl Walk {
    fn open(source: &str, is_drawn: bool) -> Walk {
        let (mut lab, lesson) = (Lab::new(), Lesson::parse("t.md", source).unwrap());
        let open = OpenRequest::Text { file: "t.md".to_owned(), source: source.to_owned() };
        let (shown, setup) =
            (answer(&mut lab, open.into()).unwrap(), StageSetup::of(&lesson, false));
        Walk { lab, lesson, setup, shown, truth: Truth::default(), is_drawn }
    }

    fn reach_the_challenge(&mut self) {
        loop {
            self.truth.begin_again();
            let next: RequestKind = match self.shown.lesson.ask {
                _ if self.shown.lesson.pause == Pause::Away => PlayRequest::BackToLesson.into(),
                RunnerRequest::Done => return,
                RunnerRequest::Task { block, .. } => {
                    let task = self.lesson.task(block).unwrap().clone();
                    if task.challenge().is_some() {
                        return;
                    }
                    if let Some(repairs) = task.repairs() {
                        self.play_cells(block, repairs);
                        continue;
                    }
                    self.play(CursorRequest::Show);
                    for written in task.moves {
                        if !self.is_open(block) {
                            break;
                        }
                        let (what, reserved_ports) = (written.what, Vec::new());
                        let request = MoveRequest { what, reserved_ports, skips_playback: false };
                        self.play(RequestKind::Move(request));
                    }
                    if !self.is_open(block) {
                        continue;
                    }
                    // Under another seed, the solution may fall short.
                    TaskRequest::Skip.into()
                }
                RunnerRequest::Predict { .. } => LessonRequest::Choose(0).into(),
                RunnerRequest::Quiz { .. } => LessonRequest::ChooseAll(vec![0]).into(),
                _ => LessonRequest::Continue.into(),
            };
            self.truth.begin_again();
            self.play(next);
        }
    }

    /// Plays each repair until it fails. The one that holds comes last, since it ends the task.
    fn play_cells(&mut self, block: usize, table: &Repairs) {
        let mut rows = Vec::from_iter(table.options.iter().enumerate());
        rows.sort_by_key(|(_, row)| row.expected.iter().all(|result| result.holds));

        for (repair, row) in rows {
            for fault in 0..row.expected.len() {
                self.truth.begin_again();
                self.play(TaskRequest::Repair(Cell { block, repair, fault }));
            }
        }
    }

    fn is_open(&self, task: usize) -> bool {
        matches!(self.shown.lesson.ask, RunnerRequest::Task { block, .. } if block == task)
    }

    /// Sends a request, and checks each frame of its playback.
    fn play(&mut self, request: impl Into<RequestKind>) {
        let mut request = request.into();
        while let Some(shown) = answer(&mut self.lab, request) {
            self.shown = shown;
            self.truth.check(&self.shown, self.lab.pictured_player().unwrap().session());
            if self.is_drawn && self.shown.task().is_some() {
                self.assert_legible();
            }

            if self.shown.is_caught_up {
                return;
            }
            request = CursorRequest::Advance.into();
        }
        assert!(!self.is_drawn, "a request is refused under the chapter's own seed");
    }

    fn assert_legible(&mut self) {
        let shown = &self.shown;
        let redis = shown.picture.experiment.as_ref().and_then(|it| it.redis.as_ref());
        let sides = [(&shown.picture.stage, &shown.picture.scene)]
            .into_iter()
            .chain(redis.map(|it| (&it.stage, &it.scene)));

        for (side, (stage, scene)) in sides.enumerate() {
            for size in SIZES {
                let markup = self.draw(stage, scene, size, side == 1);
                if side == 0 {
                    let world = self.lab.pictured_player().unwrap().session().world();
                    self.truth.check_cards(&markup, world);
                }

                let faults = Boxes::of(&markup).faults(size);
                assert!(
                    faults.is_empty(),
                    "{size:?}, {} events:\n{}",
                    shown.until,
                    faults.join("\n")
                );
            }
        }
    }

    /// Draws one side, as the page does.
    fn draw(&self, stage: &Stage, scene: &Scene, size: Size, is_redis: bool) -> Markup {
        let (shown, level) = (&self.shown, self.shown.task().unwrap());
        let framing = self.lesson.framing_at(level.block);
        let layers = framing.and_then(|framing| framing.layers).unwrap_or(self.setup.layers);
        let key_slots = &level.key_slots;
        let snapshot =
            Snapshot { stage, scene, first_port: 7000, cli_at: 7000, is_sandbox: false, key_slots };

        let plan = LayoutPlan::of(&snapshot, &self.setup.founding, self.setup.needs, layers)
            .limited_to(framing.map_or(&[], |framing| &framing.nodes));
        let layout = match &shown.picture.experiment {
            Some(experiment) if is_redis => plan.for_side_beside(experiment.designs),
            Some(_) => plan.for_side(),
            None => plan,
        }
        .for_text(shown.picture.named(), shown.picture.is_compared())
        .layout(size);

        let switches = Vec::from_iter(direct::switches(shown).into_iter().map(|(port, _)| port));
        let overlay = TaskOverlay {
            hides_slots: self.lesson.task(level.block).is_some_and(|task| task.hides_slots),
            shows_witnesses: true,
            cables: if is_redis { Vec::new() } else { direct::cables(shown) },
            joins: if is_redis { Vec::new() } else { direct::joins(shown) },
            has_doors: direct::has_doors(shown),
            ..TaskOverlay::default()
        };
        let staging = (&self.lesson.front.staging, layers);
        let sources = Sources {
            messages: &visible_messages(scene, layers),
            switches: if is_redis { &[] } else { &switches },
            level: Some(&overlay),
            ..Sources::new(&snapshot, staging, &layout, &English, &EstimatedWidths)
        };
        Picture::of(&sources).draw(&sources).content
    }
}
