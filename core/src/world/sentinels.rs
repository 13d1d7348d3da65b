//! A stage with Sentinels: one master, its replicas, and the Sentinels that watch them.
//!
//! It forms from the commands that a person would send. The Sentinels find the replicas and each
//! other by themselves. Simulated and real stages form alike, so each step is written here as
//! commands and conditions.

use super::Setup;
use super::condition::{Condition, Opinion};
use super::step::Port;
use crate::node::Switch;
use crate::words::Span;

/// The name under which the Sentinels know the master.
pub const MASTER_NAME: &str = "mymaster";
/// As many Sentinels, and as many replicas, as a stage may have.
pub const COUNT_MAX: u16 = 10;
/// A Sentinel connects at its next tick to whom it has found. A stage begins after this time.
pub const LINKED_WITHIN: Span = Span::from_millis(300);
/// With the usual three minutes, an election without a winner would cost six minutes.
const FAILOVER_TIMEOUT_MS: &str = "10000";

/// Commands for nodes, and what is waited for afterwards.
pub struct Round {
    pub orders: Vec<(Port, Vec<String>)>,
    pub until: Vec<Condition>,
}

impl Setup {
    /// The same with one master, which has no cluster. Its node timeout is the
    /// `down-after-milliseconds` of the Sentinels.
    pub fn with_sentinels(mut self, replicas: u16, sentinels: u16) -> Setup {
        self.config.cluster_enabled = Switch::No;
        Setup { masters: 1, replicas, empty: 0, sentinels, ..self }
    }

    /// The ports of the Sentinels, which come after those of the servers.
    pub fn sentinel_ports(&self) -> std::ops::Range<u16> {
        let end = self.first_port + self.nodes();
        end - self.sentinels..end
    }
}

/// How the stage forms, if its master has the address `ip`. The quorum is a majority.
pub fn founding(setup: &Setup, ip: &str) -> [Round; 2] {
    let ports = || (setup.first_port..setup.sentinel_ports().end).filter_map(Port::new);
    let master = ports().next().expect("the master comes first");
    let replicas = || ports().skip(1).take(setup.replicas.into());
    let sentinels = || setup.sentinel_ports().filter_map(Port::new);
    let order = |to, words: &[&str]| (to, words.iter().map(|&word| word.to_owned()).collect());
    let (port, quorum) = (master.to_string(), (setup.sentinels / 2 + 1).to_string());
    let attach = |to| [order(to, &["REPLICAOF", ip, &port]), order(to, &["CONFIG", "REWRITE"])];
    let watch = |to| {
        let set = |name, value: &str| order(to, &["SENTINEL", "SET", MASTER_NAME, name, value]);
        let mut orders = vec![
            order(to, &["SENTINEL", "MONITOR", MASTER_NAME, ip, &port, &quorum]),
            set("down-after-milliseconds", &setup.config.node_timeout_ms.max(1).to_string()),
            set("failover-timeout", FAILOVER_TIMEOUT_MS),
        ];
        let password = &setup.config.require_pass;
        orders.extend((!password.is_empty()).then(|| set("auth-pass", password)));
        orders
    };
    let knows_all =
        |by| ports().filter(move |&of| of != by).map(move |of| Condition::Knows { by, of });
    [
        Round {
            orders: replicas().flat_map(attach).collect(),
            until: replicas().map(|replica| Condition::Linked { replica, master }).collect(),
        },
        Round {
            orders: sentinels().flat_map(watch).collect(),
            until: sentinels().flat_map(knows_all).collect(),
        },
    ]
}

/// `settled`, of the Sentinels and servers that run: all Sentinels name the same master and see it
/// as well, and each of its replicas has a link to it.
pub fn are_settled(
    sentinels: &[Port],
    servers: &[Port],
    mut holds: impl FnMut(Condition) -> bool,
) -> bool {
    let sees = |of, what| sentinels.iter().map(move |&by| Condition::Sees { by, of, what });
    let named = servers.iter().find(|&&of| sees(of, Opinion::Master).all(&mut holds));
    let Some(&master) = named else { return false };
    holds(Condition::IsMaster(master))
        && sees(master, Opinion::Ok).all(&mut holds)
        && servers.iter().all(|&replica| {
            !sees(replica, Opinion::Replica).any(&mut holds)
                || holds(Condition::Linked { replica, master })
        })
}
