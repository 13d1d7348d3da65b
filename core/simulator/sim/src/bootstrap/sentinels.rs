//! The Sentinel topology: one master, its replicas, and the Sentinels that monitor them.
//!
//! It is formed with the commands that an operator would send; the Sentinels discover the replicas
//! and each other. Simulated and real stages form the same way, so each phase is described as
//! commands and conditions.

use hashslot_base::SimDuration;
use hashslot_node::Switch;

use crate::Setup;
use crate::condition::{Condition, Opinion};
use crate::step::Port;

/// The name under which the Sentinels monitor the master.
pub const MASTER_NAME: &str = "mymaster";
/// The maximum number of Sentinels, and of replicas, in a stage.
pub const COUNT_MAX: u16 = 10;
/// The time allowed for Sentinels to connect to discovered instances, which they do on their next
/// tick. The stage begins after it.
pub const LINKED_WITHIN: SimDuration = SimDuration::from_millis(300);
/// The `failover-timeout`. With the default of three minutes, a split vote would cost six minutes.
const FAILOVER_TIMEOUT_MS: &str = "10000";

/// One phase of forming a Sentinel stage: commands to send, then conditions to wait for.
pub struct FormationPhase {
    /// The commands, each with the port of its target node.
    pub orders: Vec<(Port, Vec<String>)>,
    /// The conditions that must all hold before the next phase.
    pub until: Vec<Condition>,
}

impl Setup {
    /// Changes the setup to one standalone master with replicas and Sentinels. The node timeout
    /// becomes the Sentinels' `down-after-milliseconds`.
    pub fn with_sentinels(mut self, replicas: u16, sentinels: u16) -> Setup {
        self.config.cluster_enabled = Switch::No;
        Setup { masters: 1, replicas, empty: 0, sentinels, ..self }
    }

    /// The ports of the Sentinels, which follow those of the servers.
    pub fn sentinel_ports(&self) -> std::ops::Range<u16> {
        let end = self.first_port + self.nodes();
        end - self.sentinels..end
    }
}

/// Returns the phases that form a Sentinel stage whose master has the address `ip`. The quorum is a
/// majority.
pub fn formation_phases(setup: &Setup, ip: &str) -> [FormationPhase; 2] {
    let ports = || (setup.first_port..setup.sentinel_ports().end).filter_map(Port::new);
    let master = ports().next().expect("the master comes first");
    let replicas = || ports().skip(1).take(setup.replicas.into());
    let sentinels = || setup.sentinel_ports().filter_map(Port::new);
    let order = |to, words: &[&str]| (to, words.iter().map(|&word| word.to_owned()).collect());
    let master_port = setup.addr_of(master).port;
    let port = master_port.to_string();
    let attach = |to| [order(to, &["REPLICAOF", ip, &port]), order(to, &["CONFIG", "REWRITE"])];
    let watch = |to| monitor_commands(setup, ip, master_port).into_iter().map(move |it| (to, it));
    let knows_all =
        |by| ports().filter(move |&of| of != by).map(move |of| Condition::Knows { by, of });
    [
        FormationPhase {
            orders: replicas().flat_map(attach).collect(),
            until: replicas().map(|replica| Condition::Linked { replica, master }).collect(),
        },
        FormationPhase {
            orders: sentinels().flat_map(watch).collect(),
            until: sentinels().flat_map(knows_all).collect(),
        },
    ]
}

/// Returns the commands that make a new Sentinel monitor the master at `ip` and `port`.
pub fn monitor_commands(setup: &Setup, ip: &str, port: u16) -> Vec<Vec<String>> {
    let command = |words: &[&str]| words.iter().map(|&word| word.to_owned()).collect();
    let set = |name, value: &str| command(&["SENTINEL", "SET", MASTER_NAME, name, value]);
    let (port, quorum) = (port.to_string(), (setup.sentinels / 2 + 1).to_string());
    let mut commands = vec![
        command(&["SENTINEL", "MONITOR", MASTER_NAME, ip, &port, &quorum]),
        set("down-after-milliseconds", &setup.config.node_timeout_ms.max(1).to_string()),
        set("failover-timeout", FAILOVER_TIMEOUT_MS),
    ];
    let password = &setup.config.require_pass;
    commands.extend((!password.is_empty()).then(|| set("auth-pass", password)));
    commands
}

/// Evaluates `settled` for the running Sentinels and servers: all Sentinels name the same master
/// and consider it healthy, and each of its replicas is linked to it.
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
