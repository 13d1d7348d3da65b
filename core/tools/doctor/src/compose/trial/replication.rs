//! The second question without a cluster: do replicas and Sentinels find their master?

use std::net::Ipv4Addr;

use hashslot_node::Service;
use hashslot_sim::startup::Monitor;

use super::network::{Miss, is_loopback};
use super::routes::Routes;
use super::stage::{Group, Stage};
use super::start::Process;
use super::{Attempt, Doubt, Link, Obstacle, Reason, all};
use crate::paste::Quote;

/// A Sentinel with one master that it reaches.
struct Watch<'a> {
    sentinel: &'a Process<'a>,
    monitor: &'a Monitor,
    quote: &'a Quote,
    master: &'a Process<'a>,
}

/// Starts the servers, and returns their stage and whether they have found each other.
pub(super) fn form<'a>(
    routes: &'a Routes<'a>,
    processes: &[&'a Process<'a>],
) -> Attempt<(Stage<'a>, Attempt)> {
    let (sentinels, servers): (Vec<&Process>, Vec<&Process>) =
        processes.iter().partition(|process| process.is_sentinel());
    let (mut attempts, mut links, mut watches) = (Vec::new(), Vec::new(), Vec::new());
    let dial = |from: &Process, link, (address, quote)| -> Attempt<&'a Process<'a>> {
        let master = routes.dial(from.index, link, (address, quote))?;
        match master.is_cluster_node() {
            true => Err(Doubt::NotSimulated(Quote::clone(quote)).into()),
            false => Ok(master),
        }
    };
    for &replica in &servers {
        let Some(address) = &replica.startup.master else { continue };
        let master = dial(replica, Link::Replication, (address, replica.quote(&["replicaof"])));
        attempts.push(master.map(|master| links.push((replica, master))));
    }
    for &sentinel in &sentinels {
        attempts.push(check_file(sentinel, &sentinels));
        for (monitor, quote) in sentinel.monitors() {
            let master = dial(sentinel, Link::Monitor, (&monitor.address, quote));
            attempts.push(
                master.map(|master| watches.push(Watch { sentinel, monitor, quote, master })),
            );
        }
    }
    let dialled = all(attempts);
    if servers.is_empty() {
        return dialled.and(Err(Doubt::Unexplained.into()));
    }
    let mut stage = Stage::new(routes, [&servers[..], &sentinels[..]].concat())?;
    sentinels.iter().try_for_each(|sentinel| configure_sentinel(&mut stage, sentinel))?;
    for &master in &servers {
        let replicas = links.iter().filter(|(_, of)| *of == master).map(|&(replica, _)| replica);
        let watching = watches.iter().filter(|watch| watch.master == master);
        let others = replicas.chain(watching.map(|watch| watch.sentinel));
        let members: Vec<&Process> = [master].into_iter().chain(others).collect();
        if members.len() > 1 || links.is_empty() && watches.is_empty() {
            stage.groups.push(Group { members, is_local: false });
        }
    }
    let settled = stage.settle();
    let linked = links.iter().map(|(replica, master)| explain_link(&stage, replica, master));
    let watched = watches.iter().map(|watch| watch.check(routes, &links, &watches));
    let formed = dialled.and_then(|()| all(linked.chain(watched).chain([settled])));
    Ok((stage, formed))
}

/// Names the reason why a simulated replica, which reaches its master, has no link to it.
pub(super) fn explain_link(stage: &Stage, replica: &Process, master: &Process) -> Attempt {
    if stage.node(stage.world(), replica).replication().is_connected() {
        Ok(())
    } else if replica.startup.config.master_auth != master.startup.config.require_pass {
        let quote = replica.quote(&["masterauth", "replicaof", "requirepass"]);
        replica.fails(Reason::Password { to: master.index }, quote)
    } else {
        Err(Doubt::Unexplained.into())
    }
}

/// Doubts a Sentinel that monitors nothing, or that may have the id of another.
fn check_file(sentinel: &Process, sentinels: &[&Process]) -> Attempt {
    fn id<'a>(sentinel: &'a Process) -> Option<&'a Vec<String>> {
        let mut lines = sentinel.server.directives.iter().map(|directive| &directive.args);
        lines.find(|args| args.first().is_some_and(|option| option == "myid"))
    }
    let file = |sentinel: &Process| sentinel.lasting(&sentinel.state_file()?.path);
    let is_twin = |&other: &&Process| {
        other != sentinel
            && (id(other).is_some() && id(other) == id(sentinel)
                || file(other).is_some() && file(other) == file(sentinel))
    };
    match sentinel.monitors().next().is_none() || sentinels.iter().any(is_twin) {
        true => Err(Doubt::NotSimulated(sentinel.server.quote.clone()).into()),
        false => Ok(()),
    }
}

fn configure_sentinel(stage: &mut Stage, sentinel: &Process) -> Attempt {
    for (Monitor { name, address, quorum, options, .. }, _) in sentinel.monitors() {
        let at = stage.routes.simulated(sentinel.index, address);
        let [ip, port, quorum] = [at.ip().to_string(), at.port().to_string(), quorum.to_string()];
        stage.require(sentinel, "sentinel", &["SENTINEL", "MONITOR", name, &ip, &port, &quorum])?;
        if !options.is_empty() {
            let words =
                ["SENTINEL", "SET", name].into_iter().chain(options.iter().map(String::as_str));
            stage.require(sentinel, "sentinel", &words.collect::<Vec<_>>())?;
        }
    }
    match sentinel.startup.config.require_pass.as_str() {
        "" => Ok(()),
        password => stage.set(sentinel, "requirepass", password),
    }
}

impl Watch<'_> {
    /// Checks that the Sentinel can use the master, its replicas and enough other Sentinels.
    fn check(&self, routes: &Routes, links: &[(&Process, &Process)], watches: &[Watch]) -> Attempt {
        let Watch { sentinel, monitor, quote, master } = *self;
        if master.startup.master.is_some() {
            return Err(Doubt::NotSimulated(quote.clone()).into());
        }
        self.check_password(master)?;
        let replicas = links.iter().filter(|(_, of)| *of == master);
        all(replicas.map(|(replica, _)| self.check_replica(routes, replica)))?;
        let peers = || watches.iter().filter(|other| other.master == master);
        all(peers().filter(|other| other.sentinel != sentinel).map(|other| {
            let is_local = is_loopback(&other.monitor.address.host);
            routes.call_back((sentinel, other.sentinel), Service::Client, is_local)
        }))?;
        let (quorum, sentinels) = (monitor.quorum, peers().count());
        match quorum > sentinels {
            true => sentinel.fails(Reason::Quorum { quorum, sentinels }, quote),
            false => Ok(()),
        }
    }

    fn check_replica(&self, routes: &Routes, replica: &Process) -> Attempt {
        let is_local = replica.startup.master.as_ref().is_some_and(|at| is_loopback(&at.host));
        let address = routes.announced(replica, Service::Client, is_local);
        let resolves =
            self.sentinel.startup.sentinel.as_ref().is_some_and(|own| own.resolves_names);
        if !resolves && address.host.parse::<Ipv4Addr>().is_err() {
            let miss = Miss::Blocked(Obstacle::UnknownName);
            return Err(miss.of(replica.index, Link::Announced, &address, replica.announcement()));
        }
        routes.call_back((self.sentinel, replica), Service::Client, is_local)?;
        self.check_password(replica)
    }

    fn check_password(&self, server: &Process) -> Attempt {
        let given = self.monitor.options.windows(2).rfind(|pair| pair[0] == "auth-pass");
        let needed = &server.startup.config.require_pass;
        match needed.is_empty() || given.is_some_and(|pair| pair[1] == *needed) {
            true => Ok(()),
            false => self.sentinel.fails(Reason::Password { to: server.index }, self.quote),
        }
    }
}
