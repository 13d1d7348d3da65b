//! Recognises Redis and Valkey servers among the processes of a container (`docker top`).
//!
//! A server replaces its command line with a title such as `redis-server *:7000 [cluster]`, unless
//! `set-proc-title` is off.

use super::inspection::{Inspection, failed};
use crate::real::backend::docker::engine::{Docker, status};
use crate::real::error::LiveError;

const PROGRAMS: [&str; 2] = ["redis-server", "valkey-server"];

/// A server process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Server {
    /// The program as it was called, with or without a directory.
    pub program: String,
    /// The client port, if the process has the usual title.
    pub port: Option<u16>,
    /// Whether the title shows a standalone server or a Sentinel.
    pub is_outside_cluster: bool,
    pub launch: Launch,
}

/// How a server was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Launch {
    /// It is the container's main process, and gets its signals.
    Main,
    /// The main process, such as a shell or an init, has it on its command line.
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
    let top = match docker.run(docker.api().top_processes(&container.id, None)) {
        Ok(top) => top,
        Err(error) if matches!(status(&error), Some(404 | 409)) => return Ok(Vec::new()),
        Err(error) => {
            return Err(failed(&format!("list the processes of {}", container.name), &error));
        }
    };
    let titles = top.titles.unwrap_or_default();
    let column = |name: &str| titles.iter().position(|title| title == name);
    let rows = top.processes.unwrap_or_default();
    let processes = rows.iter().filter_map(|row| {
        let parent = column("PPID").and_then(|index| row.get(index)).map_or("", String::as_str);
        Some(Process { pid: row.get(column("PID")?)?, parent, command: row.last()? })
    });
    let main_pid = container.state.pid.unwrap_or_default().to_string();
    Ok(servers_among(&processes.collect::<Vec<_>>(), &main_pid))
}

fn servers_among(processes: &[Process], main_pid: &str) -> Vec<Server> {
    let find = |pid: &str| processes.iter().find(|process| process.pid == pid);
    // An engine reports the PIDs of either the host or the container.
    let main = find(main_pid).or_else(|| find("1"));
    let is_fork = |process: &Process| find(process.parent).and_then(program).is_some();
    let server = |process: &Process| {
        let launch = match main {
            Some(main) if main.pid == process.pid => Launch::Main,
            Some(main) if PROGRAMS.iter().any(|name| main.command.contains(name)) => {
                Launch::Wrapped
            }
            _ => Launch::Other,
        };
        let listener = process.command.split_whitespace().nth(1);
        let port = listener.and_then(|listener| listener.rsplit_once(':')?.1.parse().ok());
        let is_outside_cluster = port.is_some() && !process.command.contains("[cluster]");
        Some(Server { program: program(process)?.to_owned(), port, is_outside_cluster, launch })
    };
    processes.iter().filter(|process| !is_fork(process)).filter_map(server).collect()
}

/// Returns the program of a process, if it is a server.
fn program<'a>(process: &Process<'a>) -> Option<&'a str> {
    let path = process.command.split_whitespace().next()?;
    PROGRAMS.contains(&path.rsplit('/').next()?).then_some(path)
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
}
