//! The client state of a class, and the reducer that applies the events of the socket.

use std::rc::Rc;

use hashslot_core::lab::class::{Invitation, Lead, Message, Overview, Pace, Request, Vote};
use yew::prelude::*;

use super::Mode;

const LOST: &str = "There is no connection to the class. The page tries again by itself, and then \
    sends what you did.";

#[derive(Clone, Default, PartialEq)]
pub struct State {
    pub entry: Entry,
    /// The number of connections so far. After each, the page reports its place again.
    pub connections: u32,
    /// Why there is no connection at the moment.
    pub outage: Option<AttrValue>,
    pub lead: Lead,
    pub overview: Option<Rc<Overview>>,
    /// This student's latest vote on each question.
    pub votes: Vec<(Vote, Delivery)>,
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
    /// It is on the teacher's disk.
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
            Event::Lost(hint) => state.outage = Some(hint.map_or(LOST.into(), AttrValue::from)),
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

    pub fn vote(&self, lesson: &str, block: usize) -> Option<&(Vote, Delivery)> {
        self.votes.iter().find(|(vote, _)| vote.is_for(lesson, block))
    }

    /// The votes that the server has not answered.
    pub fn unsent(&self) -> Vec<Vote> {
        self.votes.iter().filter(|it| it.1 == Delivery::Sending).map(|it| it.0.clone()).collect()
    }

    fn on_sent(&mut self, request: Request) {
        match request {
            Request::Teach { .. } | Request::Join(_) => self.entry = Entry::Entering,
            Request::Vote(vote) => {
                self.votes.retain(|(old, _)| !old.is_for(&vote.lesson, vote.block));
                self.votes.push((vote, Delivery::Sending));
            }
            Request::Help { is_wanted } => self.wants_help = is_wanted,
            Request::HandIn { .. } => self.hand_in = Some(Delivery::Sending),
            Request::Move(_) => self.hand_in = self.hand_in.filter(|it| *it == Delivery::Sending),
            Request::SetPace(_) | Request::Ping => {}
        }
    }

    fn on_received(&mut self, request: Option<Request>, message: Message) {
        let delivery = if message == Message::Done { Delivery::Stored } else { Delivery::Refused };
        match (request, message) {
            (_, Message::Teaching(invitation)) => self.enter(Entry::Teacher(invitation.into())),
            (_, Message::Joined { votes, lead }) => {
                self.enter(Entry::Student);
                self.lead = lead;
                self.votes.retain(|(_, delivery)| *delivery == Delivery::Sending);
                let is_known = |it: &Vote| self.vote(&it.lesson, it.block).is_some();
                let stored: Vec<Vote> = votes.into_iter().filter(|it| !is_known(it)).collect();
                self.votes.extend(stored.into_iter().map(|vote| (vote, Delivery::Stored)));
            }
            (_, Message::Lead(lead)) => self.lead = lead,
            (_, Message::Overview(overview)) => {
                self.lead = overview.lead.clone();
                self.overview = Some(overview.into());
            }
            (Some(Request::Vote(vote)), _) => {
                self.votes.iter_mut().filter(|it| it.0 == vote).for_each(|it| it.1 = delivery);
            }
            (Some(Request::HandIn { .. }), _) => self.hand_in = Some(delivery),
            _ => {}
        }
    }

    fn enter(&mut self, entry: Entry) {
        (self.entry, self.outage) = (entry, None);
        self.connections += 1;
    }
}
