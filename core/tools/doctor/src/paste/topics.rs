//! What the prose, commands and source code around the output of Redis are about.
//!
//! A topic is never evidence of a fault. It only decides which of several causes is named first.

/// The number of lines that are searched.
const LINES_MAX: usize = 2_000;

/// A subject that a text can mention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    Redis,
    Cluster,
    Sentinel,
    Containers,
    /// A service such as ElastiCache.
    Managed,
    Password,
    /// A restart, a failover or another change, before which the client has worked.
    Change,
    /// A client's timeout of less than a second.
    ShortTimeout,
    /// The framework, which configures its client library through properties.
    Spring,
    /// A range in braces after ADDSLOTS or DELSLOTS.
    SlotBraces,
    /// The question with which `redis-cli --cluster create` proposes its plan.
    CreatePlan,
    /// The line that follows a `yes` to that question.
    CreateAccepted,
    /// CLUSTER RESET, as a command or in a log.
    Reset,
}

/// The words of each topic, in lower case. The first stands for it in a transcript.
const WORDS: [(Topic, &[&str]); 13] = [
    (Topic::Redis, &["redis", "valkey", "cluster nodes", "cluster meet"]),
    (Topic::Cluster, &["cluster", "slot"]),
    (Topic::Sentinel, &["sentinel", "26379"]),
    (Topic::Containers, &["docker", "kubernetes", "kubectl", "k8s", "helm", ".svc", " pod"]),
    (Topic::Managed, &["elasticache", "cache.amazonaws", "memorydb", "cache.windows.net"]),
    (Topic::Password, &["<password"]),
    (
        Topic::Change,
        &[
            "restart",
            "reboot",
            "after failover",
            "after a failover",
            "cannot reconnect",
            "delete pod",
        ],
    ),
    (Topic::ShortTimeout, &["timeout=0.", "timeout = 0.", "timeout': 0.", "timeout\": 0."]),
    (Topic::Spring, &["springframework", "spring.redis", "spring.data.redis", "spring boot"]),
    (Topic::SlotBraces, &["addslots {", "delslots {"]),
    (Topic::CreatePlan, &["can i set the above"]),
    (Topic::CreateAccepted, &["nodes configuration updated"]),
    (Topic::Reset, &["cluster reset"]),
];

/// The topics that a text has mentioned.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Topics {
    bits: u16,
    lines: usize,
}

impl Topics {
    pub(crate) fn has(&self, topic: Topic) -> bool {
        self.bits >> topic as u8 & 1 == 1
    }

    pub(super) fn read(&mut self, line: &str) {
        self.lines += 1;
        if self.lines > LINES_MAX || line.starts_with("# ") {
            return;
        }
        // The domain of Kubernetes says nothing about the mode of Redis.
        let lower = super::head(line, 1_000).to_ascii_lowercase().replace("cluster.local", "");
        for (topic, words) in WORDS {
            self.bits |= u16::from(words.iter().any(|word| lower.contains(word))) << topic as u8;
        }
    }

    /// A line with the same topics, and nothing else.
    pub(super) fn to_line(self) -> String {
        let words = WORDS.iter().filter(|(topic, _)| self.has(*topic)).map(|(_, words)| words[0]);
        format!("(About: {})", words.collect::<Vec<_>>().join(", "))
    }
}
