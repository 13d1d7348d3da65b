//! A container as Compose or `docker run` defines it, before its image is considered.

use std::collections::BTreeMap;

use super::folder::{Folder, Stop, Text};
use super::variables::Variables;
use super::{Attachment, Gap, Mount, Ports, Storage, path};
use crate::paste::Quote;

/// The options of one container. Paths of the host are relative to the folder.
#[derive(Clone, Default)]
pub struct Definition {
    pub name: Text,
    pub is_run: bool,
    pub container_name: Option<String>,
    pub hostname: Option<String>,
    pub keys: BTreeMap<String, Quote>,
    pub image: Option<Text>,
    pub build: Option<Build>,
    pub entrypoint: Option<Vec<Text>>,
    pub command: Option<Vec<Text>>,
    pub directory: Option<String>,
    pub environment: Variables,
    /// The files that are read after all Compose files are merged.
    pub env_files: Vec<EnvFile>,
    /// `host`, `bridge`, `none`, `service:NAME` or `container:NAME`.
    pub network_mode: Option<Text>,
    pub networks: Vec<Attachment>,
    /// Whether one of its networks can have containers that the files do not define.
    pub has_external_network: bool,
    /// `NAME` or `NAME:ALIAS`.
    pub links: Vec<String>,
    pub extra_hosts: BTreeMap<String, String>,
    pub ports: Vec<Ports>,
    pub mounts: Vec<Mount>,
    /// The files whose content is in the Compose file, by their path in the container.
    pub inline_files: BTreeMap<String, Text>,
    pub depends_on: Vec<String>,
    /// The services of `depends_on` that have `required: false`.
    pub optional: Vec<String>,
    /// The services, networks and volumes that it uses, but that no file declares.
    pub undeclared: Vec<Text>,
    /// The services whose health check must pass first.
    pub needs_healthy: Vec<Text>,
    /// The words of the health check.
    pub health_check: Vec<Text>,
    /// The profiles of which one must be chosen; empty if it starts anyway.
    pub profiles: Vec<String>,
    pub scale: Option<usize>,
    pub restarts: bool,
    /// The commands of `docker exec`.
    pub execs: Vec<Vec<Text>>,
    /// The containers whose addresses `docker inspect` has put into these commands.
    pub inspected: Vec<String>,
    pub stops: Vec<Stop>,
}

/// The `build` of a service.
#[derive(Clone, Default)]
pub struct Build {
    pub context: Text,
    pub dockerfile: String,
    pub args: Variables,
}

/// An entry of `env_file`.
#[derive(Clone)]
pub struct EnvFile {
    pub path: Text,
    pub is_required: bool,
}

impl Definition {
    /// The services that Compose starts before this one.
    pub fn dependencies(&self) -> impl Iterator<Item = &str> {
        let holder = self.network_mode.iter().flat_map(|mode| mode.value.strip_prefix("service:"));
        self.depends_on.iter().map(String::as_str).chain(holder)
    }

    pub fn is_named(&self, name: &str) -> bool {
        self.name.value == name || self.container_name.as_deref() == Some(name)
    }

    /// Adds `[[ADDRESS:]OUTER:]INNER[/PROTOCOL]`, in which both ports can be ranges.
    pub fn publish(&mut self, mapping: &Text, folder: &Folder) -> Result<(), Stop> {
        if mapping.value.ends_with("/udp") {
            return Ok(());
        }
        let range = |text: &str| {
            let (first, last) = text.split_once('-').unwrap_or((text, text));
            match (first.parse::<u16>(), last.parse()) {
                (Ok(first), Ok(last)) if first <= last => Ok(first..=last),
                _ => Err(mapping.stop(Gap::Setting)),
            }
        };
        let mut parts = mapping.value.trim_end_matches("/tcp").rsplitn(3, ':');
        let inner = range(parts.next().unwrap_or_default())?;
        let outer = parts.next().filter(|outer| !["", "0"].contains(outer));
        let outer = outer.map(range).transpose()?;
        if inner.len() > 1 && outer.as_ref().is_some_and(|outer| outer.len() != inner.len()) {
            return Err(mapping.stop(Gap::Setting));
        }
        let outer = outer.filter(|outer| outer.len() == inner.len());
        let first_outer = outer.map(|outer| *outer.start());
        let host_ip = parts.next().map(|ip| ip.trim_matches(['[', ']']));
        let host_ip = host_ip.filter(|ip| !["", "0.0.0.0", "::"].contains(ip)).map(str::to_owned);
        if host_ip.as_ref().is_some_and(|ip| ip.parse::<std::net::IpAddr>().is_err()) {
            return Err(mapping.stop(Gap::Setting));
        }

        self.ports.retain(|known| {
            (&known.host_ip, known.first_outer, &known.inner) != (&host_ip, first_outer, &inner)
        });
        self.ports.push(Ports { host_ip, first_outer, inner, quote: folder.quote(mapping) });
        Ok(())
    }

    /// Adds `[SOURCE:]TARGET[:OPTIONS]`. A path of the host is relative to `directory`.
    pub fn mount_short(&mut self, volume: &Text, directory: &str, folder: &Folder) {
        let (source, rest) = volume.value.rsplit_once(":/").unwrap_or(("", &volume.value));
        let (target, options) = rest.split_once(':').unwrap_or((rest, ""));
        let is_path = source.starts_with(['.', '~']) || source.contains(['/', '\\']);
        let source = storage(if is_path { "bind" } else { "volume" }, source, directory);
        let is_read_only = options.split(',').any(|option| option == "ro");
        self.mount(source, target, is_read_only, folder.quote(volume));
    }

    pub fn mount(&mut self, source: Storage, target: &str, is_read_only: bool, quote: Quote) {
        let target = path::join("/", target.split(':').next().unwrap_or(target));
        self.mounts.retain(|mount| mount.target != target);
        self.mounts.push(Mount { source, target, is_read_only, quote });
    }

    /// Adds `NAME:ADDRESS` or `NAME=ADDRESS`.
    pub fn add_host(&mut self, entry: &str) {
        let entry = entry.split_once([':', '=']);
        self.extra_hosts.extend(entry.map(|(name, ip)| (name.to_lowercase(), ip.trim().into())));
    }

    /// The container's place in `network`, which it joins if necessary.
    pub fn attach(&mut self, network: &str) -> &mut Attachment {
        let known = self.networks.iter().position(|own| own.network == network);
        let index = known.unwrap_or_else(|| {
            self.networks.push(Attachment { network: network.into(), ip: None, names: Vec::new() });
            self.networks.len() - 1
        });
        &mut self.networks[index]
    }
}

/// The source of a mount whose type is `kind`.
pub fn storage(kind: &str, source: &str, directory: &str) -> Storage {
    match kind {
        "tmpfs" => Storage::Memory,
        "bind" => Storage::Bind(path::join(directory, source)),
        _ if source.is_empty() => Storage::Container,
        _ => Storage::Volume(source.to_owned()),
    }
}
