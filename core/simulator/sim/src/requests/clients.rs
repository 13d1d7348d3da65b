//! The clients of the record, and how a real one gets its name.

use std::sync::Arc;

use bytes::Bytes;
use hashslot_base::{ActorId, ConnId, Time};

use super::Counts;

const REAL_CLIENTS_MAX: usize = 64;
const NAME_BYTES_MAX: usize = 64;

/// Identifies a client within a run. IDs are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientId(pub u32);

impl ClientId {
    /// The real connections that have no record of their own.
    pub const OTHERS: ClientId = ClientId(u32::MAX);
}

/// What tells a client from the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Identity {
    /// The workload.
    Workload(ActorId),
    /// The shop.
    Shop(ActorId),
    /// A simulated client or redis-cli, with its name.
    Simulated(ActorId, Arc<str>),
    /// The real connections with this name from CLIENT SETNAME or HELLO.
    Named(Arc<str>),
    /// The real connections without a name, and with this LIB-NAME from CLIENT SETINFO.
    Library(Arc<str>),
    /// An unnamed real connection, and those on which its requests were repeated.
    Connection(ConnId),
    /// See [`ClientId::OTHERS`].
    Others,
}

/// A client and the outcomes of its requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientRecord {
    /// Its ID.
    pub id: ClientId,
    /// What tells it from the others.
    pub identity: Identity,
    /// The name and version of its library, from CLIENT SETINFO.
    pub library: Option<Arc<str>>,
    /// The outcomes of its requests.
    pub counts: Counts,
    /// The time at which it appeared.
    pub first_seen: Time,
    /// The time of its last reply or refusal.
    pub last_seen: Time,
}

impl ClientRecord {
    fn new(id: ClientId, identity: Identity, now: Time) -> ClientRecord {
        let counts = Counts::default();
        ClientRecord { id, identity, library: None, counts, first_seen: now, last_seen: now }
    }

    /// The name to display.
    pub fn name(&self) -> String {
        match &self.identity {
            Identity::Workload(_) => "workload".to_owned(),
            Identity::Shop(_) => "customers".to_owned(),
            Identity::Simulated(_, name) | Identity::Named(name) | Identity::Library(name) => {
                name.to_string()
            }
            Identity::Connection(conn) => format!("connection {}", conn.0),
            Identity::Others => "other connections".to_owned(),
        }
    }

    /// Whether it is a program on real sockets.
    pub fn is_real(&self) -> bool {
        self.actor().is_none()
    }

    /// Whether its requests count as [`super::Sales`].
    pub(super) fn is_load(&self) -> bool {
        !matches!(self.identity, Identity::Simulated(..))
    }

    fn actor(&self) -> Option<ActorId> {
        match self.identity {
            Identity::Workload(actor) | Identity::Shop(actor) | Identity::Simulated(actor, _) => {
                Some(actor)
            }
            _ => None,
        }
    }
}

/// A selection of clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Every client.
    All,
    /// The programs on real sockets.
    Real,
    /// One client.
    Client(ClientId),
}

impl Scope {
    /// Whether the client is selected.
    pub fn includes(self, client: &ClientRecord) -> bool {
        match self {
            Scope::All => true,
            Scope::Real => client.is_real(),
            Scope::Client(id) => client.id == id,
        }
    }
}

/// A client and its program; see [`super::Observation::program`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Sender {
    pub client: ClientId,
    pub program: ClientId,
}

impl Sender {
    pub const UNKNOWN: Sender = Sender { client: ClientId::OTHERS, program: ClientId::OTHERS };
}

/// The clients, sorted by ID. The last is always [`ClientId::OTHERS`].
#[derive(Clone, Debug)]
pub(super) struct Clients {
    list: Vec<ClientRecord>,
    next_id: u32,
    /// The index of the last mutable lookup.
    cursor: usize,
}

impl Default for Clients {
    fn default() -> Clients {
        let others = ClientRecord::new(ClientId::OTHERS, Identity::Others, Time::ZERO);
        Clients { list: vec![others], next_id: 0, cursor: 0 }
    }
}

impl Clients {
    pub fn iter(&self) -> impl Iterator<Item = &ClientRecord> {
        let unused = Counts::default();
        self.list.iter().filter(move |one| one.id != ClientId::OTHERS || one.counts != unused)
    }

    fn index(&self, id: ClientId) -> usize {
        // The IDs of the newest clients are consecutive.
        let age = self.next_id.wrapping_sub(id.0) as usize;
        if let Some(index) = (self.list.len() - 1).checked_sub(age)
            && self.list[index].id == id
        {
            return index;
        }
        self.list.binary_search_by_key(&id, |client| client.id).unwrap_or(self.list.len() - 1)
    }

    pub fn get(&self, id: ClientId) -> &ClientRecord {
        &self.list[self.index(id)]
    }

    #[inline(always)]
    pub fn get_mut(&mut self, id: ClientId) -> &mut ClientRecord {
        if self.cursor >= self.list.len() || self.list[self.cursor].id != id {
            self.cursor = self.index(id);
        }
        &mut self.list[self.cursor]
    }

    pub fn of_actor(&self, actor: ActorId) -> Option<&ClientRecord> {
        self.list.iter().find(|client| client.actor() == Some(actor))
    }

    /// Finds or adds a client. Also returns the one that was folded to make room.
    pub fn enter(&mut self, identity: Identity, now: Time) -> (ClientId, Option<ClientId>) {
        if let Some(known) = self.list.iter().find(|client| client.identity == identity) {
            return (known.id, None);
        }
        let new = ClientRecord::new(ClientId(self.next_id), identity, now);
        let id = new.id;
        if id == ClientId::OTHERS {
            return (id, None);
        }
        let folded = if new.is_real() { self.make_room() } else { None };
        self.next_id += 1;
        self.list.insert(self.list.len() - 1, new);
        (id, folded)
    }

    /// At the limit, folds the real client that has been silent longest, an unnamed one first.
    fn make_room(&mut self) -> Option<ClientId> {
        let real = self.list[..self.list.len() - 1].iter().filter(|client| client.is_real());
        if real.clone().count() < REAL_CLIENTS_MAX {
            return None;
        }
        let has_name = |client: &ClientRecord| !matches!(client.identity, Identity::Connection(_));
        let id = real.min_by_key(|client| (has_name(client), client.last_seen))?.id;
        let folded = self.list.remove(self.index(id));
        let others = self.get_mut(ClientId::OTHERS);
        others.counts.add(&folded.counts);
        others.last_seen = others.last_seen.max(folded.last_seen);
        Some(id)
    }
}

/// What a real connection has said about itself.
#[derive(Clone, Debug, Default)]
pub(super) struct Labels {
    pub name: Option<Arc<str>>,
    library: Option<Arc<str>>,
    version: Option<Arc<str>>,
}

impl Labels {
    /// Takes a label from a command, also from a SETINFO that Redis 7.0 rejects. Returns whether
    /// there was one.
    pub fn read(&mut self, args: &[Bytes]) -> bool {
        let is = |index: usize, word: &str| {
            args.get(index).is_some_and(|arg| arg.eq_ignore_ascii_case(word.as_bytes()))
        };
        let is_info = is(0, "client") && is(1, "setinfo");
        let (label, index) = if is(0, "client") && is(1, "setname") {
            (&mut self.name, 2)
        } else if is(0, "hello") && is(2, "setname") {
            (&mut self.name, 3)
        } else if is(0, "hello") && is(2, "auth") && is(5, "setname") {
            (&mut self.name, 6)
        } else if is_info && is(2, "lib-name") {
            (&mut self.library, 3)
        } else if is_info && is(2, "lib-ver") {
            (&mut self.version, 3)
        } else {
            return false;
        };
        let valid = args.get(index).filter(|text| text.iter().all(u8::is_ascii_graphic));
        let Some(text) = valid else { return false };
        let text = String::from_utf8_lossy(&text[..text.len().min(NAME_BYTES_MAX)]);
        *label = (!text.is_empty()).then(|| text.into());
        true
    }

    pub fn identity(&self) -> Option<Identity> {
        let library = || self.library.clone().map(Identity::Library);
        self.name.clone().map(Identity::Named).or_else(library)
    }

    pub fn library(&self) -> Option<Arc<str>> {
        match (&self.library, &self.version) {
            (Some(library), Some(version)) => Some(format!("{library} {version}").into()),
            (library, _) => library.clone(),
        }
    }
}
