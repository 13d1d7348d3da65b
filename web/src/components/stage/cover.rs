//! What the stage hides while a prediction is open, because it would be the answer.

use hashslot_core::node::spec_of;
use hashslot_core::view::owner_in;
use hashslot_core::words::{quote_arg, slot_of_key};
use hashslot_core::world::step::{ClientName, Step};

use crate::lab::Shown;

/// The keys that the open question reads, on the node that will answer it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cover {
    pub port: u16,
    /// Empty if the question counts all keys.
    pub keys: Vec<String>,
}

impl Cover {
    /// `None` if the step writes, or reads nothing that this node could have.
    pub fn of(step: &Step, shown: &Shown) -> Option<Cover> {
        let Step::Command { client, args, .. } = step else { return None };
        let spec = spec_of(args).filter(|spec| !spec.is_write())?;
        let keys: Vec<_> = spec.keys_of(args).collect();
        let owner = keys.first().and_then(|key| owner_in(&shown.stage.ring, slot_of_key(key)));
        let port = match client {
            ClientName::Node(port) => port.number(),
            ClientName::Cli => owner.unwrap_or(shown.cli_at),
            ClientName::Named(name) => {
                shown.scene.clients.iter().find(|card| card.name == name.as_str())?.node?
            }
        };
        let shard = |port| shown.scene.shards.iter().find(|it| it.0 == port).map(|it| it.1);
        let may_have_it = !keys.is_empty() && owner.is_none_or(|it| shard(it) == shard(port));
        let keys = keys.into_iter().map(|key| quote_arg(key)).collect();
        (may_have_it || spec.name == "dbsize").then_some(Cover { port, keys })
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::shown;
    use super::*;

    #[test]
    fn only_a_read_in_the_shard_of_its_key_is_covered() {
        let (shown, _) = shown(3, 1, &[]);
        let cover =
            |line| Cover::of(&Step::parse(line).unwrap(), &shown).map(|it| (it.port, it.keys));
        assert_eq!(cover("7005> GET foo"), Some((7005, vec!["foo".to_owned()])));
        assert_eq!(cover("> TTL foo"), Some((7002, vec!["foo".to_owned()])));
        assert_eq!(cover("7003> DBSIZE"), Some((7003, vec![])));
        assert_eq!((cover("7000> GET foo"), cover("7002> SET foo 1")), (None, None));
    }
}
