//! The interface for translating between a lesson's addresses and IDs and those of a real cluster.

use std::net::{SocketAddr, SocketAddrV4};

use bytes::Bytes;
use hashslot_core::store::Reply;

use crate::real::NameMap;

/// Translates commands on their way to real nodes, and replies on their way back.
pub trait AddressTranslator {
    /// Maps a lesson address to the real one; `None` if clients may not connect to it.
    fn real_place(&self, of: SocketAddrV4) -> Option<SocketAddr>;
    /// Translates a command to the real cluster's addresses, IDs and keys.
    fn call_to_real(&self, args: &[Bytes]) -> Vec<Bytes>;
    /// Translates a reply to the lesson's addresses, IDs and keys.
    fn reply_to_script(&self, reply: Reply) -> Reply;
    /// Whether clients connect to forwarded ports, which accept even if the node refuses.
    fn is_forwarded(&self) -> bool {
        false
    }
}

impl AddressTranslator for NameMap {
    fn is_forwarded(&self) -> bool {
        !self.is_routable()
    }

    fn real_place(&self, of: SocketAddrV4) -> Option<SocketAddr> {
        // The addresses of a script that has its own are never dialled.
        let may_leave =
            !self.is_confined && self.sites().next().is_none() && !self.closed.contains(&of);
        let addr = self.client_addr(of).or(may_leave.then_some(of));
        addr.map(SocketAddr::from)
    }

    fn call_to_real(&self, args: &[Bytes]) -> Vec<Bytes> {
        NameMap::call_to_real(self, args)
    }

    fn reply_to_script(&self, reply: Reply) -> Reply {
        NameMap::reply_to_script(self, reply)
    }
}
