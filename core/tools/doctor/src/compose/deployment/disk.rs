//! The files that a container sees: written by a script, mounted, or copied into its image.

use std::collections::{BTreeMap, BTreeSet};

use super::folder::{Folder, Text};
use super::{Container, Gap, Origin, Storage, path};

/// The text of a file, in pieces of whole lines.
#[derive(Clone, Default)]
pub struct Content {
    pub pieces: Vec<(Text, Origin)>,
    /// The user's file that it comes from.
    pub source: Option<String>,
}

impl Content {
    pub fn of(text: Text, origin: Origin) -> Content {
        Content { pieces: vec![(text, origin)], source: None }
    }

    pub fn text(&self) -> String {
        self.pieces.iter().map(|(text, _)| text.value.as_str()).collect()
    }
}

/// The files apart from mounts, by their absolute paths.
#[derive(Default)]
pub struct Disk {
    pub written: BTreeMap<String, Content>,
    /// The written files whose earlier content is lost, at every start of the container.
    pub replaced: BTreeSet<String>,
    /// The files that were written while the image was built.
    pub built: BTreeMap<String, Content>,
    /// The source and the target of each COPY.
    pub copies: Vec<(String, String)>,
}

impl Disk {
    /// Reads the file at `path`; `None` if nothing has put one there.
    pub fn read(
        &self,
        path: &str,
        container: &Container,
        folder: &mut Folder,
    ) -> Result<Option<Content>, Gap> {
        let storage = container.storage(path);
        let built = self.built.get(path).filter(|_| !matches!(storage, Storage::Bind(_)));
        if let Some(content) = self.written.get(path).or(built) {
            content.pieces.iter().try_for_each(|(text, _)| folder.spend(text.value.len()))?;
            return Ok(Some(content.clone()));
        }
        let text = match (storage, self.copied(path)) {
            (Storage::Bind(source), _) | (_, Some(source)) => folder.open(&source)?,
            (Storage::Volume(source), None) => return Err(Gap::Outside(source)),
            _ => return Ok(None),
        };
        let source = Some(folder.paths[text.span.file].to_owned());
        Ok(Some(Content { source, ..Content::of(text, Origin::File) }))
    }

    fn copied(&self, file: &str) -> Option<String> {
        self.copies.iter().rev().find_map(|(source, target)| {
            let (rest, name) = (path::below(file, target)?, path::name(source));
            if rest.is_empty() || rest == name {
                Some(source.clone())
            } else if let Some((start, end)) = name.split_once('*') {
                let is_match = rest.starts_with(start) && rest.ends_with(end);
                is_match.then(|| path::join(path::parent(source), rest))
            } else {
                (!name.contains('.')).then(|| path::join(source, rest))
            }
        })
    }
}
