//! Finds the containers that the user has named.

use std::collections::BTreeSet;
use std::net::SocketAddr;

use bollard::models::ContainerSummary;

use super::doors::{self, Door};
use super::inspection::{Inspection, label, list, name_of, paused};
use super::server::{Server, servers_in};
use crate::backend::docker::{DEFAULT_IMAGE, Docker};
use crate::error::{LiveError, bail, ensure};

const PROJECT: &str = "com.docker.compose.project";
/// `False` on the containers of `compose up`. Unlike [`PROJECT`], it is not on images that Compose
/// has built, whose labels any container inherits.
const ONE_OFF: &str = "com.docker.compose.oneoff";
/// podman-compose sets this label on its containers, and never [`ONE_OFF`].
const PODMAN_PROJECT: &str = "io.podman.compose.project";
pub(super) const SERVICE: &str = "com.docker.compose.service";

/// The containers of a cluster, as the user names them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ContainerNames {
    /// The name of a Compose project.
    Project(String),
    /// Exact container names.
    Listed(Vec<String>),
}

impl ContainerNames {
    /// Whether a selected container with these servers counts. A project's other services do not.
    pub(super) fn includes(&self, servers: &[Server]) -> bool {
        matches!(self, ContainerNames::Listed(_))
            || servers.iter().any(|server| !server.is_outside_cluster)
    }
}

/// A running container with a Redis or Valkey server.
#[derive(Clone, Debug)]
pub struct NamedContainer {
    pub name: String,
    /// The candidates for the server's client port, best first; never empty.
    pub doors: Vec<SocketAddr>,
    pub(super) id: String,
    pub(super) server: Server,
    candidates: Vec<Door>,
}

impl NamedContainer {
    pub(super) fn new(
        docker: &Docker,
        container: &Inspection,
        servers: &[Server],
    ) -> Result<NamedContainer, LiveError> {
        let name = container.name.clone();
        ensure!(
            container.is_running(),
            ClusterState,
            "the container {name} is not running: start it with `docker start {name}`"
        );

        let server = match servers {
            [server] => server.clone(),
            [] => bail!(
                Invalid,
                "the container {name} runs no Redis or Valkey server: name only the nodes"
            ),
            _ => bail!(
                Unsupported,
                "the container {name} runs {} servers: name their addresses instead, as in \
                 HOST:PORT,HOST:PORT",
                servers.len()
            ),
        };

        let candidates = doors::of(docker, container, server.port)?;
        ensure!(
            !candidates.is_empty(),
            Unreachable,
            "the container {name} cannot be reached from this machine: publish its client port \
             (`ports:` in Compose, `-p` in `docker run`)"
        );
        let doors = candidates.iter().map(|door| door.addr).collect();
        Ok(NamedContainer { name, doors, id: container.id.clone(), server, candidates })
    }

    /// Returns the port inside the container that `door` leads to.
    pub(super) fn inner_port(&self, door: SocketAddr) -> Option<u16> {
        self.candidates.iter().find(|known| known.addr == door).map(|known| known.inner_port)
    }
}

/// Returns the named containers in the user's order, or a project's cluster nodes by name. Changes
/// nothing, and connects to no container.
pub fn find(names: &ContainerNames) -> Result<Vec<NamedContainer>, LiveError> {
    let docker = Docker::connect(DEFAULT_IMAGE)?;
    let all = list(&docker, &[])?;
    let mut found = Vec::new();
    for summary in select(names, &all)? {
        let container = Inspection::of(&docker, summary.id.as_deref().unwrap_or_default())?;
        let servers = servers_in(&docker, &container)?;
        if names.includes(&servers) {
            if container.is_paused() {
                return Err(paused(&container));
            }
            found.push(NamedContainer::new(&docker, &container, &servers)?);
        }
    }
    match names {
        ContainerNames::Project(project) if found.is_empty() => Err(no_server(project)),
        _ => Ok(found),
    }
}

pub(super) fn no_server(project: &str) -> LiveError {
    LiveError::cluster_state(format!(
        "the Compose project {project} runs no Redis or Valkey server in cluster mode: start its \
         nodes with `docker compose up -d`"
    ))
}

/// Selects by exact name. The engine's own lookup would also accept a prefix of an ID.
pub(super) fn select<'a>(
    names: &ContainerNames,
    all: &'a [ContainerSummary],
) -> Result<Vec<&'a ContainerSummary>, LiveError> {
    let named = |name: &String| {
        all.iter().find(|container| name_of(container) == name).ok_or_else(|| {
            LiveError::invalid(format!(
                "there is no container `{name}`: use a name from `docker ps`"
            ))
        })
    };
    match names {
        ContainerNames::Listed(names) => {
            let mut seen = BTreeSet::new();
            names.iter().filter(|name| seen.insert(*name)).map(named).collect()
        }
        ContainerNames::Project(project) => {
            let is_member = |container: &&ContainerSummary| project_of(container) == Some(project);
            let mut members: Vec<_> = all.iter().filter(is_member).collect();
            members.sort_by_key(|container| name_of(container));
            if members.is_empty() { Err(unknown_project(project, all)) } else { Ok(members) }
        }
    }
}

/// Returns the project whose `compose up` has made this container.
pub(super) fn project_of(container: &ContainerSummary) -> Option<&str> {
    match label(container, ONE_OFF) {
        Some("False") => label(container, PROJECT),
        Some(_) => None,
        None if is_podman_one_off(container) => None,
        None => label(container, PODMAN_PROJECT),
    }
}

/// Whether `podman-compose run` has made the container. It has all the labels of its service, so
/// only its name tells: `PROJECT_SERVICE_tmp123`, or the same with hyphens.
fn is_podman_one_off(container: &ContainerSummary) -> bool {
    let Some(service) = label(container, SERVICE) else { return false };
    let stem = name_of(container).trim_end_matches(|c: char| c.is_ascii_digit());
    ["_tmp", "-tmp"].iter().any(|suffix| stem.ends_with(&format!("{service}{suffix}")))
}

fn unknown_project(project: &str, all: &[ContainerSummary]) -> LiveError {
    let known = Vec::from_iter(all.iter().filter_map(project_of).collect::<BTreeSet<_>>());
    let others = match known.is_empty() {
        true => String::new(),
        false => format!(", or name one of these: {}", known.join(", ")),
    };
    LiveError::invalid(format!(
        "there is no Compose project `{project}`: start it with `docker compose up -d`{others}"
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn selected(names: &ContainerNames) -> Result<String, String> {
        let service = |project| json!({PROJECT: project, ONE_OFF: "False"});
        let all = json!([
            {"Id": "abc1", "Names": ["/app/db", "/redis-2"], "Labels": service("shop")},
            {"Id": "abc2", "Names": ["/redis-1"], "Labels": service("shop")},
            {"Id": "abc3", "Names": ["/redis-10"], "Labels": service("shop-2")},
            {"Id": "abc4", "Names": ["/same-image"], "Labels": {PROJECT: "shop"}},
            {"Id": "abc5", "Names": ["/run"], "Labels": {PROJECT: "shop", ONE_OFF: "True"}},
        ]);
        let all: Vec<ContainerSummary> = serde_json::from_value(all).unwrap();
        let found = select(names, &all).map_err(|error| error.to_string())?;
        Ok(found.into_iter().map(name_of).collect::<Vec<_>>().join(","))
    }

    #[test]
    fn only_an_exact_name_selects_a_container() {
        let listed = |names: &str| {
            selected(&ContainerNames::Listed(names.split(',').map(str::to_owned).collect()))
        };
        assert_eq!(listed("redis-2,redis-1,redis-2").unwrap(), "redis-2,redis-1");
        for name in ["redis", "abc1", "db", "app/db", ""] {
            assert!(listed(name).unwrap_err().contains("there is no container"), "{name}");
        }
    }

    #[test]
    fn a_project_has_only_its_own_services() {
        let project = |name: &str| selected(&ContainerNames::Project(name.to_owned()));
        assert_eq!(project("shop").unwrap(), "redis-1,redis-2");
        assert!(project("sho").unwrap_err().ends_with("one of these: shop, shop-2"));
    }

    #[test]
    fn podman_compose_has_no_label_for_one_off_containers() {
        let labels = json!({PROJECT: "shop", PODMAN_PROJECT: "shop", SERVICE: "redis"});
        let is_member = |name: &str| {
            let container = serde_json::from_value(json!({"Names": [name], "Labels": labels}));
            project_of(&container.unwrap()) == Some("shop")
        };
        assert_eq!(["/shop_redis_1", "/shop-redis-1", "/own_tmp1"].map(is_member), [true; 3]);
        assert_eq!(["/shop_redis_tmp4711", "/shop-redis-tmp8"].map(is_member), [false; 2]);
    }
}
