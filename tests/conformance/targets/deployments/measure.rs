//! The four answers, measured in containers, in the words of the doctor's JSON.

use std::net::SocketAddr;
use std::thread::sleep;
use std::time::{Duration, Instant};

use hashslot_tests::wait::eventually;

use super::project::{Project, Server, ask};

/// Servers that have not found each other by then never will. A Sentinel polls every ten seconds.
const FORM_TIMEOUT: Duration = Duration::from_secs(30);
const POLL: Duration = Duration::from_millis(250);
const KEYS: usize = 30;

/// Start, form, reach and restart. Servers that have not formed are not restarted.
pub fn answers(project: &Project) -> [&'static str; 4] {
    let (has_started, servers) = (started(project).is_some(), project.servers());
    if !has_started || !forms(&servers) {
        let mut running = servers.iter().filter(|server| server.inner.is_some());
        let holds_keys = running.any(|server| server.ask(&["SET", "key", "kept"]) == "OK");
        let restart = if holds_keys { "unknown" } else { "no" };
        return [if has_started { "yes" } else { "no" }, "no", reach(&servers), restart];
    }
    let reach = reach(&servers);
    write_keys(&servers);
    project.compose(&["restart"]);
    if !has_survived(project) {
        return ["yes", "yes", reach, "no"];
    }
    project.compose(&["down"]);
    project.compose(&["up", "--detach"]);
    ["yes", "yes", reach, if has_survived(project) { "yes" } else { "partly" }]
}

/// Whether the servers and their keys survive `down` and `up`, with a new address for each.
pub fn survives_new_addresses(project: &mut Project) -> bool {
    let old = started(project).filter(|servers| forms(servers)).expect("the servers form");
    write_keys(&old);

    project.compose(&["down"]);
    project.move_addresses();
    project.compose(&["up", "--detach"]);
    for server in started(project).expect("the servers start again") {
        assert!(old.iter().all(|old| old.inner != server.inner), "{:?} is not new", server.inner);
    }
    has_survived(project)
}

fn write_keys(servers: &[Server]) {
    for key in keys() {
        assert!(servers.iter().any(|server| server.ask(&["SET", &key, "kept"]) == "OK"), "{key}");
    }
}

fn keys() -> impl Iterator<Item = String> {
    (0..KEYS).map(|number| format!("key:{number}"))
}

/// Waits until all servers answer; `None` if one exits.
fn started(project: &Project) -> Option<Vec<Server>> {
    eventually("every server answers, or one exits", || {
        let servers = project.servers();
        if servers.iter().any(|server| server.inner.is_none()) {
            return Some(None);
        }
        servers.iter().all(|server| !server.ask(&["PING"]).is_empty()).then_some(Some(servers))
    })
}

fn forms(servers: &[Server]) -> bool {
    let begun = Instant::now();
    while begun.elapsed() < FORM_TIMEOUT {
        if servers.iter().all(|server| has_joined(server, servers)) {
            return true;
        }
        sleep(POLL);
    }
    false
}

fn has_joined(server: &Server, all: &[Server]) -> bool {
    let sentinels = all.iter().filter(|server| server.is_sentinel).count();
    let (info, replicas) = (server.ask(&["INFO"]), all.len() - sentinels - 1);
    if server.is_sentinel {
        info.contains("status=ok") && info.contains(&format!("sentinels={sentinels}"))
    } else if info.contains("cluster_enabled:1") {
        server.ask(&["CLUSTER", "INFO"]).contains("cluster_state:ok")
            && server.ask(&["CLUSTER", "NODES"]).matches(" connected").count() == all.len()
    } else {
        let is_linked = info.contains("master_link_status:up")
            || info.contains(&format!("connected_slaves:{replicas}"));
        // A Sentinel says `status=ok` for half a minute even of an address where nobody listens.
        let watchers = server.ask(&["CLIENT", "LIST"]).matches("-cmd ").count();
        is_linked && watchers >= sentinels
    }
}

/// A client with Docker Desktop reaches only published ports; one on Linux also the containers.
fn reach(servers: &[Server]) -> &'static str {
    let doors: Vec<SocketAddr> = servers.iter().filter_map(|server| server.published).collect();
    let on_linux = servers.iter().filter_map(|server| server.inner).chain(doors.clone()).collect();
    let mut clients = [("yes", &doors), ("partly", &on_linux)].into_iter();
    let best =
        clients.find(|(_, reachable)| keys().all(|key| host_writes(&doors, reachable, &key)));
    best.map_or("no", |(verdict, _)| verdict)
}

/// Writes through a published port, and follows MOVED if its address is `reachable`.
fn host_writes(doors: &[SocketAddr], reachable: &[SocketAddr], key: &str) -> bool {
    let write = |door: &SocketAddr| ask(*door, &["SET", key, "from the host"]);
    let Some(reply) = doors.iter().map(write).find(|reply| !reply.starts_with("READONLY")) else {
        return false;
    };
    let reply = reply.replace("localhost", "127.0.0.1");
    let redirect = reachable.iter().find(|to| reply.ends_with(&format!(" {to}")));
    redirect.map_or(reply, write) == "OK"
}

fn has_survived(project: &Project) -> bool {
    started(project).filter(|servers| forms(servers)).is_some_and(|servers| {
        keys().all(|key| servers.iter().any(|server| server.ask(&["GET", &key]) == "kept"))
    })
}
