//! The last answer that each named client has had.

use hashslot_message::{Message, message};
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::EventKind;
use hashslot_sim::step::ClientName;
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use crate::scene::Context;
use crate::scene::history::Outcome;
use crate::scene::messages::command_text;
use crate::scene::replies::reply_label;

/// The words of a command that say what was asked: its name and its first key.
const WORDS_MAX: usize = 2;

/// A command of a named client, and how it has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The name of the client's card.
    pub client: String,
    /// The start of the command; empty if it could not be sent.
    pub command: String,
    /// The reply; of an error, only its code.
    pub reply: Message,
    /// The kind of the reply.
    pub kind: AnswerKind,
}

/// The kind of an [`Answer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnswerKind {
    /// OK, or a value.
    Served,
    /// There is no such key, or the condition of a write was not met.
    Nil,
    /// An error, or a failed connection.
    Refused,
}

pub(super) fn of(context: &Context) -> Vec<Answer> {
    let answer = |(name, actor): &(ClientName, _)| {
        let ClientName::Named(name) = name else { return None };
        let call = context.history.calls.iter().rfind(|call| call.client == *actor)?;

        // A command for which no connection could be made was never sent.
        let last = context.history.notes.iter().rfind(|(_, note)| note.id.owner == *actor);
        let has_failed = last.is_some_and(|(_, note)| {
            matches!(&note.kind, EventKind::Client(it) if matches!(**it, ClientNote::Failed { .. }))
        });
        let is_known = !has_failed || !matches!(call.outcome, Outcome::Replied(_));

        let (reply, kind) = match if has_failed { Outcome::Failed } else { call.outcome } {
            Outcome::Pending | Outcome::Redirected => return None,
            Outcome::Failed => (message!(context "of a command": "failed"), AnswerKind::Refused),
            Outcome::Replied(Reply::Error(text)) => {
                let code = text.split(' ').next().unwrap_or_default();
                (Message::verbatim(code), AnswerKind::Refused)
            }
            Outcome::Replied(reply @ Reply::Null) => (reply_label(reply), AnswerKind::Nil),
            // One key of several that is missing fails a checkout just as well.
            Outcome::Replied(reply @ Reply::Array(values)) if values.contains(&Reply::Null) => {
                (reply_label(reply), AnswerKind::Nil)
            }
            Outcome::Replied(reply) => (reply_label(reply), AnswerKind::Served),
        };
        let words = if is_known { call.args.len().min(WORDS_MAX) } else { 0 };
        let command = command_text(&call.args[..words]);
        Some(Answer { client: name.as_str().to_owned(), command, reply, kind })
    };
    context.world.clients().iter().filter_map(answer).collect()
}
