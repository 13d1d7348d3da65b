//! Finds Compose files and Docker's command lines, also between the other lines of a text.

use hashslot_shell::lines::{continued, joined, statement_of};

use super::folder::{Folder, Span, Text};

/// The most bytes of a file that are searched for the ends of statements, counting each pass.
const SEARCH_BYTES_MAX: usize = 1 << 20;

/// Whether `text` can define containers. This is a cheap test before anything is copied.
pub fn may_define(text: &str) -> bool {
    let keys = ["services", "image", "include"];
    let has_key = |key: &str| {
        text.match_indices(key)
            .any(|(at, _)| text[at + key.len()..].trim_start_matches([' ', '"']).starts_with(':'))
    };
    let commands = ["docker run", "docker create", "docker container", "podman "];
    keys.iter().any(|key| text.contains(key) && has_key(key))
        || commands.iter().any(|command| text.contains(command))
        || text.contains("-server ") && text.contains("--cluster create")
}

/// Whether the file's name says that all of it is YAML.
pub fn is_yaml(path: &str) -> bool {
    let path = path.to_ascii_lowercase();
    path.ends_with(".yml") || path.ends_with(".yaml")
}

/// The line without Markdown's quote marks and the no-break spaces of web pages.
fn unquoted(mut line: &str) -> String {
    while let Some(rest) = line.strip_prefix('>') {
        line = rest.strip_prefix(' ').unwrap_or(rest);
    }
    line.replace('\u{a0}', " ")
}

/// The key and the value of a line such as `image: redis`.
fn entry(line: &str) -> Option<(&str, &str)> {
    let (key, value) = line.split_once(':')?;
    let key = key.trim().trim_matches('"');
    let is_key = key.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
    (is_key && (value.is_empty() || value.starts_with(' '))).then_some((key, value.trim()))
}

/// The first line of `block` that has one of these keys.
pub fn with_key(block: &Text, keys: &[&str]) -> Option<Text> {
    block.lines().find(|line| entry(&line.value).is_some_and(|(key, _)| keys.contains(&key)))
}

/// The runs of lines that may be YAML.
pub fn blocks(folder: &Folder, file: usize) -> Vec<Text> {
    if is_yaml(folder.paths[file]) {
        return vec![folder.whole(file)];
    }
    let (mut blocks, mut open) = (Vec::<Text>::new(), None);
    for (line, number) in folder.lines[file].iter().map(|line| unquoted(line)).zip(1..) {
        let text = line.trim_start();
        let indent = line.len() - text.len();
        let is_inside = open.is_some_and(|outer| {
            let is_blank = text.is_empty() || text.starts_with('#');
            is_blank || indent > outer || indent == outer && entry(text).is_some_and(is_top_level)
        });
        if let Some(block) = blocks.last_mut().filter(|_| is_inside) {
            block.value.extend(["\n", &line]);
            block.span.last = number;
        } else {
            open = entry(text).is_some_and(is_top_level).then_some(indent);
            blocks.extend(open.map(|_| Span::line(file, number).text(line)));
        }
    }
    blocks
}

/// Whether an entry can be at the top of a YAML file, unlike `Error: connection refused`.
fn is_top_level((key, value): (&str, &str)) -> bool {
    value.is_empty()
        || value.starts_with(['&', '#', '{', '['])
        || key.starts_with("x-")
        || ["version", "name", "apiVersion", "kind"].contains(&key)
}

/// The statements for a shell, without their prompts.
pub fn commands(folder: &Folder, file: usize) -> Vec<Text> {
    let lines = &folder.lines[file];
    let mut commands = Vec::new();
    let mut number = 0;
    // The bytes scanned for the ends of statements, which are bounded for the whole file.
    let mut searched = 0;

    while let Some(line) = lines.get(number).map(|line| unquoted(line)) {
        number += 1;
        let Some(start) = start_of_command(line.trim()) else { continue };
        let first = Span::line(file, number).text(start);

        // The commands inside a condition are still read, one by one.
        let mut command = first.clone();
        while let Some(open) =
            continued(&format!("$ {}", command.value)).filter(|_| !is_conditional(start))
        {
            searched += open.len();
            let Some(next) = lines.get(command.span.last).filter(|_| searched < SEARCH_BYTES_MAX)
            else {
                command.value = open["$ ".len()..].to_owned();
                // An apostrophe in prose must not hide the lines after it.
                if open.ends_with('\n') && !start.starts_with("for ") {
                    command = first;
                }
                break;
            };
            command.value = joined(&open["$ ".len()..], next.replace('\u{a0}', " ").trim());
            command.span.last += 1;
        }
        number = command.span.last;
        commands.push(command);
    }
    commands
}

/// Whether a line opens a block that may run never, or many times.
pub fn is_conditional(line: &str) -> bool {
    ["if ", "while ", "until ", "case ", "function ", "for (("]
        .iter()
        .any(|word| line.starts_with(word))
        || line.trim_end_matches([' ', '{']).ends_with("()")
}

/// The command in a line. One of Docker is also found in the middle of a sentence.
fn start_of_command(line: &str) -> Option<&str> {
    let Some(at) = ["docker ", "podman "].iter().find_map(|program| line.find(program)) else {
        return statement_of(line).or(is_conditional(line).then_some(line));
    };
    let (before, rest) = line.split_at(at);
    let is_nested = before.contains(['=', ';', '&', '|']) || before.ends_with("$(");
    match statement_of(line).filter(|whole| is_nested && !is_conditional(whole)) {
        None if before.ends_with('`') => rest.split('`').next(),
        whole => whole.or(Some(rest)),
    }
}
