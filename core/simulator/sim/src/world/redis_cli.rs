//! The steps that start, answer and interrupt redis-cli processes.

use hashslot_base::{ActorId, EventId, SimDuration, SimRng, Time};

use super::apply::StepResult;
use crate::actor::UserKind;
use crate::client::ClientEffect;
use crate::redis_cli::{FailedRun, Mode, Options, Process, Program, Status};
use crate::step::{CliCall, ClientName};
use crate::{StepWait, Trace, World};

const PROCESSES_MAX: usize = 8;
/// How long a step waits for a process that keeps working.
const WAIT_MAX: SimDuration = SimDuration::from_secs(600);

impl World {
    /// Makes `redis-cli --cluster` take the other nodes in reverse order, and so break ties the
    /// other way. A real CLUSTER NODES has a random order. A saved run does not store this.
    #[doc(hidden)]
    pub fn reverse_cli_peers(&mut self) {
        self.reverses_cli_peers = true;
    }

    /// Iterates over the redis-cli processes, running or not, the most recently used first.
    pub fn redis_clis(&self) -> impl Iterator<Item = (ActorId, &Process)> + '_ {
        self.redis_clis.iter().rev().filter_map(|&actor| match &self.user(actor)?.who {
            UserKind::RedisCli(process) => Some((actor, process)),
            _ => None,
        })
    }

    /// The failure of the redis-cli that `step` has started. `None` if it has succeeded, still
    /// runs, or ran many failures ago.
    pub fn redis_cli_failure(&self, step: EventId) -> Option<&FailedRun> {
        self.redis_clis().find_map(|(_, process)| process.failure_of(step))
    }

    /// Returns whether a redis-cli process waits for the answer to a question.
    pub fn is_asked_by_redis_cli(&self) -> bool {
        self.find_redis_cli(|status| status == Status::Asking).is_some()
    }

    /// Returns whether a redis-cli process waits for the ID of a node.
    #[doc(hidden)]
    pub fn is_asked_for_node_id(&self) -> bool {
        self.redis_clis().any(|(_, process)| process.asks_for_node_id())
    }

    /// Returns whether the actor is a client that steps control: any but the workload and the
    /// external clients.
    pub fn is_scripted(&self, actor: ActorId) -> bool {
        self.redis_clis.contains(&actor) || self.clients.iter().any(|(_, known)| *known == actor)
    }

    pub(super) fn start_redis_cli(
        &mut self,
        call: &CliCall,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        let options = call.options()?;
        options.check_addresses(&self.hosts)?;
        self.require_port(&options)?;
        let actor = match self.find_redis_cli(|status| matches!(status, Status::Exited(_))) {
            Some(idle) => idle,
            None if self.redis_clis.len() < PROCESSES_MAX => {
                self.add_user("redis-cli", UserKind::RedisCli(Process::default()))
            }
            None => {
                return Err(format!("{PROCESSES_MAX} redis-cli are running: `$ interrupt` one"));
            }
        };
        if options.mode == Mode::Interactive {
            self.prepare_prompt(&options)?;
        }
        let rng = SimRng::new(self.setup.seed, "redis-cli", self.now().micros() as u32);
        let mut program = Program::with_hosts(options, rng, self.hosts.clone());
        program.reverses_peers = self.reverses_cli_peers;
        self.drive(actor, cause, trace, |it, now, out| it.start(program, (call, cause), now, out));
        Ok(())
    }

    /// Gives the node and the password of an interactive call to the client that stands for it:
    /// `>` with `-c`, and `PORT>` without.
    fn prepare_prompt(&mut self, options: &Options) -> StepResult {
        let Some(endpoint) = options.server.resolve(&self.hosts) else { return Ok(()) };
        let Some(port) = self.node_at(endpoint) else { return Ok(()) };
        let name = if options.follows_redirects { ClientName::Cli } else { ClientName::Node(port) };
        let actor = self.client_named(&name)?;
        if let Some(UserKind::Client(client)) = self.user_mut(actor).map(|it| &mut it.who) {
            client.move_to(endpoint);
            client.set_auth(options.auth_command().as_deref());
        }
        Ok(())
    }

    /// Refuses the default port if no node has it, since the user cannot know the simulated ports.
    fn require_port(&self, options: &Options) -> StepResult {
        let uses_default = !options.has_port
            && matches!(options.mode, Mode::Interactive | Mode::Command(_) | Mode::Scan);
        let mut ports = self.servers().filter_map(|(_, port, _)| Some(self.addr_of(port)?.port));
        let first = self.setup.first_port;
        match uses_default && ports.all(|port| port != options.server.port) {
            true => Err(format!("no node has the default port 6379: name one, as in -p {first}")),
            false => Ok(()),
        }
    }

    pub(super) fn answer_redis_cli(
        &mut self,
        line: &str,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        let actor = self.find_redis_cli(|status| status == Status::Asking);
        let actor = actor.ok_or("redis-cli has asked nothing")?;
        self.drive(actor, cause, trace, |process, now, out| process.answer(line, now, out));
        Ok(())
    }

    pub(super) fn interrupt_redis_cli(&mut self, cause: EventId, trace: &mut Trace) -> StepResult {
        let actor = self.find_redis_cli(|status| !matches!(status, Status::Exited(_)));
        let actor = actor.ok_or("no redis-cli is running")?;
        self.drive(actor, cause, trace, |process, _, out| process.interrupt(out));
        Ok(())
    }

    pub(super) fn wait_for_redis_cli(&self) -> StepWait {
        let limit = self.now() + WAIT_MAX;
        let last = self.redis_clis.last();
        last.map_or(StepWait::ForNothing, |&client| StepWait::ForReply { client, limit })
    }

    fn find_redis_cli(&self, is_wanted: impl Fn(Status) -> bool) -> Option<ActorId> {
        self.redis_clis().find(|(_, process)| is_wanted(process.status())).map(|(actor, _)| actor)
    }

    /// Runs an operation on a process, which becomes the most recently used.
    fn drive(
        &mut self,
        actor: ActorId,
        cause: EventId,
        trace: &mut Trace,
        operation: impl FnOnce(&mut Process, Time, &mut Vec<ClientEffect>),
    ) {
        self.redis_clis.retain(|&other| other != actor);
        self.redis_clis.push(actor);
        self.run_user((actor, Some(cause)), None, trace, |user, now, out| {
            if let UserKind::RedisCli(process) = &mut user.who {
                operation(process, now, out);
            }
        });
    }
}
