//! Recognises Redis and Valkey servers among the processes of a container (`docker top`).
//!
//! A server replaces its command line with a title such as `redis-server *:7000 [cluster]`, unless
//! `set-proc-title` is off. If its image is for another CPU, an emulator runs it. QEMU hides the
//! title, so the original arguments are read instead.

use bollard::errors::Error;
use bollard::models::ContainerTopResponse;
use bollard::query_parameters::TopOptionsBuilder;

use super::inspection::{Inspection, failed, paused};
use crate::backend::docker::engine::{Docker, status};
use crate::error::LiveError;

/// Podman reads these columns from `/proc` itself. Docker would pass them to `ps`, which fails.
const PODMAN_COLUMNS: &str = "pid,ppid,args";
/// The programs that pass signals on to their child, and exit with it.
const INITS: [&str; 6] =
    ["tini", "tini-static", "docker-init", "dumb-init", "catatonit", "podman-init"];
const PROGRAMS: [&str; 2] = ["redis-server", "valkey-server"];

/// A server process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Server {
    /// The program as it was called, with or without a directory.
    pub program: String,
    /// The client port, if the command line shows it.
    pub port: Option<u16>,
    /// Whether the command line shows a standalone server or a Sentinel.
    pub is_outside_cluster: bool,
    pub launch: Launch,
}

/// How a server was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Launch {
    /// It is the container's main process, or the child of an init such as tini. So it gets the
    /// container's signals, and the container ends with it.
    Main,
    /// The main process, such as a shell, has it on its command line.
    Wrapped,
    /// In an unknown way, perhaps by `docker exec`.
    Other,
}

#[derive(Clone, Copy)]
struct Process<'a> {
    pid: &'a str,
    parent: &'a str,
    command: &'a str,
}

/// Returns the servers in a container; none if it is not running.
pub fn servers_in(docker: &Docker, container: &Inspection) -> Result<Vec<Server>, LiveError> {
    if !container.is_running() {
        return Ok(Vec::new());
    }

    let request = |columns: Option<&str>| {
        let options = columns.map(|columns| TopOptionsBuilder::default().ps_args(columns).build());
        docker.run(docker.api().top_processes(&container.id, options))
    };
    let table = match process_table(request) {
        Ok(table) => table,
        // It has stopped or been removed meanwhile.
        Err(error) if is_gone(&error) => return Ok(Vec::new()),
        // Unlike Docker, Podman does not list the processes of a paused container.
        Err(_) if container.is_paused() => return Err(paused(container)),
        Err(error) => {
            return Err(failed(&format!("list the processes of {}", container.name), &error));
        }
    };

    let main_pid = container.state.pid.unwrap_or_default().to_string();
    Ok(servers_among(&processes_of(&table), &main_pid))
}

fn is_gone(error: &Error) -> bool {
    matches!(status(error), Some(404 | 409))
}

/// Requests `top` with the engine's default columns, and if that is of no use, with Podman's.
///
/// Podman before 5.3 returns each line of `ps` as one cell. Podman 4.3 also runs `ps` inside the
/// container, and returns an empty body if the image lacks it.
fn process_table(
    request: impl Fn(Option<&str>) -> Result<ContainerTopResponse, Error>,
) -> Result<ContainerTopResponse, Error> {
    let first = request(None);
    let is_final = match &first {
        Ok(table) => column(table, "PID").is_some() && has_full_rows(table),
        Err(error) => is_gone(error) || matches!(error, Error::RequestTimeoutError),
    };
    if is_final {
        return first;
    }

    // If both fail, the first error is the one that means something on every engine.
    request(Some(PODMAN_COLUMNS)).or(first)
}

fn column(table: &ContainerTopResponse, title: &str) -> Option<usize> {
    table.titles.iter().flatten().position(|known| known == title)
}

fn has_full_rows(table: &ContainerTopResponse) -> bool {
    let width = table.titles.as_ref().map_or(0, Vec::len);
    table.processes.iter().flatten().all(|row| row.len() >= width)
}

fn processes_of(table: &ContainerTopResponse) -> Vec<Process<'_>> {
    let mut processes = Vec::new();
    for row in table.processes.iter().flatten() {
        let cell = |title| row.get(column(table, title)?).map(String::as_str);
        if let (Some(pid), Some(command)) = (cell("PID"), row.last()) {
            processes.push(Process { pid, parent: cell("PPID").unwrap_or_default(), command });
        }
    }
    processes
}

fn servers_among(processes: &[Process], main_pid: &str) -> Vec<Server> {
    let find = |pid: &str| processes.iter().find(|process| process.pid == pid);
    // An engine reports the PIDs of either the host or the container.
    let main = find(main_pid).or_else(|| find("1"));

    let mut servers = Vec::new();
    for process in processes {
        let Some(command) = CommandLine::parse(process.command) else { continue };

        // A server forks to save its data, and the child may keep the command line.
        if find(process.parent).is_some_and(|parent| CommandLine::parse(parent.command).is_some()) {
            continue;
        }

        servers.push(Server {
            program: command.program.to_owned(),
            port: command.port(),
            is_outside_cluster: command.is_outside_cluster(),
            launch: launch_of(process, main, processes),
        });
    }
    servers
}

fn launch_of(server: &Process, main: Option<&Process>, all: &[Process]) -> Launch {
    let Some(main) = main else { return Launch::Other };
    // An init also adopts the orphans of `docker exec`, but its own child is its first.
    let first_child = all.iter().find(|process| process.parent == main.pid);
    let program = main.command.split_whitespace().next().map(file_name).unwrap_or_default();
    match first_child.filter(|_| INITS.contains(&program) && main.pid != server.pid) {
        Some(child) if child.pid != main.pid => launch_of(server, Some(child), all),
        _ if main.pid == server.pid => Launch::Main,
        _ if PROGRAMS.iter().any(|name| main.command.contains(name)) => Launch::Wrapped,
        _ => Launch::Other,
    }
}

/// The command line of a server, without what an emulator has added.
struct CommandLine<'a> {
    program: &'a str,
    args: Vec<&'a str>,
    is_emulated: bool,
}

impl<'a> CommandLine<'a> {
    /// Returns `None` unless the command is a server.
    fn parse(command: &'a str) -> Option<CommandLine<'a>> {
        let mut words = command.split_whitespace().peekable();

        // The `ps` of BusyBox puts `{NAME}` first if the process is not named after its first word.
        words.next_if(|word| word.starts_with('{'));

        // The kernel (binfmt_misc) runs `EMULATOR PATH ARGS...`. With its flag P, the original
        // argv[0] follows the path. Rosetta sometimes hides its own name, and leaves those two.
        let emulator = words.next_if(|word| is_emulator(word));
        let program = words.next_if(|word| is_server(word))?;
        let argv0 = words.next_if(|word| is_server(word));

        let is_emulated = emulator.or(argv0).is_some();
        Some(CommandLine { program, args: words.collect(), is_emulated })
    }

    fn port(&self) -> Option<u16> {
        // Port 0 switches the plain listener off.
        let argument = self.option("--port").and_then(|port| port.parse().ok());
        self.title_port().or(argument.filter(|&port| self.is_emulated && port != 0))
    }

    fn is_outside_cluster(&self) -> bool {
        if self.title_port().is_some() {
            return !self.args.contains(&"[cluster]");
        }

        // Without an emulator, these words may be a title of the user's own design.
        if !self.is_emulated {
            return false;
        }

        // Arguments override the configuration file, whose content we cannot see.
        let has_file = self.args.first().is_some_and(|first| !first.starts_with("--"))
            || self.args.contains(&"--include");
        match self.option("--cluster-enabled") {
            Some(value) => value.eq_ignore_ascii_case("no"),
            None => !has_file || self.args.contains(&"--sentinel"),
        }
    }

    /// The port of a title such as `*:7000 [cluster]`.
    fn title_port(&self) -> Option<u16> {
        let (_, port) = self.args.first()?.rsplit_once(':')?;
        port.parse().ok()
    }

    /// The value of an option. As in the server, the last one counts.
    fn option(&self, name: &str) -> Option<&'a str> {
        self.args.windows(2).rfind(|pair| pair[0] == name).map(|pair| pair[1])
    }
}

fn is_server(path: &str) -> bool {
    PROGRAMS.contains(&file_name(path))
}

/// Whether `path` is Rosetta or QEMU. Debian registers QEMU under names such as `x86_64-binfmt-P`.
fn is_emulator(path: &str) -> bool {
    let name = file_name(path);
    name == "rosetta" || name.starts_with("qemu-") || name.ends_with("-binfmt-P")
}

fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The servers among a main process and its child.
    fn found(main: &str, child: &str) -> Vec<(Option<u16>, bool, Launch)> {
        let processes = [
            Process { pid: "40", parent: "39", command: main },
            Process { pid: "41", parent: "40", command: child },
        ];
        let servers = servers_among(&processes, "40").into_iter();
        servers.map(|server| (server.port, server.is_outside_cluster, server.launch)).collect()
    }

    #[test]
    fn a_title_tells_the_port_and_the_mode() {
        let node = "/usr/bin/valkey-server ::1:7000 [cluster]";
        assert_eq!(found(node, ""), [(Some(7000), false, Launch::Main)]);
        assert_eq!(found("redis-server *:6379", ""), [(Some(6379), true, Launch::Main)]);
        assert_eq!(found("redis-server redis.conf", ""), [(None, false, Launch::Main)]);
    }

    #[test]
    fn clients_and_forks_are_not_servers() {
        assert_eq!(found("redis-cli -h redis-server", "tail -f redis-server.log"), []);
        assert_eq!(found("redis-server redis.conf", "redis-server redis.conf").len(), 1);
    }

    #[test]
    fn a_server_that_the_command_does_not_name_may_have_been_started_by_hand() {
        let node = "redis-server *:7000 [cluster]";
        assert_eq!(found("sh -c cd /data; redis-server", node)[0].2, Launch::Wrapped);
        assert_eq!(found("sleep infinity", node)[0].2, Launch::Other);
    }

    #[test]
    fn the_child_of_an_init_counts_as_the_main_process() {
        let node = "valkey-server *:7000 [cluster]";
        for init in ["tini -- docker-entrypoint.sh a.conf", "/sbin/docker-init -- valkey-server"] {
            assert_eq!(found(init, node)[0].2, Launch::Main, "{init}");
        }

        let adopted = [
            Process { pid: "40", parent: "39", command: "tini -- sleep infinity" },
            Process { pid: "41", parent: "40", command: "sleep infinity" },
            Process { pid: "52", parent: "40", command: node },
        ];
        assert_eq!(servers_among(&adopted, "40")[0].launch, Launch::Other);
    }

    #[test]
    fn a_server_is_found_behind_an_emulator() {
        let commands = [
            "/run/rosetta/rosetta /usr/local/bin/redis-server redis-server *:7000 [cluster]",
            "/rosetta/rosetta /usr/local/bin/redis-server *:7000 [cluster]",
            "/usr/local/bin/redis-server redis-server /etc/redis.conf --port 7000",
            "/usr/bin/qemu-x86_64 /usr/local/bin/redis-server redis-server a.conf --port 7000",
            "{redis-server} /usr/bin/qemu-aarch64-static /bin/redis-server a.conf --port 7000",
            "/usr/libexec/qemu-binfmt/x86_64-binfmt-P /bin/valkey-server valkey-server \
             --port 1 --cluster-enabled yes --port 7000",
        ];
        for command in commands {
            // The child is a fork.
            assert_eq!(found(command, command), [(Some(7000), false, Launch::Main)], "{command}");
            let program = CommandLine::parse(command).unwrap().program;
            assert!(program.starts_with('/') && is_server(program), "{command}");
        }
        assert_eq!(found("/rosetta/rosetta /bin/redis-cli redis-cli -h redis-server", ""), []);
        assert_eq!(found("/usr/bin/qemu-x86_64 /bin/sh sh -c redis-server", ""), []);
    }

    #[test]
    fn the_arguments_of_an_emulated_server_may_show_that_it_is_no_node() {
        let is_outside = |args| found(&format!("qemu-x86_64 /bin/redis-server {args}"), "")[0].1;
        let others = ["", "--port 6380", "a.conf --sentinel", "a.conf --cluster-enabled no"];
        assert_eq!(others.map(is_outside), [true; 4]);
        let nodes = ["a.conf", "--include a.conf", "--cluster-enabled yes"];
        assert_eq!(nodes.map(is_outside), [false; 3]);
    }

    /// Recorded from Podman 4.3.1: `top` for an image with `ps`, for one without, and for either
    /// with [`PODMAN_COLUMNS`].
    const PODMAN_WITH_PS: &str = r#"{
        "Processes":[[
        "0              1       0  0 21:18 ?        00:00:00 /usr/bin/redis-server *:7000 [cluster]"
        ]],
        "Titles":["UID          PID    PPID  C STIME TTY          TIME CMD"]
    }"#;
    const PODMAN_WITHOUT_PS: &str = "";
    const PODMAN_WITH_COLUMNS: &str = r#"{
        "Processes":[["1","0","/usr/bin/redis-server *:7000 [cluster]"]],
        "Titles":["PID","PPID","COMMAND"]
    }"#;

    #[test]
    fn an_old_podman_is_asked_for_its_own_columns() {
        // Not recorded: a version that splits the titles, but not the rows.
        let split_titles = r#"{"Processes":[["1 0 redis-server"]],"Titles":["PID","PPID","CMD"]}"#;
        for default in [PODMAN_WITH_PS, PODMAN_WITHOUT_PS, split_titles] {
            let table = process_table(|columns| {
                let body = if columns.is_some() { PODMAN_WITH_COLUMNS } else { default };
                Ok(serde_json::from_str(body)?)
            });
            let servers = servers_among(&processes_of(&table.unwrap()), "26418");
            let found = Vec::from_iter(servers.iter().map(|server| (server.port, server.launch)));
            assert_eq!(found, [(Some(7000), Launch::Main)], "{default}");
        }
    }

    #[test]
    fn a_table_with_columns_is_requested_once() {
        let table = process_table(|columns| {
            assert_eq!(columns, None);
            Ok(serde_json::from_str(PODMAN_WITH_COLUMNS)?)
        });
        assert!(table.is_ok());
    }
}
