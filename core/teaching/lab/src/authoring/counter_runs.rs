//! The search for counter-runs: short step sequences that change the reply to a command. The other
//! replies become the wrong options of a multiple-choice question about that command.

use bytes::Bytes;
use hashslot_base::{SimDuration, slot_of_key};
use hashslot_lesson::format::{error_in, reply_in};
use hashslot_lesson::transcript::execute;
use hashslot_node::spec_of;
use hashslot_sim::condition::Condition;
use hashslot_sim::step::{ClientName, Line, Port, Step};
use hashslot_sim::{Session, World};
use hashslot_view as view;

use super::changes::{self, master_of, running};
use super::output;

/// The step that waits for the effect of earlier steps. `play` replaces it by `$ run until` steps
/// if the cluster's state changes.
const WAIT: &str = "$ run 30s";
const WAIT_SPAN: SimDuration = SimDuration::from_secs(30);

/// Steps that change a command's reply, and the changed reply as expected output.
pub struct CounterRun {
    pub steps: Vec<Step>,
    pub reply: Vec<String>,
}

/// Tries step sequences that may change the reply to `step`, each on a copy of `session`. The
/// results are ordered most instructive first.
pub fn search(session: &Session, step: &Step) -> Vec<CounterRun> {
    let candidates = Scene::of(session.world(), step).map(|scene| scene.candidates(step));
    candidates.iter().flatten().filter_map(|lines| play(session.clone(), lines, step)).collect()
}

fn play(mut session: Session, lines: &[String], asked: &Step) -> Option<CounterRun> {
    let mut steps = Vec::new();
    for line in lines {
        let waits =
            Some(line).filter(|line| *line == WAIT).map(|_| changes::waits(&session, WAIT_SPAN));
        let next =
            waits.filter(|steps| !steps.is_empty()).or_else(|| Some(vec![Step::parse(line).ok()?]));
        for step in next? {
            let result = execute(&mut session, &Line::Step(step.clone()));
            let is_late = match &step {
                Step::RunUntil { condition, .. } => !session.world().holds(condition),
                _ => false,
            };
            if is_late || error_in(&step, &result.lines, result.refusal.as_deref()).is_some() {
                return None;
            }
            steps.push(step);
        }
    }
    let result = execute(&mut session, &Line::Step(asked.clone()));
    let reply = output::written(&reply_in(&result.lines), session.world());
    (!reply.is_empty() && result.refusal.is_none()).then_some(CounterRun { steps, reply })
}

/// The nodes and the key that a command concerns.
struct Scene<'a> {
    world: &'a World,
    key: Option<Bytes>,
    /// The node that gets the command.
    asked: Port,
    /// The master that owns the key's slot; failing that, the master of `asked`, or `asked` itself.
    owner: Port,
}

impl<'a> Scene<'a> {
    fn of(world: &'a World, step: &Step) -> Option<Scene<'a>> {
        let args = step.sent_command().unwrap_or_default();
        let key = spec_of(&args).and_then(|spec| spec.keys_of(&args).next().cloned());
        let owner = key.as_ref().and_then(|key| {
            let slot = slot_of_key(key);
            let mut ring = view::stage(world).ring.into_iter();
            Port::new(ring.find(|arc| (arc.slots.first..=arc.slots.last).contains(&slot))?.owner?)
        });
        let asked = match step {
            Step::Command { client: ClientName::Node(port), .. } => *port,
            _ => called_node(world, step).or(owner).or_else(|| running(world).first().copied())?,
        };
        let owner = owner.or_else(|| master_of(world, asked)).unwrap_or(asked);
        Some(Scene { world, key, asked, owner })
    }

    fn candidates(&self, step: &Step) -> Vec<Vec<String>> {
        let (asked, owner) = (self.asked, self.owner);
        let and_wait = |line: String| vec![line, WAIT.to_owned()];
        let nodes = running(self.world);
        let replica = nodes.iter().find(|&&node| master_of(self.world, node) == Some(owner));
        let is_other_master = |node: &&Port| **node != asked && self.is_master(**node);
        let victim = [owner].iter().chain(&nodes).find(is_other_master).copied();

        let mut all = vec![self.slot_migration(), vec![format!("{asked}> READONLY")]];
        all.push(vec![WAIT.to_owned()]);
        all.extend(self.repairs().into_iter().map(and_wait));
        all.push(self.on_key("DEL", &[]).into_iter().collect());
        all.extend(victim.map(|victim| {
            vec![format!("$ kill {victim}"), format!("$ run until {asked} cluster fail")]
        }));
        all.extend(replica.map(|replica| and_wait(format!("{replica}> CLUSTER FAILOVER"))));
        all.push(vec![step.to_string()]);
        all.push(self.on_key("SET", &["hello", "NX"]).into_iter().collect());
        all.push(vec![format!("{owner}> FLUSHALL")]);
        all.extend(victim.map(|victim| and_wait(format!("$ kill {victim}"))));
        all.push(vec![format!("$ kill {asked}")]);
        all.retain(|lines| !lines.is_empty());
        all
    }

    fn is_master(&self, node: Port) -> bool {
        self.world.holds(&Condition::IsMaster(node))
    }

    /// The steps that restart or resume up to two stopped nodes, and heal network faults.
    fn repairs(&self) -> Vec<String> {
        let stopped = self.world.servers().filter(|(.., server)| !server.is_running()).take(2);
        let starts = |(_, port, _)| [format!("$ restart {port}"), format!("$ resume {port}")];
        let has_faults = !view::stage(self.world).faults.is_empty();
        stopped.flat_map(starts).chain(has_faults.then(|| "$ heal".to_owned())).collect()
    }

    /// Builds the script line that sends `name KEY rest...` to the master that owns the key.
    fn on_key(&self, name: &'static str, rest: &[&'static str]) -> Option<String> {
        let args =
            [name.into(), self.key.clone()?].into_iter().chain(rest.iter().map(|&arg| arg.into()));
        Some(Step::command(ClientName::Node(self.owner), args.collect()).to_string())
    }

    /// The steps that migrate the key's slot to `asked`; none if `asked` is a replica or the owner.
    fn slot_migration(&self) -> Vec<String> {
        let (to, from) = (self.asked, self.owner);
        let Some(key) = self.key.clone().filter(|_| to != from && self.is_master(to)) else {
            return Vec::new();
        };
        let slot = slot_of_key(&key).number();
        let set = |at: Port, state: &str, of: Port| {
            format!("{at}> CLUSTER SETSLOT {slot} {state} <id {of}>")
        };
        let Some(address) = self.world.addr_of(to) else { return Vec::new() };
        let (ip, port) = (address.ip.to_string(), address.port.to_string());
        let args = vec!["MIGRATE".into(), ip.into(), port.into(), key, "0".into(), "5000".into()];
        let migrate = Step::command(ClientName::Node(from), args).to_string();
        let (open, close) = ([set(to, "IMPORTING", from), set(from, "MIGRATING", to)], [to, from]);
        open.into_iter().chain([migrate]).chain(close.map(|at| set(at, "NODE", to))).collect()
    }
}

/// The node to which a call of redis-cli connects first.
fn called_node(world: &World, step: &Step) -> Option<Port> {
    let Step::RedisCli(call) = step else { return None };
    world.node_at(call.options().ok()?.server.resolve(world.hosts())?)
}
