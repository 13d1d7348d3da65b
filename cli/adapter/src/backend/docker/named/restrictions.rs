//! The faults that a container must not get, because they could not be undone, would reach other
//! containers, or would have no effect.

use std::net::Ipv4Addr;
use std::path::Path;

use bollard::models::{ContainerSummary, RestartPolicyNameEnum};

use super::inspection::{Attachment, Inspection, Namespace, failed, label, name_of};
use super::server::Launch;
use crate::backend::docker::Docker;
use crate::backend::owner;
use crate::error::LiveError;

/// The labels of orchestrators that replace a container when it exits.
const ORCHESTRATORS: [&str; 2] = ["com.docker.swarm.task.id", "io.kubernetes.pod.name"];

/// The limits on the faults of a container. Each method returns the reason against a
/// fault, with a remedy, or `None` if it is allowed.
pub struct Restrictions {
    pub container: Inspection,
    pub launch: Launch,
    /// Whether nodes.conf is lost when the container stops.
    pub is_volatile: bool,
    /// Whether holders can bring the container back at its address.
    pub keeps_address: bool,
    /// The name of another container in this container's network namespace.
    pub sidecar: Option<String>,
    /// Whether peers connect to the container's own address, not through a published port.
    pub is_reached_directly: bool,
}

impl Restrictions {
    pub fn against_kill(&self) -> Option<String> {
        let mut labels = self.container.config.labels.iter().flatten();
        let reason = if self.container.host.auto_remove == Some(true) {
            "was started with --rm, so stopping it would delete it: start it without --rm"
        } else if labels.any(|(name, _)| ORCHESTRATORS.contains(&name.as_str())) {
            "belongs to an orchestrator, which would replace it: use --on docker"
        } else if self.is_volatile {
            "has nodes.conf on a tmpfs, so stopping it would lose its node: use a volume on disk"
        } else if !self.keeps_address {
            "would start again at another address: give it a fixed one (`ipv4_address`)"
        } else if self.launch == Launch::Other {
            "may not start its server again: make the server its main process, with `exec`"
        } else {
            return self.against_sidecar();
        };
        Some(reason.to_owned())
    }

    /// For SIGTERM and SHUTDOWN. A restart policy is no obstacle to `docker kill`, which suspends
    /// it until the next start, but it would undo an exit of the server's own.
    pub fn against_shutdown(&self) -> Option<String> {
        use RestartPolicyNameEnum::{ALWAYS, UNLESS_STOPPED};
        let policy = self.container.host.restart_policy.as_ref().and_then(|policy| policy.name);
        self.against_kill().or_else(|| match policy {
            Some(policy @ (ALWAYS | UNLESS_STOPPED)) => {
                Some(format!("would start again by itself: remove its restart policy `{policy}`"))
            }
            _ => (self.launch != Launch::Main).then(|| {
                "may not stop with its server: make the server its main process, with `exec`".into()
            }),
        })
    }

    pub fn against_cut(&self) -> Option<String> {
        let reason = match self.container.namespace() {
            Namespace::Host => "uses the host's network, which is never cut: use a bridge network",
            Namespace::Of(_) => "uses the network of another container: give it its own",
            Namespace::Own if !self.is_reached_directly => {
                "announces an address that is not its own, so a cut cannot tell the nodes apart: \
                 use --on docker"
            }
            Namespace::Own => return self.against_sidecar(),
        };
        Some(reason.to_owned())
    }

    fn against_sidecar(&self) -> Option<String> {
        let sidecar = self.sidecar.as_ref()?;
        Some(format!("shares its network with {sidecar}: give each container its own"))
    }
}

/// Returns the name of a user's container that has joined the network namespace of `container`.
pub fn sidecar(container: &Inspection, all: &[ContainerSummary]) -> Option<String> {
    let has_joined = |other: &&ContainerSummary| {
        let mode = other.host_config.as_ref().and_then(|host| host.network_mode.as_deref());
        let Namespace::Of(target) = Namespace::parse(mode) else { return false };
        let is_helper = label(other, owner::RUN).is_some();
        !is_helper && (target == container.name || container.id.starts_with(target))
    };
    all.iter().find(has_joined).map(|other| name_of(other).to_owned())
}

/// Whether a node that peers know as `ip`, and that calls itself `host`, is at an address of its
/// container.
pub fn is_reached_directly(container: &Inspection, ip: Ipv4Addr, host: &str) -> bool {
    let is_own_name = host == container.name || container.config.hostname.as_deref() == Some(host);
    container.attachments.iter().any(|Attachment { ip: own, aliases, .. }| {
        let is_own_ip = *own == ip || host.parse() == Ok(*own);
        is_own_ip || is_own_name || aliases.iter().any(|alias| alias == host)
    })
}

/// The storage behind a file of a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Storage<'a> {
    Disk,
    Memory,
    Volume(&'a str),
}

/// Whether the file at `path` is lost when the container stops.
pub fn is_volatile(docker: &Docker, container: &Inspection, path: &str) -> Result<bool, LiveError> {
    match storage(container, Path::new(path)) {
        Storage::Disk => Ok(false),
        Storage::Memory => Ok(true),
        Storage::Volume(name) => {
            let volume = docker.run(docker.api().inspect_volume(name));
            let volume = volume.map_err(|error| failed(&format!("inspect {name}"), &error))?;
            Ok(volume.options.get("type").is_some_and(|kind| kind == "tmpfs" || kind == "ramfs"))
        }
    }
}

/// Returns the storage of the innermost mount above `path`.
fn storage<'a>(container: &'a Inspection, path: &Path) -> Storage<'a> {
    let mounts = container.mounts.iter().filter_map(|mount| {
        let storage = match (mount.typ.as_deref(), &mount.name) {
            (Some("tmpfs"), _) => Storage::Memory,
            (Some("volume"), Some(name)) => Storage::Volume(name),
            _ => Storage::Disk,
        };
        Some((mount.destination.as_deref()?, storage))
    });
    // These come last, because `--tmpfs` hides the image's volume at the same path.
    let tmpfs = container.host.tmpfs.iter().flatten().map(|(folder, _)| folder.as_str());
    let all = mounts.chain(tmpfs.chain(["/dev"]).map(|folder| (folder, Storage::Memory)));
    let above = all.filter(|(folder, _)| path.starts_with(folder));
    let innermost = above.max_by_key(|(folder, _)| Path::new(folder).components().count());
    innermost.map_or(Storage::Disk, |(_, storage)| storage)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn with_host(host: Value) -> Restrictions {
        Restrictions {
            container: Inspection::from_json(json!({"HostConfig": host})),
            launch: Launch::Main,
            is_volatile: false,
            keeps_address: true,
            sidecar: None,
            is_reached_directly: true,
        }
    }

    #[test]
    fn each_trait_of_a_container_rules_out_its_own_faults() {
        let plain = || with_host(json!({}));
        let task = Inspection::from_json(json!({"Config": {"Labels": {ORCHESTRATORS[0]: "a"}}}));
        // Whether it may be killed, shut down and cut.
        let rows = [
            (plain(), [true, true, true]),
            (with_host(json!({"AutoRemove": true})), [false, false, true]),
            (with_host(json!({"RestartPolicy": {"Name": "always"}})), [true, false, true]),
            (with_host(json!({"NetworkMode": "host"})), [true, true, false]),
            (with_host(json!({"NetworkMode": "container:a"})), [true, true, false]),
            (Restrictions { container: task, ..plain() }, [false, false, true]),
            (Restrictions { is_volatile: true, ..plain() }, [false, false, true]),
            (Restrictions { keeps_address: false, ..plain() }, [false, false, true]),
            (Restrictions { launch: Launch::Wrapped, ..plain() }, [true, false, true]),
            (Restrictions { launch: Launch::Other, ..plain() }, [false, false, true]),
            (Restrictions { sidecar: Some("app".into()), ..plain() }, [false, false, false]),
            (Restrictions { is_reached_directly: false, ..plain() }, [true, true, false]),
        ];
        for (row, (node, allowed)) in rows.into_iter().enumerate() {
            let reasons = [node.against_kill(), node.against_shutdown(), node.against_cut()];
            assert_eq!(reasons.map(|reason| reason.is_none()), allowed, "row {row}");
        }
    }

    #[test]
    fn the_innermost_mount_stores_a_file() {
        let container = Inspection::from_json(json!({
            "HostConfig": {"Tmpfs": {"/data": ""}},
            "Mounts": [
                {"Type": "volume", "Name": "hidden", "Destination": "/data"},
                {"Type": "volume", "Name": "kept", "Destination": "/data/kept"},
                {"Type": "tmpfs", "Destination": "/run"},
            ],
        }));
        let of = |folder: &str| storage(&container, &Path::new(folder).join("nodes.conf"));
        assert_eq!(["/data", "/run/redis", "/dev/shm"].map(of), [Storage::Memory; 3]);
        assert_eq!(["/data/kept", "/database"].map(of), [Storage::Volume("kept"), Storage::Disk]);
    }
}
