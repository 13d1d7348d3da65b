//! The texts that define a deployment. They are kept whole, because a repair edits them.

use std::ops::RangeInclusive;

use super::Part;
use crate::folder::Refusal;

/// A text without its passwords.
#[derive(Clone, Debug, PartialEq)]
pub struct File {
    /// The name of its input, or the one in `==> NAME <==`.
    pub path: String,
    /// The text.
    pub text: String,
}

/// The files of a deployment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Files {
    all: Vec<File>,
    /// The wanted files that exist, but that the front end has not read.
    pub refused: Vec<(String, Refusal)>,
}

impl Files {
    /// The files in the order of the inputs.
    pub fn iter(&self) -> impl Iterator<Item = &File> {
        self.all.iter()
    }

    /// Whether the inputs define no deployment.
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(crate) fn text(&self, path: &str) -> Option<&str> {
        self.iter().find(|file| file.path == path).map(|file| file.text.as_str())
    }

    /// The same files, with `text` in the one at `path`.
    pub(crate) fn with(&self, path: &str, text: String) -> Files {
        let mut files = self.clone();
        match files.all.iter_mut().find(|file| file.path == path) {
            Some(file) => file.text = text,
            None => files.all.push(File { path: path.to_owned(), text }),
        }
        files
    }
}

impl FromIterator<File> for Files {
    fn from_iter<T: IntoIterator<Item = File>>(all: T) -> Files {
        let mut files = Files::default();
        files.all.extend(all);
        files
    }
}

/// Lines of an input that have been read as a deployment, and that no other parser may read.
pub struct Claim {
    /// The index of the input.
    pub input: usize,
    pub lines: RangeInclusive<usize>,
    pub part: Part,
}
