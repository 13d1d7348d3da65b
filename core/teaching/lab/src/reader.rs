//! The reader of a terminal: it keeps the shell's state between lines, and reads each line.
//!
//! A line is first offered to the small shell, which turns the lines of a guide into steps. Any
//! other line goes to [`hashslot_lesson::reader`], which also answers the questions of redis-cli.

use hashslot_base::TextError;
use hashslot_lesson::guide::{Driver, Guide, is_directive};
use hashslot_lesson::reader::{self, Input};
use hashslot_lesson::{Refusal, refusal};
use hashslot_shell::lines::command_of;
use hashslot_sim::step::{ClientName, Line};

/// The state of one terminal.
#[derive(Clone, Default)]
pub struct Reader {
    /// The variables, files and containers that earlier shell lines have left.
    pub guide: Guide,
}

/// The result of reading a line with the [`Reader`].
pub enum ReadLine {
    /// It was a shell line. Its steps have run through the driver, up to a refusal.
    Followed(Result<(), Refusal>),
    /// It is a step, a query or a move, which the caller has yet to play.
    Input(Input),
    /// It has a syntax error.
    Invalid(TextError),
}

impl Reader {
    /// Reads a line. A Redis command without a prompt is sent by `client`.
    pub fn read(
        &mut self,
        text: &str,
        client: Option<&ClientName>,
        driver: &mut impl Driver,
    ) -> ReadLine {
        let followed = match driver.has_shell() {
            true => self.guide.follow(text, driver),
            false => refusal_of_shell_line(text).map(Err),
        };
        if let Some(result) = followed {
            return ReadLine::Followed(result);
        }

        match reader::read(text, client, driver.world()) {
            Ok(reading) => {
                reading.note.into_iter().for_each(|note| driver.note(note));
                if driver.has_shell() && self.guide.skips_foreign_id(&reading.input, driver) {
                    return ReadLine::Followed(Ok(()));
                }
                ReadLine::Input(reading.input)
            }
            Err(error) => ReadLine::Invalid(error),
        }
    }
}

/// Says where a line works that only a shell can read.
pub fn refusal_of_shell_line(text: &str) -> Option<Refusal> {
    if reader::parse(text).is_ok() {
        None
    } else if is_directive(text) {
        Some(refusal!("this is a line of redis.conf: use CONFIG SET, or paste it in the sandbox"))
    } else if command_of(text).is_some() && Line::call_of_redis_cli(text).is_none() {
        Some(refusal!("there is no shell here: docker and redis-server work in the sandbox"))
    } else {
        None
    }
}
