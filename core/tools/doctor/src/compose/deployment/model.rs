//! The facts that Docker and an image decide. No value here has a password, only its token.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use hashslot_analysis::deploy::recognition::Formation;

use super::Unread;
use crate::paste::Quote;

/// The containers of a Compose project, or of `docker run` lines.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Deployment {
    /// Every container that starts, in the order of the text, also those of other programs.
    pub containers: Vec<Container>,
    /// The subnets that are fixed, such as `192.0.2.0/24`, by the name of their network.
    pub subnets: BTreeMap<String, Located<String>>,
    /// The constructs that were not read, and that may matter to Redis.
    pub unread: Vec<Unread>,
    /// The gaps that an assumption has closed. Every answer depends on them.
    pub assumed: Vec<Unread>,
    /// The profile that some containers of Redis need, and that the files do not choose.
    pub profile: Option<String>,
    pub rejection: Option<Located<Rejection>>,
}

/// The reason why `docker compose up` fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// A service depends on itself, directly or through others.
    Cycle,
    /// A subnet is malformed.
    Subnet,
    /// A fixed address is outside the subnets of its network, or is given twice.
    Address,
}

/// A value, with the line that gives it.
#[derive(Clone, Debug, PartialEq)]
pub struct Located<T> {
    pub value: T,
    pub quote: Quote,
}

/// A container of a service, or of a `docker run` line.
#[derive(Clone, Debug, PartialEq)]
pub struct Container {
    /// The service or `--name`. Further containers of a scaled service are `NAME-2` and so on.
    pub name: String,
    /// The name for `docker exec`, if `container_name` or `--name` sets one.
    pub container_name: Option<String>,
    /// The line that begins the definition.
    pub quote: Quote,
    pub syntax: Syntax,
    /// The line of each key of the service, such as `command`. It can be in an anchor or a base.
    pub keys: BTreeMap<String, Quote>,
    pub image: Image,
    pub network: Network,
    /// The names of `extra_hosts` with their addresses, which can be `host-gateway`.
    pub extra_hosts: BTreeMap<String, String>,
    /// The published TCP ports. A container in the host's network has none.
    pub ports: Vec<Ports>,
    pub mounts: Vec<Mount>,
    pub environment: BTreeMap<String, Located<String>>,
    /// The variables that would set something in another image or mode, but have no effect here.
    pub ignored: Vec<Ignored>,
    /// The services that start before this one.
    pub depends_on: Vec<String>,
    /// Whether Docker starts the container again after a failure.
    pub restarts: bool,
    /// The reason why the container ends before its server starts or its calls are made.
    pub failure: Option<Located<Failure>>,
    pub server: Option<Server>,
    /// The runs of redis-cli, in order.
    pub calls: Vec<Call>,
    /// The cluster that it forms with the script of `hashslot export`.
    pub formation: Option<Located<Formation>>,
}

/// The language in which a container is defined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    Compose,
    Run,
}

/// The image of a container, or the base of its Dockerfile.
#[derive(Clone, Debug, PartialEq)]
pub struct Image {
    /// The reference as written, such as `redis:7.2-alpine`.
    pub name: String,
    pub family: Family,
    pub is_valkey: bool,
    /// The numbers of the tag: `[7, 2]`, `[7]`, or none for `latest`.
    pub version: Vec<u32>,
    pub quote: Quote,
}

/// The images that have the same entry point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    Official,
    Bitnami,
    BitnamiCluster,
    BitnamiSentinel,
    Other,
}

/// The network namespace of a container.
#[derive(Clone, Debug, PartialEq)]
pub enum Network {
    /// Its own, with an address in each of these networks.
    Own(Vec<Attachment>),
    Host,
    /// That of the container with this index, which has `Own` and all the published ports.
    Shared(usize),
}

/// A container's place in one network.
#[derive(Clone, Debug, PartialEq)]
pub struct Attachment {
    /// `default` for that of a Compose project, `bridge` for that of Docker.
    pub network: String,
    /// The fixed address.
    pub ip: Option<Located<String>>,
    /// The names that resolve to the container in this network, in lower case.
    pub names: Vec<String>,
}

/// Ports of a container to which its host forwards connections.
#[derive(Clone, Debug, PartialEq)]
pub struct Ports {
    /// The only address of the host that listens; `None` for all.
    pub host_ip: Option<String>,
    /// The host's port for the first of `inner`; `None` if Docker chooses one.
    pub first_outer: Option<u16>,
    pub inner: RangeInclusive<u16>,
    pub quote: Quote,
}

/// A file or directory that is mounted into a container.
#[derive(Clone, Debug, PartialEq)]
pub struct Mount {
    pub source: Storage,
    /// The absolute path in the container.
    pub target: String,
    pub is_read_only: bool,
    pub quote: Quote,
}

/// The place of a file. Two equal values of `Bind` or `Volume` are the same file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Storage {
    /// A path of the host.
    Bind(String),
    /// The name of a volume, followed by the path in it.
    Volume(String),
    /// The container or an anonymous volume: `restart` keeps it, but `down` loses it.
    Container,
    /// A tmpfs, which every stop loses.
    Memory,
}

/// A variable without effect.
#[derive(Clone, Debug, PartialEq)]
pub struct Ignored {
    pub variable: String,
    /// The directives that it was meant to give.
    pub meant: Vec<Directive>,
    /// The name and value of another variable that would make the image read it.
    pub needs: Option<(String, String)>,
    pub quote: Quote,
}

/// A failure of an entry point or a command line.
#[derive(Clone, Debug, PartialEq)]
pub enum Failure {
    /// Bitnami's entry point has neither a password nor `ALLOW_EMPTY_PASSWORD=yes`.
    EmptyPassword,
    /// Bitnami's entry point requires this variable.
    MissingVariable(String),
    /// The server's configuration file is at this path, where nothing is mounted or written.
    NoConfigFile(String),
    /// The image does not have this program.
    NoProgram(String),
}

/// A redis-server or Sentinel process.
#[derive(Clone, Debug, PartialEq)]
pub struct Server {
    pub is_sentinel: bool,
    /// The defaults of the image, the file with its includes, and the arguments, in this order.
    pub directives: Vec<Directive>,
    pub config_file: Option<ConfigFile>,
    /// The absolute working directory, after `dir`.
    pub directory: String,
    /// Whether the container ends when this process ends or becomes a daemon.
    pub is_main_process: bool,
    /// Whether the entry point writes the peers' new addresses into nodes.conf at each start.
    pub updates_addresses: bool,
    /// The line that starts it.
    pub quote: Quote,
}

/// The configuration file of a server.
#[derive(Clone, Debug, PartialEq)]
pub struct ConfigFile {
    /// The absolute path in the container.
    pub path: String,
    /// The user's file that it is, or is a copy of.
    pub source: Option<String>,
    pub is_read_only: bool,
    /// Whether a script writes it anew at each start, and so drops what a Sentinel has saved in it.
    pub is_replaced: bool,
}

/// A directive of redis.conf, which need not be valid.
#[derive(Clone, Debug, PartialEq)]
pub struct Directive {
    /// The current name in lower case: `replicaof`, not `slaveof`.
    pub name: String,
    /// The name as written, in lower case. Not every release knows every alias.
    pub spelling: String,
    pub args: Vec<String>,
    pub origin: Origin,
    pub quote: Quote,
}

/// The place at which a directive can be changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A default of the image.
    Image,
    /// A line of a configuration file.
    File,
    /// A line that a script writes.
    Script,
    Argument,
    /// This variable, which the entry point reads.
    Variable(String),
}

/// A run of redis-cli.
#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// The arguments, without the password and `--cluster-yes`.
    pub args: Vec<String>,
    /// From `-a` or `REDISCLI_AUTH`.
    pub password: Option<String>,
    /// Whether it has `--cluster-yes`, gets `yes` as input, or runs at the user's terminal.
    pub is_confirmed: bool,
    /// Whether a script has replaced the names in `args` by their addresses.
    pub resolves_names: bool,
    /// The next line, if it has further arguments that a line break has cut off.
    pub cut_off: Option<Quote>,
    pub quote: Quote,
}

impl Container {
    /// The mount that has the file at the absolute `path`.
    pub fn mount(&self, path: &str) -> Option<&Mount> {
        let mounts = self.mounts.iter();
        let around = mounts.filter(|mount| super::path::below(path, &mount.target).is_some());
        around.max_by_key(|mount| mount.target.len())
    }

    /// The place of the file at `path`, which may be relative to the server's directory.
    pub fn storage(&self, path: &str) -> Storage {
        let directory = self.server.as_ref().map_or("/", |server| &server.directory);
        let path = super::path::join(directory, path);
        let Some(mount) = self.mount(&path) else { return Storage::Container };
        let rest = super::path::below(&path, &mount.target).unwrap_or_default();
        match &mount.source {
            Storage::Bind(source) => Storage::Bind(super::path::join(source, rest)),
            Storage::Volume(source) => Storage::Volume(super::path::join(source, rest)),
            private => private.clone(),
        }
    }
}

impl Server {
    /// The last directive with this name.
    pub fn get(&self, name: &str) -> Option<&Directive> {
        self.directives.iter().rfind(|directive| directive.name == name)
    }

    /// The first argument of the last directive with this name.
    pub fn value(&self, name: &str) -> Option<&str> {
        self.get(name)?.args.first().map(String::as_str)
    }
}
