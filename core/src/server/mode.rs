//! What a server asks of whoever knows its part in a cluster.
//!
//! A redis-server knows clients, keys, a master and replicas. Whether other servers exist with
//! which it shares the keys is somebody else's concern, of whom it asks these few questions.

use bytes::Bytes;

use super::Server;
use super::commands::Asked;
use super::commands::additions::Additions;
use super::whole_slots::Heard;
use crate::data::{Reply, Spec, unknown_command};
use crate::port::bus::Publication;
use crate::words::ConnId;

/// What commands about a cluster answer where there is none.
pub const NO_CLUSTER: &str = "ERR This instance has cluster support disabled";

/// How far a message of pub/sub goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// To the listeners at all nodes.
    Everybody,
    /// To those of this node's shard.
    Shard,
}

/// The answers that stand here are those of a server that knows no other one.
pub trait Mode {
    /// Why a command is not answered here, if it is not: for its own keys, or for those of all
    /// calls that EXEC would run.
    fn redirect(
        &self,
        _server: &Server,
        _command: &Spec,
        _calls: &[Asked<'_>],
        _client: ConnId,
    ) -> Option<Reply> {
        None
    }

    /// Why a client that waits for a key cannot get it here any more, if so.
    fn turns_away(
        &self,
        _server: &Server,
        _client: ConnId,
        _command: &Spec,
        _key: &Bytes,
    ) -> Option<Reply> {
        None
    }

    /// The commands that this version has, and others lack.
    fn additions(&self) -> Additions;

    /// Whether the tables of the server count for the command of this name.
    fn keeps(&self, _command: &[u8]) -> bool {
        true
    }

    /// The command that a call names, where these tables do not count; the error is the reply.
    fn find(&self, args: &[Bytes]) -> Result<&'static Spec, Reply> {
        Err(unknown_command(args))
    }

    /// Its own commands, such as the subcommands of CLUSTER.
    fn commands(&self) -> Vec<&'static Spec>;

    /// Runs one of them. If the client has to wait, the reply is nobody's.
    fn run(
        &mut self,
        server: &mut Server,
        command: &'static Spec,
        client: ConnId,
        args: &[Bytes],
    ) -> Reply;

    /// The stream of this server's master has a command that is none of data.
    fn obey(&mut self, _server: &mut Server, _args: &[Bytes]) {}

    /// A node that takes slots of this one has said something.
    fn hear_taker(&mut self, _server: &mut Server, _conn: ConnId, _heard: Heard) {}

    /// What DEBUG does to the bus; `None` if these words mean nothing there.
    fn debug(&mut self, _server: &mut Server, _client: ConnId, _args: &[Bytes]) -> Option<Reply> {
        None
    }

    /// Tells others what was published here.
    fn publish(&mut self, _server: &mut Server, _said: Publication, _reach: Reach) {}

    /// The settings of the server have changed.
    fn follow_settings(&mut self, _server: &mut Server) {}

    /// How many connections with other nodes there are, or will be.
    fn links(&self) -> u64 {
        0
    }
}
