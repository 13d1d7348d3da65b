//! CLIENT LIST, CLIENT INFO and CLIENT KILL.
//!
//! The rule (Redis 7.0, `networking.c: clientCommand, catClientInfoString, getClientType`): a
//! client's line shows its ID, addresses, name, age, idle time, flags and last command. KILL closes
//! the clients that match all filters, except the caller unless `SKIPME no` is given; the old form
//! takes one address and does not skip the caller. A client that kills itself gets its reply first.
//!
//! Replicas are listed as clients (flag S), and so is the master while the link is up (flag M). A
//! killed replication link is re-established.
//!
//! How we differ: file descriptors and client ports are derived from client IDs; each end of a
//! replication link uses its own ID for the link.

use std::net::Ipv4Addr;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::Reply;

use super::client_memory::{ClientMemory, ReplStream};
use super::{CONNECTED, CommandResult, arg_text};
use crate::io::Effect;
use crate::server::client::{self, Client, ClientState, NoEvict, Reads};
use crate::server::connection::{Conn, Response};
use crate::server::{Refused, Server, pubsub};

/// A client type, as in the TYPE filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClientType {
    Normal,
    Master,
    Replica,
    PubSub,
}

impl ClientType {
    fn parse(name: &[u8]) -> Result<ClientType, Reply> {
        match name.to_ascii_lowercase().as_slice() {
            b"normal" => Ok(ClientType::Normal),
            b"master" => Ok(ClientType::Master),
            b"slave" | b"replica" => Ok(ClientType::Replica),
            b"pubsub" => Ok(ClientType::PubSub),
            _ => Err(Reply::error(format!("ERR Unknown client type '{}'", arg_text(name)))),
        }
    }
}

/// The filters of CLIENT KILL. A client must match all that are set.
#[derive(Clone, Debug, Default)]
struct KillFilter {
    id: Option<u64>,
    user: Option<Bytes>,
    kind: Option<ClientType>,
    addr: Option<Bytes>,
    local_addr: Option<Bytes>,
    /// The caller's connection, if SKIPME applies.
    skip: Option<ConnId>,
}

/// CLIENT INFO.
pub(super) fn info(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let mut row = server.client_info(conn, server.client(conn).expect(CONNECTED));
    row.memory.argv = args.to_vec();
    Ok(Reply::verbatim(row.line()))
}

/// CLIENT LIST.
pub(super) fn list(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let is = |word: &Bytes, name: &str| word.eq_ignore_ascii_case(name.as_bytes());
    let mut rows = server.client_infos();
    if let Some(own) = rows.iter_mut().find(|row| row.conn == conn) {
        own.memory.argv = args.to_vec();
    }
    let listed: Vec<&ClientInfo> = match &args[2..] {
        [] => rows.iter().collect(),
        [word, kind] if is(word, "type") => {
            let kind = ClientType::parse(kind)?;
            rows.iter().filter(|row| row.kind == kind).collect()
        }
        [word, ids @ ..] if is(word, "id") && !ids.is_empty() => {
            let ids: Option<Vec<i64>> =
                ids.iter().map(|id| hashslot_store::parse_integer(id)).collect();
            let ids = ids.ok_or_else(|| Reply::error("ERR Invalid client ID"))?;
            let find = |id| rows.iter().find(|row| i64::try_from(row.id) == Ok(id));
            ids.into_iter().filter_map(find).collect()
        }
        _ => return Err(Reply::syntax_error()),
    };
    Ok(Reply::verbatim(listed.into_iter().map(ClientInfo::line).collect::<String>()))
}

/// CLIENT KILL.
pub(super) fn kill(server: &mut Server, conn: ConnId, args: &[Bytes]) -> CommandResult {
    let is_old_form = args.len() == 3;
    let filter = if is_old_form {
        KillFilter { addr: Some(args[2].clone()), ..KillFilter::default() }
    } else {
        parse_kill_filter(server, &args[2..], conn)?
    };
    let rows = server.client_infos().into_iter().filter(|row| filter.matches(row));
    let found: Vec<ConnId> = rows.map(|row| row.conn).collect();
    let reply = match found.len() {
        0 if is_old_form => Reply::error("ERR No such client"),
        _ if is_old_form => Reply::ok(),
        count => Reply::Integer(count as i64),
    };
    for &other in found.iter().filter(|&&other| other != conn) {
        server.kill_client(other);
    }
    if !found.contains(&conn) {
        return Ok(reply.into());
    }
    server.reply_to_client(conn, &reply);
    server.close_after_reply(conn);
    Ok(Response::Nothing)
}

fn parse_kill_filter(server: &Server, words: &[Bytes], conn: ConnId) -> Result<KillFilter, Reply> {
    let mut filter = KillFilter { skip: Some(conn), ..KillFilter::default() };
    for pair in words.chunks(2) {
        let [name, value] = pair else { return Err(Reply::syntax_error()) };
        match name.to_ascii_lowercase().as_slice() {
            b"id" => filter.id = Some(parse_id(value)?),
            b"type" => filter.kind = Some(ClientType::parse(value)?),
            b"addr" => filter.addr = Some(value.clone()),
            b"laddr" => filter.local_addr = Some(value.clone()),
            b"user" if server.acl.user(value).is_some() => filter.user = Some(value.clone()),
            b"user" => {
                return Err(Reply::error(format!("ERR No such user '{}'", arg_text(value))));
            }
            b"skipme" if value.eq_ignore_ascii_case(b"yes") => filter.skip = Some(conn),
            b"skipme" if value.eq_ignore_ascii_case(b"no") => filter.skip = None,
            _ => return Err(Reply::syntax_error()),
        }
    }
    Ok(filter)
}

fn parse_id(text: &[u8]) -> Result<u64, Reply> {
    let id = hashslot_store::parse_integer(text)
        .and_then(|id| u64::try_from(id).ok())
        .filter(|&id| id > 0);
    id.ok_or_else(|| Reply::error("ERR client-id should be greater than 0"))
}

impl KillFilter {
    fn matches(&self, row: &ClientInfo) -> bool {
        self.addr.as_ref().is_none_or(|addr| row.addr.as_bytes() == &addr[..])
            && self.local_addr.as_ref().is_none_or(|addr| row.local_addr.as_bytes() == &addr[..])
            && self.kind.is_none_or(|kind| row.kind == kind)
            && self.id.is_none_or(|id| row.id == id)
            && self.user.as_ref().is_none_or(|user| row.user.as_bytes() == &user[..])
            && self.skip != Some(row.conn)
    }
}

/// The fields of one CLIENT LIST line.
struct ClientInfo {
    conn: ConnId,
    kind: ClientType,
    id: u64,
    addr: String,
    local_addr: String,
    name: String,
    flags: String,
    /// The `redir` field: the ID of the client that receives the tracking invalidations.
    redirection: i64,
    memory: ClientMemory,
    /// The number of queued commands; `None` outside a transaction.
    multi: Option<usize>,
    command: String,
    user: String,
    resp: u8,
}

impl ClientInfo {
    fn line(&self) -> String {
        let [channels, patterns, shard_channels] = self.memory.subscriptions;
        format!(
            "id={id} addr={addr} laddr={local} fd={fd} name={name} age={age} idle={idle} \
             flags={flags} db=0 sub={channels} psub={patterns} ssub={shard_channels} \
             multi={multi} {memory} events=r cmd={command} user={user} redir={redir} \
             resp={resp}\n",
            id = self.id,
            addr = self.addr,
            local = self.local_addr,
            fd = self.id + 7,
            name = self.name,
            age = self.memory.age_s,
            idle = self.memory.idle_s,
            flags = self.flags,
            memory = self.memory.fields(),
            multi = self.multi.map_or(-1, |calls| calls as i64),
            command = self.command,
            user = self.user,
            redir = self.redirection,
            resp = self.resp,
        )
    }
}

impl Server {
    /// Iterates over the RESP clients in ID order, including replicas that speak RESP.
    pub(in crate::server) fn clients(&self) -> impl Iterator<Item = (ConnId, &Client)> {
        let mut clients: Vec<(ConnId, &Client)> = (self.conns.iter())
            .filter_map(|(conn, kind)| match kind {
                Conn::FromClient(client) => Some((conn, &**client)),
                _ => None,
            })
            .collect();
        clients.sort_by_key(|(_, client)| client.id);
        clients.into_iter()
    }

    /// Returns a client's CLIENT LIST line without the newline; empty for an unknown connection.
    pub(in crate::server) fn client_info_string(&self, conn: ConnId) -> String {
        let client = self.client_or_replica(conn);
        let line = client.map_or_else(String::new, |client| self.client_info(conn, client).line());
        line.trim_end().to_owned()
    }

    /// Returns the connections authenticated as `user`, including replicas.
    pub(in crate::server) fn clients_of(&self, user: &[u8]) -> Vec<ConnId> {
        let conns = self.conns.iter().map(|(conn, _)| conn);
        let is_of_user =
            |&conn: &ConnId| self.client_or_replica(conn).is_some_and(|one| one.user == user);
        conns.filter(is_of_user).collect()
    }

    /// Returns the CLIENT LIST entries in ID order, including replicas and the master.
    fn client_infos(&self) -> Vec<ClientInfo> {
        let row = |(conn, kind): (ConnId, &Conn)| match kind {
            Conn::FromClient(client) | Conn::FromReplica(client) => {
                Some(self.client_info(conn, client))
            }
            _ => None,
        };
        let mut rows: Vec<ClientInfo> = self.conns.iter().filter_map(row).collect();
        rows.extend(self.master_client_info());
        rows.sort_by_key(|row| row.id);
        rows
    }

    fn client_info(&self, conn: ConnId, client: &Client) -> ClientInfo {
        let now_s = self.now.seconds();
        let listens = |kind| self.pubsub.subscription_count(conn, kind);
        let (kind, queue) = (self.client_type(conn), client.queue());
        ClientInfo {
            conn,
            kind,
            id: client.id,
            addr: client.addr(),
            local_addr: self.local_addr(),
            name: String::from_utf8_lossy(&client.name).into_owned(),
            flags: flags(self, conn, client),
            redirection: self.tracking.redirection(client.id),
            memory: ClientMemory {
                age_s: now_s.saturating_sub(client.created_s),
                idle_s: now_s.saturating_sub(client.last_interaction_s),
                peaks: [client.input_peak, client.output_peak].map(|peak| peak.at(now_s)),
                unread: client.input_len(),
                queued: queue.map_or((0, 0), |queue| (queue.invocations().count(), queue.bytes())),
                subscriptions: [
                    pubsub::SubscriptionKind::Channel,
                    pubsub::SubscriptionKind::Pattern,
                    pubsub::SubscriptionKind::Shard,
                ]
                .map(listens),
                argv: Vec::new(),
                stream: if kind == ClientType::Replica { ReplStream::Yes } else { ReplStream::No },
            },
            multi: queue.map(|queue| queue.invocations().count()),
            command: client.last_command.unwrap_or("NULL").to_owned(),
            user: String::from_utf8_lossy(&client.user).into_owned(),
            resp: client.resp(),
        }
    }

    fn master_client_info(&self) -> Option<ClientInfo> {
        let (conn, client) = self.replication.master_client()?;
        let source = self.replication.master.as_ref()?;
        let now_s = self.now.seconds();
        let command = String::from_utf8_lossy(&client.last_command).to_ascii_lowercase();
        Some(ClientInfo {
            conn,
            kind: ClientType::Master,
            id: client.id,
            addr: format!("{}:{}", source.addr.ip, source.addr.port),
            local_addr: client::addr_of(self.own_ip(), client.id),
            name: String::new(),
            flags: "M".to_owned(),
            redirection: -1,
            memory: ClientMemory {
                age_s: now_s.saturating_sub(client.since_s),
                idle_s: source.idle_s(now_s),
                ..ClientMemory::default()
            },
            multi: None,
            command: if command.is_empty() { "NULL".to_owned() } else { command },
            user: "(superuser)".to_owned(),
            resp: 2,
        })
    }

    fn client_type(&self, conn: ConnId) -> ClientType {
        if self.replication.has_replica(conn) {
            return ClientType::Replica;
        }
        if self.pubsub.is_subscribed(conn) { ClientType::PubSub } else { ClientType::Normal }
    }

    /// Closes a listed connection. A replication link is handled like any other disconnect.
    pub(in crate::server) fn kill_client(&mut self, conn: ConnId) {
        if self.client(conn).is_some() {
            return self.close_client(conn);
        }
        self.out.push(Effect::Close { conn });
        self.end_link(conn, Refused::No);
    }

    /// Returns the `laddr` field: this node's end of client connections.
    fn local_addr(&self) -> String {
        format!("{}:{}", self.own_ip(), self.listen_addr.port)
    }

    fn own_ip(&self) -> Ipv4Addr {
        let ip = self.listen_addr.ip;
        if ip.is_unspecified() { Ipv4Addr::LOCALHOST } else { ip }
    }
}

fn flags(server: &Server, conn: ConnId, client: &Client) -> String {
    let blocked = matches!(client.state, ClientState::Blocked | ClientState::Postponed(_));
    let [tracks, misses_listener, gets_all] = server.tracking.client_flags(client.id);
    let rows = [
        (server.replication.has_replica(conn), 'S'),
        (server.monitors.contains(&conn), 'O'),
        (server.pubsub.is_subscribed(conn), 'P'),
        (client.queue().is_some(), 'x'),
        (blocked, 'b'),
        tracks,
        misses_listener,
        gets_all,
        (server.watches.is_dirty(conn), 'd'),
        (client.state == ClientState::CloseAfterReply, 'c'),
        (client.reads == Reads::FromReplica, 'r'),
        (client.no_evict == NoEvict::Yes, 'e'),
    ];
    let flags: String = rows.iter().filter(|(set, _)| *set).map(|&(_, flag)| flag).collect();
    if flags.is_empty() { "N".to_owned() } else { flags }
}
