//! The keys of a service in the Compose specification.

use super::definition::{Build, Definition, EnvFile, storage};
use super::folder::{Stop, Text};
use super::project::{Document, Project};
use super::variables::{self, Variables};
use super::yaml::{Node, Value};
use super::{Gap, Storage, path, schema, words};

const MEMBERS_MAX: usize = 1_000;

/// Merges the keys of `service` into `definition`.
pub fn read(project: &mut Project, document: &Document, service: &Node, own: &mut Definition) {
    let mut reader = Reader { project, document, own };
    for (key, node) in service.entries() {
        let key = document.raw(key);
        if let Err(gap) = reader.project.folder.spend(key.value.len() + MEMBERS_MAX) {
            return reader.project.stops.push(key.stop(gap));
        }
        reader.own.keys.insert(key.value.clone(), reader.project.folder.quote(&key));
        if let Err(stop) = reader.key(&key, node) {
            reader.own.stops.push(stop);
        }
    }
}

struct Reader<'r, 'a, 'f> {
    project: &'r mut Project<'a, 'f>,
    document: &'r Document,
    own: &'r mut Definition,
}

impl Reader<'_, '_, '_> {
    fn key(&mut self, key: &Text, node: &Node) -> Result<(), Stop> {
        let name = key.value.as_str();
        match name {
            _ if node.members().len() > MEMBERS_MAX => return Err(key.stop(Gap::TooLarge)),
            _ if schema::is_irrelevant(name) => return Ok(()),
            _ if node.has_inner_tag => return Err(key.stop(Gap::Setting)),
            _ if node.replaces => self.clear(key, node)?,
            _ => {}
        }
        match name {
            "command" | "entrypoint" if matches!(node.value, Value::Null) => {
                self.clear(key, node)?
            }
            _ if matches!(node.value, Value::Null) => {}
            "image" => {
                // Even with an unknown tag, the name shows whether the service matters.
                self.own.image = Some(self.document.raw(node));
                self.own.image = Some(self.text(node)?);
            }
            "build" => self.build(node)?,
            "command" => self.own.command = Some(self.command(node)?),
            "entrypoint" => self.own.entrypoint = Some(self.command(node)?),
            "container_name" => self.own.container_name = self.text(node).ok().map(|own| own.value),
            "hostname" => self.own.hostname = Some(self.text(node)?.value),
            "working_dir" => self.own.directory = Some(self.text(node)?.value),
            "network_mode" | "net" => self.own.network_mode = Some(self.text(node)?),
            "restart" => self.own.restarts = node.text() != Some("no"),
            "scale" => self.scale(node)?,
            "deploy" => {
                self.own.restarts |= node.get("restart_policy").is_some();
                node.get("replicas").map_or(Ok(()), |replicas| self.scale(replicas))?;
            }
            "environment" => {
                let variables = self.variables(node);
                self.own.environment.extend(variables);
            }
            "healthcheck" => self.health_check(node),
            "profiles" => self.profiles(node)?,
            "stop_signal" if matches!(node.text(), Some("SIGTERM" | "SIGINT")) => {}
            _ => node.members().iter().try_for_each(|member| self.member(key, node, member))?,
        }
        Ok(())
    }

    /// Forgets the value that earlier files have given to `key`, which `node` replaces.
    fn clear(&mut self, key: &Text, node: &Node) -> Result<(), Stop> {
        let own = &mut *self.own;
        let has_other_mounts =
            ["configs", "secrets", "tmpfs"].iter().any(|key| own.keys.contains_key(*key));
        match key.value.as_str() {
            "ports" => own.ports.clear(),
            "volumes" if !has_other_mounts => own.mounts.clear(),
            "command" => own.command = None,
            "entrypoint" => own.entrypoint = None,
            "environment" => own.environment.clear(),
            "env_file" => own.env_files.clear(),
            "networks" => own.networks.clear(),
            "profiles" => own.profiles.clear(),
            _ => return Err(key.stop(Gap::Setting)),
        }
        if node.replaces && matches!(node.value, Value::Null) {
            own.keys.remove(&key.value);
        }
        Ok(())
    }

    /// Reads one item or key of the collection `all`.
    fn member(&mut self, key: &Text, all: &Node, member: &Node) -> Result<(), Stop> {
        let details = member.text().and_then(|name| all.get(name));
        match key.value.as_str() {
            "ports" => self.port(member)?,
            "volumes" => self.volume(member)?,
            "networks" => self.network(member, details)?,
            "env_file" => self.env_file(member)?,
            "configs" => self.file("configs", "/", member)?,
            "secrets" => self.file("secrets", "/run/secrets", member)?,
            "tmpfs" => {
                let target = self.text(member)?;
                let quote = self.project.folder.quote(&target);
                self.own.mount(Storage::Memory, &target.value, false, quote);
            }
            "extra_hosts" => {
                let mut entry = self.text(member)?.value;
                if let Some(address) = details {
                    entry = format!("{entry}={}", self.text(address)?.value);
                }
                self.own.add_host(&entry);
            }
            "depends_on" | "links" => {
                let link = self.text(member)?;
                let service = link.with(link.value.split(':').next().unwrap_or_default());
                self.require("services", &service);
                self.own.optional.retain(|name| *name != service.value);
                if details.and_then(|details| details.get("required")?.text()) == Some("false") {
                    self.own.optional.push(service.value.clone());
                }
                let condition = details.and_then(|details| details.get("condition")?.text());
                if condition == Some("service_healthy") {
                    self.own.needs_healthy.push(service.clone());
                }
                self.own.depends_on.push(service.value);
                self.own.links.extend((key.value == "links").then_some(link.value));
            }
            _ => return Err(key.stop(Gap::Setting)),
        }
        Ok(())
    }

    fn text(&mut self, node: &Node) -> Result<Text, Stop> {
        self.project.text(self.document, node)
    }

    fn field(&mut self, node: &Node, key: &str, default: &str) -> Result<String, Stop> {
        node.get(key).map_or(Ok(default.to_owned()), |field| Ok(self.text(field)?.value))
    }

    /// Compose refuses a project that uses a name without declaring it. An excerpt may do so.
    fn require(&mut self, section: &str, name: &Text) {
        if self.document.is_whole && self.project.declared(section, &name.value).is_none() {
            self.own.undeclared.push(name.clone());
        }
    }

    fn command(&mut self, node: &Node) -> Result<Vec<Text>, Stop> {
        match node.text() {
            Some(_) => words::split(&self.text(node)?),
            None => node.items().iter().map(|item| self.text(item)).collect(),
        }
    }

    fn scale(&mut self, node: &Node) -> Result<(), Stop> {
        let count = self.text(node)?;
        self.own.scale = Some(count.value.parse().map_err(|_| count.stop(Gap::Setting))?);
        Ok(())
    }

    fn health_check(&mut self, node: &Node) {
        if node.get("disable").and_then(Node::text) == Some("true") {
            return self.own.health_check.clear();
        }
        let Some(test) = node.get("test") else { return };
        let texts = test.members().into_iter().filter_map(|member| self.text(member).ok());
        let words = texts.flat_map(|text| {
            Vec::from_iter(text.value.split_whitespace().map(|word| text.with(word)))
        });
        self.own.health_check = words.take(MEMBERS_MAX).collect();
    }

    fn profiles(&mut self, node: &Node) -> Result<(), Stop> {
        for name in node.items() {
            let name = self.text(name)?;
            self.own.profiles.push(name.value);
        }
        Ok(())
    }

    fn build(&mut self, node: &Node) -> Result<(), Stop> {
        let at = self.document.raw(node);
        let mut build = self.own.build.clone().unwrap_or_else(|| Build {
            context: at.with(path::join(&self.document.directory, ".")),
            dockerfile: "Dockerfile".to_owned(),
            args: Variables::new(),
        });
        if let Some(context) = node.text().map(|_| node).or(node.get("context")) {
            let context = self.text(context)?.value;
            build.context = at.with(path::join(&self.document.directory, &context));
        }
        build.dockerfile = self.field(node, "dockerfile", &build.dockerfile)?;
        build.args.extend(node.get("args").map(|args| self.variables(args)).unwrap_or_default());
        self.own.build = Some(build);

        let unread = node.get("target").or(node.get("dockerfile_inline"));
        unread.map_or(Ok(()), |node| Err(self.document.raw(node).stop(Gap::Setting)))
    }

    /// Reads a mapping, or a list of `NAME=VALUE`. A name alone takes the project's value.
    fn variables(&mut self, node: &Node) -> Variables {
        let mut found = Variables::new();
        for member in node.members() {
            let entry = self.document.raw(member);
            let (name, value) = match entry.value.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (entry.value.as_str(), node.get(&entry.value).and_then(Node::text)),
            };
            let value = value.map_or_else(|| format!("${{{name}}}"), str::to_owned);
            let value = match node.get(name).is_none_or(Node::is_canonical) {
                true => variables::expand(&value, &self.document.variables, self.project.folder),
                false => Err(Gap::Setting),
            };
            if name.contains('$') {
                self.own.stops.push(entry.stop(Gap::Setting));
            }
            found.insert(name.to_owned(), value.map(|value| entry.with(value)));
        }
        found
    }

    fn env_file(&mut self, node: &Node) -> Result<(), Stop> {
        let name = self.text(node.get("path").unwrap_or(node))?;
        if node.get("format").is_some() {
            return Err(name.stop(Gap::Setting));
        }

        let file = EnvFile {
            path: name.with(path::join(&self.document.directory, &name.value)),
            is_required: self.field(node, "required", "true")? != "false",
        };
        match self.own.env_files.iter_mut().find(|known| known.path.value == file.path.value) {
            Some(known) => *known = file,
            None => self.own.env_files.push(file),
        }
        Ok(())
    }

    fn port(&mut self, node: &Node) -> Result<(), Stop> {
        let mapping = match node.text() {
            Some(_) => self.text(node)?,
            None => self.document.raw(node).with(format!(
                "{}:{}:{}/{}",
                self.field(node, "host_ip", "")?,
                self.field(node, "published", "")?,
                self.field(node, "target", "")?,
                self.field(node, "protocol", "tcp")?
            )),
        };
        self.own.publish(&mapping, self.project.folder)
    }

    fn volume(&mut self, node: &Node) -> Result<(), Stop> {
        let (at, directory) = (self.document.raw(node), &self.document.directory);
        if node.text().is_some() {
            let volume = self.text(node)?;
            // Compose takes a name of one letter for a drive of Windows, on every system.
            if let [letter, b':', rest @ ..] = volume.value.as_bytes()
                && letter.is_ascii_alphabetic()
                && !rest.windows(2).any(|pair| pair == b":/")
            {
                return Err(volume.stop(Gap::Setting));
            }
            self.own.mount_short(&volume, directory, self.project.folder);
        } else {
            let (kind, source) = (self.field(node, "type", "")?, self.field(node, "source", "")?);
            let target = self.field(node, "target", "")?;
            let is_read_only = self.field(node, "read_only", "false")? == "true";
            let quote = self.project.folder.quote(&at);
            self.own.mount(storage(&kind, &source, directory), &target, is_read_only, quote);
        }
        if let Some(Storage::Volume(name)) = self.own.mounts.last().map(|mount| &mount.source) {
            self.named_volume(&at.with(name))?;
        }
        match node.get("volume").and_then(|options| options.get("subpath")) {
            Some(subpath) => Err(self.document.raw(subpath).stop(Gap::Setting)),
            None => Ok(()),
        }
    }

    /// Reads the declaration of the last mount's volume, which can be a directory or a tmpfs.
    fn named_volume(&mut self, name: &Text) -> Result<(), Stop> {
        self.require("volumes", name);
        let Some((home, volume)) = self.project.declared("volumes", &name.value) else {
            return Ok(());
        };
        let Some(mount) = self.own.mounts.last_mut() else { return Ok(()) };

        // Two declarations with one `name` are one volume, whatever its variables are.
        if let Some(name) = volume.get("name").and_then(Node::text) {
            mount.source = Storage::Volume(name.to_owned());
        }
        if let Some(device) = volume.get("driver_opts").and_then(|own| own.get("device")) {
            let device = self.project.text(&home, device)?.value;
            let kind = if device == "tmpfs" { "tmpfs" } else { "bind" };
            mount.source = storage(kind, &device, &home.directory);
        }
        Ok(())
    }

    fn network(&mut self, name: &Node, options: Option<&Node>) -> Result<(), Stop> {
        let name = self.text(name)?;
        if name.value != "default" {
            self.require("networks", &name);
        }
        self.own.attach(&name.value);
        let option = |key| options.and_then(|options| options.get(key));
        if let Some(ip) = option("ipv4_address") {
            let ip = self.text(ip)?;
            self.own.attach(&name.value).ip = Some(self.project.folder.locate(&ip));
        }
        for alias in option("aliases").map_or(&[][..], Node::items) {
            let alias = self.text(alias)?.value;
            self.own.attach(&name.value).names.push(alias);
        }
        Ok(())
    }

    /// Reads a member of `configs` or `secrets`, whose default place is in `directory`.
    fn file(&mut self, section: &str, directory: &str, node: &Node) -> Result<(), Stop> {
        let name = self.text(node.get("source").unwrap_or(node))?;
        let target = path::join(directory, &self.field(node, "target", &name.value)?);
        let declared = self.project.declared(section, &name.value);
        let (home, declared) = declared.ok_or_else(|| name.stop(Gap::Yaml))?;
        if let Some(file) = declared.get("file") {
            let source = storage("bind", &self.project.text(&home, file)?.value, &home.directory);
            self.own.mount(source, &target, true, self.project.folder.quote(&name));
        } else if let Some(content) = declared.get("content") {
            self.own.inline_files.insert(target, self.project.text(&home, content)?);
        } else if let Some(variable) = declared.get("environment").and_then(Node::text) {
            let unset = || Err(Gap::Variable(variable.to_owned()));
            let value = home.variables.get(variable).cloned().unwrap_or_else(unset);
            self.own.inline_files.insert(target, value.map_err(|gap| name.stop(gap))?);
        } else {
            // Docker holds an external one. It is a gap only if the container reads it.
            let source = Storage::Volume(format!("{section}/{}", name.value));
            self.own.mount(source, &target, true, self.project.folder.quote(&name));
        }
        Ok(())
    }
}
