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
mod login;
mod translator;
mod twin;
mod warm_up;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::net::SocketAddrV4;
use std::time::Duration;

use bytes::Bytes;
use hashslot_core::base::{NodeId, Span, quote_arg};
use hashslot_core::node::specs;
use hashslot_core::sim::World;
use hashslot_core::sim::client::PATIENCE;
use hashslot_core::sim::condition::Condition;
use hashslot_core::sim::step::{ClientKind, ClientName, Line, Port, Step};
use hashslot_core::store::Reply;

use super::address_translator::Tongue;
use super::clients::{Clients, Noted};
use super::condition::{Witness, wait_for};
use super::connection::Connection;
use super::guard::{self, Scope};
use super::{Endpoint, LogLine, Trouble};
use crate::errln;
use crate::real::diff::Stage;
pub use allow_list::Fault;
pub use capture::{Captured, Member, connect, log_in};
use keys::Keys;
pub use login::Login;
use translator::Translator;

/// Maximum number of redirects followed to check or delete a key.
const REDIRECTS_MAX: usize = 5;

/// An existing cluster on which a lesson runs. Dropping it deletes the lesson's keys.
pub struct Existing {
    captured: Captured,
    translator: Translator,
    clients: Clients,
    login: Option<Login>,
    asked: BTreeMap<Port, Connection>,
    ids: BTreeMap<Port, NodeId>,
    /// Whether a command was sent that may have written a key.
    may_have_written: bool,
}

impl Existing {
    /// Checks that `lines` may run on the cluster, and that the keys they use are free. `allowed`
    /// lists the permitted kinds of cluster change. The nodes of `namesakes` supply the lesson's
    /// node IDs.
    pub fn open(
        captured: Captured,
        login: Option<Login>,
        lines: &[(usize, Line)],
        allowed: &[Fault],
        namesakes: &World,
    ) -> Result<Existing, Trouble> {
        let mut keys = Keys::default();
        for (number, line) in lines {
            let here = |trouble: Trouble| Trouble::new(format!("line {number}: {line}: {trouble}"));
            allow_list::check(line, allowed).map_err(here)?;
            let Line::Step(step) = line else { continue };
            let is_node = |port| captured.members.iter().any(|member| member.port == port);
            let scope = Scope { is_node: &is_node, ip_of: &|_| None, has_sentinels: false };
            guard::check(step, &scope).map_err(|why| here(Trouble::new(why)))?;
            let step = namesakes.with_ids(step).map_err(|hint| here(Trouble::new(hint)))?;
            let Step::Command { args, .. } = &*step else { continue };
            for key in keys_of(args) {
                keys.add(&key).map_err(here)?;
            }
        }
        let mut translator = Translator::new(keys);
        let mut ids = BTreeMap::new();
        for Member { port, place, hosts, id, .. } in &captured.members {
            let namesake = namesakes.node(*port).map(|node| node.id());
            let namesake = namesake.ok_or_else(|| Trouble::new("the twin lacks a node"))?;
            translator.add(*port, (*place, hosts), *id, namesake);
            ids.insert(*port, namesake);
        }
        let mut existing = Existing {
            captured,
            translator,
            clients: Clients::new(PATIENCE, login.clone()),
            login,
            asked: BTreeMap::new(),
            ids,
            may_have_written: false,
        };
        existing.must_be_free()?;
        Ok(existing)
    }

    /// Fails if any of the lesson's renamed keys already exists.
    fn must_be_free(&mut self) -> Result<(), Trouble> {
        let keys: Vec<Bytes> = self.translator.keys().all_real().cloned().collect();
        for key in keys {
            let exists = self.about_key("EXISTS", &key);
            if exists != Some(Reply::Integer(0)) {
                let shown = quote_arg(&key);
                return Err(Trouble::new(match exists {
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
    fn about_key(&mut self, command: &str, key: &Bytes) -> Option<Reply> {
        let mut at = self.captured.members.first()?.place;
        let mut asking = false;
        for _ in 0..=REDIRECTS_MAX {
            let mut connection = capture::connect(at, self.login.as_ref()).ok()?;
            if asking {
                connection.say(&["ASKING"]).ok()?;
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
                Some(node) => self.translator.place(node)?,
                None => to.resolve(at.ip()).ok()?,
            };
        }
        None
    }

    fn command(&mut self, name: &ClientName, args: &[Bytes]) -> Result<(), Trouble> {
        if !self.clients.has(name) {
            match name {
                ClientName::Cli => {
                    let lowest = self.translator.ports().min();
                    let via = lowest.ok_or_else(|| Trouble::new("the cluster has no node"))?;
                    self.add_client(name.clone(), ClientKind::Follow, via)?;
                }
                ClientName::Node(port) => {
                    self.add_client(name.clone(), ClientKind::Plain, *port)?
                }
                ClientName::Named(client) => {
                    let client = client.as_str();
                    return Err(Trouble::new(format!("there is no client {client}")));
                }
            }
        }
        self.may_have_written = true;
        self.clients.ask_and_wait(name, args, &self.translator);
        Ok(())
    }

    fn add_client(&mut self, name: ClientName, kind: ClientKind, via: Port) -> Result<(), Trouble> {
        if self.translator.place(via).is_none() {
            return Err(Trouble::new(format!("there is no node {via}")));
        }
        let place = SocketAddrV4::new(std::net::Ipv4Addr::LOCALHOST, via.number());
        self.clients.add(name, kind, place);
        Ok(())
    }

    fn run_until(&mut self, condition: &Condition, within: Span) -> Result<(), Trouble> {
        wait_for(self, condition, within, |existing, until| {
            existing.clients.live_a_little(until, &existing.translator);
        })
    }
}

impl Stage for Existing {
    fn ports(&self) -> Vec<Port> {
        self.translator.ports().collect()
    }

    fn apply(&mut self, step: &Step) -> (Vec<Noted>, Result<(), Trouble>) {
        let with_ids = step.with_ids(|port| self.ids.get(&port).copied());
        let Ok(step) = with_ids.map(Cow::into_owned) else {
            return (
                Vec::new(),
                Err(Trouble::new("there is no such node: name one of the lesson")),
            );
        };
        let verdict = match &step {
            Step::Command { client, args, .. } => self.command(client, args),
            Step::Client { name, kind, via } => {
                self.add_client(ClientName::Named(name.clone()), *kind, *via)
            }
            Step::Run(span) => {
                self.clients.live_for(Duration::from_micros(span.micros()), &self.translator);
                Ok(())
            }
            Step::RunUntil { condition, within } => self.run_until(condition, *within),
            _ => Err(Trouble::new("this is not possible on a cluster that exists already")),
        };
        (self.clients.take_notes(), verdict)
    }

    fn ask(&mut self, node: Port, words: &[&str]) -> Option<Reply> {
        let place = self.translator.place(node)?;
        let known = self.asked.get_mut(&node).and_then(|known| known.say(words).ok());
        let reply = match known {
            Some(reply) => reply,
            None => {
                self.asked.remove(&node);
                let mut connection = capture::connect(place, self.login.as_ref()).ok()?;
                let reply = connection.say(words).ok()?;
                self.asked.insert(node, connection);
                reply
            }
        };
        Some(self.translator.reply_to_script(reply))
    }

    fn log(&self, _: Port) -> Option<Vec<LogLine>> {
        None
    }
}

impl Witness for Existing {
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

impl Drop for Existing {
    fn drop(&mut self) {
        if !self.may_have_written {
            return;
        }
        let keys: Vec<Bytes> = self.translator.keys().all_real().cloned().collect();
        for key in keys {
            if !matches!(self.about_key("DEL", &key), Some(Reply::Integer(_))) {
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
