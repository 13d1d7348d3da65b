//! Updates a lesson's expected output, with the wildcards that a recording has.

use std::cell::LazyCell;

use hashslot_base::TextError;
use hashslot_lesson::Player;
use hashslot_lesson::format::{
    Block, Diagnostic, ErrorCodes, Finding, Lesson, MergedLine, Mismatch, Order, first_failure,
    update, update_with,
};
use hashslot_sim::World;

use super::{output, runs};

/// The number of extra RNG seeds. It is higher than for a recording, which must answer a click.
const OTHER_SEEDS: u64 = 4;

/// A lesson with the output of its run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Updated {
    /// The whole new source.
    pub text: String,
    /// A warning for each step that had no expected output, and now expects an error. The line
    /// numbers are those of `text`.
    pub warnings: Vec<Diagnostic>,
}

/// Rewrites the expected output of the lesson that `tested` has played, as `hashslot test --update`
/// does.
///
/// # Errors
///
/// The lesson's other mistakes, and the steps whose output needs [`ErrorCodes::Accept`].
pub fn update_output(tested: &Player, codes: ErrorCodes) -> Result<Updated, Vec<Diagnostic>> {
    let (lesson, findings) = (tested.lesson(), tested.findings());
    let is_other = |finding: &&Finding| !matches!(finding, Finding::Output(_));
    let others: Vec<Finding> = findings.iter().filter(is_other).cloned().collect();
    let mut mistakes = lesson.mistakes_among(&others, true);
    mistakes.extend(update(lesson, findings, codes).err().unwrap_or_default());
    if !mistakes.is_empty() {
        mistakes.sort_by_key(|mistake| mistake.line);
        return Err(tested.with_hints(mistakes));
    }

    let text = with_wildcards(tested)?;
    let warnings = match codes {
        ErrorCodes::Keep => new_errors(tested, &text),
        ErrorCodes::Accept => Vec::new(),
    };
    Ok(Updated { text, warnings })
}

/// Returns the lesson's source with the output of its run, whatever that is.
pub(super) fn with_wildcards(tested: &Player) -> Result<String, Vec<Diagnostic>> {
    let lesson = tested.lesson();
    let others = LazyCell::new(|| play_other_seeds(lesson));
    let write = |mismatch: &Mismatch, merged: Vec<MergedLine>| {
        let own = recorded(&mismatch.got, tested.session().world());
        let of_others = others.iter().filter_map(|other| {
            let step = other.done().iter().find(|step| step.line == mismatch.line)?;
            Some(recorded(&step.printed, other.session().world()))
        });
        let outputs: Vec<Vec<String>> = std::iter::once(own).chain(of_others).collect();
        expected_lines(&outputs, merged, mismatch.order)
    };
    let text = update_with(lesson, tested.findings(), ErrorCodes::Accept, &write)?;
    if text == lesson.source {
        return Ok(text);
    }

    // Wildcards can fail on the very output that they stand for: an unordered match may bind an id
    // to the wrong line. Those lines become literal.
    let Ok(new) = Lesson::parse(&lesson.file, &text) else { return Ok(text) };
    let retested = Player::test(without_trials(&new).into());
    update(&new, retested.findings(), ErrorCodes::Accept)
}

/// Returns a step's new expected lines. `outputs` has its output under each seed, the own first.
fn expected_lines(outputs: &[Vec<String>], merged: Vec<MergedLine>, order: Order) -> Vec<String> {
    let is_kept = |line: &MergedLine| matches!(line, MergedLine::Kept(text) if !text.is_empty());
    if !merged.iter().any(is_kept) {
        let mut lines = output::expected(outputs);
        if order == Order::Unordered {
            lines.retain(|line| line != output::UNORDERED);
        }
        return lines;
    }

    let general = output::merged(outputs).unwrap_or_else(|| outputs[0].clone());
    let (mut lines, mut new) = (Vec::new(), Vec::new());
    for line in merged {
        match line {
            MergedLine::New(index) => new.push(general[index].clone()),
            MergedLine::Kept(text) => {
                lines.extend(output::shortened(std::mem::take(&mut new)));
                lines.push(text);
            }
        }
    }
    lines.extend(output::shortened(new));
    lines
}

/// Returns printed lines as expected output. `world` is the end of the run, which knows all ids.
fn recorded(printed: &[String], world: &World) -> Vec<String> {
    // `<id PORT>` stands for one id in the whole lesson, so it does not suit a node that was reset.
    let mut unstable = Vec::new();
    for (actor, id) in world.node_ids() {
        if world.server(actor).is_some_and(|server| server.node.id() != id) {
            unstable.extend([id.to_string(), format!("<id {}>", world.name(actor))]);
        }
    }
    let loosen = |line: String| match line.starts_with('\\') {
        true => line,
        false => unstable.iter().fold(line, |line, id| line.replace(id, "<any>")),
    };
    output::written(printed, world).into_iter().map(loosen).collect()
}

fn play_other_seeds(lesson: &Lesson) -> Vec<Player> {
    let lesson = without_trials(lesson);
    let offsets = (1..=OTHER_SEEDS).filter(|&offset| runs::start(&lesson, offset).is_ok());
    let seeds = offsets.map(|offset| lesson.front.cluster.seed.wrapping_add(offset));
    seeds.map(|seed| Player::test_with_seed(&lesson, seed)).collect()
}

/// Removes the goals and the challenge, which are slow to test and do not affect the main run.
fn without_trials(lesson: &Lesson) -> Lesson {
    let mut plain = lesson.clone();
    if let Some((block, ..)) = lesson.challenge() {
        plain.blocks.truncate(block);
    }
    plain.blocks.retain(|block| !matches!(block, Block::Goal(_)));
    plain
}

/// Returns a warning for each empty step that `text` fills with an error.
fn new_errors(tested: &Player, text: &str) -> Vec<Diagnostic> {
    let lesson = tested.lesson();
    let mut warnings = Vec::new();
    for finding in tested.findings() {
        if let Finding::Output(mismatch) = finding
            && mismatch.expected.is_empty()
            && let Some(error) = first_failure(&mismatch.got)
        {
            let length = mismatch.action.to_string().chars().count();
            let message = "this step now expects an error";
            let help = format!("got: {error}\nif the lesson should not show it, correct the steps");
            warnings
                .push(lesson.diagnostic(mismatch.line, TextError::new(1, length, message, help)));
        }
    }
    let mut warnings = tested.with_hints(warnings);

    // Output above a step has moved it.
    if let Ok(new) = Lesson::parse(&lesson.file, text) {
        let moves: Vec<(usize, usize)> = step_lines(lesson).zip(step_lines(&new)).collect();
        for warning in &mut warnings {
            let moved = moves.iter().find(|(old, _)| *old == warning.line);
            warning.line = moved.map_or(warning.line, |&(_, new)| new);
        }
    }
    warnings
}

/// Returns the line number of each step in a `lab` block.
fn step_lines(lesson: &Lesson) -> impl Iterator<Item = usize> {
    let exchanges = lesson.blocks.iter().flat_map(|block| match block {
        Block::Lab(lab) => lab.exchanges.as_slice(),
        _ => &[],
    });
    exchanges.map(|exchange| exchange.line)
}
