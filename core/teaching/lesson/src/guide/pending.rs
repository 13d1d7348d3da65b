//! Notes for a terminal whose clock stands still, after a line whose effect needs time.

use hashslot_base::{NodeId, Time};
use hashslot_message::{Message, message};
use hashslot_node::Opinion;
use hashslot_sim::World;
use hashslot_sim::step::Port;

use super::containers::has_process;

/// The time for the election, after a failure has been detected.
const ELECTION_S: u64 = 2;
/// A line that takes longer, such as `sleep` or a reshard, has let its news spread.
const INSTANT_MS: u64 = 50;

/// The state before a line, as far as it tells what the line has set in motion.
pub struct Pending {
    /// The running masters that have slots and a running replica.
    masters: Vec<Port>,
    has_handshake: bool,
    claims: Vec<Claim>,
    at: Time,
}

/// A running member of a cluster, with its number of slots and its master.
type Claim = (Port, u16, Option<NodeId>);

impl Pending {
    /// Looks at the world before a line.
    pub fn before(world: &World) -> Pending {
        let running = || world.servers().filter(|(.., server)| server.is_running());
        let masters = running().filter(|(.., master)| {
            !master.node.own_slots().is_empty()
                && running().any(|(.., other)| other.node.master() == Some(master.node.id()))
        });
        Pending {
            masters: masters.map(|(_, port, _)| port).collect(),
            has_handshake: has_handshake(world),
            claims: claims(world),
            at: world.now(),
        }
    }

    /// Says how long to sleep, if the line has begun a failover or a handshake, or has changed what
    /// a node claims.
    pub fn note(&self, world: &World) -> Option<Message> {
        let has_met = !self.has_handshake && has_handshake(world);
        let on_meeting = has_met.then(|| {
            message!(
                "Time stands still here. After the last MEET, type sleep 5, so that the nodes get \
                 to know each other."
            )
        });

        let has_news = world.now().since(self.at).millis() < INSTANT_MS
            && !has_handshake(world)
            && claims(world).iter().any(|claim| !self.claims.contains(claim));
        let on_news = has_news.then(|| {
            message!("Time stands still here. Type sleep 5, so that all nodes learn of this.")
        });
        self.note_on_failover(world).or(on_meeting).or(on_news)
    }

    fn note_on_failover(&self, world: &World) -> Option<Message> {
        let running = || world.servers().filter(|(.., server)| server.is_running());
        let (node, replica) = self.masters.iter().find_map(|&node| {
            let id = world.node(node).filter(|_| !has_process(world, node))?.id();
            let (.., replica) = running().find(|(.., server)| server.node.master() == Some(id))?;
            Some((node, replica))
        })?;

        // The first ping without an answer leaves up to half a node timeout after the stop.
        let seconds = (replica.node.config().node_timeout_ms * 3 / 2).div_ceil(1_000) + ELECTION_S;
        Some(message!(
            "{node} has stopped, and time stands still here. To see the failover, type sleep \
             {seconds}.",
            node,
            seconds
        ))
    }
}

fn has_handshake(world: &World) -> bool {
    let mut views = world.servers().flat_map(|(.., server)| server.node.peer_views());
    views.any(|view| view.opinion == Opinion::Handshake)
}

fn claims(world: &World) -> Vec<Claim> {
    let running = world.servers().filter(|(.., server)| server.is_running());
    let members = running.filter(|(.., server)| server.node.peer_views().nth(1).is_some());
    members.map(|(_, port, it)| (port, it.node.own_slots().len(), it.node.master())).collect()
}
