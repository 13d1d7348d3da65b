//! Renames the nodes of a run whose first port is not that of every lesson.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot::failure::Failure;
use hashslot_core::lesson::Stage;
use hashslot_core::sim::step::{CliCall, ClientName};
use hashslot_core::{Condition, Port, Step, World};

use super::Notes;
use super::timeline::Item;

const LOCAL_HOSTS: [&str; 2] = ["127.0.0.1", "localhost"];

/// The new name of each node.
struct Ports(BTreeMap<Port, Port>);

/// Numbers the nodes of `world` from 7000 on, in the order of their first start.
pub fn renumber(items: &mut [Item], world: &World, notes: &mut Notes) -> Result<(), Failure> {
    let (old, new) = (world.setup().first_port, Stage::FIRST_PORT);
    if old == new {
        return Ok(());
    }
    notes.insert(format!("the ports begin at {new} here: your node {old} is {new}, and so on"));
    let names = world.servers().map(|(_, port, _)| port);
    let ports = Ports(names.zip((new..).filter_map(Port::new)).collect());
    for item in items {
        item.promoted.iter_mut().for_each(|port| ports.node(port));
        ports.step(&mut item.step).ok_or_else(|| {
            Failure::usage(format!("`{}` needs its ports: start at port {new}", item.step))
        })?;
    }
    Ok(())
}

impl Ports {
    fn node(&self, port: &mut Port) {
        *port = *self.0.get(port).unwrap_or(port);
    }

    fn word(&self, word: &str) -> String {
        let new = Port::parse(word).and_then(|port| self.0.get(&port));
        new.map_or_else(|| word.to_owned(), Port::to_string)
    }

    /// Renames the ports that follow `lead`.
    fn after(&self, lead: &str, text: &str) -> String {
        let mut parts = text.split(lead);
        let start = parts.next().unwrap_or_default().to_owned();
        parts.fold(start, |text, part| {
            let (port, rest) = part.split_at(part.bytes().take_while(u8::is_ascii_digit).count());
            text + lead + &self.word(port) + rest
        })
    }

    fn step(&self, step: &mut Step) -> Option<()> {
        match step {
            Step::Command { client, args, ids } => {
                if let ClientName::Node(port) = client {
                    self.node(port);
                }
                for (&index, port) in ids {
                    self.node(port);
                    args[index] = format!("<id {port}>").into();
                }
                self.arguments(args, &LOCAL_HOSTS);
            }
            Step::RedisCli(call) => self.call(call)?,
            Step::Answer(line) => *line = self.after("<id ", line),
            Step::Config { node, .. } => self.node(node),
            Step::RunUntil { condition: Condition::Moves { source, .. }, .. } => self.node(source),
            Step::RunUntil { condition: Condition::NoOtherOwner { owner, .. }, .. } => {
                self.node(owner)
            }
            Step::RunUntil { condition: Condition::SeesOwner { by, owner, .. }, .. } => {
                self.node(by);
                self.node(owner);
            }
            // In the other steps, every bare number names a node.
            _ => *step = Step::parse(&self.after(" ", &step.to_string())).ok()?,
        }
        Some(())
    }

    /// Renames the arguments that follow one of `leads`. Other numbers are slots, keys or values.
    fn arguments(&self, args: &mut [Bytes], leads: &[&str]) {
        for index in 1..args.len() {
            if leads.iter().any(|lead| args[index - 1] == *lead)
                && let Ok(word) = str::from_utf8(&args[index])
            {
                args[index] = self.word(word).into();
            }
        }
    }

    fn call(&self, call: &mut CliCall) -> Option<()> {
        let server = call.options().ok()?.server;
        let is_manager = call.args.iter().any(|arg| arg == "--cluster");
        if !is_manager && LOCAL_HOSTS.contains(&server.host.as_str()) {
            if !call.args.iter().any(|arg| arg == "-p") {
                call.args.splice(..0, ["-p".into(), server.port.to_string().into()]);
            }
            self.arguments(&mut call.args, &["-p"]);
        }
        self.arguments(&mut call.args, &LOCAL_HOSTS);
        let leads: &[&str] =
            if is_manager { &["<id ", "127.0.0.1:", "localhost:"] } else { &["<id "] };
        for arg in &mut call.args {
            if let Ok(text) = str::from_utf8(arg) {
                *arg =
                    leads.iter().fold(text.to_owned(), |text, lead| self.after(lead, &text)).into();
            }
        }
        call.input = call.input.as_deref().map(|text| self.after("<id ", text));
        Some(())
    }
}
