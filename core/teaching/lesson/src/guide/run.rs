//! `docker run` with the official image of Redis or Valkey. All containers share one network.

use std::net::Ipv4Addr;

use hashslot_message::{Arg, message};
use hashslot_shell::docker::{Docker, HOST_NAMES, is_official_image};
use hashslot_shell::{Call, Program, path};
use hashslot_sim::World;
use hashslot_sim::client::Endpoint;
use hashslot_sim::redis_cli::Address;
use hashslot_sim::step::{BUS_OFFSET, DiskState, MachineStep, Name, Port, Step};

use super::containers::{self, Container};
use super::home::{Found, Home};
use super::settings::{DEFAULT_PORT, ServerArguments};
use super::{Guide, Operation, Plan, create, docker, prepare, server};
use crate::{Refusal, refusal};

/// The first address that Docker assigns on its default network, and on the first other one.
const FIRST_IPS: [Ipv4Addr; 2] = [Ipv4Addr::new(172, 17, 0, 2), Ipv4Addr::new(172, 18, 0, 2)];
/// The address of the host, unless a node announces another.
const HOST_IP: Ipv4Addr = Ipv4Addr::new(192, 0, 2, 10);
/// The working directory of the official images.
const WORKING_DIRECTORY: &str = "/data";
/// The directory of the named volumes.
const VOLUMES: &str = "/var/lib/docker/volumes";

/// A published port.
struct Mapping {
    outer: u16,
    inner: u16,
}

pub fn plan(guide: &mut Guide, world: &World, options: &Docker, call: &Call) -> Plan {
    let Some(words) = server_words(options)? else {
        return docker::client(guide, world, options.command, call, None);
    };
    let mut server = ServerArguments::parse(words)?;
    let is_on_host = options.value(&["net", "network"]) == Some("host");
    let source = server.file.as_ref().map(|file| {
        let inner = path::join(WORKING_DIRECTORY, file);
        on_volume(options, &inner).unwrap_or(inner)
    });
    let mappings =
        options.values(&["p", "publish"]).into_iter().filter_map(|text| Mapping::parse(text).ok());
    let published = mappings.map(|mapping| mapping.inner).min().and_then(Port::new);
    server.load(guide, world, (&call.files, source.as_deref()), published)?;

    let name = options.value(&["name"]).map(|name| free_name(guide, world, name)).transpose()?;
    let home = |node| home_of(node, options, &server, call, world);
    let (node, mut plan) = if is_on_host {
        let node = server.port()?;
        guide.last_server = Some(server.clone());
        (node, server::on_host(guide, world, &server, node, home(node))?)
    } else if create::earlier_members(guide, world).is_empty() {
        on_bridge(guide, world, options, &server, home)?
    } else {
        // A container could never join nodes that know each other as 127.0.0.1.
        return Ok(vec![Operation::MakeRoom]);
    };
    if matches!(plan.last(), Some(Operation::Fail(_))) {
        return Ok(plan);
    }

    if guide.is_strict() {
        let name = options.value(&["name"]).map_or_else(|| node.to_string(), str::to_owned);
        let note =
            message!("The container {name} is running. The picture calls it {node}.", name, node);
        plan.push(Operation::Note(note));
    }
    plan.extend(name.map(|machine| {
        let place = MachineStep::Place { nodes: vec![node], machine, zone: None };
        Operation::Prepare(Step::Machine(place))
    }));
    Ok(plan)
}

/// The path on the host of the path `inner` in the container, if a volume has it.
fn on_volume(options: &Docker, inner: &str) -> Option<String> {
    let outer = |(source, target)| Some((path::below(inner, target)?, source));
    let (rest, source) = options.volumes().filter_map(outer).min_by_key(|(rest, _)| rest.len())?;
    let is_named = !source.contains(['/', '.', '~']);
    Some(path::join(&path::join(if is_named { VOLUMES } else { "" }, source), rest))
}

/// The place of a container's files: in a volume, or else in the container itself.
fn home_of(
    node: Port,
    options: &Docker,
    server: &ServerArguments,
    call: &Call,
    world: &World,
) -> Home {
    let inner = path::join(WORKING_DIRECTORY, server.value("dir").unwrap_or("."));
    let directory = match on_volume(options, &inner) {
        Some(outer) => call.files.absolute(&outer),
        None => Home::of_container(node),
    };
    let name = options.value(&["name"]).map_or_else(|| node.to_string(), str::to_owned);
    Home::at(&directory, server, world, format!("docker start {name}"))
}

/// The arguments that the image's entry point passes to redis-server; `None` for any other
/// program.
fn server_words<'a>(options: &Docker<'a>) -> Result<Option<&'a [String]>, Refusal> {
    let image = options.operands.first().ok_or_else(|| {
        refusal!("name the image, as in docker run --name redis-1 redis --cluster-enabled yes")
    })?;
    if !is_official_image(image) {
        return Err(refusal!(
            "only the official images run here: write redis in place of {image}, or ask the doctor",
            image = *image
        ));
    }

    let command = options.command;
    let is_argument = |word: &String| word.starts_with('-') || word.ends_with(".conf");
    match (options.value(&["entrypoint"]).map(Program::at), Program::of(command)) {
        (Some(Program::Server), _) => Ok(Some(command)),
        (Some(_), _) => Err(docker::only_redis_cli()),
        (None, Program::Server) => Ok(Some(&command[1..])),
        (None, Program::Sentinel) => Err(server::no_sentinel()),
        (None, _) => Ok(command.first().is_none_or(is_argument).then_some(command)),
    }
}

fn free_name(guide: &Guide, world: &World, name: &str) -> Result<Name, Refusal> {
    if containers::all(world).any(|own| own.is_called(name) && !guide.has_removed(own.node)) {
        return Err(refusal!("{name} exists already: use docker start, or another name", name));
    }
    Name::parse(name).ok_or_else(|| {
        refusal!("choose another name: a letter, and then up to 31 letters, digits, - and _")
    })
}

/// Starts a node at an address of its own. It replaces an empty node on 127.0.0.1, if there is one.
fn on_bridge(
    guide: &Guide,
    world: &World,
    options: &Docker,
    server: &ServerArguments,
    home: impl Fn(Port) -> Home,
) -> Result<(Port, Vec<Operation>), Refusal> {
    let mappings = options.values(&["p", "publish"]).into_iter().map(Mapping::parse);
    let mappings: Vec<Mapping> = mappings.collect::<Result<_, _>>()?;
    let port = server.port_in_container()?.number();
    let outer = |inner| Some(mappings.iter().find(|mapping| mapping.inner == inner)?.outer);

    // A spare node must not keep the port that is published, nor a removed one its name.
    let is_spare = |own: &Container| own.is_plain() && own.is_empty && !guide.is_strict();
    let spares = containers::all(world).filter(is_spare);
    let spare = spares.min_by_key(|spare| Some(spare.addr.port) != outer(port));
    let removed = containers::all(world).filter(|own| guide.has_removed(own.node)).find(|own| {
        options.value(&["name"]).is_some_and(|name| own.is_called(name))
            || own.published.is_some() && own.published == outer(port)
    });
    let node = match removed.or(spare) {
        Some(reused) => reused.node,
        None => {
            server::require_room(world, 1)?;
            let own = outer(port).or((port != DEFAULT_PORT.number()).then_some(port));
            let own = own.and_then(Port::new).filter(|&own| world.find(own).is_none());

            // A workshop's conditions and picture name a node by the port that the student uses.
            let mut names =
                own.filter(|_| guide.is_strict()).into_iter().chain(create::free_nodes(world));
            names.next().ok_or_else(|| server::port_in_use(guide, port))?
        }
    };

    let (data, settling) = match guide.find_files(world, node, home(node)) {
        Found::Disk(data, settling) if guide.has_removed(node) => (data, settling),
        Found::Disk(_, settling) => (DiskState::LostConfig, settling),
        Found::Failure(plan) => return Ok((node, plan)),
    };
    let ip = free_ip(guide, world, options, node)?;
    let at = Endpoint::new(ip, port);
    let mut plan = create::start_at(world, node, at, data)?;
    plan.extend(settling);
    for host in options.values(&["name", "h", "hostname", "network-alias"]) {
        plan.push(prepare(&format!("$ name {host} for {ip}"))?);
    }
    if let Some(client) = outer(port) {
        let mut others = containers::listed(guide, world, true).filter(|other| other.node != node);
        if others.any(|other| {
            other.published == Some(client)
                || other.addr.ip.is_loopback() && other.addr.port == client
        }) {
            return Err(server::port_in_use(guide, client));
        }
        let announced = server.value("cluster-announce-ip").and_then(|text| text.parse().ok());
        let host = announced.filter(|host: &Ipv4Addr| *host != ip && !host.is_loopback());
        let bus = outer(port + BUS_OFFSET).map(|bus| format!("@{bus}")).unwrap_or_default();
        plan.push(prepare(&format!(
            "$ publish {node} at {}:{client}{bus}",
            host.unwrap_or(HOST_IP)
        ))?);

        // Peers and redirected clients look up the name that the node announces.
        let names = ["cluster-announce-ip", "cluster-announce-hostname", "replica-announce-ip"]
            .map(|setting| server.value(setting));
        for name in HOST_NAMES.into_iter().filter(|&name| names.contains(&Some(name))) {
            let address = Address { host: name.to_owned(), port: client };
            if address.resolve(world.hosts()).is_none() {
                plan.push(prepare(&format!("$ name {name} for {}", host.unwrap_or(HOST_IP)))?);
            }
        }
    }
    plan.extend(server.configure(guide, world, node, at)?);
    plan.push(Operation::Adopt(node));
    Ok((node, plan))
}

fn free_ip(
    guide: &Guide,
    world: &World,
    options: &Docker,
    node: Port,
) -> Result<Ipv4Addr, Refusal> {
    let is_free =
        |ip: &Ipv4Addr| containers::all(world).all(|own| own.addr.ip != *ip || own.node == node);
    let network = options.value(&["net", "network"]).filter(|&name| name != "bridge");
    // The gateway has the first address of a subnet.
    let chosen =
        network.and_then(|name| guide.memory.subnets.get(name)).map(|net| net.to_bits() + 2);
    let first = chosen.unwrap_or(FIRST_IPS[usize::from(network.is_some())].to_bits());
    let mut pool = (first..).map(Ipv4Addr::from_bits);
    let next = pool.find(is_free).expect("there are more addresses than nodes");
    let Some(written) = options.value(&["ip"]) else { return Ok(next) };
    written.parse().ok().filter(|ip| is_free(ip) && !ip.is_loopback()).ok_or_else(|| {
        refusal!("--ip needs a free address, such as {ip}", ip = Arg::verbatim(next))
    })
}

impl Mapping {
    /// Parses `[IP:]OUTER:INNER[/tcp]`.
    fn parse(text: &str) -> Result<Mapping, Refusal> {
        let mut ports = text.trim_end_matches("/tcp").rsplit(':').map(str::parse);
        match (ports.next(), ports.next()) {
            (Some(Ok(inner)), Some(Ok(outer))) => Ok(Mapping { outer, inner }),
            _ => Err(refusal!("write one pair of ports after each -p, as in -p 7001:6379")),
        }
    }
}
