//! The other half of a cluster node: what it believes of others, and what it does about them.
//!
//! A member knows only what messages told it. It owns no key, no client and no clock: these are its
//! server's, which it may tell to follow a master, to drop keys or to hold writes back.
//!
//! | file | concern |
//! |---|---|
//! | `peers` | whom it knows, who owns which slot, who follows and who doubts whom |
//! | `links`, `receive`, `tick`, `todo` | connections, the order of effects, the timer |
//! | `gossip`, `failure` | telling and judging others |
//! | `epoch`, `ownership`, `redirect` | whose claim counts, and where clients are sent |
//! | `shard`, `election`, `vote` | succession |
//! | `manual_failover`, `replica_migration` | succession by command; who goes to a bare master |
//! | `state` | serving or not |
//! | `endpoint` | announced addresses and hostnames |
//! | `transfer` | slots that move as a whole |
//! | `commands`, `assign`, `set_slot`, `membership`, `report` | CLUSTER |
//! | `verify`, `conf` | what a start finds: keys, and nodes.conf |
//! | `calm` | whether it would only exchange heartbeats |
//! | `view` | what others may see of it |

mod assign;
mod calm;
mod commands;
mod conf;
mod election;
mod endpoint;
mod epoch;
mod failure;
mod gossip;
mod links;
mod manual_failover;
mod membership;
mod ownership;
mod peers;
mod receive;
mod redirect;
mod replica_migration;
mod report;
mod set_slot;
mod shard;
mod state;
#[cfg(test)]
pub(crate) mod test_member;
mod tick;
mod todo;
mod transfer;
mod verify;
mod view;
mod vote;

use std::sync::Arc;

use bytes::Bytes;

use crate::data::{Reply, Role as Part, Spec};
use crate::port::bus::{Body, Header, Kind, Publication};
use crate::port::fact::{Fact, ReplicaReason};
use crate::server::{Additions, Asked, Heard, Mode, Profile, Reach, Server};
use crate::words::{Addr, ConnId, NodeId};

pub use calm::{Exchanged, Round, Times};
pub use commands::{specs, specs_of};
pub use conf::{Beginning, Corrupt, Durable};
pub use epoch::Epochs;
pub use gossip::{Drawn, draw_told};
pub use peers::{Open, PeerIdx};
pub use tick::draw_oldest;
pub use view::{Belief, Linked, Opinion, Role};

use election::Election;
use links::Links;
use manual_failover::ManualFailover;
use membership::Blacklist;
use peers::{Flags, MYSELF, OpenSlots, Peers, SlotTable};
use replica_migration::Migration;
use report::Counters;
use state::ClusterState;
use todo::Todo;
use transfer::Jobs;

/// What one node knows of its cluster.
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
    /// The slots that move as a whole.
    jobs: Jobs,
    /// The PFAIL nodes that the last tick counted.
    pfail_count: usize,
    /// The version of the peers of which the first pass of a tick need not be made again.
    linked_at: Option<u64>,
    links: Links,
    counters: Counters,
    todo: Todo,
    saved: Arc<Durable>,
    /// The rules of its version, as far as they say which commands there are.
    profile: Profile,
    /// The ip that it announced last.
    announced_ip: Option<std::net::Ipv4Addr>,
    /// The type of bus message that it was told to drop.
    deaf_to: Option<Kind>,
    /// The header of the last message, and what it followed from.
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

    /// Becomes a master, or a replica, and so does its server.
    fn take_part(&mut self, part: Part, server: &mut Server) {
        self.peers[MYSELF].set_role(part);
        server.set_role(part);
    }

    /// Greets a node that may not know this one (`clusterStartHandshake`); nothing happens if a
    /// handshake with that address is under way.
    fn start_handshake(&mut self, addr: Addr, server: &mut Server) {
        let mut known = self.peers.indices().iter().map(|&index| &self.peers[index]);
        if known.any(|peer| peer.in_handshake() && peer.addr == addr) {
            return;
        }
        let id = NodeId::random(server.dice());
        self.add_peer(id, addr, Flags::HANDSHAKE.with(Flags::MEET), server);
        server.out().note(Fact::HandshakeStarted { with: addr });
    }

    /// Becomes a replica of a master, or of another one (`clusterSetMaster`).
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
            // Whoever stays with its master is the last of its replicas from now on.
            self.peers.set_master(MYSELF, None);
        }
        self.peers.set_master(MYSELF, Some(master));
        self.join_shard_of(MYSELF, master);
        let of = self.peers[master].id;
        let scope = server.out().begin(Fact::BecameReplica { of, why });
        self.follow(master, server);
        self.end_manual_failover(server);
        server.out().end(scope);
        // Whoever migrates writes that down with the next change only.
        if why != ReplicaReason::Migration {
            self.todo.update_state_and_save();
        }
        self.todo.tell_everybody = server.profile().tells_role_at_once;
    }

    /// Its server copies the data of this master from now on.
    fn follow(&self, master: PeerIdx, server: &mut Server) {
        server.follow(self.peers[master].id, self.peers[master].addr);
    }

    /// Writes nodes.conf.
    fn save(&mut self) {
        let open = self.open_slots().collect();
        let saved = Arc::make_mut(&mut self.saved);
        saved.update(&self.peers, open, self.epochs);
        self.peers.all_kept();
        self.todo.save = false;
    }

    /// nodes.conf as it was last written: what a restart will read.
    pub fn durable(&self) -> Arc<Durable> {
        self.saved.clone()
    }

    /// The master of this node's shard, and its replicas (`clusterGetNodesServingMySlots`).
    fn shard_members(&self) -> Vec<PeerIdx> {
        let Some(master) = self.peers.shard_master(MYSELF) else { return Vec::new() };
        std::iter::once(master).chain(self.peers.replicas_of(master)).collect()
    }

    /// Whoever listens at a channel of a slot that left this node's shard is told so.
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
        // Who listens there hears of it before the reply.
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
