//! Divides the inputs between the readers of a deployment and those of Redis's output.

use std::collections::BTreeSet;

use hashslot_message::message;

use super::folder::Span;
use super::{Gap, Reading, excerpts};
use crate::folder::FILE_BYTES_MAX;
use crate::paste::{
    self, BYTES_MAX, Claim, File, Files, Input, Part, PartKind, Paste, ReadError, physical,
};
use crate::recording::Separated;

/// The most bytes that are searched for a deployment.
const FOLDER_BYTES_MAX: usize = 8 << 20;
const FILES_MAX: usize = 1_000;

impl Paste {
    /// Reads `inputs` as parts of one report about one cluster.
    ///
    /// # Errors
    ///
    /// If the text exceeds a limit, or contains nothing that is recognised.
    pub fn read(inputs: &[Input]) -> Result<Paste, ReadError> {
        match Separated::of(inputs)? {
            Some(separated) => separated.into_paste(),
            None => Paste::read_without_recordings(inputs),
        }
    }

    /// Reads `inputs` that have no lines of MONITOR.
    pub(crate) fn read_without_recordings(inputs: &[Input]) -> Result<Paste, ReadError> {
        // A long log can quote a Compose file, so only a name makes the size an error at once.
        let oversized = inputs.iter().find(|input| is_oversized(input));
        if oversized.is_some_and(|input| excerpts::is_yaml(input.name)) {
            return Err(too_large());
        }

        let sections = sections(inputs);
        let files = hidden(&sections);
        let reading = Reading::of(&files)?;
        if !reading.concerns_redis() {
            let paste = paste::read_unclaimed(inputs, &[]);
            return paste.map_err(|error| oversized.map_or(error, |_| too_large()));
        }
        let Reading { deployment, folder, spans, .. } = reading;
        // The rest of a manifest can hold a redis.conf.
        let manifests = deployment.unread.iter().filter(|unread| unread.gap == Gap::Kubernetes);
        let manifests = manifests.filter_map(|unread| {
            let file = folder.paths.iter().position(|path| *path == unread.quote.file)?;
            Some(Span::line(file, unread.quote.line))
        });
        let defining = spans.into_iter().chain(manifests).map(|span| (span, PartKind::Containers));
        let opened = folder.opened.iter().map(|file| (folder.whole(*file).span, PartKind::Config));
        let (mut claims, mut used) = (Vec::new(), BTreeSet::new());
        for (Span { file, first, last }, kind) in defining.chain(opened) {
            let Section { input, offset, file: Input { name, .. } } = sections[file];
            let last = last - usize::from(last > first && folder.lines[file][last - 1].is_empty());
            let part = Part { kind, file: name.to_owned(), line: first, lines: last + 1 - first };
            claims.push(Claim { input, lines: offset + first..=offset + last, part });
            used.insert(file);
        }
        let used = files.iter().zip(0..).filter(|(_, index)| used.contains(index));
        let files = used.map(|(file, _)| file.clone()).collect();
        let servers = deployment.containers.into_iter().filter(|own| own.server.is_some());
        let containers = servers.map(|own| own.quote).collect();
        Ok(Paste { containers, files, ..paste::read_unclaimed(inputs, &claims)? })
    }
}

/// Whether `input` has a Compose file, but is too long to be searched for it.
fn is_oversized(input: &Input) -> bool {
    (FILE_BYTES_MAX + 1..=BYTES_MAX).contains(&input.text.len())
        && physical(input.text).any(|line| line.starts_with("services:"))
}

fn too_large() -> ReadError {
    let amount = message!("1 MB in a Compose file");
    ReadError::TooMany { what: "bytes in a Compose file", limit: FILE_BYTES_MAX, amount }
}

/// The paths of further files that the deployment in `inputs` would read, optional ones too.
///
/// Each is in the directory of the defining input, or below it. An added file can name more.
pub fn wanted_files(inputs: &[Input]) -> Vec<String> {
    let files = hidden(&sections(inputs));
    Reading::of(&files).into_iter().flat_map(|reading| reading.folder.wanted).collect()
}

/// An input, or its lines below `==> NAME <==`.
#[derive(Clone, Copy)]
pub(super) struct Section<'a> {
    input: usize,
    /// The number of lines before it.
    offset: usize,
    pub file: Input<'a>,
}

/// The texts that can belong to a deployment.
pub(super) fn sections<'a>(inputs: &[Input<'a>]) -> Vec<Section<'a>> {
    let (mut sections, mut bytes) = (Vec::new(), 0);
    if inputs.iter().map(|input| input.text.len()).sum::<usize>() > BYTES_MAX {
        return sections;
    }
    let mut add = |section: Section<'a>| {
        let size = section.file.text.len();
        if size <= FILE_BYTES_MAX && bytes + size <= FOLDER_BYTES_MAX && sections.len() < FILES_MAX
        {
            bytes += size;
            sections.push(section);
        }
    };
    for (input, &Input { mut name, text }) in inputs.iter().enumerate() {
        let (mut start, mut end, mut offset) = (0, 0, 0);
        for line in text.split_inclusive('\n') {
            let label =
                line.strip_prefix("==> ").and_then(|rest| rest.trim_end().strip_suffix(" <=="));
            if let Some(label) = label {
                let text = &text[start..end];
                if end > 0 {
                    add(Section { input, offset, file: Input { name, text } });
                }
                (name, start, offset) = (label, end + line.len(), offset + physical(text).count());
            }
            end += line.len();
        }
        add(Section { input, offset, file: Input { name, text: &text[start..] } });
    }
    let defines = sections.iter().any(|section| excerpts::may_define(section.file.text));
    if defines { sections } else { Vec::new() }
}

pub(super) fn hidden(sections: &[Section]) -> Files {
    let inputs = Vec::from_iter(sections.iter().map(|section| section.file));
    let texts = paste::hide_in_files(&inputs).into_iter();
    texts.zip(&inputs).map(|(text, input)| File { path: input.name.to_owned(), text }).collect()
}
