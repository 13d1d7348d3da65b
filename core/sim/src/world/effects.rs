//! Delivering inputs to actors and performing their effects.
//!
//! An actor only returns effects. The world performs them and assigns each event its cause: the
//! fact that the effect names, or else the event of the input. Actors never handle event IDs. Every
//! effect also enters the digest, in the same order and form at every trace level.

use std::fmt::Write;
use std::net::Ipv4Addr;

use hashslot_base::{ActorId, ConnId, Digest, EventId, Time};
use hashslot_node::{Caused, Effect, Effects, Fact, Input, Node, Packet, Service};

use crate::World;
use crate::actor::{Actor, Process, Unfinished, Waiting, Who, client_input};
use crate::client::{ClientEffect, ClientInput, ClientNote};
use crate::event::{Event, EventKind, Life, What};
use crate::network::Output;
use crate::scheduler::Due;
use crate::trace::Trace;

/// The tag of the send effect in the digest.
pub(super) const SEND: u64 = 2;

/// The acting actor and the event that caused the action.
pub(crate) type By = (ActorId, Option<EventId>);

/// Effect buffers reused across inputs. They are taken out while an input is handled, and carry no
/// state between inputs.
#[derive(Debug, Default)]
pub(crate) struct Scratch(Option<Box<Lists>>);

#[derive(Debug, Default)]
struct Lists {
    effects: Effects,
    client: Vec<ClientEffect>,
    /// For each effect of the current input, its event if it recorded a fact.
    facts: Vec<Option<EventId>>,
}

impl Scratch {
    fn take(&mut self) -> Box<Lists> {
        self.0.take().unwrap_or_default()
    }
}

impl Clone for Scratch {
    fn clone(&self) -> Scratch {
        Scratch::default()
    }
}

impl World {
    /// Handles the network's pending outputs until there are none.
    pub(crate) fn drain_network(&mut self, trace: &mut Trace) {
        while let Some(output) = self.network.next_output() {
            match output {
                Output::Arrival { to, peer, input, cause } => {
                    self.deliver(to, Waiting { input, peer, cause }, trace);
                }
                Output::Trouble { kind, cause } => {
                    self.happen((ActorId::WORLD, Some(cause)), kind, trace);
                }
            }
        }
    }

    /// Delivers an input to an actor, or defers it if the process is paused or busy.
    pub(super) fn deliver(&mut self, to: ActorId, waiting: Waiting, trace: &mut Trace) {
        match &*self.actors[usize::from(to.0)] {
            Actor::User(user) => match user.who {
                Who::Client(_) | Who::Workload(_) => self.deliver_to_user(to, waiting, trace),
                Who::Outside => self.deliver_outside(to, waiting, trace),
            },
            Actor::Server(server) => match server.process {
                Process::Running => self.serve(to, waiting, trace),
                Process::Ended => {}
                Process::Paused { .. } => {
                    if let Some(server) = self.server_mut(to)
                        && let Process::Paused { missed } = &mut server.process
                    {
                        missed.inbox.push_back(waiting);
                    }
                }
                Process::Busy(_) => self.put_off(to, waiting, trace),
            },
        }
    }

    /// Has a running node handle an input, performs its effects and runs the checks.
    pub(crate) fn serve(&mut self, to: ActorId, waiting: Waiting, trace: &mut Trace) {
        let (because, _) = self.hand_over(to, waiting, Node::handle, trace);
        self.watch_server((to, because), trace);
    }

    /// Passes an input to a running node through the handler `way` and performs its effects.
    /// Returns the input's event (or else its cause) and the handler's result.
    pub(super) fn hand_over<T>(
        &mut self,
        to: ActorId,
        waiting: Waiting,
        way: impl FnOnce(&mut Node, Time, Input, &mut Effects) -> T,
        trace: &mut Trace,
    ) -> (Option<EventId>, Option<T>) {
        let Waiting { input, peer, cause } = waiting;
        let (epoch, now) = (self.setup.epoch, self.now());
        let kind = arrival(&input, peer, trace);
        let silent = matches!(input, Input::Started | Input::Tick | Input::GaveUp { .. });
        let id = (!silent).then(|| self.next_id(to));
        let mut lists = self.scratch.take();
        let returned = self.server_mut(to).map(|server| {
            let clock = server.clock(epoch, now);
            way(&mut server.node, clock, input, &mut lists.effects)
        });
        if let (Some(id), Some(kind)) = (id, kind) {
            let changed = lists.effects.iter().any(is_change);
            trace.push(Event { id, at: now, cause, changed, kind });
        }
        self.perform_all((to, id.or(cause)), lists, trace);
        (id.or(cause), returned)
    }

    /// Runs a node's deferred end-of-iteration work (`beforeSleep`) and performs its effects.
    pub(super) fn let_sleep(&mut self, by: By, trace: &mut Trace) {
        let (epoch, now) = (self.setup.epoch, self.now());
        let mut lists = self.scratch.take();
        if let Some(server) = self.server_mut(by.0) {
            let clock = server.clock(epoch, now);
            server.node.sleep(clock, &mut lists.effects);
        }
        self.perform_all(by, lists, trace);
        self.watch_server(by, trace);
    }

    fn perform_all(&mut self, by: By, mut lists: Box<Lists>, trace: &mut Trace) {
        if !lists.effects.is_empty() {
            lists.facts.clear();
            self.perform(by, &mut lists.facts, lists.effects.drain(), trace);
        }
        self.scratch = Scratch(Some(lists));
    }

    /// Performs a node's effects. `facts` holds the events of those already performed; an effect
    /// that names no fact is caused by `input`. If the process becomes busy, the rest are deferred.
    pub(crate) fn perform(
        &mut self,
        (actor, input): By,
        facts: &mut Vec<Option<EventId>>,
        mut list: impl Iterator<Item = Caused>,
        trace: &mut Trace,
    ) {
        while let Some(Caused { because, effect }) = list.next() {
            if let Effect::Busy { span, awaits } = effect {
                facts.push(None);
                self.take_in(actor, 6, |digest| digest.word(span.micros()));
                let (rest, facts) = (list.collect(), facts.clone());
                return self.begin_busy(actor, (span, awaits), Unfinished { rest, input, facts });
            }
            let cause = because.and_then(|place| facts.get(place).copied().flatten()).or(input);
            facts.push(self.perform_one((actor, cause), effect, trace));
        }
    }

    /// Performs one effect. Returns its event if it recorded a fact.
    fn perform_one(&mut self, by: By, effect: Effect, trace: &mut Trace) -> Option<EventId> {
        let (actor, cause) = by;
        match effect {
            Effect::Connect { conn, to, port, service } => {
                self.connect(by, conn, (to, port), service, trace);
            }
            Effect::Send { conn, packet } => self.send(by, conn, packet, trace),
            Effect::Unsent => {}
            Effect::Close { conn } => self.close(by, conn, trace),
            Effect::Busy { .. } => unreachable!("what keeps a process busy ends the list"),
            Effect::Again => self.want_turn(actor, cause),
            Effect::Exit => {
                self.take_in(actor, 5, |_| {});
                let ended = self.end_process(by, Life::Exited, trace);
                self.network.kill(actor, ended, &mut self.queue);
            }
            Effect::Note(fact) => {
                self.take_in(actor, 4, |digest| digest_fact(&fact, digest));
                return Some(self.note(by, EventKind::Fact(fact), trace));
            }
        }
        None
    }

    /// Delivers a network input to a client or the workload, ignoring inputs meant for servers.
    fn deliver_to_user(&mut self, to: ActorId, waiting: Waiting, trace: &mut Trace) {
        let Waiting { input, peer, cause } = waiting;
        let kind = arrival(&input, peer, trace);
        let Some(input) = client_input(input) else { return };
        let id = self.next_id(to);
        let event = kind.map(|kind| Event { id, at: self.now(), cause, changed: false, kind });
        self.serve_user((to, Some(id)), input, event, trace);
    }

    /// Has a client handle an input and performs its effects. Each is caused by the preceding note,
    /// or else by the input.
    pub(super) fn serve_user(
        &mut self,
        (actor, mut because): By,
        input: ClientInput,
        event: Option<Event>,
        trace: &mut Trace,
    ) {
        let now = self.now();
        let mut lists = self.scratch.take();
        let effects = &mut lists.client;
        let Some(user) = self.user_mut(actor) else { return };
        user.handle(now, input, effects);
        if let Some(at) = user.new_wake() {
            self.queue.push(at, Due::Wake { actor });
        }
        if let Some(event) = event {
            let changed = effects.iter().any(|effect| matches!(effect, ClientEffect::Note(_)));
            trace.push(Event { changed, ..event });
        }
        for effect in effects.drain(..) {
            let by = (actor, because);
            match effect {
                ClientEffect::Connect { conn, to } => {
                    self.connect(by, conn, (*to.ip(), to.port()), Service::Client, trace);
                }
                ClientEffect::Send { conn, bytes } => {
                    self.send(by, conn, Packet::Client(bytes), trace);
                }
                ClientEffect::Close { conn } => self.close(by, conn, trace),
                ClientEffect::Note(note) => because = Some(self.note_of_user(by, note, trace)),
            }
        }
        self.scratch = Scratch(Some(lists));
    }

    /// Records a note of a simulated or external client and adds it to the digest.
    pub(crate) fn note_of_user(&mut self, by: By, note: ClientNote, trace: &mut Trace) -> EventId {
        self.take_in(by.0, 5, |digest| note.digest(digest));
        self.note(by, EventKind::Client(Box::new(note)), trace)
    }

    pub(crate) fn connect(
        &mut self,
        (actor, cause): By,
        conn: ConnId,
        to: (Ipv4Addr, u16),
        service: Service,
        trace: &mut Trace,
    ) {
        let address = u64::from(to.0.to_bits()) << 16 | u64::from(to.1);
        self.take_in(actor, 1, |digest| digest.word(address));
        let id = self.next_id(actor);
        let to = self.network.connect((actor, conn), to, service, id, &mut self.queue);
        self.record(id, cause, EventKind::Connecting { conn, to, service }, trace);
    }

    pub(crate) fn send(&mut self, by: By, conn: ConnId, packet: Packet, trace: &mut Trace) {
        let (actor, cause) = by;
        self.take_in(actor, SEND, |digest| match &packet {
            // The recipient is not hashed: it shows in the effects of whichever node reacts.
            Packet::Bus(message) => message.digest(digest),
            Packet::Replication(part) => {
                digest.word(u64::from(conn.0));
                part.digest(digest);
            }
            Packet::Client(bytes) => {
                digest.word(u64::from(conn.0));
                digest.bytes(bytes);
            }
        });
        let id = self.next_id(actor);
        let what = trace.keeps_traffic().then(|| What::of(&packet));
        let to = self.network.send((actor, conn), packet, id, &mut self.queue);
        if let (Some(what), Some(_)) = (what, to) {
            self.record(id, cause, EventKind::Sent { conn, to, what }, trace);
        }
    }

    pub(crate) fn close(&mut self, (actor, cause): By, conn: ConnId, trace: &mut Trace) {
        self.take_in(actor, 3, |digest| digest.word(u64::from(conn.0)));
        let id = self.next_id(actor);
        let to = self.network.peer(actor, conn);
        self.network.close(actor, conn, id, &mut self.queue);
        self.record(id, cause, EventKind::Closed { conn, to }, trace);
    }

    /// Adds one effect to the digest: its time, actor, tag and content.
    pub(super) fn take_in(&mut self, actor: ActorId, kind: u64, content: impl FnOnce(&mut Digest)) {
        self.take_in_at(self.queue.now(), actor, kind, content);
    }

    pub(super) fn take_in_at(
        &mut self,
        now: Time,
        actor: ActorId,
        kind: u64,
        content: impl FnOnce(&mut Digest),
    ) {
        self.digest.word(now.micros());
        self.digest.word(u64::from(actor.0) << 8 | kind);
        content(&mut self.digest);
    }

    /// Allocates an event ID and records the event at the current time.
    pub(crate) fn happen(&mut self, by: By, kind: EventKind, trace: &mut Trace) -> EventId {
        let id = self.next_id(by.0);
        self.record(id, by.1, kind, trace);
        id
    }

    fn record(&self, id: EventId, cause: Option<EventId>, kind: EventKind, trace: &mut Trace) {
        trace.push(Event { id, at: self.now(), cause, changed: false, kind });
    }
}

/// Returns the event kind for an input. `None` for starts, ticks and timeouts, and for traffic that
/// the trace does not keep.
pub(crate) fn arrival(input: &Input, peer: Option<ActorId>, trace: &Trace) -> Option<EventKind> {
    match *input {
        Input::Started | Input::Tick | Input::GaveUp { .. } => None,
        Input::Accepted { conn, service, .. } => {
            Some(EventKind::Accepted { conn, from: peer, service })
        }
        Input::LinkUp { conn } => Some(EventKind::LinkUp { conn, to: peer }),
        Input::LinkRefused { conn } => Some(EventKind::LinkRefused { conn }),
        Input::LinkClosed { conn } => Some(EventKind::LinkClosed { conn, by: peer }),
        Input::Received { conn, ref packet } => trace
            .keeps_traffic()
            .then(|| EventKind::Received { conn, from: peer, what: What::of(packet) }),
    }
}

fn is_change(effect: &Effect) -> bool {
    matches!(effect, Effect::Note(fact) if !fact.is_refusal() && !fact.is_logged_only())
}

/// Adds a fact to the digest. Its canonical form is its `Debug` text, so field names and order
/// matter.
fn digest_fact(fact: &Fact, digest: &mut Digest) {
    struct Letters<'a>(&'a mut Digest);
    impl Write for Letters<'_> {
        fn write_str(&mut self, text: &str) -> std::fmt::Result {
            text.bytes().for_each(|byte| self.0.word(u64::from(byte)));
            Ok(())
        }
    }
    write!(Letters(digest), "{fact:?}").expect("a digest takes everything in");
}
