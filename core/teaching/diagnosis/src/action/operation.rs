//! Operations: the single commands and steps that an action consists of.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::{NodeId, SimDuration, Slot, SlotSet, quote_arg};
use hashslot_sim::condition::Condition;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::step::{
    AddressStep, BUS_OFFSET, CliCall, ClientName, DiskState, Port, Step, WorkStep,
};

use super::{Action, Failover, NodeAction, Recipients};
use crate::evidence::{Peer, SlotMove};
use crate::planner::{migration, run_until};

/// The time that a new node gets to learn its master by gossip.
const JOIN_WAIT: SimDuration = SimDuration::from_secs(5);

/// A Redis command, redis-cli call or simulator step of a repair. Nodes stay typed, so that
/// `hashslot doctor` can substitute real addresses and ids.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Operation {
    /// A simulator step that acts on a process or the network, or lets time pass.
    Step(Step),
    /// A Redis command for `node`.
    Send { node: Port, words: Vec<Word> },
    /// `redis-cli --cluster SUBCOMMAND ADDRESS WORDS...`, with the address of `via`.
    Manage { subcommand: &'static str, via: Peer, words: Vec<Word> },
    /// `redis-cli --cluster fix`, with `yes` as the answer to its questions.
    Fix { via: Peer, gives_up_masters: bool },
    /// Marks the slot of a move as migrating at its source.
    Resume(SlotMove),
    /// MIGRATE for the keys that are left in the slot of a move.
    MoveKeys(SlotMove),
    /// Makes the target of a move the owner of the slot, once the source has no keys left.
    HandOver(SlotMove),
}

/// An argument of a command.
#[derive(Clone, Debug, PartialEq)]
pub enum Word {
    /// An argument that is the same in every cluster.
    Literal(Bytes),
    /// The present id of a node.
    Id(Port),
    /// An id that the node had before.
    OldId(NodeId, Port),
    /// The arguments of CLUSTER MEET for a node: IP address, port, and a bus port unless it is the
    /// default.
    Address(Peer),
}

impl Word {
    /// Makes literal arguments.
    pub fn literals(words: impl IntoIterator<Item = impl ToString>) -> Vec<Word> {
        words.into_iter().map(|word| Word::Literal(word.to_string().into())).collect()
    }
}

impl Operation {
    /// The timeout of the MIGRATE of [`Operation::MoveKeys`].
    pub const MIGRATE_TIMEOUT_MS: u64 = 5_000;

    /// Sends `node` a command that starts with `literals`, and ends with `rest`.
    pub fn send(node: Port, literals: &[&str], rest: impl IntoIterator<Item = Word>) -> Operation {
        let words = Word::literals(literals).into_iter().chain(rest).collect();
        Operation::Send { node, words }
    }

    /// Sends `node` CLUSTER SETSLOT with the subcommand `change` and the id of `peer`.
    pub fn set_slot(node: Port, slot: Slot, change: &str, peer: Port) -> Operation {
        Operation::send(node, &["CLUSTER", "SETSLOT", &slot.to_string(), change], [Word::Id(peer)])
    }

    /// Sends `source` one MIGRATE for `keys`, with `options` before them.
    pub(crate) fn migrate(
        (source, target): (Port, Peer),
        timeout_ms: u64,
        options: &[&str],
        keys: impl IntoIterator<Item = Bytes>,
    ) -> Operation {
        let (ip, port) = (target.addr.ip.to_string(), target.addr.port.to_string());
        let timeout = timeout_ms.to_string();
        let head = [&["MIGRATE", &ip, &port, "", "0", &timeout], options, &["KEYS"]].concat();
        Operation::send(source, &head, keys.into_iter().map(Word::Literal))
    }

    /// Deletes `keys`, which are all in one slot that `node` imports.
    pub(crate) fn delete_imported(node: Port, keys: &[Bytes]) -> Vec<Operation> {
        let delete = |batch: &[Bytes]| {
            let keys = batch.iter().cloned().map(Word::Literal);
            [Operation::send(node, &["ASKING"], []), Operation::send(node, &["DEL"], keys)]
        };
        keys.chunks(migration::BATCH_KEYS_MAX).flat_map(delete).collect()
    }

    /// Whether the operation only lets time pass.
    pub fn is_wait(&self) -> bool {
        matches!(self, Operation::Step(step) if step.only_waits())
    }

    /// The operation as a step of the simulator.
    pub fn step(&self) -> Step {
        match self {
            Operation::Step(step) => step.clone(),
            Operation::Send { node, words } => {
                let (args, ids) = arguments(words);
                Step::Command { client: ClientName::Node(*node), args, ids }
            }
            Operation::Manage { subcommand, via, words } => {
                Step::RedisCli(cluster_call(subcommand, *via, words))
            }
            Operation::Fix { via, gives_up_masters } => {
                let mut call = fix_call(*via, *gives_up_masters);
                call.input = Some("yes\nyes\nyes".to_owned());
                Step::RedisCli(call)
            }
            Operation::Resume(SlotMove { slot, source, target, .. }) => {
                Operation::set_slot(*source, *slot, "MIGRATING", target.port).step()
            }
            Operation::MoveKeys(SlotMove { source, target, sample_key, .. }) => {
                let keys = [sample_key.clone().into()];
                Operation::migrate((*source, *target), Operation::MIGRATE_TIMEOUT_MS, &[], keys)
                    .step()
            }
            Operation::HandOver(SlotMove { slot, target, .. }) => {
                Operation::set_slot(target.port, *slot, "NODE", target.port).step()
            }
        }
    }

    /// The operation as a line of a script, for a user to read or play.
    pub fn line(&self) -> String {
        let Operation::Fix { via, gives_up_masters } = self else { return self.step().to_string() };
        // Print the confirmations as `yes yes |`, as tutorials do, instead of the step's canonical
        // form.
        let args = fix_call(*via, *gives_up_masters).args;
        let args: Vec<String> = args.iter().map(|arg| quote_arg(arg)).collect();
        format!("$ yes yes | redis-cli {}", args.join(" "))
    }
}

fn fix_call(via: Peer, gives_up_masters: bool) -> CliCall {
    let option = gives_up_masters.then_some("--cluster-fix-with-unreachable-masters");
    cluster_call("fix", via, &Word::literals(option))
}

fn cluster_call(subcommand: &str, via: Peer, words: &[Word]) -> CliCall {
    let head = Word::literals(["--cluster", subcommand, &endpoint_of(via.addr).to_string()]);
    let mut call = CliCall::default();
    call.args = arguments(&[&head, words].concat()).0;
    call
}

/// The arguments of a command, and the indices of those that stand for the id of a node.
fn arguments(words: &[Word]) -> (Vec<Bytes>, BTreeMap<usize, Port>) {
    let (mut args, mut ids) = (Vec::<Bytes>::new(), BTreeMap::new());
    for word in words {
        match word {
            Word::Literal(bytes) => args.push(bytes.clone()),
            Word::Id(node) => {
                ids.insert(args.len(), *node);
                args.push(format!("<id {node}>").into());
            }
            Word::OldId(id, _) => args.push(id.to_string().into()),
            Word::Address(Peer { addr, .. }) => {
                args.extend([addr.ip.to_string().into(), addr.port.to_string().into()]);
                if addr.port.checked_add(BUS_OFFSET) != Some(addr.bus_port) {
                    args.push(addr.bus_port.to_string().into());
                }
            }
        }
    }
    (args, ids)
}

impl Action {
    /// The commands and steps of the action, in order.
    pub fn operations(&self) -> Vec<Operation> {
        let step = |step| vec![Operation::Step(step)];
        match self {
            Action::Wait => Vec::new(),
            Action::Heal => step(Step::Heal(None)),
            Action::HealPath(one, other) => {
                step(Step::Heal(Some(((*one).into(), (*other).into()))))
            }
            Action::Undrop => step(Step::Undrop),
            Action::On(node, action) => action.operations(*node),
            Action::Forget { ids, at } => {
                ids.iter().flat_map(|&(id, port)| forget(Word::OldId(id, port), at)).collect()
            }
            Action::FinishMove { operations, .. } | Action::Specific { operations, .. } => {
                operations.clone()
            }
            Action::FinishMoves { moves, .. } => migration::operations(moves),
            &Action::Cover { via, gives_up_masters } => {
                vec![Operation::Fix { via, gives_up_masters }]
            }
        }
    }
}

fn forget(id: Word, at: &Recipients) -> Vec<Operation> {
    let words = [Word::literals(["CLUSTER", "FORGET"]), vec![id]].concat();
    match at {
        Recipients::Nodes(nodes) => {
            nodes.iter().map(|&node| Operation::Send { node, words: words.clone() }).collect()
        }
        Recipients::AllKnownTo(via) => {
            vec![Operation::Manage { subcommand: "call", via: *via, words }]
        }
    }
}

impl NodeAction {
    fn operations(&self, node: Port) -> Vec<Operation> {
        let step = |step| vec![Operation::Step(step)];
        let send = |words: &[&str]| vec![Operation::send(node, words, [])];
        let set = |name: &str, value: &str| send(&["CONFIG", "SET", name, value]);
        let meet =
            |peer: &Peer| Operation::send(node, &["CLUSTER", "MEET"], [Word::Address(*peer)]);
        let follow = |master| Operation::send(node, &["CLUSTER", "REPLICATE"], [Word::Id(master)]);
        match self {
            NodeAction::Restart => step(Step::Restart { node, data: DiskState::Keep }),
            NodeAction::Resume => step(Step::Resume(node)),
            NodeAction::Upgrade(to) => step(Step::Upgrade { node, to: *to }),
            NodeAction::FreeDisk => step(Step::Work(WorkStep::FreeDisk(node))),
            NodeAction::ShiftClock(offset) => step(Step::Clock { node, offset: *offset }),
            NodeAction::OpenPort(service) => {
                step(Step::Address(AddressStep::Open { node, only: Some(*service) }))
            }
            NodeAction::ResetAnnouncement(name) => {
                set(name, if name.ends_with("port") { "0" } else { "" })
            }
            NodeAction::KillScript => send(&["SCRIPT", "KILL"]),
            NodeAction::RemoveDebugFilter => send(&["DEBUG", "DROP-CLUSTER-PACKET-FILTER", "-1"]),
            NodeAction::Save => send(&["BGSAVE"]),
            NodeAction::RaiseBufferLimit(size) => {
                set("client-output-buffer-limit", &format!("replica {size} 0 0"))
            }
            NodeAction::LowerMinReplicas(count) => set("min-replicas-to-write", &count.to_string()),
            NodeAction::Failover(Failover::Planned) => send(&["CLUSTER", "FAILOVER"]),
            NodeAction::Failover(Failover::Force) => send(&["CLUSTER", "FAILOVER", "FORCE"]),
            NodeAction::Failover(Failover::Takeover) => send(&["CLUSTER", "FAILOVER", "TAKEOVER"]),
            NodeAction::Meet(peer) => vec![meet(peer)],
            NodeAction::Locate(peers) => peers.iter().map(meet).collect(),
            NodeAction::Rejoin(master) => {
                let met = run_until(Condition::Knows { by: node, of: master.port });
                vec![meet(master), Operation::Step(met), follow(master.port)]
            }
            NodeAction::AddAsReplica(master) => {
                let [add, wait] = [Step::AddNode(node), Step::Run(JOIN_WAIT)].map(Operation::Step);
                vec![add, meet(master), wait, follow(master.port)]
            }
            NodeAction::Replicate(master) => vec![follow(*master)],
            NodeAction::Assign { slots, bound } => {
                let delete = (!bound.is_empty()).then(|| with_ranges(node, "DELSLOTSRANGE", bound));
                delete.into_iter().chain([with_ranges(node, "ADDSLOTSRANGE", slots)]).collect()
            }
            NodeAction::CloseSlot(slot) => {
                send(&["CLUSTER", "SETSLOT", &slot.to_string(), "STABLE"])
            }
            NodeAction::DropCopies(slots) => {
                // A node that has just started refuses DEL, but would accept SETSLOT.
                let mut operations = step(run_until(Condition::ClusterOk(node)));
                for (slot, keys) in slots {
                    operations.extend(Operation::delete_imported(node, keys));
                    operations.extend(NodeAction::CloseSlot(*slot).operations(node));
                }
                [operations, NodeAction::Save.operations(node)].concat()
            }
            NodeAction::Promote => send(&["REPLICAOF", "NO", "ONE"]),
            NodeAction::SentinelFailover(name) => send(&["SENTINEL", "FAILOVER", name]),
            NodeAction::SentinelReset(name) => send(&["SENTINEL", "RESET", name]),
        }
    }
}

fn with_ranges(node: Port, subcommand: &str, slots: &SlotSet) -> Operation {
    let bounds = slots.ranges().into_iter().flat_map(|range| [range.first, range.last]);
    Operation::send(node, &["CLUSTER", subcommand], Word::literals(bounds))
}

#[cfg(test)]
mod tests {
    use hashslot_base::Addr;

    use super::*;

    #[test]
    fn the_line_of_an_operation_parses_to_its_step() {
        let [node, port] = [7000, 7001].map(|number| Port::new(number).unwrap());
        let peer = Peer { port, addr: Addr { bus_port: 9, ..Addr::loopback(7001) } };
        let keys = ["<id".into(), "a b".into()];
        let actions = [
            Action::Cover { via: peer, gives_up_masters: true },
            Action::Forget {
                ids: vec![(NodeId::at(peer.addr), port)],
                at: Recipients::AllKnownTo(peer),
            },
            NodeAction::Rejoin(peer).on(node),
            NodeAction::ResetAnnouncement("cluster-announce-ip").on(node),
        ];
        let operations = actions.iter().flat_map(Action::operations);
        for operation in operations.chain([Operation::migrate((node, peer), 1, &[], keys)]) {
            assert_eq!(Step::parse(&operation.line()), Ok(operation.step()));
        }
    }
}
