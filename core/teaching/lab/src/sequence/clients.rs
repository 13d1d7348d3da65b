//! The rows of commands and replies.

use hashslot_base::{NodeId, quote_arg};
use hashslot_message::{Message, message};
use hashslot_sim::Event;
use hashslot_sim::client::{ClientNote, Endpoint, Failure, Redirect};
use hashslot_sim::step::Line;
use hashslot_store::{PrintForm, Reply, find_data_command, print_reply};
use hashslot_view::{Actor, shortened};

use super::events::Walk;
use super::{Delivery, Layer, Row, Shape, Tone};
use hashslot_lesson::run_steps::{GAP, RunStep};

/// The most characters in one line of a label.
const LINE_MAX: usize = 130;
/// The most characters of one argument.
const ARGUMENT_MAX: usize = 72;
/// The most lines of a label.
const LINES_MAX: usize = 6;
/// The digits of a node id that an output keeps.
const ID_DIGITS: usize = 6;

/// A command that a client has sent.
pub struct Request {
    pub position: usize,
    pub text: String,
    pub is_write: bool,
    node: Actor,
}

impl Walk<'_> {
    pub fn client(
        &mut self,
        (position, event): (usize, &Event),
        note: &ClientNote,
        step: &RunStep,
    ) -> Option<Row> {
        let client = self.actor(event.id.owner);
        let node_at = |node: &Endpoint| Actor::Node(self.names.port_at(*node, event.at));
        let answer = |node, tone, label| Row::arrow(node, client.clone(), tone, label);
        let printed = |reply: &Reply, form: PrintForm| {
            let text = print_reply(reply, form);
            output_label(&step.abridge(&text.lines().map(str::to_owned).collect::<Vec<_>>()))
        };
        let asked = self.requests.get(&event.id.owner);
        let row = match note {
            ClientNote::Asked { node, args } => {
                let (node, text) = (node_at(node), self.command_text(args));
                let is_typed = matches!(&step.action, Line::Step(step)
                    if step.sent_command().is_some_and(|typed| typed[..] == args[..]));
                let layer = (text == "CLUSTER SLOTS" && !is_typed).then_some(Layer::Discovery);
                let row = Row::arrow(client, node.clone(), Tone::Command, Message::verbatim(&text));
                let is_write = find_data_command(args.first()?).is_some_and(|spec| spec.is_write());
                self.requests.insert(event.id.owner, Request { position, text, is_write, node });
                return Some(Row { layer, ..row });
            }
            ClientNote::Redirected { kind, slot, to, host, .. } => {
                let word = if *kind == Redirect::Moved { "MOVED" } else { "ASK" };
                let host = host.as_deref().map_or_else(|| to.ip().to_string(), str::to_owned);
                let label = Message::verbatim(format!("{word} {slot} {host}:{}", to.port()));
                answer(asked?.node.clone(), Tone::Redirect, label)
            }
            ClientNote::Answered { node, reply: Reply::Error(text), .. } => {
                let is_redirect = text.starts_with("MOVED ") || text.starts_with("ASK ");
                let tone = if is_redirect { Tone::Redirect } else { Tone::Error };
                answer(node_at(node), tone, Message::verbatim(shortened(text, LINE_MAX)))
            }
            ClientNote::Answered { node, reply, form, .. } => {
                answer(node_at(node), Tone::Reply, printed(reply, *form)?)
            }
            ClientNote::CacheRefreshed { from, .. } => {
                answer(node_at(from), Tone::Reply, message!("map of the slots"))
            }
            ClientNote::Pushed { node, news, .. } => {
                return Some(answer(node_at(node), Tone::Reply, printed(news, PrintForm::Quoted)?));
            }
            ClientNote::Failed { node, how, .. } => {
                let label = match how {
                    Failure::Refused => message!("connection refused"),
                    Failure::Closed => message!("connection closed"),
                    Failure::ConnectTimeout | Failure::ReplyTimeout => message!("timeout"),
                };
                let shape = Shape::Arrows(vec![(client, node_at(node))], Delivery::Lost);
                return Some(Row::new(shape, Tone::Error, label));
            }
            ClientNote::Waiting { .. } => {
                Row::new(Shape::At(client), Tone::Warning, message!("still waiting"))
            }
            _ => return None,
        };
        Some(Row { request: asked.map(|request| request.position), ..row })
    }

    /// Formats a command with `<id PORT>` in place of each node id.
    fn command_text(&self, args: &[impl AsRef<[u8]>]) -> String {
        let word = |arg: &[u8]| match NodeId::parse(arg).and_then(|id| self.names.actor_of(id)) {
            Some(node) => format!("<id {}>", self.names.actor(node)),
            None => shortened(&quote_arg(arg), ARGUMENT_MAX),
        };
        let words: Vec<String> = args.iter().map(|arg| word(arg.as_ref())).collect();
        shortened(&words.join(" "), LINE_MAX)
    }
}

fn with_short_ids(line: &str) -> String {
    let word = |word: &str| match NodeId::parse(word.as_bytes()) {
        Some(_) => format!("{}{GAP}", &word[..ID_DIGITS]),
        None => word.to_owned(),
    };
    line.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// The first lines of an abridged output; `None` if there are none.
pub fn output_label(output: &[String]) -> Option<Message> {
    let lines = output.iter().map(|line| line.trim_end()).filter(|line| !["", GAP].contains(line));
    let mut lines: Vec<String> =
        lines.map(|line| shortened(&with_short_ids(line), LINE_MAX)).collect();
    if lines.len() > LINES_MAX {
        lines.truncate(LINES_MAX - 1);
        lines.push(GAP.to_owned());
    }
    (!lines.is_empty()).then(|| Message::verbatim(lines.join("\n")))
}
