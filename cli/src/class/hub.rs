//! The thread that owns the room and its folder.
//!
//! It commits in groups: it handles all waiting requests, syncs the journal once, and only then
//! replies and pushes. So nobody learns of a change that a crash could undo, and 300 votes need a
//! few syncs. If the journal cannot be written, the server stops without a reply.

use std::collections::BTreeMap;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};
use std::{io, thread};

use hashslot_core::lab::class::{Invitation, Lead, Message, Request};
use tokio::sync::{oneshot, watch};

use super::folder::ClassFolder;
use super::overview;
use super::room::{Member, Room};
use crate::errln;

/// The least time between two overviews.
const OVERVIEW_PAUSE: Duration = Duration::from_millis(100);
/// The most time between two overviews, since students become stuck without any request.
const OVERVIEW_AGE_MAX: Duration = Duration::from_secs(10);
/// The most events in one commit.
const BATCH_MAX: usize = 1_000;

/// The handle through which connections reach the thread.
#[derive(Clone)]
pub struct Hub(mpsc::Sender<Event>);

/// The hub's end of a connection. A push replaces an unsent one, so a slow page delays nobody.
#[derive(Clone)]
pub struct Peer(pub watch::Sender<Message>);

enum Event {
    Request(Peer, Request, oneshot::Sender<Message>),
    Closed(Peer),
}

struct State {
    room: Room,
    folder: ClassFolder,
    invitation: Invitation,
    /// The one connection of each member who is online.
    peers: BTreeMap<Member, Peer>,
    pushed_lead: Lead,
    pushed_overview: Instant,
    is_overview_stale: bool,
}

impl Hub {
    /// Starts the thread. The receiver gets the error that ends it.
    pub fn start(
        room: Room,
        folder: ClassFolder,
        invitation: Invitation,
    ) -> (Hub, oneshot::Receiver<io::Error>) {
        let (sender, events) = mpsc::channel();
        let (fail, failed) = oneshot::channel();
        let mut state = State {
            pushed_lead: room.lead.clone(),
            pushed_overview: Instant::now(),
            is_overview_stale: false,
            peers: BTreeMap::new(),
            room,
            folder,
            invitation,
        };
        thread::spawn(move || state.run(&events).map_err(|error| fail.send(error)));
        (Hub(sender), failed)
    }

    /// Returns the reply to a request; `None` if the thread has ended.
    pub async fn ask(&self, peer: &Peer, request: Request) -> Option<Message> {
        let (reply, replied) = oneshot::channel();
        self.0.send(Event::Request(peer.clone(), request, reply)).ok()?;
        replied.await.ok()
    }

    pub fn close(&self, peer: Peer) {
        self.0.send(Event::Closed(peer)).ok();
    }
}

impl State {
    fn run(&mut self, events: &mpsc::Receiver<Event>) -> io::Result<()> {
        loop {
            let wait = self.overview_due().saturating_duration_since(Instant::now());
            let first = match events.recv_timeout(wait) {
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
                received => received.ok(),
            };
            let batch = first.into_iter().chain(events.try_iter()).take(BATCH_MAX);
            let replies: Vec<_> = batch.filter_map(|event| self.on_event(event)).collect();
            self.folder.append(&self.room.take_unsaved())?;
            for (reply, message) in replies {
                // The connection may have closed; its page will resend the request.
                reply.send(message).ok();
            }
            self.push();
        }
    }

    fn on_event(&mut self, event: Event) -> Option<(oneshot::Sender<Message>, Message)> {
        self.is_overview_stale |= !matches!(event, Event::Request(_, Request::Ping, _));
        match event {
            Event::Request(peer, request, reply) => {
                let outcome = self.on_request(peer, request);
                Some((reply, outcome.unwrap_or_else(|hint| Message::Refused { hint })))
            }
            Event::Closed(peer) => {
                self.peers.retain(|_, it| !it.0.same_channel(&peer.0));
                None
            }
        }
    }

    fn on_request(&mut self, peer: Peer, request: Request) -> Result<Message, String> {
        let member = self.peers.iter().find(|(_, it)| it.0.same_channel(&peer.0)).map(|it| *it.0);
        let is_replaced = *peer.0.borrow() == Message::Replaced;
        match (member, request) {
            // A delayed vote on an old connection must not replace a newer vote.
            _ if is_replaced => return Ok(Message::Replaced),
            (None, request) => return self.room.enter(request).map(|it| self.admit(it, peer)),
            (Some(Member::Student(student)), Request::HandIn { labs }) => {
                self.hand_in(student, labs)?;
            }
            (Some(member), request) => self.room.handle(member, request, Instant::now())?,
        }
        Ok(Message::Done)
    }

    fn admit(&mut self, member: Member, peer: Peer) -> Message {
        if let Some(old) = self.peers.insert(member, peer) {
            old.0.send_replace(Message::Replaced);
        }
        match member {
            Member::Teacher => Message::Teaching(self.invitation.clone()),
            Member::Student(number) => {
                let votes = self.room.students[number].votes.clone();
                Message::Joined { votes, lead: self.room.lead.clone() }
            }
        }
    }

    fn hand_in(&mut self, student: usize, labs: Vec<String>) -> Result<(), String> {
        let work = self.room.work_of(student, labs)?;
        self.folder.hand_in(student, &work).map_err(|error| {
            errln!("warning: the work of a student cannot be written: {error}");
            "The teacher's computer cannot store your work. Tell your teacher, and try again."
        })?;
        self.room.students[student].has_handed_in = true;
        Ok(())
    }

    fn push(&mut self) {
        if self.pushed_lead != self.room.lead {
            self.pushed_lead = self.room.lead.clone();
            for (_, peer) in self.peers.range(Member::Student(0)..) {
                peer.0.send_replace(Message::Lead(self.room.lead.clone()));
            }
        }
        let now = Instant::now();
        if now < self.overview_due() {
            return;
        }
        (self.pushed_overview, self.is_overview_stale) = (now, false);
        if let Some(teacher) = self.peers.get(&Member::Teacher) {
            let is_online = |student| self.peers.contains_key(&Member::Student(student));
            teacher.0.send_replace(Message::Overview(overview::of(&self.room, is_online, now)));
        }
    }

    fn overview_due(&self) -> Instant {
        let pause = if self.is_overview_stale { OVERVIEW_PAUSE } else { OVERVIEW_AGE_MAX };
        self.pushed_overview + pause
    }
}
