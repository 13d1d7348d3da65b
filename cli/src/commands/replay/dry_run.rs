//! `replay --dry-run`: lists what plays on a target, and why the rest does not.

use std::io::Write;

use hashslot::failure::Failure;
use hashslot::real::ReplayPlan;
use hashslot::real::diff::SkippedStep;
use hashslot::terminal::{Style, Terminal, sanitize};
use hashslot::{output, progress};
use serde_json::json;

use super::{NamedLesson, ReplayArgs, ReplayTarget, ReportFormat, target_failure};

pub fn list(lessons: &[NamedLesson], on: &ReplayTarget, args: &ReplayArgs) -> Result<(), Failure> {
    let (destination, terminal, mut out) = (on.open(args)?, Terminal::stdout(), output::stdout());
    let mut playing = 0;
    for named in lessons {
        let lesson = &named.lesson;
        let name = sanitize(named.short_name());
        progress::set(format!("planning {name}"));
        let plan =
            ReplayPlan::new(lesson, destination.clone(), args.fast).map_err(target_failure)?;
        let ReplayPlan { obstacles, changes, .. } = plan;
        playing += usize::from(obstacles.is_empty());
        if args.format() == ReportFormat::Json {
            let row = json!({ "lesson": lesson.file, "name": name, "plays": obstacles.is_empty(),
                "changes": changes, "not_done": obstacles });
            writeln!(out, "{row}")?;
        } else if obstacles.is_empty() {
            writeln!(out, "{}    {name}", terminal.paint(Style::Good, "plays"))?;
            if !changes.is_empty() {
                writeln!(out, "  it would {}", sanitize(&changes.join("; ")))?;
            }
        } else {
            writeln!(out, "{}  {name}", terminal.paint(Style::Bad, "refused"))?;
            write!(out, "{}", SkippedStep::list("", &obstacles))?;
        }
        out.flush()?;
    }
    if args.format() != ReportFormat::Json {
        writeln!(
            out,
            "{playing} of {} can be played on {on}. Nothing was started or changed.",
            lessons.len()
        )?;
    }
    out.flush()?;
    // Without a lesson, the list itself is what was asked for.
    if playing == lessons.len() || args.lessons.is_empty() { Ok(()) } else { Err(Failure::Unable) }
}
