//! The interactive mode of redis-cli: Redis commands without a prompt.
//!
//! The simulated process ends once it has connected. The shell then sends commands through the
//! client `>` or `PORT>`, so a saved run has only ordinary steps.

use std::net::SocketAddrV4;

use hashslot_core::sim::World;
use hashslot_core::sim::directory::endpoint_of;
use hashslot_core::sim::redis_cli::{Mode, Status};
use hashslot_core::sim::step::{CliCall, ClientName, Port};

/// The call of redis-cli whose prompt the user is at.
pub struct Attached {
    /// `None` if only a pasted prompt has named the node.
    call: Option<CliCall>,
    client: ClientName,
}

impl Attached {
    /// Returns the prompt that `call` leaves the user at, if it has no command and has connected.
    pub fn after(call: &CliCall, world: &World) -> Option<Attached> {
        let options = call.options().ok().filter(|options| options.mode == Mode::Interactive)?;
        let port = world.node_at(options.server.resolve(world.hosts())?)?;
        let client =
            if options.follows_redirects { ClientName::Cli } else { ClientName::Node(port) };
        has_succeeded(world).then(|| Attached { call: Some(call.clone()), client })
    }

    /// Returns the prompt of a plain client of `port`.
    pub fn plain(port: Port) -> Attached {
        Attached { call: None, client: ClientName::Node(port) }
    }

    /// Returns the address of the node that gets the next command.
    pub fn address(&self, world: &World) -> Option<SocketAddrV4> {
        match &self.client {
            ClientName::Node(port) => world.addr_of(*port).map(endpoint_of),
            name => world.client(name).map(|(_, client)| client.at()),
        }
    }

    /// Returns the same call for another node; `None` if there was no call.
    pub fn call_at(&self, port: Port) -> Option<CliCall> {
        let mut call = self.call.clone()?;
        // The last `-p` counts, so an earlier one at the end can be replaced.
        if matches!(&call.args[..], [.., option, _] if option == "-p") {
            call.args.truncate(call.args.len() - 2);
        }
        call.args.extend(["-p".into(), port.to_string().into()]);
        Some(call)
    }

    pub fn client(&self) -> ClientName {
        self.client.clone()
    }
}

/// Returns whether the most recently used redis-cli has ended without an error.
pub fn has_succeeded(world: &World) -> bool {
    world.redis_clis().next().is_some_and(|(_, process)| process.status() == Status::Exited(0))
}
