//! The interface for translating between a lesson's addresses and IDs and those of a real cluster.

use std::net::{SocketAddr, SocketAddrV4};

use bytes::Bytes;
use hashslot_core::store::Reply;

use super::Names;

/// Translates commands on their way to real nodes, and replies on their way back.
pub trait Tongue {
    /// Maps a lesson address to the real one; `None` if clients may not connect to it.
    fn real_place(&self, of: SocketAddrV4) -> Option<SocketAddr>;
    /// Translates a command to the real cluster's addresses, IDs and keys.
    fn call_to_real(&self, args: &[Bytes]) -> Vec<Bytes>;
    /// Translates a reply to the lesson's addresses, IDs and keys.
    fn reply_to_script(&self, reply: Reply) -> Reply;
}

impl Tongue for Names {
    fn real_place(&self, of: SocketAddrV4) -> Option<SocketAddr> {
        let door = self.door_at(of).or((!self.is_confined).then_some(of));
        door.map(SocketAddr::from)
    }

    fn call_to_real(&self, args: &[Bytes]) -> Vec<Bytes> {
        Names::call_to_real(self, args)
    }

    fn reply_to_script(&self, reply: Reply) -> Reply {
        Names::reply_to_script(self, reply)
    }
}
