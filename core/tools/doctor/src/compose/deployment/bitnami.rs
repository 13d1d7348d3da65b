//! The configuration that Bitnami's images derive from their variables.
//!
//! The rules are those of `libredis.sh`, `librediscluster.sh`, `libredissentinel.sh` and `run.sh`
//! in bitnami/containers. They were read, and not compared with running images.

use super::disk::Content;
use super::folder::{Stop, Text};
use super::process::Process;
use super::{Call, ConfigFile, Directive, Failure, Family, Gap, Ignored, Network, Origin, Server};
use crate::paste::is_among;

/// A variable without its prefix, its directive, and its default. An empty value sets nothing.
type Row<'a> = (&'a str, &'a str, &'a str);

const SERVER: [Row; 4] = [
    ("PORT_NUMBER", "port", "6379"),
    ("AOF_ENABLED", "appendonly", "yes"),
    ("PASSWORD", "requirepass", ""),
    ("ACLFILE", "aclfile", ""),
];
const CLUSTER: [Row; 5] = [
    ("PORT_NUMBER", "port", ""),
    ("CLUSTER_ANNOUNCE_HOSTNAME", "cluster-announce-hostname", ""),
    ("CLUSTER_PREFERRED_ENDPOINT_TYPE", "cluster-preferred-endpoint-type", ""),
    ("CLUSTER_ANNOUNCE_PORT", "cluster-announce-port", ""),
    ("CLUSTER_ANNOUNCE_BUS_PORT", "cluster-announce-bus-port", ""),
];
const SENTINEL: [Row; 4] = [
    ("SENTINEL_PORT_NUMBER", "port", "26379"),
    ("SENTINEL_PASSWORD", "requirepass", ""),
    ("SENTINEL_ANNOUNCE_IP", "sentinel announce-ip", ""),
    ("SENTINEL_ANNOUNCE_PORT", "sentinel announce-port", ""),
];
const HOSTNAMES: [Row; 2] = [
    ("SENTINEL_RESOLVE_HOSTNAMES", "sentinel resolve-hostnames", "yes"),
    ("SENTINEL_ANNOUNCE_HOSTNAMES", "sentinel announce-hostnames", "no"),
];
/// The options of Sentinel that are followed by the master's name.
const MONITORED: [Row; 4] = [
    ("SENTINEL_DOWN_AFTER_MILLISECONDS", "down-after-milliseconds", "60000"),
    ("SENTINEL_FAILOVER_TIMEOUT", "failover-timeout", "180000"),
    ("MASTER_PASSWORD", "auth-pass", ""),
    ("MASTER_USER", "auth-user", ""),
];
const ALLOW_EMPTY: &str = "ALLOW_EMPTY_PASSWORD";

impl Process<'_, '_> {
    /// Reads the entry point. `command` is empty, or `run.sh` with its arguments.
    pub fn bitnami(&mut self, at: &Text, command: &[Text]) -> Result<(), Stop> {
        let is_own = |path: &str| path == "/run.sh" || path.starts_with("/opt/bitnami/");
        let mut targets = self.container.mounts.iter().map(|mount| &mount.target);
        if targets
            .any(|target| is_own(target) && (target.contains("/etc") || target.ends_with(".sh")))
            || command.first().is_some_and(|script| !is_own(&script.value))
        {
            return Err(at.stop(Gap::Setting));
        }
        let product = if self.container.image.is_valkey { "valkey" } else { "redis" };
        let server =
            Server { directory: format!("/bitnami/{product}/data"), ..self.new_server(at) };
        let mut setup = Setup { process: self, server, at, product };
        match setup.process.container.image.family {
            Family::BitnamiSentinel => setup.sentinel()?,
            Family::BitnamiCluster => setup.cluster()?,
            _ => setup.standalone()?,
        }
        let mut server = setup.server;
        self.arguments(&mut server, command.get(1..).unwrap_or_default(), &Origin::Argument)?;
        self.container.server = (!self.only_creates()).then_some(server);
        Ok(())
    }

    /// Whether the container creates a cluster of which it is no member.
    fn only_creates(&self) -> bool {
        let Network::Own(networks) = &self.container.network else { return false };
        let is_own = |arg: &String| {
            let host = arg.split(':').next().unwrap_or(arg).to_lowercase();
            host.contains('.')
                || host == "localhost"
                || networks.iter().any(|network| network.names.contains(&host))
        };
        self.container.calls.first().is_some_and(|call| !call.args.iter().any(is_own))
    }
}

struct Setup<'s, 'a, 'f> {
    process: &'s mut Process<'a, 'f>,
    server: Server,
    at: &'s Text,
    product: &'static str,
}

impl Setup<'_, '_, '_> {
    /// The part that the images redis and redis-cluster share. Returns whether it used variables.
    fn common(&mut self) -> Result<bool, Stop> {
        self.refuse("TLS_ENABLED", "no")?;
        self.refuse("DATA_DIR", &self.server.directory.clone())?;
        // Only old images read this name.
        let port = self.value("PORT_NUMBER", "6379")?;
        self.refuse("PORT", &port)?;
        let allows_empty = self.is_on(ALLOW_EMPTY, "no")?;
        if !allows_empty && self.get("PASSWORD")?.is_none() {
            // The creator was a container of its own in old images, whose rules were not read.
            let image = self.process.container.image.clone();
            if image.is_before(6, 2)
                && image.version.len() > 2
                && self.is_on("CLUSTER_CREATOR", "no")?
            {
                return Err(self.at.stop(Gap::Image(image.name)));
            }
            self.process.fail(Failure::EmptyPassword, self.at);
        }
        if let Some(content) = self.mounted(self.product, self.product)? {
            (self.server.directory, self.server.directives) = ("/".to_owned(), Vec::new());
            self.process.load(&mut self.server, &content, 0)?;
            return Ok(false);
        }
        let is_open = self.is_on("ALLOW_REMOTE_CONNECTIONS", "yes")?;
        self.default(if is_open { "bind 0.0.0.0" } else { "bind 127.0.0.1" });
        self.default(if allows_empty { "protected-mode no" } else { "protected-mode yes" });
        self.set(&SERVER)?;
        if self.is_on("RDB_POLICY_DISABLED", "no")? {
            self.default("save ");
        }
        for rule in self.value("RDB_POLICY", "")?.split_whitespace() {
            self.default(&format!("save {}", rule.replace('#', " ")));
        }
        let disabled = self.value("DISABLE_COMMANDS", "")?;
        for command in disabled.split([',', ' ']).filter(|command| !command.is_empty()) {
            self.default(&format!("rename-command {command} "));
        }
        Ok(true)
    }

    fn standalone(&mut self) -> Result<(), Stop> {
        self.default("save ");
        let (is_generated, mode) = (self.common()?, self.get("REPLICATION_MODE")?);
        if let Some(mode) = mode {
            if !is_generated || !is_among(&mode.value, "master primary slave replica") {
                return Err(mode.stop(Gap::Setting));
            }
            self.replication(is_among(&mode.value, "slave replica"))?;
        } else if is_generated {
            self.ignore_master()?;
        }
        if let Some(content) = self.mounted(self.product, "overrides")? {
            self.process.load(&mut self.server, &content, 0)?;
        }
        self.server.directives.retain(|directive| directive.name != "daemonize");
        let Some(flags) = self.get("EXTRA_FLAGS")? else { return Ok(()) };
        let args = Vec::from_iter(flags.value.split_whitespace().map(|flag| flags.with(flag)));
        let origin = Origin::Variable(self.name("EXTRA_FLAGS"));
        self.process.arguments(&mut self.server, &args, &origin)
    }

    /// Without a replication mode, the entry point does not read the master's address.
    fn ignore_master(&mut self) -> Result<(), Stop> {
        let port = self.value("MASTER_PORT_NUMBER", "6379")?;
        let replicaof = self.directive(("MASTER_HOST", "replicaof", ""), &[port])?;
        let mode = if self.product == "valkey" { "replica" } else { "slave" };
        let ignored = replicaof.map(|replicaof| Ignored {
            variable: self.name("MASTER_HOST"),
            needs: Some((self.name("REPLICATION_MODE"), mode.to_owned())),
            quote: replicaof.quote.clone(),
            meant: vec![replicaof],
        });
        self.process.container.ignored.extend(ignored);
        Ok(())
    }

    fn replication(&mut self, is_replica: bool) -> Result<(), Stop> {
        // A replica announces its master's port, unless it is told otherwise.
        let port = self.value("MASTER_PORT_NUMBER", "6379")?;
        self.set(&[
            ("REPLICA_IP", "replica-announce-ip", ""),
            ("REPLICA_PORT", "replica-announce-port", &port),
        ])?;
        if !is_replica {
            return self.set(&[("PASSWORD", "masterauth", "")]);
        }
        self.refuse("SENTINEL_HOST", "")?;
        self.require("MASTER_HOST")?;
        if !self.is_on(ALLOW_EMPTY, "no")? {
            self.require("MASTER_PASSWORD")?;
        }
        self.set(&[("MASTER_PASSWORD", "masterauth", "")])?;
        let replicaof = self.directive(("MASTER_HOST", "replicaof", ""), &[port])?;
        self.server.directives.extend(replicaof);
        Ok(())
    }

    fn cluster(&mut self) -> Result<(), Stop> {
        self.default("cluster-enabled yes");
        self.common()?;
        self.refuse("EXTRA_FLAGS", "")?;
        if self.mounted(self.product, "overrides")?.is_some() {
            return Err(self.at.stop(Gap::Setting));
        }
        self.require("NODES")?;
        self.set(&CLUSTER)?;
        match self.is_on(ALLOW_EMPTY, "no")? {
            true => self.default("protected-mode no"),
            false => {
                self.set(&[("PASSWORD", "requirepass", ""), ("PASSWORD", "masterauth", "")])?
            }
        }
        self.server.updates_addresses = self.is_on("CLUSTER_DYNAMIC_IPS", "yes")?;
        let announced = self.directive(("CLUSTER_ANNOUNCE_IP", "cluster-announce-ip", ""), &[])?;
        if !self.server.updates_addresses {
            self.require("CLUSTER_ANNOUNCE_IP")?;
            self.server.directives.extend(announced);
        } else if let Some(announced) = announced {
            let ignored = Ignored {
                variable: self.name("CLUSTER_ANNOUNCE_IP"),
                needs: Some((self.name("CLUSTER_DYNAMIC_IPS"), "no".to_owned())),
                quote: announced.quote.clone(),
                meant: vec![announced],
            };
            self.process.container.ignored.push(ignored);
        }
        if self.is_on("CLUSTER_CREATOR", "no")? { self.create() } else { Ok(()) }
    }

    fn create(&mut self) -> Result<(), Stop> {
        let Some(nodes) = self.get("NODES")? else { return Ok(()) };
        let port = self.value("PORT_NUMBER", "6379")?;
        let mut args = vec!["--cluster".to_owned(), "create".to_owned()];
        for node in nodes.value.split([' ', ',', ';', '\n']).filter(|node| !node.is_empty()) {
            args.push(if node.contains(':') { node.to_owned() } else { format!("{node}:{port}") });
        }
        args.extend(["--cluster-replicas".to_owned(), self.value("CLUSTER_REPLICAS", "1")?]);
        let password = self.get("PASSWORD")?.map(|text| text.value);
        let quote = self.process.folder.quote(&nodes);
        let call =
            Call { args, password, is_confirmed: true, resolves_names: true, cut_off: None, quote };
        self.process.container.calls.push(call);
        Ok(())
    }

    fn sentinel(&mut self) -> Result<(), Stop> {
        let image = format!("{}-sentinel", self.product);
        let mounted = self.mounted(&image, "sentinel")?;
        (self.server.is_sentinel, self.server.directory) = (true, "/tmp".to_owned());
        self.server.config_file = Some(ConfigFile {
            path: format!("/bitnami/{image}/conf/sentinel.conf"),
            source: mounted.as_ref().and_then(|content| content.source.clone()),
            is_read_only: false,
            is_replaced: false,
        });
        self.default("protected-mode no");
        if let Some(content) = mounted {
            return self.process.load(&mut self.server, &content, 0);
        }
        self.refuse("SENTINEL_TLS_ENABLED", "no")?;
        self.set(&SENTINEL)?;
        if !self.process.container.image.is_before(6, 2) {
            self.set(&HOSTNAMES)?;
        }
        let set = self
            .value("MASTER_SET", if self.product == "redis" { "mymaster" } else { "myprimary" })?;
        let rest = [self.value("MASTER_PORT_NUMBER", "6379")?, self.value("SENTINEL_QUORUM", "2")?];
        let monitor = self
            .directive(("MASTER_HOST", &format!("sentinel monitor {set}"), self.product), &rest)?;
        self.server.directives.extend(monitor);
        MONITORED.iter().try_for_each(|(variable, option, default)| {
            self.set(&[(variable, &format!("sentinel {option} {set}"), default)])
        })
    }

    /// The file `STEM.conf` among the user's settings of `image`.
    fn mounted(&mut self, image: &str, stem: &str) -> Result<Option<Content>, Stop> {
        let path = format!("/opt/bitnami/{image}/mounted-etc/{stem}.conf");
        self.process.read_if_present(&self.at.with(path))
    }

    /// The full name of a variable.
    fn name(&self, variable: &str) -> String {
        match self.product {
            _ if variable == ALLOW_EMPTY => variable.to_owned(),
            "redis" => format!("REDIS_{variable}"),
            _ => format!("VALKEY_{}", variable.replace("MASTER", "PRIMARY")),
        }
    }

    /// The value of a variable, or the content of its `_FILE`; `None` if it is empty.
    fn get(&mut self, variable: &str) -> Result<Option<Text>, Stop> {
        let name = self.name(variable);
        let lookup = |name: &str| {
            self.process.variables.get(name).cloned().transpose().map_err(|gap| self.at.stop(gap))
        };
        let value = match lookup(&format!("{name}_FILE"))? {
            None => lookup(&name)?,
            Some(file) => {
                let content = self.process.read_if_present(&file)?;
                let content = content.ok_or_else(|| file.stop(Gap::Outside(file.value.clone())))?;
                Some(file.with(content.text().trim()))
            }
        };
        Ok(value.filter(|text| !text.value.is_empty()))
    }

    fn value(&mut self, variable: &str, default: &str) -> Result<String, Stop> {
        Ok(self.get(variable)?.map_or_else(|| default.to_owned(), |text| text.value))
    }

    fn is_on(&mut self, variable: &str, default: &str) -> Result<bool, Stop> {
        Ok(is_among(&self.value(variable, default)?, "yes true 1"))
    }

    fn require(&mut self, variable: &str) -> Result<(), Stop> {
        if self.get(variable)?.is_none() {
            self.process.fail(Failure::MissingVariable(self.name(variable)), self.at);
        }
        Ok(())
    }

    /// Stops at a variable whose effect is not read, unless it has the `neutral` value.
    fn refuse(&mut self, variable: &str, neutral: &str) -> Result<(), Stop> {
        let set = self.get(variable)?.filter(|text| text.value != neutral);
        set.map_or(Ok(()), |text| Err(text.stop(Gap::Setting)))
    }

    fn default(&mut self, line: &str) {
        self.server.directives.push(self.process.default(line));
    }

    fn set(&mut self, rows: &[Row]) -> Result<(), Stop> {
        for row in rows {
            let directive = self.directive(*row, &[])?;
            self.server.directives.extend(directive);
        }
        Ok(())
    }

    /// The directive of a row, with `rest` after the variable's value.
    fn directive(&mut self, row: Row, rest: &[String]) -> Result<Option<Directive>, Stop> {
        let (variable, start, default) = row;
        let mut directive = self.process.default(start);
        match self.get(variable)? {
            Some(text) => {
                directive.origin = Origin::Variable(self.name(variable));
                directive.quote = self.process.folder.quote(&text);
                directive.args.push(text.value);
            }
            None if default.is_empty() => return Ok(None),
            None => directive.args.push(default.to_owned()),
        }
        directive.args.extend_from_slice(rest);
        Ok(Some(directive))
    }
}
