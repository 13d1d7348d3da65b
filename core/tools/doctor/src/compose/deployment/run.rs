//! The commands of a guide: Docker's `run`, `exec`, `network create` and `pod create`, and servers
//! that run on the host itself.

use std::collections::BTreeMap;
use std::convert::Infallible;

use hashslot_shell::docker::Docker;
use hashslot_shell::lines::{NEEDLESS, normalized};
use hashslot_shell::{Call, Files, Program, Shell, UNKNOWN_DIRECTORY, with_addresses};

use super::definition::{Definition, storage};
use super::folder::{Folder, Span, Stop, Text};
use super::variables::{self, Variables};
use super::{CONTAINERS_MAX, Gap, Located, Storage, excerpts, path, words};
use crate::paste::is_among;

/// Stands for the release of a server on the host, which no line names.
const HOST_IMAGE: &str = "redis:7.0";
/// The most work for the expansions of all statements.
const WORK_BYTES_MAX: usize = 4 << 20;
/// The options with a value that change none of the facts in a `Deployment`.
const IRRELEVANT: &str = "--cap-add --cap-drop --cpus --dns --driver --expose --gateway --label -l \
    --log-driver --log-opt --memory -m --memory-swap --platform --pull --security-opt --shm-size \
    --stop-timeout --sysctl --ulimit --user -u";

/// The containers and networks that the commands have defined so far.
#[derive(Default)]
pub struct Daemon {
    pub definitions: Vec<Definition>,
    pub subnets: BTreeMap<String, Located<String>>,
    /// The statements that define containers, or write their files.
    pub spans: Vec<Span>,
    shell: Shell,
    /// Whether a condition was met, after which no variable or file is certain.
    has_condition: bool,
    /// The servers on the host. They count only once a `create` joins them.
    processes: Vec<Definition>,
    /// The statements that count with the next definition.
    pending: Vec<Span>,
    /// The container whose shell `docker exec` has opened.
    inside: Option<String>,
}

impl Daemon {
    pub fn new(definitions: Vec<Definition>) -> Daemon {
        Daemon { definitions, shell: Shell::of_unknown_machine(), ..Daemon::default() }
    }

    pub fn begin_file(&mut self) {
        self.shell.forget();
        self.pending.clear();
        (self.has_condition, self.inside) = (false, None);
    }

    /// Reads the commands of a statement.
    pub fn read(&mut self, line: &Text, folder: &mut Folder) {
        self.has_condition |= excerpts::is_conditional(&line.value);
        if self.has_condition {
            self.shell.forget();
        }
        let (known, files) = (self.definitions.len(), self.shell.files.clone());
        let calls = match self.shell.work_bytes < WORK_BYTES_MAX {
            true => self.shell.read(&normalized(&line.value), line.span.first),
            false => Err(hashslot_shell::Problem::TooLarge),
        };

        match calls {
            Ok(calls) => calls.iter().for_each(|call| self.call(call, line.span, folder)),
            Err(problem) => {
                self.shell.forget();
                if line.value.contains("docker run ") || line.value.contains("podman run ") {
                    let (name, stops) = (line.with(""), vec![words::stop((problem, line.span))]);
                    let image = Some(line.clone());
                    self.define(Definition { name, image, stops, ..Definition::default() });
                }
            }
        }

        if self.definitions.len() > known {
            self.spans.extend(self.pending.drain(..).chain([line.span]));
        } else if self.shell.files != files {
            self.pending.push(line.span);
        }
    }

    fn call(&mut self, call: &Call, statement: Span, folder: &mut Folder) {
        if self.definitions.len() + self.processes.len() > CONTAINERS_MAX {
            return;
        }
        let span = statement.skip(call.line.saturating_sub(statement.first));
        let stops =
            Vec::from_iter(call.problem.clone().map(|problem| words::stop((problem, span))));
        let mut own = Definition { name: span.text(""), stops, ..Definition::default() };
        let mut words = Vec::new();
        for word in &call.words {
            let Ok(word) = with_addresses(word, |name| {
                own.inspected.push(name.to_owned());
                Ok::<_, Infallible>(name.to_owned())
            });
            words.push(word);
        }

        match Program::of(&words) {
            Program::Docker => self.docker(own, &Docker::parse(&words), &call.files, folder),
            Program::Server => self.process(own, &words, &call.files, folder),
            Program::Client => self.client(own, &words),
            Program::Other(name) if is_among(name, NEEDLESS) || name == "cat" => {}
            // An editor or another program may change the files that it names.
            _ => words.iter().skip(1).for_each(|word| self.shell.files.remove(word)),
        }
    }

    fn docker(&mut self, mut own: Definition, docker: &Docker, files: &Files, folder: &mut Folder) {
        let at = own.name.clone();
        let operand = docker.operands.first().copied().unwrap_or_default();
        self.inside = None;
        match (docker.object, docker.verb) {
            ("network", "create") => {
                let subnet = docker.value(&["subnet"]).map(|net| folder.locate(&at.with(net)));
                return self.subnets.extend(subnet.map(|net| (operand.to_owned(), net)));
            }
            (_, "exec") | ("container" | "pod", "run" | "create") => {}
            _ => return,
        }

        for &(name, value) in &docker.options {
            let (name, value) = match (name, value) {
                ("P" | "publish-all", _) => ("p", "6379".to_owned()),
                (_, None) => continue,
                ("v" | "volume", Some(value)) if value.starts_with('.') => {
                    (name, format!("{}/{value}", files.absolute(".")))
                }
                (_, Some(value)) => (name, value.to_owned()),
            };
            let option = at.with(format!("{}{name}", if name.len() == 1 { "-" } else { "--" }));
            let value = value.replace(UNKNOWN_DIRECTORY, ".").replacen("././", "./", 1);
            let result = apply(&mut own, &option, at.with(value), folder);
            own.stops.extend(result.err());
        }

        if docker.verb == "exec" {
            let opens_shell =
                Program::of(docker.command) == Program::Shell && docker.command.len() == 1;
            self.inside = opens_shell.then(|| operand.to_owned());
            return self.exec(operand, docker.command, own);
        } else if docker.object == "pod" {
            own.name.value += operand;
        } else {
            docker.volumes().for_each(|volume| add_files(&mut own, files, volume, folder));
            own.image = docker.operands.first().map(|&image| at.with(image));
            own.command = Some(texts(&at, docker.command)).filter(|words| !words.is_empty());
        }
        // Only redis-cli treats the name of a container as its address.
        if !own.inspected.is_empty() && Program::of(docker.command) != Program::Client {
            own.stops.push(at.stop(Gap::Script));
        }
        self.define(own);
    }

    /// Notes a server on the host, as a container that shares the host's network and files.
    fn process(
        &mut self,
        mut own: Definition,
        words: &[String],
        files: &Files,
        folder: &mut Folder,
    ) {
        let at = own.name.clone();
        if let Some(file) = words.get(1).filter(|word| !word.starts_with('-')) {
            add_files(&mut own, files, (file, &files.absolute(file)), folder);
            own.stops.extend(own.inline_files.is_empty().then(|| at.stop(Gap::Script)));
        }
        for (source, target) in [("/", "/"), (".", UNKNOWN_DIRECTORY)] {
            own.mount(storage("bind", source, ""), target, false, folder.quote(&at));
        }

        // Unlike a container, the host outlives a server that daemonizes.
        let mut command = texts(&at, &words[1..]);
        command.extend(["--daemonize", "no"].map(|word| at.with(word)));
        // Only the image turns protected mode off.
        let mut given = own.inline_files.values().chain(&command);
        if !given.any(|text| text.value.contains("protected-mode")) {
            command.extend(["--protected-mode", "yes"].map(|word| at.with(word)));
        }

        own.command = Some(command);
        own.name.value = format!("server-{}", self.processes.len() + 1);
        own.entrypoint = Some(vec![at.with("redis-server")]);
        own.directory = Some(files.absolute("."));
        (own.image, own.network_mode) = (Some(at.with(HOST_IMAGE)), Some(at.with("host")));
        self.pending.push(at.span);
        self.processes.push(own);
    }

    /// Reads redis-cli in the shell of a container, or on the host.
    fn client(&mut self, own: Definition, words: &[String]) {
        if let Some(name) = self.inside.clone() {
            return self.exec(&name, words, own);
        }

        // A report of a fault often shows only some of its commands, and is no deployment.
        let addresses = words.iter().filter(|word| word.starts_with("127.0.0.1:")).count();
        let is_whole = addresses == self.processes.len()
            && self.processes.iter().all(|process| process.stops.is_empty());
        if is_whole && addresses > 0 && self.definitions.is_empty() && creates(words) {
            let first = self.processes[0].name.value.clone();
            std::mem::take(&mut self.processes).into_iter().for_each(|own| self.define(own));
            self.exec(&first, words, own);
        }
    }

    fn define(&mut self, mut own: Definition) {
        // A pod is a container that only holds the network.
        if let Some(mode) = &own.network_mode
            && let Some(pod) = mode.value.strip_prefix("pod:")
            && !self.definitions.iter().any(|known| known.is_named(pod))
        {
            self.define(Definition { name: mode.with(pod), ..Definition::default() });
        }
        if own.name.value.is_empty() {
            own.name.value = format!("container-{}", self.definitions.len() + 1);
        }
        own.attach("");
        own.networks[0].network = match own.network_mode.take_if(|mode| is_network(&mode.value)) {
            Some(network) => network.value,
            None => "bridge".to_owned(),
        };
        (own.is_run, own.has_external_network) = (true, own.networks[0].network != "bridge");
        // A name is free only after its earlier container has been removed.
        self.definitions.retain(|known| !known.is_named(&own.name.value));
        self.definitions.push(own);
    }

    /// Keeps a command that creates the cluster. Other commands belong to a later session.
    fn exec(&mut self, name: &str, command: &[String], own: Definition) {
        let target = self.definitions.iter_mut().find(|known| known.is_named(name));
        if let Some(target) = target.filter(|_| creates(command)) {
            target.execs = vec![texts(&own.name, command)];
            target.inspected = own.inspected;
            target.stops.extend(own.stops);
        }
    }
}

fn creates(command: &[String]) -> bool {
    ["--cluster", "create"].iter().all(|part| command.iter().any(|word| word.contains(part)))
}

fn texts(at: &Text, words: &[String]) -> Vec<Text> {
    words.iter().map(|word| at.with(word)).collect()
}

/// Gives a container the files that the guide has written into the source of a mount.
fn add_files(
    own: &mut Definition,
    files: &Files,
    (source, target): (&str, &str),
    folder: &mut Folder,
) {
    for (rest, file) in files.below(source) {
        if let Err(gap) = folder.spend(file.text.len()) {
            return own.stops.push(own.name.stop(gap));
        }
        let span = Span { first: file.line.clamp(1, own.name.span.last), ..own.name.span };
        own.inline_files.insert(path::join(target, rest), span.text(&*file.text));
    }
}

fn is_network(mode: &str) -> bool {
    !mode.contains(':') && mode != "host" && mode != "none"
}

fn apply(own: &mut Definition, option: &Text, text: Text, folder: &mut Folder) -> Result<(), Stop> {
    let value = text.value.clone();
    match option.value.as_str() {
        "--name" => (own.name.value, own.container_name) = (value.clone(), Some(value)),
        "-h" | "--hostname" => own.hostname = Some(value),
        "--net" | "--network" => own.network_mode = Some(text),
        "--pod" => {
            own.network_mode = Some(text.with(format!("pod:{}", value.trim_start_matches("new:"))));
        }
        "--ip" => own.attach("").ip = Some(folder.locate(&text)),
        "--network-alias" | "--net-alias" => own.attach("").names.push(value),
        "--link" => own.links.push(value),
        "--add-host" => own.add_host(&value),
        "-p" | "--publish" => own.publish(&text, folder)?,
        "-v" | "--volume" => own.mount_short(&text, "", folder),
        "--tmpfs" => own.mount(Storage::Memory, &value, false, folder.quote(&text)),
        "--mount" => {
            let field = |names| {
                let mut fields =
                    value.split(',').map(|one| one.split_once('=').unwrap_or((one, "1")));
                fields.find(|(name, _)| is_among(name, names)).map_or("", |(_, value)| value)
            };
            let source = storage(field("type"), field("source src"), "");
            let is_read_only = is_among(field("readonly ro"), "1 true");
            own.mount(source, field("target destination dst"), is_read_only, folder.quote(&text));
        }
        "-e" | "--env" => {
            match value.split_once('=') {
                Some((name, value)) => own.environment.insert(name.into(), Ok(text.with(value))),
                None => own.environment.insert(value, Err(Gap::Setting)),
            };
        }
        "--env-file" => {
            let file = folder.open(&path::join("", &value)).map_err(|gap| text.stop(gap))?;
            for (name, value) in variables::read_file(&file, &Variables::new(), folder) {
                own.environment.entry(name).or_insert(value);
            }
        }
        "--entrypoint" => {
            own.entrypoint = Some(Vec::from_iter((!value.is_empty()).then_some(text)))
        }
        "-w" | "--workdir" => own.directory = Some(value),
        "--restart" => own.restarts = value != "no",
        name if is_among(name, IRRELEVANT) || name.starts_with("--health-") => {}
        _ => return Err(option.stop(Gap::Setting)),
    }
    Ok(())
}
