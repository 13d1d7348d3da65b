//! Generates a `predict` block for a command: the actual reply, and wrong options, each with the
//! `counter:` steps that would make it correct.

use bytes::Bytes;
use hashslot_base::{SimDuration, slot_of_key};
use hashslot_lesson::format::{Block, ExpectedLine, Ids, is_answer, reply_in};
use hashslot_lesson::perform;
use hashslot_node::spec_of;
use hashslot_sim::step::{ClientName, Line, Step};

use super::counter_runs::{self, CounterRun};
use super::place::{Place, split_after};
use super::runs::{self, Runs};
use super::{Edit, fenced, keyed, output, spelled};

const WRONG_OPTIONS_MAX: usize = 3;
/// The maximum length, in lines, of a reply that an answer option quotes in full. Only one line of
/// a longer reply is quoted.
const OPTION_LINES_MAX: usize = 3;

const NO_COMMAND: &str = "A prediction asks for the answer to a command. So end with a command, \
                          such as GET user:1.";
const NO_STEP: &str = "First click on a command in your text, such as \"7000> GET user:1\". Or \
                       choose Record, and type one.";
const NO_OPTIONS: &str =
    "This command always gets the same answer, so there is nothing to predict.";

/// Inserts a `predict` block for the last command of `lines`. The lines before and after that
/// command go into `lab` blocks.
pub fn of_recording(place: &Place, lines: &[Line]) -> Result<Edit, String> {
    let (index, step) = lines
        .iter()
        .enumerate()
        .rev()
        .find_map(|(index, line)| Some((index, command(line)?)))
        .ok_or(NO_COMMAND)?;
    let mut runs = Runs::after(place.before)?;
    let before = runs.lab_block(&with_plain_wait(&runs, &lines[..index], step));
    let question = question(step, place.before);
    let prediction = block(&mut runs, step, &question)?;
    let after = runs.lab_block(&lines[index + 1..]);
    let blocks: Vec<String> = [before, Some(prediction), after].into_iter().flatten().collect();
    Ok(place.insert(&blocks.join("\n\n"), Some(&question)))
}

/// Replaces the `$ run until` steps at the end of `lines` by one `$ run`, since their conditions
/// would give the reply to `step` away. They stay if that changes the reply under any seed.
fn with_plain_wait(start: &Runs, lines: &[Line], step: &Step) -> Vec<Line> {
    let is_wait = |line: &&Line| matches!(line, Line::Step(step) if step.only_waits());
    let (steps, waits) =
        lines.split_at(lines.len() - lines.iter().rev().take_while(is_wait).count());
    if !waits.iter().any(|wait| matches!(wait, Line::Step(Step::RunUntil { .. }))) {
        return lines.to_vec();
    }

    let mut plain = start.clone();
    plain.lab_block(steps);
    let mut worded = plain.clone();
    worded.lab_block(waits);
    let seconds = worded.longest_since(&plain).millis().div_ceil(1_000).max(1);
    let wait = Line::Step(Step::Run(SimDuration::from_millis(seconds * 1_000)));
    plain.perform(&wait);

    let replies = |runs: &mut Runs| {
        let outputs = runs.perform(&Line::Step(step.clone()));
        Vec::from_iter(outputs.iter().flatten().map(|line| output::without_numbers(line)))
    };
    match replies(&mut plain) == replies(&mut worded) {
        true => [steps, &[wait]].concat(),
        false => lines.to_vec(),
    }
}

/// Splits the `lab` block at the step on `line`, and makes that step a prediction.
pub fn of_written_step(text: &str, line: usize) -> Result<Edit, String> {
    let place = Place::at(text, line);
    let lesson = runs::lesson_before(place.before)?;
    let Some(Block::Lab(lab)) = lesson.blocks.last() else { return Err(NO_STEP.to_owned()) };
    let closing = place.before.lines().count();
    let index = lab.exchanges.iter().rposition(|exchange| exchange.line <= line);
    let index = index.filter(|_| line <= closing).ok_or(NO_STEP)?;
    let step = command(&lab.exchanges[index].action).ok_or(NO_STEP)?;

    let lines: Vec<&str> = place.before.lines().collect();
    let first = if index == 0 { lab.line } else { lab.exchanges[index].line };
    let mut before = split_after(text, first - 1).0.to_owned();
    if index > 0 {
        before.push_str(&format!("{}\n", lines[closing - 1]));
    }
    let after = match lab.exchanges.get(index + 1) {
        Some(next) => format!("{}\n{}", lines[lab.line - 1], split_after(text, next.line - 1).1),
        None => place.after.to_owned(),
    };
    let question = question(step, &before);
    let prediction = block(&mut Runs::after(&before)?, step, &question)?;
    Ok(Place { before: &before, after: &after }.insert(&prediction, Some(&question)))
}

fn command(line: &Line) -> Option<&Step> {
    match line {
        Line::Step(step) => step.sent_command().map(|_| step),
        Line::Ask(_) | Line::Shell(_) => None,
    }
}

/// The text of the question. Results list questions by it, so it differs from those in `before`.
fn question(step: &Step, before: &str) -> String {
    let node = match step {
        Step::Command { client: ClientName::Node(port), .. } => port.to_string(),
        _ => "Redis".to_owned(),
    };
    let args = step.sent_command().unwrap_or_default();
    let name =
        spec_of(&args).map_or("this".to_owned(), |spec| spec.name.replace('|', " ").to_uppercase());

    let start = format!("What does {node} answer to {name}");
    match before.matches(&start).count() {
        0 => format!("{start}?"),
        1 => format!("{start} now?"),
        earlier => format!("{start} in try {}?", earlier + 1),
    }
}

/// An answer option of the generated `predict` block.
struct Choice {
    lines: Vec<String>,
    counters: Vec<Step>,
    /// The predicted step's output after this option's `counter:` steps.
    printed: Vec<String>,
    /// The rule that forbids the option, if no steps can make it right.
    never: Option<&'static str>,
}

impl Choice {
    fn new(start: &Runs, step: &Step, lines: Vec<String>, counters: Vec<Step>) -> Choice {
        let (mut session, mut printed) = (start.own().clone(), Vec::new());
        for step in counters.iter().chain([step]) {
            printed = perform(&mut session, &Line::Step(step.clone()));
        }
        Choice { lines, counters, printed, never: None }
    }

    /// The reply that a student expects who does not know of CROSSSLOT: that for keys in one slot.
    fn without_crossslot(start: &Runs, step: &Step, reply: &[String]) -> Option<Choice> {
        reply.first().filter(|line| line.contains("CROSSSLOT"))?;
        let args = step.sent_command()?;
        let keys = Vec::from_iter(spec_of(&args)?.keys_of(&args).cloned());
        let tagged = |arg: &Bytes| match keys.contains(arg) {
            true => [b"{tag}", &arg[..]].concat().into(),
            false => arg.clone(),
        };

        let command = Step::command(ClientName::Cli, args.iter().map(tagged).collect());
        let printed = reply_in(&perform(&mut start.own().clone(), &Line::Step(command)));
        let never = Some("The keys of one command must all be in one slot.");
        Some(Choice { lines: printed.clone(), counters: Vec::new(), printed, never })
    }

    fn matches(&self, other: &Choice) -> bool {
        let lines: Vec<_> = self.lines.iter().map(|line| ExpectedLine::parse(0, line)).collect();
        is_answer(&lines, &other.printed, &mut Ids::default())
    }

    fn rows(&self) -> impl Iterator<Item = String> {
        let counters = self.counters.iter().map(|step| keyed("counter", step));
        let never = self.never.map(|rule| format!("never: {rule}"));
        let rows = self.lines.iter().cloned().chain(counters).chain(never).enumerate();
        rows.map(|(index, row)| format!("{} {row}", if index == 0 { "( )" } else { "   " }))
    }
}

/// Performs `step`, and returns its `predict` block.
fn block(runs: &mut Runs, step: &Step, question: &str) -> Result<String, String> {
    let start = runs.clone();
    let outputs = runs.perform(&Line::Step(step.clone()));
    let replies: Vec<Vec<String>> = outputs.iter().map(|lines| reply_in(lines)).collect();
    let reply = output::merged(&replies).unwrap_or_else(|| replies[0].clone());
    let mut found = counter_runs::search(start.own(), step);
    let shown = distinguishing_line(&reply, &found);
    let mut options = vec![Choice::new(&start, step, excerpt(&reply, shown), Vec::new())];
    options.extend(Choice::without_crossslot(&start, step, &reply));

    // No student expects a stopped server, so that is the last resort.
    let is_refusal = |run: &CounterRun| run.reply[0].starts_with("Could not connect");
    found.sort_by_key(is_refusal);
    for run in found {
        let most = if is_refusal(&run) { 1 } else { WRONG_OPTIONS_MAX };
        let (lines, steps) = (excerpt(&run.reply, shown), run.steps);
        if options.len() > most || options.iter().any(|option| option.lines == lines) {
            continue;
        }
        let new = Choice::new(&start, step, lines, steps);
        if new.matches(&new)
            && options.iter().all(|option| !option.matches(&new) && !new.matches(option))
        {
            options.push(new);
        }
    }
    if options.len() < 2 || options[0].lines.is_empty() {
        return Err(NO_OPTIONS.to_owned());
    }
    // Rotate the options by a hash of the step, so that the correct one is not always first.
    let shift = slot_of_key(step.to_string().as_bytes()).index() % options.len();
    options.rotate_right(shift);
    let head = [format!("ask: {question}"), spelled(&Line::Step(step.clone()))];
    Ok(fenced("predict", head.into_iter().chain(options.iter().flat_map(Choice::rows))))
}

/// The index of the first line of `reply` whose words differ in one of the alternative replies in
/// `found`; `None` if all replies are short enough to be shown whole.
fn distinguishing_line(reply: &[String], found: &[CounterRun]) -> Option<usize> {
    let differs = |(own, other): (&String, &String)| {
        !own.contains("<int>") && output::without_numbers(own) != output::without_numbers(other)
    };
    let others = || found.iter().map(|run| &run.reply[..]).filter(|other| other.len() > 1);
    let first = others().filter_map(|other| reply.iter().zip(other).position(differs)).min();
    others()
        .chain([reply])
        .any(|lines| lines.len() > OPTION_LINES_MAX)
        .then_some(first.unwrap_or(0))
}

/// Returns the line of `reply` at index `shown` between `...` wildcards; for `None`, all lines.
fn excerpt(reply: &[String], shown: Option<usize>) -> Vec<String> {
    let Some(shown) = shown.filter(|_| reply.len() > 1) else { return reply.to_vec() };
    let shown = shown.min(reply.len() - 1);
    let lead = (shown > 0).then(|| "...".to_owned());
    lead.into_iter().chain([reply[shown].clone(), "...".to_owned()]).collect()
}
