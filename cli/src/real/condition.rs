//! Evaluates conditions on a real cluster, from the ROLE, CLUSTER NODES and CLUSTER INFO replies of
//! the nodes they name. A node that is not running has no view.
//!
//! Polling can miss a PFAIL that becomes FAIL within milliseconds, so a wait for PFAIL also accepts
//! a FAIL that was not there at the start.

use std::time::{Duration, Instant};

use hashslot_core::base::{NodeId, Span};
use hashslot_core::sim::bootstrap::sentinels::are_settled;
use hashslot_core::sim::condition::{Condition, Opinion};
use hashslot_core::sim::step::Port;
use hashslot_core::store::Reply;

use super::{Cluster, Row, Standing, Topology, Trouble, Verdict, sentinel_view, stop};

/// The interval at which a condition is polled.
const POLL: Duration = Duration::from_millis(5);

/// A cluster whose nodes can be queried to evaluate conditions.
pub trait Witness {
    /// Returns the ports of the running nodes.
    fn running(&self) -> Vec<Port>;
    /// Returns the ID that identifies `node` in the replies of this cluster.
    fn id_of(&self, node: Port) -> Option<NodeId>;
    /// Sends a command to a node and returns its reply; `None` if the node is not running.
    fn reply(&mut self, node: Port, words: &[&str]) -> Option<Reply>;
    fn is_sentinel(&self, _node: Port) -> bool {
        false
    }
}

impl Cluster {
    /// Whether the condition holds now. False if it names a node that does not exist.
    pub fn holds(&mut self, condition: &Condition) -> bool {
        holds(self, condition)
    }

    /// Whether a replica's link to its master is connected.
    pub fn is_linked(&mut self, replica: Port) -> bool {
        role(self, replica).is_some_and(|role| role.is_connected)
    }
}

impl Witness for Cluster {
    fn running(&self) -> Vec<Port> {
        let ports = self.nodes().ports().into_iter();
        ports.filter(|&port| self.nodes().standing(port) == Some(Standing::Running)).collect()
    }

    fn id_of(&self, node: Port) -> Option<NodeId> {
        Cluster::id_of(self, node)
    }

    fn reply(&mut self, node: Port, words: &[&str]) -> Option<Reply> {
        self.ask_node(node, words)
    }

    fn is_sentinel(&self, node: Port) -> bool {
        self.setup().sentinel_ports().contains(&node.number())
    }
}

/// Polls until the condition holds; fails after `within` or on interrupt. `live` is called between
/// polls to wait until the given instant.
pub fn wait_for<W: Witness>(
    by: &mut W,
    condition: &Condition,
    within: Span,
    mut live: impl FnMut(&mut W, Instant),
) -> Verdict {
    let limit = Instant::now() + Duration::from_micros(within.micros());
    let next = successor(condition).filter(|next| !holds(by, next));
    while !holds(by, condition) && !next.is_some_and(|next| holds(by, &next)) {
        if Instant::now() >= limit || stop::is_wanted() {
            return Err(Trouble::new(format!("{condition} did not come true in time")));
        }
        live(by, Instant::now() + POLL);
    }
    Ok(())
}

/// Returns the condition that follows a transient one which polling may miss: FAIL after PFAIL.
fn successor(condition: &Condition) -> Option<Condition> {
    match *condition {
        Condition::Sees { by, of, what: Opinion::Pfail } => {
            Some(Condition::Sees { by, of, what: Opinion::Fail })
        }
        _ => None,
    }
}

/// Whether the condition holds now. False if it names a node that does not exist.
pub fn holds(by: &mut impl Witness, condition: &Condition) -> bool {
    judge(by, condition).unwrap_or(false)
}

fn judge(witness: &mut impl Witness, condition: &Condition) -> Option<bool> {
    Some(match *condition {
        Condition::IsMaster(node) => role(witness, node)?.master.is_none(),
        Condition::IsReplica { node, of: None } => role(witness, node)?.master.is_some(),
        Condition::IsReplica { node, of: Some(of) } => role(witness, node)?.master == Some(of),
        Condition::Knows { by, of } if witness.is_sentinel(by) => {
            sentinel_view::flags(witness, by, of).is_some()
        }
        Condition::Sees { by, of, what } if witness.is_sentinel(by) => {
            sentinel_view::sees(&sentinel_view::flags(witness, by, of)?, what)
        }
        Condition::Knows { by, of } => !belief(witness, by, of)?.has("handshake"),
        Condition::Sees { by, of, what } => sees(&belief(witness, by, of)?, what),
        Condition::SeesOwner { by, owner, slot } => belief(witness, by, owner)?.owns(slot),
        Condition::NoOtherOwner { owner, slot } => {
            let others = witness.running().into_iter().filter(|&port| port != owner);
            let owns = |port| Some(belief(witness, port, port)?.owns(slot));
            !others.map(owns).collect::<Option<Vec<bool>>>()?.contains(&true)
        }
        Condition::ClusterOk(node) => state(witness, node)? == "ok",
        Condition::ClusterFail(node) => state(witness, node)? == "fail",
        Condition::Linked { replica, master } => {
            let role = role(witness, replica)?;
            role.master == Some(master) && role.is_connected
        }
        Condition::Settled => is_settled(witness),
    })
}

fn role(witness: &mut impl Witness, node: Port) -> Option<Role> {
    match witness.reply(node, &["ROLE"])? {
        Reply::Array(parts) => Role::read(&parts),
        _ => None,
    }
}

fn text(witness: &mut impl Witness, node: Port, words: &[&str]) -> Option<String> {
    match witness.reply(node, words)? {
        Reply::Bulk(text) | Reply::Verbatim { text, .. } => {
            Some(String::from_utf8_lossy(&text).into_owned())
        }
        _ => None,
    }
}

fn topology(witness: &mut impl Witness, node: Port) -> Option<Topology> {
    Topology::parse(&text(witness, node, &["CLUSTER", "NODES"])?)
}

fn belief(witness: &mut impl Witness, by: Port, of: Port) -> Option<Row> {
    let id = witness.id_of(of)?;
    topology(witness, by)?.row(id).cloned()
}

fn state(witness: &mut impl Witness, node: Port) -> Option<String> {
    let info = text(witness, node, &["CLUSTER", "INFO"])?;
    let state = info.lines().find_map(|line| line.strip_prefix("cluster_state:"))?;
    Some(state.trim().to_owned())
}

fn is_settled(witness: &mut impl Witness) -> bool {
    let running = witness.running();
    let (sentinels, servers): (Vec<Port>, Vec<Port>) =
        running.iter().partition(|&&port| witness.is_sentinel(port));
    if !sentinels.is_empty() {
        return are_settled(&sentinels, &servers, |condition| holds(witness, &condition));
    }
    let views: Option<Vec<Topology>> =
        running.into_iter().map(|port| topology(witness, port)).collect();
    match views.as_deref() {
        Some([first, others @ ..]) => others.iter().all(|other| first.agrees_with(other)),
        Some([]) | None => false,
    }
}

struct Role {
    master: Option<Port>,
    is_connected: bool,
}

impl Role {
    fn read(parts: &[Reply]) -> Option<Role> {
        let is = |part: &Reply, text: &'static str| *part == Reply::bulk(text);
        match parts {
            [name, ..] if is(name, "master") => Some(Role { master: None, is_connected: false }),
            [name, _, Reply::Integer(port), state, ..] if is(name, "slave") => Some(Role {
                master: Port::new(u16::try_from(*port).ok()?),
                is_connected: is(state, "connected"),
            }),
            _ => None,
        }
    }
}

fn sees(row: &Row, what: Opinion) -> bool {
    match what {
        Opinion::Ok => !row.has("fail?") && !row.has("fail") && !row.has("handshake"),
        Opinion::Pfail => row.has("fail?"),
        Opinion::Fail => row.has("fail"),
        Opinion::Master => row.has("master"),
        Opinion::Replica => row.has("slave"),
        Opinion::Sdown | Opinion::Odown => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = "0123456789012345678901234567890123456789";

    /// A mock node that reports a sequence of flags for a peer; the last entry persists.
    struct Fickle(Vec<&'static str>);

    impl Witness for Fickle {
        fn running(&self) -> Vec<Port> {
            Vec::new()
        }

        fn id_of(&self, _: Port) -> Option<NodeId> {
            NodeId::parse(ID.as_bytes())
        }

        fn reply(&mut self, _: Port, _: &[&str]) -> Option<Reply> {
            let flags = self.0[0];
            Some(Reply::bulk(format!("{ID} 127.0.0.1:7001@17001 {flags} - 0 0 2 connected 5\n")))
        }
    }

    fn waits_for(what: &str, within: Span, flags: &[&'static str]) -> bool {
        let condition = Condition::parse(&format!("7000 sees 7001 {what}")).unwrap();
        let live = |node: &mut Fickle, _| {
            if node.0.len() > 1 {
                node.0.remove(0);
            }
        };
        wait_for(&mut Fickle(flags.to_vec()), &condition, within, live).is_ok()
    }

    #[test]
    fn a_pfail_that_was_over_before_anybody_looked_has_been() {
        let long = Span::from_secs(60);
        assert!(waits_for("pfail", long, &["master", "master,fail?"]));
        assert!(waits_for("pfail", long, &["master", "master,fail"]));
        // A node that was FAIL from the start has not passed through PFAIL.
        assert!(!waits_for("pfail", Span::ZERO, &["master,fail"]));
        assert!(!waits_for("fail", Span::ZERO, &["master,fail?"]));
    }
}
