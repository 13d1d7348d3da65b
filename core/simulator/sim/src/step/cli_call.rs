//! A call of redis-cli as a step.

use bytes::Bytes;

use crate::redis_cli::{Filter, Mode, Options, Subcommand};

/// A call of redis-cli: its arguments, and what the shell connects to it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CliCall {
    /// The arguments after the name of the program.
    pub args: Vec<Bytes>,
    /// The lines that are piped into it; `None` if the user answers its questions.
    pub input: Option<String>,
    /// The programs that its output is piped through.
    pub filters: Vec<Filter>,
    /// Whether the line ends with `&`, so that the step does not wait.
    pub is_background: bool,
}

impl CliCall {
    /// Whether the call has an option that a real redis-cli lacks.
    pub fn is_simulator_only(&self) -> bool {
        self.options().is_ok_and(|options| options.cluster.first_slot.is_some())
    }

    /// Parses the arguments.
    ///
    /// # Errors
    ///
    /// If they ask for something that is not simulated; the text names an alternative.
    pub fn options(&self) -> Result<Options, String> {
        let options = Options::parse(&self.args, !self.filters.is_empty())?;
        match options.mode == Mode::Interactive && self.input.is_some() {
            true => {
                Err("redis-cli reads no commands from a pipe here: put one after it".to_owned())
            }
            false => Ok(options),
        }
    }

    /// Returns whether this is a `--cluster` subcommand that changes the cluster by itself.
    pub fn manages_cluster(&self) -> bool {
        self.options().is_ok_and(|options| match options.mode {
            Mode::Cluster(Subcommand::Check(_) | Subcommand::Info(_) | Subcommand::Call { .. }) => {
                false
            }
            mode => matches!(mode, Mode::Cluster(_)),
        })
    }

    /// Returns the subcommand, or the first two words of the Redis command: `reshard`, `GET k`.
    pub fn summary(&self) -> String {
        let text = |arg: &Bytes| String::from_utf8_lossy(arg).into_owned();
        let subcommand = self.args.iter().skip_while(|arg| *arg != "--cluster").nth(1);
        match self.options().map(|options| options.mode) {
            Ok(Mode::Command(args)) => args.iter().take(2).map(text).collect::<Vec<_>>().join(" "),
            _ => subcommand.map_or("redis-cli".to_owned(), text),
        }
    }
}
