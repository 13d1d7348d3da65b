//! Formatting of client notes as `redis-cli` output.
//!
//! As in Redis 7.0 (`redis-cli.c: cliReadReply, cliConnect,
//! cliPrintContextError`): replies in `--no-raw` format, one line for each redirect followed, and
//! the messages for a refused or closed connection. Two additions show delays in a static
//! transcript: `(waiting)` after a second without a reply, and the prefix `NAME< ` on later output.

use hashslot_store::{PrintForm, Reply, print_reply};

use super::io::{ClientNote, Failure, Recovery, Timing};
use crate::redis_cli::ProcessNote;
use crate::step::ClientKind;

impl ClientNote {
    /// Returns the lines that this note prints on the terminal of the client `name`.
    pub fn lines(&self, name: &str, kind: ClientKind) -> Vec<String> {
        match self {
            ClientNote::Asked { .. }
            | ClientNote::CacheRefreshed { .. }
            | ClientNote::WriteAcknowledged { .. }
            | ClientNote::ReadAnswered { .. }
            | ClientNote::NotAcknowledged { .. }
            | ClientNote::Process(ProcessNote::Started | ProcessNote::Exited(_)) => Vec::new(),
            ClientNote::Process(ProcessNote::Printed(text)) => {
                text.split('\n').map(|line| line.trim_end().to_owned()).collect()
            }
            ClientNote::Waiting { .. } => vec!["(waiting)".to_owned()],
            ClientNote::Redirected { slot, to, host, timing, .. } => match kind {
                ClientKind::Follow => {
                    let place = match host {
                        Some(host) => format!("{host}:{}", to.port()),
                        None => to.to_string(),
                    };
                    let line = format!("-> Redirected to slot [{slot}] located at {place}");
                    prefix_if_late(vec![line], name, *timing)
                }
                ClientKind::Plain | ClientKind::Aware => Vec::new(),
            },
            ClientNote::Answered { reply, form, timing, .. } => {
                prefix_if_late(reply_lines(reply, *form), name, *timing)
            }
            ClientNote::Pushed { news, timing, .. } => {
                prefix_if_late(reply_lines(news, PrintForm::Quoted), name, *timing)
            }
            ClientNote::Failed { then: Recovery::TriesAgain, .. } => Vec::new(),
            ClientNote::Failed { node, how, then: Recovery::GivesUp, timing } => {
                let line = match how {
                    Failure::Refused => {
                        format!("Could not connect to Redis at {node}: Connection refused")
                    }
                    Failure::ConnectTimeout => {
                        format!("Could not connect to Redis at {node}: Connection timed out")
                    }
                    Failure::Closed => "Error: Server closed the connection".to_owned(),
                    Failure::ReplyTimeout => "Error: Resource temporarily unavailable".to_owned(),
                };
                prefix_if_late(vec![line], name, *timing)
            }
        }
    }
}

fn reply_lines(reply: &Reply, form: PrintForm) -> Vec<String> {
    let text = print_reply(reply, form);
    let lines = text.trim_end_matches('\n').split('\n');
    lines.map(|line| line.trim_end_matches('\r').to_owned()).collect()
}

fn prefix_if_late(lines: Vec<String>, name: &str, timing: Timing) -> Vec<String> {
    match timing {
        Timing::InTime => lines,
        Timing::Late => lines.into_iter().map(|line| format!("{name}< {line}")).collect(),
    }
}
