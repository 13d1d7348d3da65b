//! The live figures of a lesson, and the recordings that confirm their positions.

use hashslot_base::TextError;
use hashslot_figure::{Clock, FigureError, LiveFigure, Script};
use hashslot_lab::reading::{Collection, PageId, borrowed_figure};
use hashslot_lesson::format::sequence::error;
use hashslot_lesson::format::{Diagnostic, Lesson};
use hashslot_lesson::setup_of;
use hashslot_sim::step::Step;

use super::Figure;
use super::block::{FigureBlock, blocks};
use crate::{Article, Recording};

/// The [`load`] above which a position takes seconds to play: that of 25 nodes for 80 s.
const LOAD_MAX: u64 = 50_000;

/// Parses the contents of a `stage-figure` block; `None` if it is a still figure.
pub fn parse(block: &str, lesson: &Lesson) -> Option<Result<LiveFigure, FigureError>> {
    if let Some(name) = borrowed_figure(block) {
        return Some(borrow(name));
    }
    LiveFigure::is_block(block).then(|| LiveFigure::parse(block, lesson.front.version))
}

fn borrow(name: &str) -> Result<LiveFigure, FigureError> {
    let figures = Article::front_figures();
    figures.iter().find(|figure| figure.name == name).cloned().ok_or_else(|| {
        let names: Vec<&str> = figures.iter().map(|figure| figure.name.as_str()).collect();
        FigureError {
            line: 1,
            message: format!("the front page has no figure `{name}`"),
            help: format!("write one of: {}", names.join(", ")),
        }
    })
}

/// Plays every position of each live figure of a lesson, and returns the first mistake of each.
/// With `seed`, it leaves out the mistakes that show without a run.
pub fn mistakes(lesson: &Lesson, seed: Option<u64>) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let mut names = Vec::new();
    for block in blocks(lesson) {
        let result = match parse(block.text, lesson) {
            Some(Ok(figure)) if names.contains(&figure.name) && seed.is_none() => {
                Err(FigureError {
                    line: 0,
                    message: format!("another figure has the name `{}`", figure.name),
                    help: "give each its own".to_owned(),
                })
            }
            Some(Ok(figure)) => {
                names.push(figure.name.clone());
                // The front page has its own test.
                if LiveFigure::is_block(block.text) { figure.check(seed) } else { Ok(()) }
            }
            Some(Err(error)) if seed.is_none() => Err(error),
            _ => Ok(()),
        };

        if let Err(FigureError { line, message, help }) = result {
            let line = block.line + line;
            let length = lesson.source.lines().nth(line - 1).map_or(0, |text| text.chars().count());
            found.push(lesson.diagnostic(line, TextError::new(1, length, message, help)));
        }
    }
    found
}

/// Returns a warning for each live figure that makes its reader wait. This plays nothing.
pub fn warnings(lesson: &Lesson) -> Vec<Diagnostic> {
    let warning = |block: &FigureBlock| {
        let figure = parse(block.text, lesson)?.ok()?;
        let scripts = figure.positions().into_iter().filter_map(|at| figure.script(&at).ok());
        let (nodes, seconds) = scripts.map(|it| size_of_run(&it)).max_by_key(|it| load(*it))?;

        (load((nodes, seconds)) > LOAD_MAX).then(|| {
            let message = format!(
                "this figure is slow: it simulates {nodes} nodes for {seconds} s at each position"
            );
            let help = "use fewer nodes or shorter waits, so that a reader need not wait";
            lesson.diagnostic(block.line, error(message, help))
        })
    };
    blocks(lesson).iter().filter_map(warning).collect()
}

/// The number of nodes of a script, and the seconds of its fixed waits.
fn size_of_run(script: &Script) -> (u64, u64) {
    let waits = script.steps.iter().map(|(_, step)| match step {
        Step::Run(span) => span.millis(),
        _ => 0,
    });
    (setup_of(&script.lesson.front).nodes().into(), waits.sum::<u64>() / 1_000)
}

/// The work of a run. Every node pings every other.
fn load((nodes, seconds): (u64, u64)) -> u64 {
    nodes * nodes * seconds
}

/// The positions that real servers can confirm, each as a still figure of its steps. Only replies
/// are recorded, so a figure has none if it shows customers or the passing of time.
pub fn recordable(figure: &LiveFigure) -> Vec<(Vec<String>, Figure)> {
    let mut found = Vec::new();
    for (position, number) in figure.positions().into_iter().zip(1..) {
        let Ok(script) = figure.script(&position) else { continue };
        let has_customers = script.steps.iter().any(|(_, step)| matches!(step, Step::Shop(_)));
        if has_customers || figure.clock != Clock::Waits {
            continue;
        }

        let id = PageId::new(Collection::Answers, &format!("front-{}-{number}", figure.name));
        let steps = script.setup_count..script.steps.len();
        let still = Figure::after("", &Article::new(id, script.lesson), steps.end);
        found.push((position, Figure { steps, ..still }));
    }
    found
}

/// The positions at which a stored recording has the same replies, each with its server.
pub fn confirmed(figure: &LiveFigure) -> Vec<(Vec<String>, String)> {
    let mut found = Vec::new();
    for (position, still) in recordable(figure) {
        let recording = Recording::stored(&still.source.id);
        if let Some(recording) = recording.filter(|recording| still.is_confirmed_by(recording)) {
            found.push((position, recording.server().to_owned()));
        }
    }
    found
}
