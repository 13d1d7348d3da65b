//! The rules by which a front end collects the files of a Compose folder.

use hashslot_message::{Message, message};
#[doc(inline)]
pub use hashslot_report::{COMPOSE_NAMES, FILE_BYTES_MAX};

/// The reason why a front end has not read a wanted file that exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// A symbolic link in its path leads out of the folder.
    LeadsOutside,
    /// It is binary, or not a regular file.
    NotText,
    /// It has more than `FILE_BYTES_MAX` bytes.
    TooLarge,
    /// The system reports an error.
    Unreadable,
}

impl Refusal {
    /// The reason and the remedy for the file at `path`.
    pub fn message(self, path: &str) -> Message {
        match self {
            Refusal::LeadsOutside => message!(
                "{path} is a link that leads out of the folder, so it was not read. To read it, \
                 name it on the command line.",
                path
            ),
            Refusal::NotText => message!("{path} is not a text file. Check the path.", path),
            Refusal::TooLarge => message!("{path} is larger than 1 MB. Check the path.", path),
            Refusal::Unreadable => {
                message!("{path} cannot be opened. Check its permissions and links.", path)
            }
        }
    }
}
