//! The fourth question: what survives when all containers stop and start?

use std::net::Ipv4Addr;

use hashslot_base::SimDuration;
use hashslot_node::Service;
use hashslot_sim::step::{AddressStep, DiskState, Step};
use hashslot_sim::{Level, Trace, World};
use hashslot_store::Reply;

use super::network::{Place, is_loopback};
use super::stage::{Stage, node_address};
use super::start::Process;
use super::{Attempt, Doubt, Kept, Reason, Survival, all};
use crate::compose::deployment::Storage;

const KEYS: usize = 300;
/// The time that Docker leaves between SIGTERM and SIGKILL.
const GRACE: SimDuration = SimDuration::from_secs(10);
/// The first of the addresses that containers get when they move.
const FIRST_NEW_IP: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 11);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Way {
    /// `docker compose restart`.
    Restart,
    /// `down` and `up`.
    Recreate,
    /// A restart with a new address for every container that has no fixed one.
    Move,
}

/// Writes keys, stops all servers, and starts them again in each way.
pub(super) fn restart_all(stage: &Stage) -> (Option<Survival>, Attempt) {
    // The simulator has no files, so it cannot mix the writes of several servers in one AOF.
    let appending = stage.members().filter(|server| server.startup.config.append_only.is_on());
    if let shared @ Err(_) = all(appending.map(|server| check_sharing(stage, server))) {
        return (None, shared);
    }
    let (mut world, trace) = (stage.world().clone(), &mut Trace::new(Level::Off));
    let written = count_keys(stage, &mut world, b"INCR", |reply| *reply == Reply::Integer(1));
    let ports = || stage.nodes().map(|(_, node)| node);
    let stop =
        ports().map(Step::Terminate).chain([Step::Run(GRACE)]).chain(ports().map(Step::Kill));
    for step in [Step::Run(SimDuration::from_secs(1))].into_iter().chain(stop) {
        world.apply(&step, trace);
    }
    let start = |way| start_all(stage, world.clone(), way);
    let (restarted, recreated) = (start(Way::Restart), start(Way::Recreate));
    let cluster_stays_down = || {
        stage.members().any(|server| new_ip(stage, server).is_some()) && !start(Way::Move).is_formed
    };
    let needs_same_addresses = restarted.is_formed
        && (stage.members().any(|server| saves_dynamic_ip(stage, server)) || cluster_stays_down());
    let whole = Kept { keys: KEYS, is_formed: true };
    let attempt = match restarted == whole && recreated == whole {
        true => Ok(()),
        false => all(stage.members().map(|server| explain_loss(stage, server)))
            .and(Err(Doubt::Unexplained.into())),
    };
    (Some(Survival { written, restarted, recreated, needs_same_addresses }), attempt)
}

fn start_all(stage: &Stage, mut world: World, way: Way) -> Kept {
    let since_ms = (world.epoch().micros() + world.now().micros()) / 1_000;
    for (process, node) in stage.nodes() {
        let data = disk_state(stage, process, way);
        let ip = new_ip(stage, process).filter(|_| way == Way::Move);
        let at =
            ip.and_then(|ip| node_address(ip, process.startup.port, process.startup.bus_port).ok());
        let step = match at {
            Some(at) => Step::Address(AddressStep::Restart { node, data, at }),
            None => Step::Restart { node, data },
        };
        world.apply(&step, &mut Trace::new(Level::Off));
    }
    let is_formed = stage.wait(&mut world, since_ms).is_some();
    let keys = count_keys(stage, &mut world, b"GET", |reply| matches!(reply, Reply::Bulk(_)));
    Kept { keys, is_formed }
}

/// Sends `command` for each key to the masters in turn, and counts the keys with a good reply.
fn count_keys(
    stage: &Stage,
    world: &mut World,
    command: &[u8],
    is_good: fn(&Reply) -> bool,
) -> usize {
    let masters = stage.members().filter(|server| is_master(stage, world, server));
    let masters: Vec<_> = masters.filter_map(|master| world.find(stage.port(master))).collect();
    let trace = &mut Trace::new(Level::Off);
    let is_served = |number: &usize| {
        let key = format!("key:{number}");
        let mut turns = masters.iter().cycle().skip(*number).take(masters.len());
        turns.any(|&master| is_good(&world.command(master, &[command, key.as_bytes()], trace)))
    };
    (0..KEYS).filter(is_served).count()
}

fn is_master(stage: &Stage, world: &World, process: &Process) -> bool {
    !process.is_sentinel() && stage.node(world, process).is_master()
}

/// The files that a server finds. Of masters with one snapshot file, the last to stop wins.
fn disk_state(stage: &Stage, process: &Process, way: Way) -> DiskState {
    let finds = |path: &str| match process.container.storage(path) {
        Storage::Bind(_) | Storage::Volume(_) => true,
        Storage::Container => way != Way::Recreate,
        Storage::Memory => false,
    };
    let is_overwritten = is_master(stage, stage.world(), process)
        && rivals(stage, process).any(|rival| rival.index > process.index);
    if process.is_cluster_node() && !finds(&process.startup.nodes_file) {
        DiskState::LostConfig
    } else if process.startup.data_file.as_deref().is_some_and(finds) && !is_overwritten {
        DiskState::Keep
    } else {
        DiskState::Empty
    }
}

/// The other masters that save their keys in the same file.
fn rivals<'a>(stage: &Stage<'a>, process: &Process) -> impl Iterator<Item = &'a Process<'a>> {
    let file = |process: &Process| process.lasting(process.startup.data_file.as_ref()?);
    let (own, index) = (file(process), process.index);
    stage.members().filter(move |other| {
        own.is_some()
            && other.index != index
            && file(other) == own
            && is_master(stage, stage.world(), other)
    })
}

/// The next address of a cluster node that its peers know by the one that Docker has chosen.
fn new_ip(stage: &Stage, process: &Process) -> Option<Ipv4Addr> {
    let Place::Container(owner) = process.place else { return None };
    let moves = process.is_cluster_node()
        && process.announced_host().is_none()
        && !process.server.updates_addresses
        && stage.routes.network.fixed_ip(process.place).is_none()
        && !stage.groups.iter().any(|group| group.is_local);
    moves.then(|| Ipv4Addr::from_bits(FIRST_NEW_IP.to_bits() + owner as u32))
}

/// Whether `process` is a Sentinel that starts again with an address that Docker had chosen for a
/// master or a replica.
///
/// A Sentinel saves host names in its file only with `announce-hostnames` (`sentinel.c:
/// rewriteConfigSentinelOption`). A stale address of a replica matters too: if the master gets it,
/// the Sentinel makes the master a replica of itself. This is a rule and not a simulation, because
/// the stage gives its replicas and Sentinels no host names.
fn saves_dynamic_ip(stage: &Stage, process: &Process) -> bool {
    let Some(sentinel) = &process.startup.sentinel else { return false };
    let keeps_state = process.state_file().is_some_and(|file| {
        !file.is_replaced && process.container.storage(&file.path) != Storage::Memory
    });

    let masters = sentinel.monitors.iter().map(|monitor| monitor.address.host.clone());
    let groups = stage.groups.iter().filter(|group| group.members.contains(&process));
    let replicas = groups.flat_map(|group| &group.members).filter_map(|member| {
        let is_local = is_loopback(&member.startup.master.as_ref()?.host);
        Some(stage.routes.announced(member, Service::Client, is_local).host)
    });

    let network = &stage.routes.network;
    let is_saved_as_ip =
        |host: &String| !sentinel.announces_names || host.parse::<Ipv4Addr>().is_ok();
    let is_dynamic = |host: String| {
        network.resolve(Some(process.index), &host).is_ok_and(|target| {
            !target.is_loopback
                && target.place != Place::Host
                && network.fixed_ip(target.place).is_none()
        })
    };
    keeps_state && masters.chain(replicas).filter(is_saved_as_ip).any(is_dynamic)
}

fn check_sharing(stage: &Stage, process: &Process) -> Attempt {
    let mount = process.startup.data_file.as_ref().and_then(|file| process.mount(file));
    match rivals(stage, process).next().zip(mount) {
        Some((rival, mount)) => {
            process.fails(Reason::SharedFile { with: rival.index }, &mount.quote)
        }
        None => Ok(()),
    }
}

fn explain_loss(stage: &Stage, process: &Process) -> Attempt {
    match &process.startup.data_file {
        _ if process.is_sentinel() => Ok(()),
        None => process.fails(Reason::NoPersistence, process.quote(&["save", "appendonly"])),
        Some(file) if process.lasting(file).is_none() => {
            process.fails(Reason::NoVolume, &process.container.quote)
        }
        _ if disk_state(stage, process, Way::Recreate) == DiskState::LostConfig => {
            process.fails(Reason::NodesConfLost, process.quote(&["cluster-config-file"]))
        }
        _ => check_sharing(stage, process),
    }
}
