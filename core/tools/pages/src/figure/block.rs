//! The `stage-figure` block: a caption, and optionally `simulated:`, `note:`, the lines of a
//! sequence, and `from:` with steps.
//!
//! Only pages and tests parse it, so a mistake in it never keeps a lesson from opening.

use std::collections::BTreeMap;
use std::ops::Range;

use hashslot_base::{TextError, nearest};
use hashslot_lab::reading::{Collection, FIGURE_TAG, PageId};
use hashslot_lesson::format::sequence::{Options, error};
use hashslot_lesson::format::{Block, Diagnostic, Lesson, Markdown, Node};
use hashslot_lesson::run_steps as steps;
use hashslot_sim::step::Line;

use super::{Figure, Run, live};
use crate::Article;

/// A `stage-figure` block of a lesson.
pub(super) struct FigureBlock<'a> {
    pub text: &'a str,
    /// The line of its opening fence.
    pub line: usize,
    steps_before: usize,
}

pub(super) fn blocks(lesson: &Lesson) -> Vec<FigureBlock<'_>> {
    let mut found = Vec::new();
    let mut steps_before = 0;
    for block in &lesson.blocks {
        steps_before += steps::of_block(block).len();
        let Block::Prose(prose) = block else { continue };
        let lines = prose.text.source.lines().zip(prose.line..);
        let mut fences = lines.filter(|(text, _)| text.trim_matches(['`', '~', ' ']) == FIGURE_TAG);
        for node in &prose.text.nodes {
            if let Node::Code { language, text } = node
                && language == FIGURE_TAG
            {
                let line = fences.next().map_or(prose.line, |(_, line)| line);
                found.push(FigureBlock { text, line, steps_before });
            }
        }
    }
    found
}

/// Returns a diagnostic for each `stage-figure` block of a lesson that cannot be drawn, or whose
/// expectation is false.
pub fn mistakes(lesson: &Lesson) -> Vec<Diagnostic> {
    let article = Article::new(PageId::new(Collection::Course, ""), lesson.clone());
    let mut found = live::mistakes(lesson, None);
    for block in blocks(lesson).iter().filter(|block| live::parse(block.text, lesson).is_none()) {
        let figure = Figure::parse(block.text, &article, block.steps_before);
        let error = figure.and_then(|figure| figure.check_sequence()).err();
        found.extend(error.map(|error| lesson.diagnostic(block.line, error)));
    }
    found.extend(mistakes_of_looks(lesson));
    found
}

/// Returns a diagnostic for each `look` block whose sequence cannot be drawn at some later block.
fn mistakes_of_looks(lesson: &Lesson) -> Vec<Diagnostic> {
    let mut run = Run::new(lesson);
    let mut errors = BTreeMap::new();
    let mut done = 0;
    for block in 0..=lesson.blocks.len() {
        if let Some(request) = lesson.sequence_at(block, done)
            && let Err(error) = run.sequence(request.steps, request.options)
        {
            let error = TextError::new(1, "```look".len(), error.message, error.help);
            errors.entry(request.line).or_insert(error);
        }
        done += lesson.blocks.get(block).map_or(0, |block| steps::of_block(block).len());
    }
    errors.into_iter().map(|(line, error)| lesson.diagnostic(line, error)).collect()
}

impl Figure {
    /// Parses the contents of a block that follows `steps_before` steps of `article`.
    pub(crate) fn parse(
        block: &str,
        article: &Article,
        steps_before: usize,
    ) -> Result<Figure, TextError> {
        let (mut caption, mut simulated, mut source) = (String::new(), None, None);
        let (mut quoted, mut conclusion) = (Vec::new(), None);
        let is_sequence = block.lines().any(|line| line.trim().starts_with("sequence:"));
        let mut sequence = is_sequence.then(Box::<Options>::default);
        for line in
            block.replace("\\\n", " ").lines().map(str::trim).filter(|line| !line.is_empty())
        {
            if let Some(reason) = line.strip_prefix("simulated:") {
                simulated = Some(Markdown::parse(reason.trim()));
            } else if let Some(name) = line.strip_prefix("from:") {
                source = Some(find_source(name.trim())?);
            } else if let Some(text) = line.strip_prefix("note:").filter(|_| !caption.is_empty()) {
                conclusion = Some(Markdown::parse(text.trim()));
            } else if let Some(options) = &mut sequence
                && options.read(line)?
            {
                continue;
            } else if source.is_some() {
                let help = "copy the steps from that lesson, without their output";
                quoted.push(
                    Line::parse(line).map_err(|_| error(format!("`{line}` is no step"), help))?,
                );
            } else {
                caption.extend([line, "\n"]);
            }
        }
        if caption.is_empty() {
            return Err(error("this figure has no caption", "say in one line what it shows"));
        }
        let (source, steps) = match source {
            Some(source) => borrow(source, &quoted, article)?,
            None => (article.clone(), steps_before..steps_before),
        };
        check_moment(&source, steps.end)?;
        Ok(Figure {
            caption: Markdown::parse(&caption),
            source,
            steps,
            simulated,
            conclusion,
            sequence,
        })
    }

    /// Plays the run of a sequence, which alone shows whether its options fit.
    fn check_sequence(&self) -> Result<(), TextError> {
        let Some(options) = &self.sequence else { return Ok(()) };
        Run::new(&self.source.lesson).sequence(self.steps.clone(), options).map(drop)
    }
}

fn find_source(name: &str) -> Result<&'static Article, TextError> {
    let all = Article::built_in();
    all.iter().find(|article| article.id.name == name).ok_or_else(|| {
        let help = match nearest(name, all.iter().map(|article| article.id.name.as_str())) {
            Some(near) => format!("did you mean `{near}`?"),
            None => "write its file name without number and `.md`, as in `redirects`".to_owned(),
        };
        error(format!("there is no built-in lesson or answer `{name}`"), help)
    })
}

/// Finds the version of `source` that has the `quoted` steps, and their place in it.
fn borrow(
    source: &Article,
    quoted: &[Line],
    borrower: &Article,
) -> Result<(Article, Range<usize>), TextError> {
    let has_steps = |version: &Article| find_steps(version, quoted).is_ok();
    let versions = source.versions_for(borrower);
    let version = versions.iter().find(|version| has_steps(version)).unwrap_or(source);
    Ok((version.clone(), find_steps(version, quoted)?))
}

/// Finds the only place where the `quoted` steps follow each other in the run of `source`.
fn find_steps(source: &Article, quoted: &[Line]) -> Result<Range<usize>, TextError> {
    let name = &source.id.name;
    if quoted.is_empty() {
        return Err(error("`from:` has no steps below it", format!("copy them from `{name}`")));
    }
    let all: Vec<Line> =
        steps::of_lesson(&source.lesson).into_iter().map(|step| step.action).collect();
    let mut places = all.windows(quoted.len()).enumerate().filter(|(_, steps)| *steps == quoted);
    match (places.next(), places.next()) {
        (Some((first, _)), None) => Ok(first..first + quoted.len()),
        (None, _) => Err(error(
            format!("`{name}` does not have these steps in a row"),
            "copy them from its `lab` and `predict` blocks, and leave none out",
        )),
        (Some(_), Some(_)) => Err(error(
            format!("`{name}` has these steps more than once"),
            "add the step that comes before them",
        )),
    }
}

/// Fails unless the lab can show the moment after `count` steps.
fn check_moment(source: &Article, count: usize) -> Result<(), TextError> {
    if !source.has_fixed_run() {
        return Err(error(
            "a level or an incident has no run to draw",
            "name a lesson with `from:`",
        ));
    }
    match steps::of_lesson(&source.lesson)[..count].last() {
        Some(step) if step.is_setup => Err(error(
            "this figure shows a set-up step, which the lab does not draw",
            "end with a step of an ordinary `lab` block",
        )),
        _ => Ok(()),
    }
}
