//! A text as it goes into a link. A deployment in it must still play as before.

use std::collections::BTreeMap;

use super::intake::{hidden, sections};
use super::pseudonyms::{Pseudonyms, is_of_image};
use super::{Container, Deployment, Family, Network, Reading, Syntax, excerpts, path};
use crate::paste::{Input, anonymized_output, output_without_passwords};
use crate::recording::{Separated, Summary};

/// Returns `text` with every password replaced. The lines keep their numbers.
///
/// A MONITOR recording is replaced by its summary, which has only patterns of keys.
pub fn without_passwords(text: &str) -> String {
    with_summary(text, hide_passwords, |_| {})
}

/// Applies `hide` to all of `text` but its recording, and appends the summary of that.
fn with_summary(text: &str, hide: fn(&str) -> String, edit: fn(&mut Summary)) -> String {
    match Separated::of(&[Input { name: "", text }]) {
        Ok(None) => hide(text),
        Ok(Some(Separated { mut summary, rest })) => {
            edit(&mut summary);
            rest.iter().map(|(_, text)| hide(text) + "\n").chain([summary.to_line()]).collect()
        }
        Err(_) => String::new(),
    }
}

fn hide_passwords(text: &str) -> String {
    let sections = sections(&[Input { name: "", text }]);
    let files = hidden(&sections);
    if !Reading::of(&files).is_ok_and(|reading| reading.concerns_redis()) {
        return output_without_passwords(text);
    }
    let (mut out, mut copied) = (String::new(), 0);
    for (section, file) in sections.iter().zip(files.iter()) {
        let start = section.file.text.as_ptr().addr() - text.as_ptr().addr();
        // A text that is too large to be a section can lie before the heading.
        let heading = copied + text[copied..start].rfind("==> ").unwrap_or(0);
        out += &output_without_passwords(&text[copied..heading]);
        out += &text[heading..start];
        out += &file.text;
        copied = start + section.file.text.len();
    }
    out + &output_without_passwords(&text[copied..])
}

/// Returns the recognised lines of `text`, without passwords, and with substitutes for their
/// addresses, names and ids. The result is empty if the text cannot be read.
pub fn anonymized(text: &str) -> String {
    with_summary(text, replace_names, Summary::anonymize)
}

fn replace_names(text: &str) -> String {
    let files = hidden(&sections(&[Input { name: "", text }]));
    let is_read = |own: &Reading| own.concerns_redis() && !own.deployment.containers.is_empty();
    let Some(Reading { deployment, folder, spans, .. }) = Reading::of(&files).ok().filter(is_read)
    else {
        return anonymized_output(&hide_passwords(text));
    };
    let (mut output, mut kept) = (String::new(), Vec::new());
    for (file, (&name, lines)) in folder.paths.iter().zip(&folder.lines).enumerate() {
        let (own, other): (Vec<_>, Vec<_>) =
            (1..).zip(lines.iter().copied()).partition(|(at, _)| {
                let mut spans = spans.iter().filter(|span| span.file == file);
                folder.opened.contains(&file)
                    || spans.any(|span| (span.first..=span.last).contains(at))
            });
        if !other.is_empty() && !name.is_empty() {
            output += &format!("==> {name} <==\n");
        }
        output.extend(other.iter().flat_map(|(_, line)| [*line, "\n"]));
        if !own.is_empty() {
            kept.push((name, essential(&deployment, name, &own)));
        }
    }
    let mut pseudonyms = Pseudonyms::of(&deployment, &folder.paths);
    let definitions = pseudonyms.replace(&joined(&kept));
    anonymized_output(&output) + &definitions
}

/// The numbered `lines` of a file, without comments, prompts, and the settings of other programs.
fn essential(deployment: &Deployment, file: &str, lines: &[(usize, &str)]) -> String {
    let others = deployment.containers.iter().enumerate().filter(|(index, container)| {
        container.quote.file == file && is_unrelated(deployment, *index, container)
    });
    let others: Vec<usize> = others.map(|(_, container)| container.quote.line).collect();
    let (mut out, mut skipped_below) = (String::new(), None);
    for &(number, line) in lines {
        let text = line.trim_start();
        let indent = line.len() - text.len();
        let is_comment = text.starts_with('#') && !text.starts_with("#!");
        let is_skipped = skipped_below.is_some_and(|outer| indent > outer || text.is_empty());
        if is_comment || is_skipped || text.is_empty() && out.ends_with("\n\n") {
            continue;
        }
        let is_unquoted =
            |code: &&str| ['"', '\''].iter().all(|q| code.matches(*q).count() % 2 == 0);
        let command = ["docker ", "podman "].iter().find_map(|program| line.find(program));
        let line = match command.filter(|_| indent == 0) {
            Some(at) if line[..at].ends_with('`') => line[at..].split('`').next().unwrap_or(""),
            Some(at) => &line[at..],
            None if excerpts::is_yaml(file) || indent > 0 || is_env(file) => {
                line.split(" #").next().filter(is_unquoted).unwrap_or(line).trim_end()
            }
            None => line,
        };
        skipped_below = (others.contains(&number) && line.ends_with(':')).then_some(indent);
        out.extend([line, if skipped_below.is_some() { " {image: app}\n" } else { "\n" }]);
    }
    out
}

fn is_unrelated(deployment: &Deployment, index: usize, container: &Container) -> bool {
    (container.syntax, container.image.family) == (Syntax::Compose, Family::Other)
        && container.server.is_none()
        && container.calls.is_empty()
        && deployment.unread.iter().all(|unread| unread.container != Some(index))
        && deployment.containers.iter().all(|other| other.network != Network::Shared(index))
}

fn is_env(file: &str) -> bool {
    path::name(file).split(['.', '-']).any(|part| part == "env")
}

/// The files under their headings, without the variables that nothing uses.
fn joined(files: &[(&str, String)]) -> String {
    let is_name_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let mut uses = BTreeMap::<&str, usize>::new();
    for word in files.iter().flat_map(|(_, text)| text.split(|c| !is_name_part(c))) {
        *uses.entry(word).or_default() += 1;
    }
    let is_used = |line: &str| {
        let name = line.trim_start_matches("export ").split('=').next().unwrap_or("").trim();
        is_of_image(name) || uses.get(name).is_some_and(|count| *count > 1)
    };
    let mut out = String::new();
    for (name, text) in files {
        out += &format!("==> {} <==\n", if name.is_empty() { "containers" } else { name });
        out.extend(text.split_inclusive('\n').filter(|line| !is_env(name) || is_used(line)));
    }
    out
}
