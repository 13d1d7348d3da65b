//! Carries out the translation of a line.

use hashslot_base::SimDuration;
use hashslot_lesson::Refusal;
use hashslot_lesson::reader::{note_on_ids, with_ids_for_ports};
use hashslot_message::Message;
use hashslot_sim::World;
use hashslot_sim::condition::Condition;
use hashslot_sim::redis_cli::{Mode, Status, Subcommand};
use hashslot_sim::step::{CliCall, Line, Step};

use super::containers::{self, has_process};
use super::{Guide, Operation, Plan, create, redis_cli};

/// Ten seconds in all, as long as `docker stop` waits before it sends SIGKILL.
const POLLS: u32 = 100;
const POLL: SimDuration = SimDuration::from_millis(100);
/// The longest time that a new master waits before it serves.
const GOSSIP_PAUSE: SimDuration = SimDuration::from_secs(5);

/// The run and the terminal on which a [`Guide`] acts.
pub trait Driver {
    /// The world in which the next line runs.
    fn world(&self) -> &World;
    /// Whether this terminal follows the lines of a guide.
    fn has_shell(&self) -> bool {
        true
    }
    /// Runs a line, and prints its output.
    fn run(&mut self, line: Line) -> Result<(), Refusal>;
    /// Runs a step without its events, on a terminal that prints them.
    fn run_quietly(&mut self, step: Step) -> Result<(), Refusal> {
        self.run(Line::Step(step))
    }
    /// Lets simulated time pass.
    fn elapse(&mut self, span: SimDuration) -> Result<(), Refusal>;
    /// Prints a line.
    fn print(&mut self, line: String);
    /// Prints a remark of hashslot.
    fn note(&mut self, note: Message);
}

impl Guide {
    /// Performs a translation, after removing the earlier cluster if the translation asks for it.
    pub(super) fn carry_out(
        &mut self,
        driver: &mut impl Driver,
        translate: impl Fn(&mut Guide, &World) -> Plan,
    ) -> Result<(), Refusal> {
        let mut plan = translate(self, driver.world())?;
        if plan.iter().any(|operation| matches!(operation, Operation::MakeRoom)) {
            self.perform(vec![Operation::MakeRoom], driver)?;
            plan = translate(self, driver.world())?;
        }
        self.perform(plan, driver)
    }

    /// Runs redis-cli. A paste is faster than a person, so it first lets a new cluster come up.
    fn call(&mut self, call: CliCall, driver: &mut impl Driver) -> Result<(), Refusal> {
        if self.is_forming {
            wait_while(driver, |world| {
                let members = || containers::all(world).filter(|own| !own.is_empty);
                members().all(|own| own.is_up())
                    && members().any(|own| !world.holds(&Condition::ClusterOk(own.node)))
            })?;
        }

        let mode = call.options().map(|options| options.mode);
        self.is_forming =
            matches!(mode, Ok(Mode::Cluster(Subcommand::Create(_)))) && !self.started.is_empty();
        if matches!(mode, Ok(Mode::Interactive)) {
            self.connection = Some(call.clone());
        }

        if let Some(note) = redis_cli::missing_password(driver.world(), &call) {
            driver.note(note);
        }
        run_typed(driver, Line::Step(Step::RedisCli(call)))
    }

    pub(super) fn perform(
        &mut self,
        plan: Vec<Operation>,
        driver: &mut impl Driver,
    ) -> Result<(), Refusal> {
        for operation in plan {
            match operation {
                Operation::Run(Line::Step(Step::RedisCli(call))) => self.call(call, driver)?,
                Operation::Run(line) => run_typed(driver, line)?,
                Operation::Prepare(step) => {
                    driver.print(format!("# {step}"));
                    driver.run(Line::Step(step))?;
                }
                Operation::RunQuietly(step) => driver.run_quietly(step)?,
                Operation::AwaitExit(node) => {
                    wait_while(driver, |world| has_process(world, node))?;
                    if has_process(driver.world(), node) {
                        driver.run(Line::Step(Step::Kill(node)))?;
                    }
                }
                Operation::Adopt(node) => {
                    let own = containers::all(driver.world()).find(|own| own.node == node);
                    self.started.extend(own.map(|own| own.id));
                }
                Operation::MakeRoom => {
                    self.perform(create::removal(self, driver.world()), driver)?
                }
                Operation::Sleep(span) => driver.elapse(span)?,
                Operation::Print(line) => driver.print(line),
                Operation::Note(note) => driver.note(note),
            }
        }
        Ok(())
    }
}

/// Runs a line with the user's own words, in which a port can stand for an id.
pub(super) fn run_typed(driver: &mut impl Driver, line: Line) -> Result<(), Refusal> {
    if let Line::Step(step) = &line
        && let Some(step) = with_ids_for_ports(step, driver.world())
    {
        driver.note(note_on_ids());
        return driver.run(Line::Step(step));
    }
    driver.run(line)
}

/// Lets `redis-cli --cluster` finish and its news spread, before the next command of a list.
pub fn await_tool(driver: &mut impl Driver) -> Result<(), Refusal> {
    let is_working =
        |world: &World| world.redis_clis().any(|(_, process)| process.status() == Status::Working);
    if is_working(driver.world()) {
        wait_while(driver, is_working)?;
        driver.elapse(GOSSIP_PAUSE)?;
    }
    Ok(())
}

fn wait_while(driver: &mut impl Driver, holds: impl Fn(&World) -> bool) -> Result<(), Refusal> {
    for _ in 0..POLLS {
        if !holds(driver.world()) {
            break;
        }
        driver.elapse(POLL)?;
    }
    Ok(())
}
