//! The latest knowledge of one node.

use std::collections::BTreeMap;

use hashslot_node::Opinion;
use hashslot_report::{Container, Release};

use crate::info::Info;
use crate::names::printable;
use crate::poll::{Answer, Command, NodePoll, Replies};
use crate::table::{Row, Table};

/// The shortest time over which commands are counted.
const RATE_WINDOW_MS: u64 = 900;
const SETTINGS_MAX: usize = 100;

#[derive(Default)]
pub struct Node {
    /// The node's key on the stage.
    pub port: u16,
    /// The displayed name; empty until `names::assign` has run.
    pub name: String,
    /// The name of the node's container, or else its port in the lesson.
    pub given_name: Option<String>,
    pub container: Option<Container>,
    pub lesson_port: Option<u16>,
    pub reached_at: Option<String>,
    /// The address that the tables list.
    pub address: Option<String>,
    pub shard: Option<u16>,
    pub first_seen_ms: u64,
    pub answered_ms: Option<u64>,
    /// The most reliable entry about this node, in any table.
    pub row: Option<Row>,
    /// The last change of a peer's opinion about this node: its time, and the new opinion.
    pub last_verdict: Option<(u64, Opinion)>,
    /// The time and epoch of the promotion that has made this node a master.
    pub promotion: Option<(u64, u64)>,
    pub release: Option<String>,
    /// The cluster settings, as lines of a configuration file.
    pub settings: String,
    /// The last error of each command that the node refuses.
    pub refusals: BTreeMap<Command, String>,
    /// The node's own statements; `None` while it does not reply.
    pub live: Option<Live>,
}

/// The statements of a node that replies.
#[derive(Default)]
pub struct Live {
    pub info: Option<Info>,
    /// The last table. In a large cluster it is several polls old, like `cluster_info`.
    pub table: Option<Table>,
    pub cluster_info: Option<Info>,
    pub commands_per_second: Option<u64>,
    /// The start of the rate's window, and the command count then plus the poller's since.
    window: Option<(u64, u64)>,
}

impl Node {
    pub fn table(&self) -> Option<&Table> {
        self.live.as_ref()?.table.as_ref()
    }

    pub fn info(&self) -> Option<&Info> {
        self.live.as_ref()?.info.as_ref()
    }

    /// Whether the node reports `cluster_state:fail`; `None` if it reports nothing.
    pub fn is_cluster_down(&self) -> Option<bool> {
        Some(self.live.as_ref()?.cluster_info.as_ref()?.get("cluster_state")? == "fail")
    }

    /// Whether the node is loading its data, and therefore refuses most commands.
    pub fn is_loading(&self) -> bool {
        self.info().is_some_and(|info| info.get("loading") == Some("1"))
            || self.refusals.get(&Command::Auth).is_some_and(|error| error.starts_with("LOADING"))
    }

    /// Takes the names and the address under which the poller knows the node, and its refusal.
    pub fn identify(&mut self, poll: &NodePoll) {
        let name = poll.name.as_deref().filter(|name| !name.is_empty()).map(printable);
        let name = name.or(poll.lesson_port.map(|port| port.to_string()));
        let is_first_address = self.reached_at.is_none() && poll.address.is_some();
        if self.given_name.is_none() && (name.is_some() || is_first_address) {
            self.given_name = name;
            self.name.clear();
        }
        self.container.clone_from(&poll.container);
        self.lesson_port = poll.lesson_port.or(self.lesson_port);
        self.reached_at = poll.address.as_deref().map(printable).or(self.reached_at.take());
        match &poll.answer {
            Answer::Refused(error) => self.refusals.insert(Command::Auth, printable(error)),
            Answer::Silent | Answer::Replied(_) => self.refusals.remove(&Command::Auth),
            Answer::Pending => None,
        };
    }

    /// Takes the node's replies, of which `table` is already parsed.
    pub fn take(&mut self, replies: &Replies, table: Option<Table>, now_ms: u64) {
        self.answered_ms = Some(now_ms);
        for (command, error) in replies.outcomes() {
            match error {
                Some(error) => self.refusals.insert(command, printable(error)),
                None => self.refusals.remove(&command),
            };
        }
        let live = self.live.get_or_insert_default();
        if let Some(reply) = &replies.table {
            if let (Ok(unreadable), None) = (reply, &table) {
                self.refusals.insert(Command::ClusterNodes, printable(unreadable));
            }
            live.table = table;
        }
        if let Some(reply) = &replies.cluster_info {
            live.cluster_info = reply.as_deref().ok().map(Info::read);
        }
        live.info = replies.info.as_ref().and_then(|reply| reply.as_deref().ok()).map(Info::read);
        live.count(replies.outcomes().filter(|(_, error)| error.is_none()).count() as u64, now_ms);
        let release = live.info.as_ref().map(|info| Release::read(info.text()));
        if let Some(release) = release.filter(|release| !release.version.is_empty()) {
            self.release = Some(printable(&release.to_string()));
        }
        if let Some(Ok(settings)) = &replies.settings {
            let kept = settings.iter().filter(|(name, value)| is_copied(name, value));
            let lines = kept.take(SETTINGS_MAX).map(|(name, value)| format!("{name} {value}\n"));
            self.settings = lines.collect();
        }
    }
}

impl Live {
    /// Updates the rate. The next INFO will include the poller's `own` commands of this poll.
    fn count(&mut self, own: u64, now_ms: u64) {
        let total = self.info.as_ref().and_then(|info| info.number("total_commands_processed"));
        match self.window.zip(total) {
            Some(((start_ms, _), _)) if now_ms - start_ms < RATE_WINDOW_MS => {}
            counts => {
                self.commands_per_second = counts.map(|((start_ms, base), total)| {
                    let elapsed_ms = now_ms - start_ms;
                    let scaled = total.saturating_sub(base).saturating_mul(1_000);
                    scaled.saturating_add(elapsed_ms / 2) / elapsed_ms
                });
                self.window = total.map(|total| (now_ms, total));
            }
        }
        self.window = self.window.map(|(start_ms, base)| (start_ms, base.saturating_add(own)));
    }
}

/// Whether a setting is a number or switch of the cluster, and so neither a secret nor an address.
fn is_copied(name: &str, value: &str) -> bool {
    let is_name = name.len() < 64 && name.bytes().all(|c| c.is_ascii_lowercase() || c == b'-');
    let is_value = matches!(value, "yes" | "no") || value.parse::<u32>().is_ok();
    is_name && is_value && name.starts_with("cluster-") && !name.ends_with("-port")
}
