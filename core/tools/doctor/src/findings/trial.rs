//! Simulates a repair plan on each server version that the real cluster may run.
//!
//! Plans are made on one simulated server version. On each other version, a plan must end in a
//! state that is no worse.

use hashslot_base::{SLOT_COUNT, SimDuration, SlotSet, slot_of_key};
use hashslot_node::{Health, Node, Version};
use hashslot_sim::Session;
use hashslot_sim::step::Step;

use crate::case::Case;
use crate::copy::play;

/// The server versions on which a simulated repair fails.
#[derive(Debug, Default, PartialEq)]
pub struct Failures {
    /// The versions on which the cluster does not recover.
    pub unhealed: Vec<Version>,
    /// The versions on which keys are deleted, or are left on a node that does not serve them.
    pub lossy: Vec<Version>,
}

/// The faults of the running nodes, as counts.
struct Faults {
    unserved_slots: usize,
    nodes_down: usize,
    open_slots: usize,
}

/// Whether, after `steps`, the running simulated nodes serve all slots and have none open.
pub fn heals(case: &Case, steps: &[Step]) -> bool {
    let after = case.diagnosable_copy().map(|copy| played(&copy.session, steps));
    after.is_some_and(|after| {
        let Faults { unserved_slots, nodes_down, open_slots } = Faults::of(&after);
        unserved_slots + nodes_down + open_slots == 0
    })
}

/// Plays `steps`, which have healed the simulated cluster, on each possible server version.
pub fn on_all_servers(case: &Case, steps: &[Step]) -> Failures {
    let mut failures = Failures::default();
    let Some(copy) = &case.copy else { return failures };
    let healed = played(&copy.session, steps);
    if loses_keys(&copy.session, &healed) {
        failures.lossy.push(case.layout.shape.version);
    }
    let allowed = Faults::of(&healed);
    // The waits in `steps` fit only the first server version. This wait covers two more elections.
    let seconds_max = case.layout.timeout().millis() * 8 / 1_000 + 10;
    for (version, before) in case.other_copies() {
        let after = before.as_ref().map(|before| played(before, steps));
        let Some((before, mut after)) = before.as_ref().zip(after) else {
            failures.unhealed.push(*version);
            continue;
        };
        let is_healed = |after: &Session| Faults::of(after).are_within(&allowed);
        for _ in 0..seconds_max {
            if is_healed(&after) {
                break;
            }
            play::output(&mut after, Step::Run(SimDuration::from_secs(1)));
        }
        failures.unhealed.extend((!is_healed(&after)).then_some(*version));
        failures.lossy.extend(loses_keys(before, &after).then_some(*version));
    }
    failures
}

impl Faults {
    fn of(session: &Session) -> Faults {
        let served = running(session).fold(SlotSet::EMPTY, |all, node| all.with(node.own_slots()));
        let masters = running(session).filter(|node| node.is_master());
        Faults {
            unserved_slots: usize::from(SLOT_COUNT - served.len()),
            nodes_down: running(session).filter(|node| node.health() != Health::Ok).count(),
            open_slots: masters.flat_map(Node::open_slots).count(),
        }
    }

    fn are_within(&self, allowed: &Faults) -> bool {
        self.unserved_slots <= allowed.unserved_slots
            && self.nodes_down <= allowed.nodes_down
            && self.open_slots <= allowed.open_slots
    }
}

fn running(session: &Session) -> impl Iterator<Item = &Node> {
    let servers = session.world().servers().map(|(.., server)| server);
    servers.filter(|server| server.is_running()).map(|server| &server.node)
}

fn played(before: &Session, steps: &[Step]) -> Session {
    let mut session = before.clone();
    for step in steps {
        play::output(&mut session, step.clone());
    }
    session
}

fn loses_keys(before: &Session, after: &Session) -> bool {
    let serves = |node: &Node, key: &[u8]| {
        let slot = slot_of_key(key);
        node.keyspace().get_stored(key).is_some()
            && (node.own_slots().contains(slot) || node.open_slots().any(|(open, _)| open == slot))
    };
    let mut keys = running(before).flat_map(|node| node.keyspace().names());
    keys.any(|key| !running(after).any(|node| node.is_master() && serves(node, key)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::paste::{Input, Paste};

    const OPEN_SLOT: &str = include_str!("../../tests/samples/07-cli-check-open-slot.txt");

    /// The versions on which `redis-cli --cluster fix` loses keys, with `more` added to the input.
    fn losses_of_fix(more: &str) -> Vec<Version> {
        let inputs = [Input { name: "check", text: OPEN_SLOT }, Input { name: "more", text: more }];
        let paste = Paste::read(&inputs).unwrap();
        let steps = ["$ redis-cli --cluster fix 127.0.0.1:7000", "$ run 5s"]
            .map(|line| Step::parse(line).unwrap());
        on_all_servers(&Case::new(&paste, &Default::default()).unwrap(), &steps).lossy
    }

    #[test]
    fn a_plan_is_tried_on_all_servers_if_the_text_names_none() {
        let lossy = losses_of_fix("cluster_state:ok");
        assert!(lossy.ends_with(&[Version::Valkey8, Version::Valkey9]), "{lossy:?}");
        assert!(!lossy.contains(&Version::Redis7), "{lossy:?}");
    }

    #[test]
    fn a_plan_is_tried_on_the_servers_that_the_text_names() {
        let info = |node: u16, field: &str| {
            format!("127.0.0.1:{node}> INFO\n# Server\nredis_version:7.0.15\n{field}\n")
        };
        let (old, new) = (info(21160, "hz:10"), info(21161, "valkey_version:9.0.1"));
        assert_eq!(losses_of_fix(&old), []);
        assert_eq!(losses_of_fix(&new), [Version::Valkey9]);
        assert_eq!(losses_of_fix(&(old + &new)), [Version::Valkey9]);
        let log = "7:C 25 Dec 2026 10:00:00.000 * Valkey version=8.1.3, bits=64, just started";
        assert_eq!(losses_of_fix(log), [Version::Valkey8]);
    }
}
