//! The constructs that the readers leave out, and what the user can do about each.

use hashslot_message::{Message, message};

use super::Guess;
use crate::folder::Refusal;
use crate::paste::Quote;

/// A construct that was not read.
#[derive(Clone, Debug, PartialEq)]
pub struct Unread {
    pub gap: Gap,
    /// The index of the container that it affects; `None` if it can affect all.
    pub container: Option<usize>,
    pub quote: Quote,
}

/// The kind of an [`Unread`].
#[derive(Clone, Debug, PartialEq)]
pub enum Gap {
    /// A file of the folder that was not given.
    MissingFile(String),
    /// A file of the folder that the front end has not read.
    Refused(String, Refusal),
    /// A path that leads out of the folder, or into a volume.
    Outside(String),
    /// A gap that this assumption closes.
    Assumed(Guess),
    /// A variable without a value.
    Variable(String),
    /// An image whose entry point is not known.
    Image(String),
    /// A command or construct of a shell or a Dockerfile.
    Script,
    /// A loop or health check that may never succeed.
    EndlessWait,
    /// A key, option or value of Docker or of an image.
    Setting,
    /// A tab in the indentation of YAML.
    Tab,
    /// A code fence of Markdown in a YAML file.
    Fence,
    /// An error in `.env` or an `env_file`.
    Dotenv,
    /// Any other error in YAML.
    Yaml,
    /// A further Compose file that the first does not refer to.
    SecondFile,
    /// A Kubernetes manifest.
    Kubernetes,
    /// More containers, files or text than are read.
    TooLarge,
}

impl Gap {
    /// The reason, and the one thing to add.
    pub fn message(&self) -> Message {
        match self {
            Gap::MissingFile(path) => {
                message!("The file {path} is missing. Add it.", path = path.as_str())
            }
            Gap::Refused(path, refusal) => refusal.message(path),
            Gap::Outside(path) => message!(
                "{path} is outside the folder, so it was not read. Copy it into the folder, and \
                 change the path.",
                path = path.as_str()
            ),
            Gap::Variable(name) => {
                message!("The variable {name} has no value. Set it in .env.", name = name.as_str())
            }
            Gap::Image(name) => message!(
                "The doctor does not know how the image {name} starts. Add the output of \
                 `docker logs`. If you build it, name its folder under `build`.",
                name = name.as_str()
            ),
            Gap::Script => {
                message!("The doctor does not read this command. Add the output of `docker logs`.")
            }
            Gap::Setting => {
                message!("The doctor does not read this setting. Add the output of `docker logs`.")
            }
            Gap::EndlessWait => message!(
                "A container may wait here for ever. Check the host, the port and the health check."
            ),
            Gap::Assumed(guess) => guess.message(),
            Gap::Tab => message!("This line is indented with a tab. YAML needs spaces."),
            Gap::Fence => {
                message!("This line is Markdown, not YAML. Remove both lines of backticks.")
            }
            Gap::Dotenv => {
                message!("This line is not read as NAME=VALUE. Check its name and its quotes.")
            }
            Gap::Yaml => {
                message!("This is not a valid Compose file. Check it with `docker compose config`.")
            }
            Gap::SecondFile => message!(
                "Only one Compose file is read. Merge the files with `docker compose config`."
            ),
            Gap::Kubernetes => message!(
                "The doctor does not read Kubernetes manifests. Add CLUSTER NODES or a pod's log."
            ),
            Gap::TooLarge => {
                message!("This deployment is too large to read. Keep only the services of Redis.")
            }
        }
    }
}
