//! Tells a person what a comparison has left out.

use hashslot_host::terminal::sanitize;

use super::text::Writer;
use crate::diff::masks::WHOLE_REPLY;
use crate::diff::{NotCompared, Reason};

/// The most names that are listed for one reply, unless details are requested.
const NAMES_MAX: usize = 10;
const BULLET: &str = "  - ";

/// Returns the remark that a transcript has below a reply with these parts left out.
pub fn remark(skipped: &[(String, Reason)]) -> Option<String> {
    match skipped {
        [] => None,
        [(name, reason)] if name == WHOLE_REPLY => {
            Some(format!("(not compared. {})", reason.sentence()))
        }
        _ => {
            let names: Vec<String> = skipped.iter().map(|(name, _)| name.clone()).collect();
            Some(format!("(not compared: {})", name_list(&names)))
        }
    }
}

/// Joins the names of the fields that were not compared. A long list is cut off.
fn name_list(names: &[String]) -> String {
    let shown = names[..names.len().min(NAMES_MAX)].join(", ");
    match names.len().saturating_sub(NAMES_MAX) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

impl Writer<'_> {
    /// Lists what was not compared, without the reasons. Replies with the same parts share an item.
    pub(super) fn omissions(&mut self, all: &[NotCompared]) {
        let mut replies: Vec<(Vec<String>, Vec<&NotCompared>)> = Vec::new();
        for of_step in
            all.chunk_by(|one, next| (one.line, &one.action) == (next.line, &next.action))
        {
            if of_step[0].line.is_none() {
                continue;
            }
            let names: Vec<String> = of_step.iter().flat_map(|one| one.what.clone()).collect();
            match replies.iter_mut().find(|(known, _)| *known == names) {
                Some((_, steps)) => steps.push(&of_step[0]),
                None => replies.push((names, vec![&of_step[0]])),
            }
        }

        for (names, steps) in replies {
            let others =
                Vec::from_iter(steps[1..].iter().flat_map(|one| one.line).map(|it| it.to_string()));
            let also = match others.is_empty() {
                true => String::new(),
                false => format!(" (also at {})", name_list(&others)),
            };
            let item = format!("{}{}{also}", place_of(steps[0]), name_list(&names));
            self.wrap(BULLET, &sanitize(&item));
        }

        let in_whole_run = all.iter().filter(|one| one.line.is_none());
        let general: Vec<String> = in_whole_run.flat_map(|one| one.what.clone()).collect();
        self.wrap(BULLET, &general.join("; "));
    }

    /// Lists everything that was not compared, with the reasons.
    pub(super) fn omissions_with_reasons(&mut self, all: &[NotCompared]) {
        for one in all {
            self.wrap(BULLET, &sanitize(&sentence(one)));
        }
    }
}

/// Formats an omission in full: its place, its parts, and the reason.
pub(super) fn sentence(one: &NotCompared) -> String {
    format!("{}{}. {}", place_of(one), one.what.join(", "), one.why)
}

fn place_of(one: &NotCompared) -> String {
    match (one.line, &one.action) {
        (Some(line), Some(action)) => format!("line {line}, `{action}`: "),
        _ => String::new(),
    }
}
