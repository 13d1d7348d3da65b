//! The Redis Cluster protocol: a node's view of the cluster, and the rules that act on it.
//!
//! A node's view comes only from the messages that it received. Keys, clients and the clock belong
//! to its server, which the cluster state instructs to replicate a master, delete keys or pause
//! writes.

mod add_slots;
mod atomic_slot_migration;
mod before_sleep;
mod bus_links;
mod bus_receive;
mod commands;
#[path = "../compat/cluster.rs"]
mod compat;
mod cron;
mod election;
mod endpoint;
mod epoch;
mod failure_detection;
mod forget_reset;
mod gossip;
mod introspection;
mod manual_failover;
mod meet;
mod nodes_conf;
mod peers;
mod redirect;
mod replica_migration;
mod set_slot;
mod shard;
mod slot_ownership;
mod state;
#[cfg(test)]
pub(crate) mod test_support;
mod verify_keys;
mod view;
mod vote;

use std::sync::Arc;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Reply, Role as Part, Spec};

use crate::io::bus_message::{Body, Header, Kind, Publication};
use crate::io::fact::{Fact, ReplicaReason};
use crate::server::{Additions, Asked, Heard, Mode, Profile, Reach, Server};

pub use commands::{specs, specs_of};
pub use compat::{Exchanged, Round, Times};
pub use cron::draw_oldest;
pub use epoch::Epochs;
pub use gossip::{Drawn, draw_told};
pub use nodes_conf::{Beginning, Corrupt, Durable};
pub use peers::{Open, PeerIdx};
pub use view::{Belief, Linked, Opinion, Role};

use atomic_slot_migration::Jobs;
use before_sleep::Todo;
use bus_links::Links;
use election::Election;
use forget_reset::Blacklist;
use introspection::Counters;
use manual_failover::ManualFailover;
use peers::{MYSELF, OpenSlots, Peers, SlotTable};
use replica_migration::Migration;
use state::ClusterState;

/// One node's cluster state (Redis: `clusterState`).
#[derive(Clone, Debug)]
pub struct Member {
    peers: Peers,
    blacklist: Blacklist,
    slots: SlotTable,
    open: OpenSlots,
    epochs: Epochs,
    state: ClusterState,
    election: Election,
    manual: Option<ManualFailover>,
    migration: Migration,
    /// Atomic slot migrations (CLUSTER MIGRATESLOTS).
    jobs: Jobs,
    /// The number of PFAIL nodes at the last cron run (`stats_pfail_nodes`).
    pfail_count: usize,
    /// The peer table version at the cron's last link check, which is skipped while it is
    /// unchanged.
    linked_at: Option<u64>,
    links: Links,
    counters: Counters,
    todo: Todo,
    saved: Arc<Durable>,
    /// The version profile, used here to select the available commands.
    profile: Profile,
    /// The last applied value of `cluster-announce-ip`.
    announced_ip: Option<std::net::Ipv4Addr>,
    /// The bus message type set by DEBUG DROP-CLUSTER-PACKET-FILTER.
    deaf_to: Option<Kind>,
    /// The last header built, with its cache key.
    said: Option<(gossip::Grounds, Arc<Header>)>,
}

impl Member {
    pub fn new(beginning: Beginning, server: &mut Server) -> Member {
        let Beginning { peers, slots, open, epochs, saved } = beginning;
        let mut member = Member {
            peers,
            blacklist: Blacklist::default(),
            slots,
            open,
            epochs,
            state: ClusterState::default(),
            election: Election::default(),
            manual: None,
            migration: Migration::default(),
            jobs: Jobs::default(),
            pfail_count: 0,
            linked_at: None,
            links: Links::default(),
            counters: Counters::default(),
            todo: Todo::default(),
            saved,
            profile: *server.profile(),
            announced_ip: None,
            deaf_to: None,
            said: None,
        };
        if member.shard_of(MYSELF).is_none() {
            member.found_shard(server);
        }
        member.update_own_address(server);
        member.update_own_flags(server);
        member.save();
        member
    }

    /// Sets this node's role in both the peer table and the server.
    fn take_part(&mut self, part: Part, server: &mut Server) {
        self.peers[MYSELF].set_role(part);
        server.set_role(part);
    }

    /// Makes this node a replica of `master` (`clusterSetMaster`).
    pub(super) fn become_replica_of(
        &mut self,
        master: PeerIdx,
        why: ReplicaReason,
        server: &mut Server,
    ) {
        let stays = self.are_one_shard(MYSELF, master);
        if !(stays && server.profile().replicas_know_open_slots) {
            self.open = OpenSlots::default();
        }
        if self.peers.me().is_master() {
            self.take_part(Part::Replica, server);
        } else {
            // Even if the master is unchanged, this node moves to the end of its replica list.
            self.peers.set_master(MYSELF, None);
        }
        self.peers.set_master(MYSELF, Some(master));
        self.join_shard_of(MYSELF, master);
        let of = self.peers[master].id;
        let scope = server.out().begin(Fact::BecameReplica { of, why });
        self.follow(master, server);
        self.end_manual_failover(server);
        server.out().end(scope);
        // Replica migration does not trigger a save; it is saved with the next change.
        if why != ReplicaReason::Migration {
            self.todo.update_state_and_save();
        }
        self.todo.tell_everybody = server.profile().tells_role_at_once;
    }

    /// Makes the server replicate `master` (`replicationSetMaster`).
    fn follow(&self, master: PeerIdx, server: &mut Server) {
        server.follow(self.peers[master].id, self.peers[master].addr);
    }

    /// Writes nodes.conf (`clusterSaveConfig`).
    fn save(&mut self) {
        let open = self.open_slots().collect();
        let saved = Arc::make_mut(&mut self.saved);
        saved.update(&self.peers, open, self.epochs);
        self.peers.all_kept();
        self.todo.save = false;
    }

    /// The last saved nodes.conf, which a restart will load.
    pub fn durable(&self) -> Arc<Durable> {
        self.saved.clone()
    }

    /// The master of this node's shard, and its replicas (`clusterGetNodesServingMySlots`).
    fn shard_members(&self) -> Vec<PeerIdx> {
        let Some(master) = self.peers.shard_master(MYSELF) else { return Vec::new() };
        std::iter::once(master).chain(self.peers.replicas_of(master)).collect()
    }

    /// Unsubscribes clients from the shard channels of slots that have left this node's shard.
    pub fn close_shard_channels(&mut self, server: &mut Server) {
        if let Some(left) = self.slots.take_left() {
            server.close_shard_channels(&left);
        }
    }
}

impl Mode for Member {
    fn redirect(
        &self,
        server: &Server,
        command: &Spec,
        calls: &[Asked<'_>],
        client: ConnId,
    ) -> Option<Reply> {
        self.route(command, calls, client, server).err()
    }

    fn turns_away(
        &self,
        server: &Server,
        client: ConnId,
        command: &Spec,
        key: &Bytes,
    ) -> Option<Reply> {
        self.keep_waiting(key, command, client, server).err()
    }

    fn additions(&self) -> Additions {
        self.profile.additions
    }

    fn commands(&self) -> Vec<&'static Spec> {
        commands::rows_of(&self.profile).map(|row| &row.spec).collect()
    }

    fn run(
        &mut self,
        server: &mut Server,
        command: &'static Spec,
        client: ConnId,
        args: &[Bytes],
    ) -> Reply {
        let profile = self.profile;
        let mut rows = commands::rows_of(&profile);
        let row = rows.find(|row| std::ptr::eq(&row.spec, command)).expect("it is of this table");
        let reply = (row.run)(self, client, args, server).unwrap_or_else(|error| error);
        // Subscribers are notified before the reply is sent.
        self.close_shard_channels(server);
        reply
    }

    fn obey(&mut self, server: &mut Server, args: &[Bytes]) {
        if server.profile().replicas_know_open_slots {
            set_slot::obey(self, args, server);
        }
    }

    fn hear_taker(&mut self, server: &mut Server, conn: ConnId, heard: Heard) {
        Member::hear_taker(self, conn, heard, server);
    }

    fn debug(&mut self, server: &mut Server, client: ConnId, args: &[Bytes]) -> Option<Reply> {
        commands::debug::debug(self, client, args, server)
    }

    fn publish(&mut self, server: &mut Server, said: Publication, reach: Reach) {
        match reach {
            Reach::Everybody => {
                let message = self.message(Body::Publish(said), server);
                self.broadcast(&message, server);
            }
            Reach::Shard => {
                let message = self.message(Body::PublishShard(said), server);
                for index in self.shard_members() {
                    if let Some(link) = self.peers[index].link {
                        self.send_message(link, message.clone(), server);
                    }
                }
            }
        }
    }

    fn follow_settings(&mut self, server: &mut Server) {
        self.todo.own_address = true;
        self.update_own_flags(server);
    }

    fn links(&self) -> u64 {
        2 * (self.peers.len() as u64 - 1)
    }
}
