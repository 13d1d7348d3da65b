//! Finds broken pictures, figures and lesson links in a lesson.

use std::fs;
use std::path::Path;

use hashslot_base::{TextError, nearest};
use hashslot_host::output;
use hashslot_host::terminal::Terminal;
use hashslot_lab::BuiltinLesson;
use hashslot_lab::reading::PageId;
use hashslot_lesson::format::{Diagnostic, Lesson, body_start, extensions};
use hashslot_pages::{answer_texts, figure_mistakes, figure_warnings, sight_warnings};
use pulldown_cmark::{Event, Parser, Tag};

use super::Folder;
use super::texts::linked_file;

/// Returns a diagnostic for each missing picture, wrong figure, and link to a missing lesson.
/// Prints a warning for each slow figure, and for each marked phrase that a screen does not show.
///
/// Returns none for a file that does not parse; the caller reports those errors.
pub fn broken_references(path: &Path) -> Vec<Diagnostic> {
    // A pipe cannot be read twice, and has no folder.
    let bytes = path.is_file().then(|| fs::read(path).ok()).flatten().unwrap_or_default();
    let Ok(lesson) = Lesson::parse_bytes(&path.display().to_string(), &bytes) else {
        return Vec::new();
    };
    // Before the figures are played, since that is what takes long.
    for warning in figure_warnings(&lesson).into_iter().chain(sight_warnings(&lesson)) {
        output::to_stderr(&(warning.render_warning(Terminal::stderr().colour) + "\n"));
    }

    let folder = Folder::of(path);
    let source = &lesson.source;
    let start = body_start(source);
    let mut found = figure_mistakes(&lesson);
    for (event, range) in Parser::new_ext(&source[start..], extensions()).into_offset_iter() {
        let written = &source[start..][range.clone()];
        let problem = match event {
            Event::Start(Tag::Image { dest_url, .. }) if is_local(&dest_url) => {
                picture_problem(&folder, &dest_url, written)
            }
            Event::Start(Tag::Link { dest_url, .. }) if is_local(&dest_url) => {
                link_problem(&folder, &dest_url)
            }
            _ => None,
        };
        let Some((message, help)) = problem else { continue };
        let before = &source[..start + range.start];
        let column = before.chars().rev().take_while(|&c| c != '\n').count() + 1;
        let length = written.lines().next().unwrap_or_default().chars().count();
        let line = before.matches('\n').count() + 1;
        found.push(lesson.diagnostic(line, TextError::new(column, length, message, help)));
    }
    found
}

fn is_local(address: &str) -> bool {
    let path = address.split(['#', '?']).next().unwrap_or_default();
    !path.is_empty() && !path.contains(':') && !path.starts_with("//")
}

/// Returns a message and help text if [`Folder::read`] would not embed the picture.
fn picture_problem(folder: &Folder, address: &str, written: &str) -> Option<(String, String)> {
    let (problem, help) = match folder.picture(address) {
        Ok(_) if written.contains(address) => return None,
        Ok(_) => ("cannot be included from here", "write its address here: ![text](address)"),
        Err(error) => error,
    };
    Some((format!("the picture `{address}` {problem}"), help.to_owned()))
}

/// Returns a message and help text if the link names a Markdown file that neither exists nor is
/// built in.
fn link_problem(folder: &Folder, address: &str) -> Option<(String, String)> {
    let file = linked_file(address)?;
    let is_markdown = file.to_ascii_lowercase().ends_with(".md");
    let is_built_in = BuiltinLesson::linked(address).is_some()
        || PageId::of_answer_link(address)
            .is_some_and(|id| answer_texts().any(|text| text.id == id));
    if !is_markdown || folder.has_file(&file) || is_built_in {
        return None;
    }
    let files = folder.files();
    let help = match nearest(&file, files.iter().map(String::as_str)) {
        Some(near) => format!("did you mean `{near}`?"),
        None => "put that lesson into the same folder, or remove the link".to_owned(),
    };
    Some((format!("this link leads to `{file}`, but there is no such lesson"), help))
}
