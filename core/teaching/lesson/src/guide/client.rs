//! The interactive mode of redis-cli.
//!
//! The simulated process ends once it has connected. A terminal then sends commands through the
//! client `>` or `PORT>`, so a run has only ordinary steps.

use hashslot_sim::World;
use hashslot_sim::redis_cli::{Mode, Status};
use hashslot_sim::step::{CliCall, ClientName};

use super::Guide;

/// The client that stands for the prompt after `call`, if it has no command and has connected.
pub fn client_after(call: &CliCall, world: &World) -> Option<ClientName> {
    let options = call.options().ok().filter(|options| options.mode == Mode::Interactive)?;
    let port = world.node_at(options.server.resolve(world.hosts())?)?;
    let client = if options.follows_redirects { ClientName::Cli } else { ClientName::Node(port) };
    has_succeeded(world).then_some(client)
}

/// Whether the most recently used redis-cli has ended without an error.
pub fn has_succeeded(world: &World) -> bool {
    world.redis_clis().next().is_some_and(|(_, process)| process.status() == Status::Exited(0))
}

impl Guide {
    /// The client whose prompt is open in a workshop.
    pub(crate) fn client(&self) -> Option<&ClientName> {
        self.memory.client.as_ref()
    }

    pub(crate) fn set_client(&mut self, client: Option<ClientName>) {
        self.memory.client = client;
    }
}
