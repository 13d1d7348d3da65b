//! The fault and maintenance scenarios that are applied to a cluster under load.

use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use serde::Deserialize;

/// A titled sequence of steps.
pub struct Scenario {
    pub title: &'static str,
    steps: &'static [Step],
}

enum Step {
    /// Runs a line through `hashslot ctl do`. The first node is 7000.
    Do(&'static str),
    Wait(Duration),
    /// Waits until the node's ROLE reply contains this word.
    Until(&'static str, &'static str),
    /// Moves this many slots from one node to another with `redis-cli --cluster reshard`.
    Move(u32, &'static str, &'static str),
}

use Step::{Do, Move, Until, Wait};

const fn seconds(count: u64) -> Step {
    Wait(Duration::from_secs(count))
}

pub const SCENARIOS: [Scenario; 10] = [
    Scenario { title: "A master dies. Its replica takes over.", steps: &[Do("$ kill 7001")] },
    Scenario {
        title: "A master hangs: it accepts connections, but does not answer.",
        steps: &[Do("$ pause 7001")],
    },
    Scenario {
        title: "A master is restarted before its replica takes over.",
        steps: &[Do("$ kill 7001"), seconds(1), Do("$ restart 7001")],
    },
    Scenario {
        title: "A replica takes over on request (CLUSTER FAILOVER).",
        steps: &[Do("7004> CLUSTER FAILOVER")],
    },
    Scenario { title: "The node that the client was given dies.", steps: &[Do("$ kill 7000")] },
    Scenario {
        title: "1,000 slots move to another master.",
        steps: &[Move(1_000, "7000", "7001")],
    },
    Scenario {
        title: "A new master joins and gets 1,000 slots.",
        steps: &[
            Do("$ add node 7006"),
            Do("7006> CLUSTER MEET 127.0.0.1 7000"),
            seconds(3),
            Move(1_000, "7000", "7006"),
        ],
    },
    Scenario {
        title: "New nodes take the place of a master and its replica.",
        steps: &[
            Do("$ add node 7006"),
            Do("7006> CLUSTER MEET 127.0.0.1 7000"),
            seconds(3),
            Do("7006> CLUSTER REPLICATE <id 7001>"),
            Until("7006", "connected"),
            seconds(1),
            Do("7006> CLUSTER FAILOVER"),
            Until("7006", "master"),
            seconds(1),
            Do("$ kill 7001"),
            Do("$ kill 7004"),
        ],
    },
    Scenario {
        title: "Clients cannot reach a master for 5 seconds.",
        steps: &[Do("$ cut outside <-> 7001"), seconds(5), Do("$ heal")],
    },
    Scenario {
        title: "A master is cut off from the other nodes for 5 seconds.",
        steps: &[Do("$ partition 7001 | 7000 7002 7003 7004 7005"), seconds(5), Do("$ heal")],
    },
];

impl Scenario {
    pub fn apply(&self, cluster: &Cluster) -> io::Result<()> {
        for step in self.steps {
            match step {
                Do(line) => cluster.perform(line)?,
                Wait(span) => sleep(*span),
                Until(port, word) => cluster.wait_for_role(port, word)?,
                Move(slots, from, to) => cluster.move_slots(*slots, from, to)?,
            }
        }
        Ok(())
    }
}

/// A served cluster of three masters with one replica each.
pub struct Cluster {
    child: Child,
    program: std::path::PathBuf,
    url: String,
    pub first_port: u16,
}

#[derive(Deserialize)]
struct Ready {
    url: String,
    nodes: Vec<Node>,
}

#[derive(Deserialize)]
struct Node {
    port: u16,
}

impl Cluster {
    pub fn start(program: &Path) -> io::Result<Cluster> {
        let mut child = Command::new(program)
            .args(["serve", "--redis", "--ready-json", "--no-page", "--port", "0"])
            .args(["--speed", "1", "--node-timeout", "2s"])
            .stdout(Stdio::piped())
            .spawn()?;
        let mut line = String::new();
        BufReader::new(child.stdout.take().expect("its output is piped")).read_line(&mut line)?;
        let ready: Ready = serde_json::from_str(&line)?;
        let first_port = ready.nodes.first().map_or(0, |node| node.port);
        Ok(Cluster { child, program: program.to_owned(), url: ready.url, first_port })
    }

    /// Replaces the lesson ports (7000 and up) with the actual ones.
    fn with_real_ports(&self, text: &str) -> String {
        (0..7).fold(text.to_owned(), |text, index| {
            text.replace(&(7000 + index).to_string(), &(self.first_port + index).to_string())
        })
    }

    fn perform(&self, line: &str) -> io::Result<()> {
        let line = self.with_real_ports(line);
        let output =
            Command::new(&self.program).args(["ctl", "do", &line, "--at", &self.url]).output()?;
        let stdout = String::from_utf8_lossy(&output.stdout);
        let stderr = String::from_utf8_lossy(&output.stderr);
        match output.status.success() && !stdout.contains("ERR") {
            true => Ok(()),
            false => Err(io::Error::other(format!("{line}: {stdout}{stderr}"))),
        }
    }

    fn id(&self, port: &str) -> io::Result<String> {
        let output = Command::new("redis-cli").args(["-p", port, "CLUSTER", "MYID"]).output()?;
        Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    }

    fn wait_for_role(&self, port: &str, word: &str) -> io::Result<()> {
        const POLL: Duration = Duration::from_millis(100);
        const TRIES: u32 = 300;
        let port = self.with_real_ports(port);
        for _ in 0..TRIES {
            let output = Command::new("redis-cli").args(["-p", &port, "ROLE"]).output()?;
            if String::from_utf8_lossy(&output.stdout).lines().any(|line| line == word) {
                return Ok(());
            }
            sleep(POLL);
        }
        Err(io::Error::other(format!("{port} is never {word}")))
    }

    fn move_slots(&self, slots: u32, from: &str, to: &str) -> io::Result<()> {
        let (from, to) = (self.with_real_ports(from), self.with_real_ports(to));
        let output = Command::new("redis-cli")
            .args(["--cluster", "reshard", &format!("127.0.0.1:{from}"), "--cluster-yes"])
            .args(["--cluster-from", &self.id(&from)?, "--cluster-to", &self.id(&to)?])
            .args(["--cluster-slots", &slots.to_string()])
            .output()?;
        match output.status.success() {
            true => Ok(()),
            false => Err(io::Error::other(String::from_utf8_lossy(&output.stdout).into_owned())),
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
