//! The error for a learner's request that cannot be carried out.

use std::fmt;

use hashslot_base::TextError;
use hashslot_message::{Message, message};

/// The reason why a request was rejected. A rejected request changes no state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The reason, in lower case and without a full stop.
    pub reason: Message,
    /// Advice on what to do instead; `None` if `reason` already includes it.
    pub help: Option<Message>,
}

impl Refusal {
    /// Creates a refusal with a separate help text.
    pub fn with_help(reason: Message, help: Message) -> Refusal {
        Refusal { reason, help: Some(help) }
    }

    /// The reason and the help as one message.
    pub fn message(&self) -> Message {
        match &self.help {
            Some(help) => message!("{reason}; {help}", reason = self.reason, help),
            None => self.reason.clone(),
        }
    }
}

impl From<Message> for Refusal {
    fn from(reason: Message) -> Refusal {
        Refusal { reason, help: None }
    }
}

/// Converts a step's parse error to a refusal. The text stays in English.
impl From<TextError> for Refusal {
    fn from(error: TextError) -> Refusal {
        Refusal::with_help(Message::verbatim(error.message), Message::verbatim(error.help))
    }
}

/// Renders the refusal in English.
impl fmt::Display for Refusal {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str(&self.message().english())
    }
}

impl std::error::Error for Refusal {}

impl From<Refusal> for String {
    fn from(refusal: Refusal) -> String {
        refusal.to_string()
    }
}

/// Makes a [`Refusal`] from the arguments of `message!`.
#[macro_export]
macro_rules! refusal {
    ($($message:tt)+) => {
        $crate::Refusal::from(::hashslot_message::message!($($message)+))
    };
}
