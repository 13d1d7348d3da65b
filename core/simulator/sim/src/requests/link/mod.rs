//! One connection of a client: its commands from their execution to the delivery of their replies.
//!
//! A node says at which byte of its output a reply ends, so replies are never parsed. The input of
//! a real client is parsed only if the node does not read it at once.

mod errors;

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use hashslot_base::{ActorId, ConnId, SimDuration, Time};
use hashslot_node::Completion;
use hashslot_store::{Spec, decode_command};

use super::accounts::Accounts;
use super::clients::{Labels, Sender};
use super::nodes::Context;
use super::outages::Refused;
use super::request::{RequestReader, spec_of};
use super::write_log::Write;
use super::{Answer, KeyName, Observation, Refusal, Request, Seen, UnknownWrite};
use crate::actor::UserKind;
use crate::client::Redirect;
use crate::step::Port;

/// The capacity that the queues of an idle connection may keep.
const IDLE_CAPACITY: usize = 32;
const UNREAD_MAX: usize = 4_096;

/// A command whose reply is under way.
#[derive(Clone, Debug)]
struct Undelivered {
    reply_end: u64,
    request: Option<Request>,
    answer: Answer,
    is_asking: bool,
    is_map: bool,
    write: Option<Write>,
    /// The number of audits at its execution.
    audits: u64,
}

#[derive(Clone, Debug)]
pub(super) struct Link {
    /// The client's actor and its ID for the connection.
    pub near: (ActorId, ConnId),
    pub node: ActorId,
    pub port: Port,
    /// The node's ID for the connection, once it is accepted.
    pub accepted: Option<ConnId>,
    pub is_real: bool,
    is_shop: bool,
    /// The shop's last write and the number of audits at its execution, until it is confirmed.
    pub held: Option<(Write, u64)>,
    pub sender: Option<Sender>,
    pub waiting_since: Option<Time>,
    /// Whether the node has processed a command since the client last sent.
    pub was_read: bool,
    opened_at: Time,
    pub is_closed: bool,
    labels: Labels,
    reader: RequestReader,
    /// The commands of a real client that the node has not processed.
    unread: VecDeque<Option<Request>>,
    blocked: Option<Undelivered>,
    undelivered: Vec<Undelivered>,
    received_bytes: u64,
    sample_due: Time,
    /// The time of its last cumulative write that repeated none, while others were in doubt.
    moved_on_at: Time,
}

impl Link {
    pub fn new(near: (ActorId, ConnId), to: (ActorId, Port), user: &UserKind, now: Time) -> Link {
        Link {
            near,
            node: to.0,
            port: to.1,
            accepted: None,
            is_real: matches!(user, UserKind::Outside),
            is_shop: matches!(user, UserKind::Shop(_)),
            held: None,
            sender: None,
            waiting_since: None,
            was_read: false,
            opened_at: now,
            is_closed: false,
            labels: Labels::default(),
            reader: RequestReader::default(),
            unread: VecDeque::new(),
            blocked: None,
            undelivered: Vec::new(),
            received_bytes: 0,
            sample_due: Time::ZERO,
            moved_on_at: Time::ZERO,
        }
    }

    #[inline(always)]
    fn sender(&self) -> Sender {
        self.sender.unwrap_or(Sender::UNKNOWN)
    }

    /// Finds the connection's client, if it has a label or a request.
    fn identify(&mut self, request: Option<&Request>, accounts: &mut Accounts, context: &Context) {
        self.sender = match (self.labels.identity(), request) {
            (Some(identity), _) => Some(accounts.named(identity, context.now)),
            (None, None) => None,
            (None, Some(_)) if !self.is_real => Some(accounts.simulated(self.near.0, context)),
            (None, Some(first)) => Some(accounts.unnamed(self.near.1, first, context.now)),
        };
        if let (Some(sender), Some(library)) = (self.sender, self.labels.library()) {
            accounts.clients.get_mut(sender.client).library = Some(library);
        }
    }

    /// A library's name takes effect only with the first request, since SETNAME may follow it.
    fn read_labels(&mut self, args: &[Bytes], accounts: &mut Accounts, context: &Context) {
        if self.is_real
            && self.labels.read(args)
            && (self.labels.name.is_some() || self.sender.is_some())
        {
            self.identify(None, accounts, context);
        }
    }

    #[inline(always)]
    fn observe(&self, what: Seen, accounts: &mut Accounts, at: Time) {
        if self.is_real {
            let Sender { client, program } = self.sender();
            let (conn, node) = (self.near.1, self.port);
            let seen = Observation { at, client, program, conn, node, what };
            Arc::make_mut(&mut accounts.detector).observe(&seen);
        }
    }

    /// Takes a command that the node has processed; without an `end`, it has blocked.
    pub fn on_command(
        &mut self,
        (spec, args, is_asking): (Option<&Spec>, &[Bytes], bool),
        end: Option<&Completion>,
        accounts: &mut Accounts,
        context: &Context,
    ) {
        self.was_read = true;
        if !self.unread.is_empty() {
            self.unread.pop_front();
        }

        let error = end.and_then(|end| end.error.as_deref());
        let is_error = error.is_some();
        let is_refused = is_error && self.is_real;
        let pair = spec.filter(|_| is_refused).and_then(|spec| self.reader.key_pair(spec, args));
        let mut command = Undelivered {
            reply_end: 0,
            request: match spec {
                Some(spec) if is_refused && spec.name == "select" => {
                    Some(Request::new(spec, args, None))
                }
                Some(spec) => self.reader.read(spec, args, is_error),
                None => None,
            },
            answer: Answer::Served,
            is_asking,
            is_map: false,
            write: None,
            audits: 0,
        };
        if command.request.is_none() {
            self.read_labels(args, accounts, context);
            command.is_map = !is_error && spec.is_some_and(fetches_map);
        }
        if self.sender.is_none() && (command.request.is_some() || command.is_map) {
            self.identify(command.request.as_ref(), accounts, context);
        }

        match (spec, &command.request, error) {
            (Some(spec), Some(request), Some(error)) => {
                command.answer =
                    self.on_error((spec, args), (*request, pair), error, accounts, context);
            }
            (Some(spec), Some(_), None) => {
                accounts.missing_scripts.on_served(self.node, spec, args)
            }
            _ => {}
        }
        match end {
            Some(end) => self.complete(command, end, accounts, context),
            None => {
                self.blocked = Some(command);
                self.end_wait(accounts, context.now);
            }
        }
    }

    pub fn on_unblocked(&mut self, end: &Completion, accounts: &mut Accounts, context: &Context) {
        if let Some(mut command) = self.blocked.take() {
            if let Some(error) = &end.error {
                command.answer = self.classify(error, context);
            }
            self.complete(command, end, accounts, context);
        }
    }

    #[inline(always)]
    fn complete(
        &mut self,
        mut command: Undelivered,
        end: &Completion,
        accounts: &mut Accounts,
        context: &Context,
    ) {
        if let (Some(request), None, Some(change)) = (&mut command.request, &end.error, &end.change)
        {
            request.is_write = true;
            let key = change.key.as_deref().map(|changed| match request.key {
                Some(first) if first.whole() == Some(changed) => first,
                _ => KeyName::new(changed),
            });
            let write = command.write.insert(Write {
                position: change.at,
                key,
                command: request.command,
                client: self.sender().client,
                node: self.node,
                at: context.now,
                weight: 1,
                loss: None,
            });
            command.audits = accounts.losses.audits;
            if accounts.retries.expects_retry(context.now) {
                self.check_retry(request, write, accounts);
            }
        }
        match end.reply_end {
            // Without a reply nothing is acknowledged, and so nothing can be lost.
            None => {
                self.deliver(&mut Undelivered { write: None, ..command }, accounts, context);
                self.end_wait(accounts, context.now);
            }
            Some(_) if self.is_closed => self.count_unknown(&command, accounts, context.now),
            Some(reply_end) => {
                command.reply_end = reply_end;
                self.undelivered.push(command);
            }
        }
    }

    fn check_retry(&mut self, request: &Request, write: &Write, accounts: &mut Accounts) {
        let id = (self.sender().program, request.fingerprint);
        if !accounts.retries.is_in_doubt(id) {
            if request.is_cumulative() {
                self.moved_on_at = write.at;
            }
            return;
        }
        let retries = Arc::make_mut(&mut accounts.retries);
        retries.dismiss(id, self.moved_on_at);
        let first = retries.on_write(id, write, !self.is_closed, &accounts.history);
        self.count_repetition(*request, first, accounts, write.at);
    }

    /// Takes what a real client has sent, after the node has had the chance to process it.
    pub fn on_sent(&mut self, bytes: &[u8], accounts: &mut Accounts, context: &Context) {
        if !self.was_read {
            let (mut input, mut reader) = (BytesMut::from(bytes), self.reader.clone());
            while self.unread.len() < UNREAD_MAX
                && let Ok(Some(args)) = decode_command(&mut input)
                && let Some(spec) = spec_of(&args)
            {
                let request = reader.read(spec, &args, false);
                self.read_labels(&args, accounts, context);
                if self.sender.is_none() && request.is_some() {
                    self.identify(request.as_ref(), accounts, context);
                }
                self.unread.push_back(request);
            }
        }
        self.begin_wait(accounts, context.now);
    }

    /// The commands whose replies the client expects, except a blocked one.
    fn outstanding(&self) -> impl Iterator<Item = &Option<Request>> {
        self.undelivered.iter().map(|command| &command.request).chain(&self.unread)
    }

    fn begin_wait(&mut self, accounts: &mut Accounts, now: Time) {
        let is_idle = self.undelivered.is_empty() && self.unread.is_empty();
        if !is_idle && self.waiting_since.is_none() && self.blocked.is_none() {
            self.waiting_since = Some(now);
            let request = self.outstanding().flatten().next().copied();
            self.observe(Seen::Waiting { request }, accounts, now);
        }
    }

    fn end_wait(&mut self, accounts: &mut Accounts, now: Time) {
        if let Some(since) = self.waiting_since.take() {
            self.observe(Seen::Resumed { waited: now.since(since) }, accounts, now);
        }
    }

    /// Takes `len` bytes of the node's output that have reached the client.
    pub fn on_received(&mut self, len: usize, accounts: &mut Accounts, context: &Context) {
        self.received_bytes += len as u64;
        accounts.batches += 1;
        let mut queue = std::mem::take(&mut self.undelivered);
        let (commands, mut count) = (queue.as_mut_slice(), 0);
        while count < commands.len() && commands[count].reply_end <= self.received_bytes {
            self.deliver(&mut commands[count], accounts, context);
            count += 1;
        }
        match count == queue.len() {
            true => queue.clear(),
            false => drop(queue.drain(..count)),
        }
        if queue.is_empty() && queue.capacity() > IDLE_CAPACITY {
            queue = Vec::new();
        }
        self.undelivered = queue;
        if self.waiting_since.is_some() {
            self.end_wait(accounts, context.now);
            // Drops what only looked like commands, in the middle of a large value.
            let ends = context.network.ends_of(self.near.0, self.near.1);
            if ends.is_none_or(|(near, _)| context.network.in_flight(near).next().is_none())
                && context.server(self.node).is_some_and(|server| server.is_running())
            {
                self.unread.clear();
                self.unread.shrink_to(IDLE_CAPACITY);
            }
            self.begin_wait(accounts, context.now);
        }
    }

    fn deliver(&mut self, command: &mut Undelivered, accounts: &mut Accounts, context: &Context) {
        let (sender, now) = (self.sender(), context.now);
        let Some(request) = &command.request else {
            if command.is_map {
                self.observe(Seen::MapFetched, accounts, now);
            }
            return;
        };
        match command.answer {
            Answer::Served | Answer::Refused(_) if self.is_shop => {
                self.held = command.write.map(|write| (write, command.audits));
            }
            Answer::Served => {
                accounts.serve(sender, (self.node, self.port), request, &mut self.sample_due, now);
                if let Some(write) = &mut command.write {
                    (write.client, write.at) = (sender.client, now);
                    accounts.acknowledge(write, command.audits, context);
                }
            }
            Answer::Redirected { kind, to, .. } => {
                self.count_redirect(request, (kind, to), accounts, context);
            }
            Answer::ScriptNeeded => accounts.note_unserved(sender, request),
            // A simulated client reports each redirect that it does not follow.
            Answer::Refused(Refusal::Redirect) if !self.is_real => {}
            Answer::Refused(kind) => self.refuse(kind, Some(request), accounts, context),
        }
        let Undelivered { answer, is_asking, .. } = *command;
        let waited = self.waiting_since.map_or(SimDuration::ZERO, |since| now.since(since));
        let (request, batch) = (*request, accounts.batches);
        self.observe(Seen::Replied { request, answer, is_asking, waited, batch }, accounts, now);
    }

    fn count_redirect(
        &self,
        request: &Request,
        (kind, to): (Redirect, Option<Port>),
        accounts: &mut Accounts,
        context: &Context,
    ) {
        let counts = &mut accounts.active(self.sender(), context.now).counts;
        match kind {
            Redirect::Moved => counts.moved += 1,
            Redirect::Ask => counts.asked += 1,
        }
        accounts.note_unserved(self.sender(), request);
        // The real port of a killed node is closed, so the world will not see the client's attempt.
        let node = to.filter(|_| self.is_real).and_then(|port| context.node_on(port));
        if node.is_some_and(|to| context.has_ended(to) && !context.network.paths().is_down(to)) {
            let (kind, slot, since) = (Refusal::NoConnection, request.slot(), context.now);
            accounts.refuse(self.sender(), Refused { kind, node, slot, since, count: 1 }, context);
        }
    }

    fn refuse(
        &self,
        kind: Refusal,
        request: Option<&Request>,
        accounts: &mut Accounts,
        context: &Context,
    ) {
        if let Some(request) = request {
            accounts.note_unserved(self.sender(), request);
        }
        let (node, slot) = (Some(self.node), request.and_then(Request::slot));
        let since = self.waiting_since.unwrap_or(context.now);
        accounts.refuse(self.sender(), Refused { kind, node, slot, since, count: 1 }, context);
    }

    /// Ends the client's side of the connection. The node may still process what it has not read.
    pub fn on_closed(&mut self, by_client: bool, accounts: &mut Accounts, context: &Context) {
        self.is_closed = true;
        if self.is_real {
            self.refuse_outstanding(by_client, accounts, context);
        }
        for command in std::mem::take(&mut self.undelivered) {
            self.count_unknown(&command, accounts, context.now);
        }
        for request in std::mem::take(&mut self.unread).iter().flatten().filter(|_| by_client) {
            let retries = Arc::make_mut(&mut accounts.retries);
            retries.add_unread(self.sender().program, request, context.now);
        }
    }

    /// Counts what a real client has waited for in vain. A simulated one reports that itself.
    fn refuse_outstanding(&mut self, by_client: bool, accounts: &mut Accounts, context: &Context) {
        let waited = self.waiting_since.map(|since| context.now.since(since));
        if self.sender.is_none() && waited.is_some() {
            self.identify(None, accounts, context);
        }
        if self.accepted.is_none() {
            self.sender = self.sender.or(accounts.nodes.get(self.node).last_sender);
            self.waiting_since = Some(self.opened_at);
            let request = self.outstanding().flatten().next();
            self.refuse(Refusal::NoConnection, request, accounts, context);
            self.observe(Seen::ConnectFailed, accounts, context.now);
        } else if self.sender.is_some() {
            accounts.nodes.get_mut(self.node).last_sender = self.sender;
            let kind = if by_client { Refusal::Timeout } else { Refusal::Closed };
            let blocked = self.blocked.iter().filter(|_| !by_client).map(|call| &call.request);
            for request in self.outstanding().chain(blocked).flatten() {
                self.refuse(kind, Some(request), accounts, context);
            }
            // It has given up during its handshake.
            if waited.is_some()
                && self.received_bytes == 0
                && self.outstanding().all(Option::is_none)
            {
                self.refuse(Refusal::NoConnection, None, accounts, context);
            }
        }
        self.observe(Seen::Closed { by_client, waited }, accounts, context.now);
    }

    fn count_unknown(&self, command: &Undelivered, accounts: &mut Accounts, now: Time) {
        let (Some(request), Some(write)) = (command.request, &command.write) else { return };
        let Sender { client, program } = self.sender();
        accounts.clients.get_mut(client).counts.unknown += 1;
        let (node, at) = (self.port, write.at);
        let unknown = UnknownWrite { client, node, at, request, repeated_at: None };
        let retries = Arc::make_mut(&mut accounts.retries);
        let first = retries.add_unknown(program, (unknown, write), &accounts.history, now);
        self.count_repetition(request, first, accounts, now);
    }

    fn count_repetition(
        &self,
        request: Request,
        first: Option<Time>,
        accounts: &mut Accounts,
        now: Time,
    ) {
        if let Some(first_at) = first {
            accounts.clients.get_mut(self.sender().client).counts.done_twice += 1;
            self.observe(Seen::DoneTwice { request, first_at }, accounts, now);
        }
    }

    pub fn is_blocked(&self) -> bool {
        self.blocked.is_some()
    }

    /// The hashes of the keys whose writes await their acknowledgement.
    pub fn unacknowledged_keys(&self) -> impl Iterator<Item = u64> {
        let writes = self.undelivered.iter().filter_map(|command| command.write);
        writes.chain(self.held.map(|(write, _)| write)).filter_map(|write| Some(write.key?.hash))
    }

    pub fn memory_bytes(&self) -> usize {
        size_of::<Link>()
            + self.undelivered.len() * size_of::<Undelivered>()
            + self.unread.len() * size_of::<Option<Request>>()
    }
}

fn fetches_map(spec: &Spec) -> bool {
    matches!(spec.name, "cluster|slots" | "cluster|shards" | "cluster|nodes")
        || spec.name.starts_with("sentinel")
}
