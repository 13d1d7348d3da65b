//! Checks the addresses on a command line against the simulated host names.

use super::options::{Mode, Options, Subcommand};
use crate::directory::Hosts;

impl Options {
    /// Fails with a hint if a host name is unknown, or if `--cluster create` names two machines
    /// that are one here.
    pub fn check_addresses(&self, hosts: &Hosts) -> Result<(), String> {
        let addresses = self.addresses();
        if let Some(unknown) = addresses.iter().find(|it| it.resolve(hosts).is_none()) {
            let host = &unknown.host;
            return Err(format!("no machine has the name {host}: `$ name {host} for 7000`"));
        }
        if hosts.has_machines() || !matches!(self.mode, Mode::Cluster(Subcommand::Create(_))) {
            return Ok(());
        }
        for (index, new) in addresses.iter().enumerate() {
            let mut earlier = addresses[..index].iter();
            if let Some(other) = earlier.find(|it| it.port == new.port && it.host != new.host) {
                return Err(format!(
                    "{other} and {new} are the same node here, where all run on one machine: give \
                     each node its own port"
                ));
            }
        }
        Ok(())
    }
}
