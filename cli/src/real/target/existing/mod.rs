//! Runs lessons on an existing cluster that hashslot did not start.
//!
//! A lesson must leave a cluster that is in use as it was. So only an allow-list of reviewed
//! commands is sent, and keys are renamed within their slots and deleted at the end. The whole
//! lesson is checked before anything is sent. The cluster's topology is captured, a simulated twin
//! of the same shape is built for comparison, and addresses, IDs and keys are translated in both
//! directions.

mod allow_list;
mod capture;
mod keys;
pub(crate) mod login;
mod translator;
mod twin;
mod warm_up;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::net::SocketAddrV4;
use std::time::Duration;

use bytes::Bytes;
use hashslot_core::base::{NodeId, SimDuration, quote_arg};
use hashslot_core::node::specs;
use hashslot_core::sim::World;
use hashslot_core::sim::client::WAITING_AFTER;
use hashslot_core::sim::condition::Condition;
use hashslot_core::sim::step::{ClientKind, ClientName, Line, Port, Step};
use hashslot_core::store::Reply;

use crate::errln;
use crate::real::diff::Stage;
use crate::real::observe::address_translator::AddressTranslator;
use crate::real::observe::condition::{ClusterProbe, wait_for};
use crate::real::observe::connection::Connection;
use crate::real::plan::guard::{self, Scope};
use crate::real::steps::clients::{Clients, ObservedNote};
use crate::real::{Endpoint, LiveError, LogLine};
pub use allow_list::Fault;
pub use capture::{CapturedCluster, CapturedNode, connect, log_in};
use keys::Keys;
pub use login::Login;
use translator::Translator;

/// Maximum number of redirects followed to check or delete a key.
const REDIRECTS_MAX: usize = 5;

/// An existing cluster on which a lesson runs. Dropping it deletes the lesson's keys.
pub struct ExistingCluster {
    captured: CapturedCluster,
    translator: Translator,
    clients: Clients,
    login: Option<Login>,
    connections: BTreeMap<Port, Connection>,
    ids: BTreeMap<Port, NodeId>,
    /// Whether a command was sent that may have written a key.
    may_have_written: bool,
}

impl ExistingCluster {
    /// Checks that `lines` may run on the cluster, and that the keys they use are free. `allowed`
    /// lists the permitted kinds of cluster change. The nodes of `reference` supply the lesson's
    /// node IDs.
    pub fn open(
        captured: CapturedCluster,
        login: Option<Login>,
        lines: &[(usize, Line)],
        allowed: &[Fault],
        reference: &World,
    ) -> Result<ExistingCluster, LiveError> {
        let mut keys = Keys::default();
        for (number, line) in lines {
            let here = |err: LiveError| LiveError::new(format!("line {number}: {line}: {err}"));
            allow_list::check(line, allowed).map_err(here)?;
            let Line::Step(step) = line else { continue };
            let is_node = |port| captured.members.iter().any(|member| member.port == port);
            let scope = Scope {
                is_node: &is_node,
                ip_of: &|_| None,
                site_of: &|_| None,
                has_sentinels: false,
            };
            guard::check(step, &scope).map_err(|why| here(LiveError::new(why)))?;
            let step = reference.with_ids(step).map_err(|hint| here(LiveError::new(hint)))?;
            let Step::Command { args, .. } = &*step else { continue };
            for key in keys_of(args) {
                keys.add(&key).map_err(here)?;
            }
        }
        let mut translator = Translator::new(keys);
        let mut ids = BTreeMap::new();
        for CapturedNode { port, place, hosts, id, .. } in &captured.members {
            let lesson_id = reference.node(*port).map(|node| node.id());
            let lesson_id = lesson_id.ok_or_else(|| LiveError::new("the twin lacks a node"))?;
            translator.add(*port, (*place, hosts), *id, lesson_id);
            ids.insert(*port, lesson_id);
        }
        let mut existing = ExistingCluster {
            captured,
            translator,
            clients: Clients::new(WAITING_AFTER, login.clone()),
            login,
            connections: BTreeMap::new(),
            ids,
            may_have_written: false,
        };
        existing.check_keys_free()?;
        Ok(existing)
    }

    /// Fails if any of the lesson's renamed keys already exists.
    fn check_keys_free(&mut self) -> Result<(), LiveError> {
        let keys: Vec<Bytes> = self.translator.keys().all_real().cloned().collect();
        for key in keys {
            let exists = self.key_command("EXISTS", &key);
            if exists != Some(Reply::Integer(0)) {
                let shown = quote_arg(&key);
                return Err(LiveError::new(match exists {
                    Some(Reply::Integer(_)) => format!(
                        "there is a key {shown} already, perhaps of a replay that was killed: \
                         remove it (DEL {shown}), then replay again"
                    ),
                    Some(Reply::Error(error)) => format!("EXISTS {shown} is answered with {error}"),
                    _ => {
                        format!("no node says whether the key {shown} exists: is the cluster ok?")
                    }
                }));
            }
        }
        Ok(())
    }

    /// Sends a single-key command to the node that serves the key, following MOVED and ASK.
    fn key_command(&mut self, command: &str, key: &Bytes) -> Option<Reply> {
        let mut at = self.captured.members.first()?.place;
        let mut asking = false;
        for _ in 0..=REDIRECTS_MAX {
            let mut connection = capture::connect(at, self.login.as_ref()).ok()?;
            if asking {
                connection.send(&["ASKING"]).ok()?;
            }
            let call = [Bytes::copy_from_slice(command.as_bytes()), key.clone()];
            let reply = connection.call(&call).ok()?.reply;
            let Reply::Error(error) = &reply else { return Some(reply) };
            let mut words = error.split(' ');
            asking = match words.next() {
                Some("MOVED") => false,
                Some("ASK") => true,
                _ => return Some(reply),
            };
            let to = Endpoint::parse(words.nth(1)?)?;
            at = match self.translator.node_at(&to.host, to.port) {
                Some(node) => self.translator.addr(node)?,
                None => to.resolve(at.ip()).ok()?,
            };
        }
        None
    }

    fn command(&mut self, name: &ClientName, args: &[Bytes]) -> Result<(), LiveError> {
        if !self.clients.has(name) {
            match name {
                ClientName::Cli => {
                    let lowest = self.translator.ports().min();
                    let via = lowest.ok_or_else(|| LiveError::new("the cluster has no node"))?;
                    self.add_client(name.clone(), ClientKind::Follow, via)?;
                }
                ClientName::Node(port) => {
                    self.add_client(name.clone(), ClientKind::Plain, *port)?
                }
                ClientName::Named(client) => {
                    let client = client.as_str();
                    return Err(LiveError::new(format!("there is no client {client}")));
                }
            }
        }
        self.may_have_written = true;
        self.clients.send_and_wait(name, args, &self.translator);
        Ok(())
    }

    fn add_client(
        &mut self,
        name: ClientName,
        kind: ClientKind,
        via: Port,
    ) -> Result<(), LiveError> {
        if self.translator.addr(via).is_none() {
            return Err(LiveError::new(format!("there is no node {via}")));
        }
        let place = SocketAddrV4::new(std::net::Ipv4Addr::LOCALHOST, via.number());
        self.clients.add(name, kind, place);
        Ok(())
    }

    fn run_until(&mut self, condition: &Condition, within: SimDuration) -> Result<(), LiveError> {
        wait_for(self, condition, within, |existing, until| {
            existing.clients.poll(until, &existing.translator);
        })
    }
}

impl Stage for ExistingCluster {
    fn ports(&self) -> Vec<Port> {
        self.translator.ports().collect()
    }

    fn apply(&mut self, step: &Step) -> (Vec<ObservedNote>, Result<(), LiveError>) {
        let with_ids = step.with_ids(|port| self.ids.get(&port).copied());
        let Ok(step) = with_ids.map(Cow::into_owned) else {
            return (
                Vec::new(),
                Err(LiveError::new("there is no such node: name one of the lesson")),
            );
        };
        let verdict = match &step {
            Step::Command { client, args, .. } => self.command(client, args),
            Step::Client { name, kind, via } => {
                self.add_client(ClientName::Named(name.clone()), *kind, *via)
            }
            Step::Run(span) => {
                self.clients.run_for(Duration::from_micros(span.micros()), &self.translator);
                Ok(())
            }
            Step::RunUntil { condition, within } => self.run_until(condition, *within),
            _ => Err(LiveError::new("this is not possible on a cluster that exists already")),
        };
        (self.clients.take_notes(), verdict)
    }

    fn ask(&mut self, node: Port, words: &[&str]) -> Option<Reply> {
        let place = self.translator.addr(node)?;
        let known = self.connections.get_mut(&node).and_then(|known| known.send(words).ok());
        let reply = match known {
            Some(reply) => reply,
            None => {
                self.connections.remove(&node);
                let mut connection = capture::connect(place, self.login.as_ref()).ok()?;
                let reply = connection.send(words).ok()?;
                self.connections.insert(node, connection);
                reply
            }
        };
        Some(self.translator.reply_to_script(reply))
    }

    fn log(&self, _: Port) -> Option<Vec<LogLine>> {
        None
    }
}

impl ClusterProbe for ExistingCluster {
    fn running(&self) -> Vec<Port> {
        self.ports()
    }

    fn id_of(&self, node: Port) -> Option<NodeId> {
        self.ids.get(&node).copied()
    }

    fn reply(&mut self, node: Port, words: &[&str]) -> Option<Reply> {
        self.ask(node, words)
    }
}

impl Drop for ExistingCluster {
    fn drop(&mut self) {
        if !self.may_have_written {
            return;
        }
        let keys: Vec<Bytes> = self.translator.keys().all_real().cloned().collect();
        for key in keys {
            if !matches!(self.key_command("DEL", &key), Some(Reply::Integer(_))) {
                errln!("hashslot: the key {} may still exist: DEL it", quote_arg(&key));
            }
        }
    }
}

/// Returns the key arguments of a command.
fn keys_of(args: &[Bytes]) -> Vec<Bytes> {
    let name = allow_list::name_of(args);
    let spec = specs().find(|spec| spec.name == name);
    spec.map(|spec| spec.keys_of(args).cloned().collect()).unwrap_or_default()
}
