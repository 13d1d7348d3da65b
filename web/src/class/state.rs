//! The client state of a class, and the reducer that applies the events of the socket.

use std::rc::Rc;

use hashslot_core::lab::class::{Invitation, Lead, Message, Overview, Pace, Request, Vote};
use yew::prelude::*;

use super::{Mode, render_reason};
use crate::locale::t;

#[derive(Clone, Default, PartialEq)]
pub struct State {
    pub entry: Entry,
    /// The number of connections so far. After each, the page reports its place again.
    pub connections: u32,
    /// The explanation of a missing connection; `None` while there is one.
    pub outage: Option<AttrValue>,
    pub lead: Lead,
    pub overview: Option<Rc<Overview>>,
    /// This student's votes that the server counts.
    counted: Vec<Vote>,
    /// The latest vote that this page has sent on each question.
    attempts: Vec<(Vote, Delivery)>,
    /// The server's refusal of the teacher's last change to a student.
    pub roster_refusal: Option<AttrValue>,
    pub wants_help: bool,
    /// The state of the work that was handed in since the last move.
    pub hand_in: Option<Delivery>,
}

/// Whether the page has entered the class, and as whom.
#[derive(Clone, Default, PartialEq)]
pub enum Entry {
    #[default]
    Outside,
    Entering,
    /// Holds the server's reason.
    Rejected(AttrValue),
    /// Another page of the same person has entered.
    Replaced,
    Student,
    Teacher(Rc<Invitation>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    Sending,
    /// It is on the teacher's disk, and counts.
    Stored,
    Refused,
}

pub enum Event {
    Sent(Request),
    /// A reply with its request, or a push.
    Received(Option<Request>, Message),
    /// The connection has ended, with the server's reason if it gave one. It will be renewed.
    Lost(Option<String>),
    Rejected(String),
    Replaced,
}

impl Reducible for State {
    type Action = Event;

    fn reduce(self: Rc<Self>, event: Event) -> Rc<Self> {
        let mut state = (*self).clone();
        match event {
            Event::Sent(request) => state.on_sent(request),
            Event::Received(request, message) => state.on_received(request, message),
            Event::Lost(hint) => {
                state.outage = Some(hint.unwrap_or_else(|| state.describe_outage()).into());
            }
            Event::Rejected(hint) => {
                (state.entry, state.outage) = (Entry::Rejected(hint.into()), None)
            }
            Event::Replaced => state.entry = Entry::Replaced,
        }
        Rc::new(state)
    }
}

impl State {
    /// `None` until the page has entered.
    pub fn mode(&self) -> Option<Mode> {
        match (&self.entry, self.lead.pace) {
            (Entry::Teacher(_), _) => Some(Mode::Teaching),
            (Entry::Student, Pace::Follow) => Some(Mode::Following),
            (Entry::Student, Pace::Own) => Some(Mode::OwnPace),
            (Entry::Outside | Entry::Entering | Entry::Rejected(_) | Entry::Replaced, _) => None,
        }
    }

    pub fn counted(&self, lesson: &str, block: usize) -> Option<&Vote> {
        self.counted.iter().find(|vote| vote.is_for(lesson, block))
    }

    pub fn attempt(&self, lesson: &str, block: usize) -> Option<&(Vote, Delivery)> {
        self.attempts.iter().rfind(|(vote, _)| vote.is_for(lesson, block))
    }

    /// Whether the server has yet to hear of a final vote.
    pub fn is_news(&self, vote: &Vote) -> bool {
        let sent = self.attempt(&vote.lesson, vote.block).map(|(sent, _)| sent);
        self.counted(&vote.lesson, vote.block) != Some(vote) && sent != Some(vote)
    }

    /// The votes that the server has not answered.
    pub fn unsent(&self) -> Vec<Vote> {
        let unsent = self.attempts.iter().filter(|(_, delivery)| *delivery == Delivery::Sending);
        unsent.map(|(vote, _)| vote.clone()).collect()
    }

    /// Explains a lost connection for which the server gave no reason.
    fn describe_outage(&self) -> String {
        match self.connections {
            0 => t!(
                "The page has loaded, but its connection to the class does not open. Switch off a \
                 VPN or iCloud Private Relay, or try another browser. If it still fails, tell your \
                 teacher: the network or a proxy may block WebSockets."
            ),
            _ => {
                t!("There is no connection to the class. The page tries again by itself, and then \
                 sends what you did.")
            }
        }
    }

    fn on_sent(&mut self, request: Request) {
        match request {
            Request::Teach { .. } | Request::Join(_) => self.entry = Entry::Entering,
            Request::Vote(vote) => {
                // An unanswered final vote stays beside a later one, since it is the first answer.
                self.attempts.retain(|(old, delivery)| {
                    let is_due = old.is_final && *old != vote && *delivery == Delivery::Sending;
                    is_due || !old.is_for(&vote.lesson, vote.block)
                });
                self.attempts.push((vote, Delivery::Sending));
            }
            Request::Help { is_wanted } => self.wants_help = is_wanted,
            Request::HandIn { .. } => self.hand_in = Some(Delivery::Sending),
            Request::Move(_) => {
                self.hand_in = self.hand_in.filter(|delivery| *delivery == Delivery::Sending)
            }
            Request::Manage { .. } => self.roster_refusal = None,
            Request::Solve(_) | Request::SetPace(_) | Request::Ping => {}
        }
    }

    fn on_received(&mut self, request: Option<Request>, message: Message) {
        let delivery = if message == Message::Done { Delivery::Stored } else { Delivery::Refused };
        match (request, message) {
            (_, Message::Teaching(invitation)) => self.enter(Entry::Teacher(invitation.into())),
            (_, Message::Joined { votes, lead }) => {
                self.enter(Entry::Student);
                (self.lead, self.counted) = (lead, votes);
            }
            (_, Message::Lead(lead)) => self.lead = lead,
            (_, Message::Overview(overview)) => {
                self.lead = overview.lead.clone();
                self.overview = Some(overview.into());
            }
            (Some(Request::Vote(vote)), _) => self.on_vote_reply(vote, delivery),
            (Some(Request::Manage { .. }), Message::Refused { hint, reason }) => {
                self.roster_refusal = Some(render_reason(&hint, reason.as_ref()).into());
            }
            (Some(Request::HandIn { .. }), _) => self.hand_in = Some(delivery),
            _ => {}
        }
    }

    fn on_vote_reply(&mut self, vote: Vote, delivery: Delivery) {
        let attempts = self.attempts.iter_mut().filter(|(sent, _)| *sent == vote);
        attempts.for_each(|(_, state)| *state = delivery);
        // Passing a question unanswered does not withdraw an earlier answer.
        let is_pass = vote.is_final && vote.options.is_empty();
        let is_known = self.counted(&vote.lesson, vote.block).is_some();
        if delivery == Delivery::Stored && !(is_pass && is_known) {
            self.counted.retain(|old| !old.is_for(&vote.lesson, vote.block));
            self.counted.push(vote);
        }
    }

    fn enter(&mut self, entry: Entry) {
        (self.entry, self.outage) = (entry, None);
        self.connections += 1;
    }
}
