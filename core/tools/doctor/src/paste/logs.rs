//! Sorts log entries into one log for each server.
//!
//! A prefix or a heading names the server, if there is one. But a text can also have several logs
//! in a row, and in containers every server has the process id 1. So entries are first grouped by
//! process: a start-up banner or a jump back in time begins a new one. A process then continues the
//! log before it if it starts later, and does not listen on another port.

use std::collections::BTreeMap;

use hashslot_diagnosis::sorting::Arrange;

use super::log_line::LogLine;
use super::{Log, LogEntry, LogName, Quote, Server};

/// A jump back in time by more than this begins the log of another server.
const JUMP_MS: u64 = 2_000;
/// Servers in containers often have the same process id, and it is at most this.
const CONTAINER_PID_MAX: u32 = 99;
/// The number of a process's first log entries that are searched for start-up messages.
const START_ENTRIES: usize = 16;
const BANNER: &str = "oO0OoO0OoO0Oo";
const START_MESSAGES: [&str; 7] = [
    BANNER,
    "Increased maximum number of open files",
    "Node configuration loaded",
    "No cluster configuration found",
    "Running mode=",
    "Server initialized",
    "Server started",
];

/// The server that wrote an entry, as far as the text identifies it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Writer {
    /// A server named by a line prefix, a command line or a heading.
    Named(String),
    /// An unnamed server, identified by the number of its block of pasted text, and by the file
    /// name.
    Passage(usize, String),
}

/// The log entries parsed so far, grouped by the server that wrote them.
#[derive(Default)]
pub struct Logs {
    writers: BTreeMap<Writer, Processes>,
    count: usize,
}

#[derive(Default)]
struct Processes {
    all: Vec<Process>,
    /// The index of the latest process for each `(pid, is_sentinel)`.
    by_pid: BTreeMap<(u32, bool), usize>,
    current: Option<usize>,
}

#[derive(Default)]
struct Process {
    /// The order of this process's first appearance in the pasted text.
    rank: usize,
    pid: Option<u32>,
    port: Option<u16>,
    is_sentinel: bool,
    has_start: bool,
    /// Whether any log entry has a role other than `C`, which marks a child or a starting server.
    has_role: bool,
    first_ms: Option<u64>,
    last_ms: Option<u64>,
    entries: Vec<LogEntry>,
}

impl Logs {
    /// The number of distinct log sources so far: a lower bound on the number of logs.
    pub fn count(&self) -> usize {
        self.writers.len()
    }

    /// Adds an entry.
    pub fn push(&mut self, writer: Writer, line: &LogLine, quote: Quote) {
        let processes = self.writers.entry(writer).or_default();
        let (time_ms, role, message_start) = (line.time_ms, line.role, line.message_start);
        let entry = LogEntry { time_ms, role, message_start, quote };
        let index = processes.find(line, entry.message()).unwrap_or_else(|| {
            processes.all.push(Process { rank: self.count, pid: line.pid, ..Process::default() });
            self.count += 1;
            processes.all.len() - 1
        });
        if let Some(pid) = processes.all[index].pid {
            processes.by_pid.insert((pid, role == Some('X')), index);
        }
        processes.current = Some(index);
        processes.all[index].push(entry);
    }

    /// Returns the logs, in the order of their first entries and with distinct names.
    pub fn finish(self) -> Vec<Log> {
        let mut named = Vec::new();
        for (writer, processes) in self.writers {
            let servers = merge(processes.all, &writer);
            let count = servers.len();
            named.extend(servers.into_iter().map(|server| (server.name(&writer, count), server)));
        }
        named.arrange_by(|(_, server)| server.rank);
        let mut uses = BTreeMap::new();
        let logs = named.into_iter().map(|(name, server)| {
            let ordinal = *uses.entry(name.clone()).and_modify(|count| *count += 1).or_insert(1);
            let name = LogName { ordinal, ..name };
            let source = name.message().english();
            let generated_name = (!name.is_label()).then_some(name);
            Log { source, generated_name, entries: server.entries }
        });
        logs.collect()
    }
}

impl Processes {
    fn find(&self, line: &LogLine, message: &str) -> Option<usize> {
        let is_banner = message.starts_with(BANNER);
        let known = line.pid.and_then(|pid| {
            let is_sentinel = line.role == Some('X');
            self.by_pid.get(&(pid, is_sentinel)).copied()
        });
        let is_signal = line.role.is_none() && line.time_ms.is_none();
        let is_fork = line.role.is_none() && message.starts_with(['D', 'R']);
        let is_child = line.pid.is_none() || line.role == Some('C') || is_signal || is_fork;
        let index = known.or(self.current.filter(|_| is_child && !is_banner))?;
        let process = &self.all[index];
        let is_earlier = line.time_ms.zip(process.last_ms).is_some_and(|(a, b)| a + JUMP_MS < b);
        let is_restart = is_banner && process.has_role && process.entries.len() > 2;
        let may_share_pid = process.pid.is_none_or(|pid| pid <= CONTAINER_PID_MAX);
        let is_other = is_earlier && (may_share_pid || known.is_none());
        (!is_other && !is_restart).then_some(index)
    }
}

impl Process {
    fn push(&mut self, entry: LogEntry) {
        if self.entries.len() < START_ENTRIES {
            let message = entry.message();
            self.has_start |= START_MESSAGES.iter().any(|start| message.starts_with(start));
            let port = message.split_once(", port=").or(message.split_once("connections on port "));
            let port = port.and_then(|(_, port)| port.trim_end_matches('.').parse().ok());
            self.port = self.port.or(port);
        }
        self.is_sentinel |= entry.role == Some('X');
        self.has_role |= entry.role != Some('C');
        self.first_ms = self.first_ms.or(entry.time_ms);
        self.last_ms = entry.time_ms.or(self.last_ms);
        self.entries.push(entry);
    }

    fn is_continued_by(&self, next: &Process, writer: &Writer) -> bool {
        let is_later = self.last_ms.zip(next.first_ms).is_none_or(|(end, start)| end <= start);
        let is_same_port = self.port.zip(next.port).is_none_or(|(old, new)| old == new);
        let is_same = next.has_start || !self.has_role || matches!(writer, Writer::Named(_));
        is_later && is_same_port && is_same && self.is_sentinel == next.is_sentinel
    }

    /// The display name of this server's log. `count` is the number of servers that share `writer`.
    fn name(&self, writer: &Writer, count: usize) -> LogName {
        let (Writer::Named(label) | Writer::Passage(_, label)) = writer;
        let server = self.port.map(Server::Port).or(self.pid.map(Server::Process));
        let server = server.filter(|_| label.is_empty() || count > 1);
        LogName { label: label.clone(), server, ordinal: 1 }
    }
}

/// Merges the processes of one log source that are successive runs of the same server.
fn merge(processes: Vec<Process>, writer: &Writer) -> Vec<Process> {
    let mut servers: Vec<Process> = Vec::new();
    let mut latest = BTreeMap::new();
    for process in processes {
        let keys = [(process.is_sentinel, process.port), (process.is_sentinel, None)];
        let before = keys.iter().find_map(|key| latest.get(key).copied());
        let index = match before.filter(|&at: &usize| servers[at].is_continued_by(&process, writer))
        {
            Some(index) => {
                let server = &mut servers[index];
                server.port = server.port.or(process.port);
                server.has_role |= process.has_role;
                server.last_ms = process.last_ms.or(server.last_ms);
                server.entries.extend(process.entries);
                index
            }
            None => {
                servers.push(process);
                servers.len() - 1
            }
        };
        latest.extend(keys.map(|key| (key, index)));
    }
    servers
}
