//! Evaluation of conditions against the simulated world.
//!
//! A condition is evaluated on the view of the node that it names, as ROLE, CLUSTER NODES, CLUSTER
//! INFO and CLUSTER SLOTS would report it. A node that is not running has no view.

use hashslot_base::NodeId;
use hashslot_node::{Health, Node, Opinion, PeerView, Role};

use crate::World;
use crate::bootstrap::sentinels::are_settled;
use crate::condition::{Condition, Opinion as Claim};
use crate::step::Port;

impl World {
    /// Returns whether the condition holds now; false if it names a node that does not exist.
    pub fn holds(&self, condition: &Condition) -> bool {
        self.evaluate(condition).unwrap_or(false)
    }

    fn evaluate(&self, condition: &Condition) -> Option<bool> {
        Some(match *condition {
            Condition::IsMaster(node) => self.running(node)?.is_master(),
            Condition::IsReplica { node, of: None } => {
                matches!(self.running(node)?.role(), Role::Replica { .. })
            }
            Condition::IsReplica { node, of: Some(of) } => {
                self.running(node)?.master() == Some(self.id_of(of)?)
            }
            Condition::Knows { by, of } => {
                self.peer_view(by, of).is_some_and(|belief| belief.opinion != Opinion::Handshake)
            }
            Condition::Sees { by, of, what } => sees(&self.peer_view(by, of)?, what),
            Condition::SeesOwner { by, owner, slot } => {
                self.running(by)?.owner_of(slot) == Some(self.id_of(owner)?)
            }
            Condition::NoOtherOwner { owner, slot } => {
                let others = self.servers().filter(|&(_, port, _)| port != owner);
                let mut others = others.filter(|(_, _, server)| server.is_running());
                !others.any(|(_, _, server)| server.node.owner_of(slot) == Some(server.node.id()))
            }
            Condition::ClusterOk(node) => self.running(node)?.health() == Health::Ok,
            Condition::ClusterFail(node) => self.running(node)?.health() == Health::Fail,
            Condition::Linked { replica, master } => {
                let node = self.running(replica)?;
                node.master() == Some(self.id_of(master)?) && node.replication().is_connected()
            }
            Condition::IsLoading(node) => self.running(node)?.is_loading(),
            Condition::Moves { source, slot } => self.running(source)?.is_exporting(slot),
            Condition::Settled => self.is_settled(),
        })
    }

    pub(super) fn running(&self, port: Port) -> Option<&Node> {
        let server = self.server(self.find(port)?)?;
        server.is_running().then_some(&server.node)
    }

    fn id_of(&self, port: Port) -> Option<NodeId> {
        Some(self.node(port)?.known_as())
    }

    pub(super) fn peer_view(&self, by: Port, of: Port) -> Option<PeerView<'_>> {
        self.running(by)?.peer_view(self.id_of(of)?)
    }

    /// Returns whether all running nodes agree on roles, replication topology, slot ownership and
    /// FAIL flags.
    fn is_settled(&self) -> bool {
        let views = self.servers().filter(|(_, _, server)| server.is_running());
        if self.setup.sentinels > 0 {
            let is_sentinel = |port: &Port| self.sentinels.contains(port);
            let (sentinels, servers): (Vec<_>, Vec<_>) =
                views.map(|(_, port, _)| port).partition(is_sentinel);
            return !sentinels.is_empty()
                && are_settled(&sentinels, &servers, |it| self.holds(&it));
        }
        self.nodes_agree(|_| true)
    }

    /// Returns whether there are running nodes for which `counts` is true, and all of them agree on
    /// roles, slot ownership and FAIL flags.
    pub fn nodes_agree(&self, counts: impl Fn(&Node) -> bool) -> bool {
        let running = self.servers().filter(|(_, _, server)| server.is_running());
        let mut nodes = running.map(|(_, _, server)| &server.node).filter(|node| counts(node));
        let Some(first) = nodes.next().map(view) else { return false };
        nodes.all(|node| views_agree(&first, &view(node)))
    }
}

fn sees(belief: &PeerView<'_>, what: Claim) -> bool {
    match what {
        Claim::Ok => belief.opinion == Opinion::Ok,
        Claim::Pfail => belief.opinion == Opinion::Pfail,
        Claim::Fail => belief.opinion == Opinion::Fail,
        Claim::Sdown => matches!(belief.opinion, Opinion::Sdown | Opinion::Odown),
        Claim::Odown => belief.opinion == Opinion::Odown,
        Claim::Master => belief.role == Role::Master,
        Claim::Replica => matches!(belief.role, Role::Replica { .. }),
    }
}

/// Returns a node's view of all known nodes, sorted by node ID.
fn view(node: &Node) -> Vec<PeerView<'_>> {
    let mut beliefs: Vec<_> = node.peer_views().collect();
    beliefs.sort_unstable_by_key(|belief| belief.id);
    beliefs
}

fn views_agree(one: &[PeerView<'_>], other: &[PeerView<'_>]) -> bool {
    let failed = |belief: &PeerView<'_>| belief.opinion == Opinion::Fail;
    one.len() == other.len()
        && one.iter().zip(other).all(|(one, other)| {
            one.id == other.id
                && one.role == other.role
                && failed(one) == failed(other)
                && one.slots.same(other.slots)
        })
}
