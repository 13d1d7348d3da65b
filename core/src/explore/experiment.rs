//! An experiment: the same thing happens to clusters of many seeds, and it is measured what it
//! costs their clients.

use crate::node::{Fact, Health};
use crate::words::{SLOT_COUNT, SlotSet, Span, Time};
use crate::world::client::ClientNote;
use crate::world::event::What;
use crate::world::hazard::Hazard;
use crate::world::step::Step;
use crate::world::{EventKind, Level, Setup, Trace, Waited, World};

/// How often it is looked whether all slots are served: while they are, and while they are not.
const LOOKS: [Span; 2] = [Span::from_millis(100), Span::from_millis(10)];

/// What one run has cost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Cost {
    /// From the first step to the first replica that becomes master.
    pub failover: Option<Span>,
    /// For how long some slot had no master that would take a write.
    pub unserved: Span,
    /// Acknowledged writes that are gone.
    pub writes_lost: u32,
    /// Commands of clients that ended with an error, or without an answer.
    pub errors: u32,
    pub redirects: u32,
    /// Messages that nodes have sent on the bus.
    pub bus_messages: u32,
}

/// Does the steps to the cluster of a setup, and watches it for a while. Clients read and write
/// all the time. The error says that no cluster forms, or why a step makes no sense.
pub fn measure(
    setup: &Setup,
    rate_per_second: u32,
    steps: &[Step],
    watch: Span,
) -> Result<Cost, String> {
    /// Clients are at work before anything happens, so that replicas have something to lag behind.
    const BEFORE: Span = Span::from_secs(3);
    const KEYS: u32 = 100;
    let mut world = World::try_formed(setup.clone()).ok_or("no cluster forms")?;
    let mut trace = Trace::new(Level::Full);
    world.apply(&Step::Workload { rate_per_second, keys: KEYS }, &mut trace);
    world.run_for(BEFORE, &mut trace);
    let (begun, known) = (world.now(), trace.len());
    let mut watched = Watched { world, trace, begun, known, cost: Cost::default() };
    for step in steps {
        watched.follow(step)?;
    }
    watched.follow(&Step::Run((begun + watch).since(watched.world.now())))?;
    Ok(watched.cost)
}

/// A cluster, and what it has cost since the first step.
struct Watched {
    world: World,
    trace: Trace,
    begun: Time,
    /// How many events are counted.
    known: usize,
    cost: Cost,
}

impl Watched {
    /// Does a step, and watches the cluster for as long as the step waits.
    fn follow(&mut self, step: &Step) -> Result<(), String> {
        let step = self.world.begin(step, &mut self.trace);
        let [seldom, often] = LOOKS;
        loop {
            let (from, is_served) = (self.world.now(), is_served(&self.world));
            let stop = from + if is_served { seldom } else { often };
            let waited = self.world.wait(&step, stop, &mut self.trace);
            if !is_served {
                self.cost.unserved = self.cost.unserved + self.world.now().since(from);
            }
            self.count_events()?;
            if waited == Waited::ToTheEnd {
                return Ok(());
            }
        }
    }

    fn count_events(&mut self) -> Result<(), String> {
        for event in self.trace.from(self.known) {
            if let EventKind::Refused(hint) = &event.kind {
                return Err(hint.to_string());
            }
            self.cost.count(self.begun, event.at, &event.kind);
        }
        self.known = self.trace.len();
        self.trace.fit(0);
        Ok(())
    }
}

impl Cost {
    fn count(&mut self, begun: Time, at: Time, event: &EventKind) {
        match event {
            EventKind::Fact(fact) if matches!(**fact, Fact::BecameMaster { .. }) => {
                self.failover = self.failover.or(Some(at.since(begun)));
            }
            EventKind::Hazard(hazard) if matches!(**hazard, Hazard::WriteLost { .. }) => {
                self.writes_lost += 1;
            }
            EventKind::Sent { what: What::Bus { .. } | What::News(_), .. } => {
                self.bus_messages += 1
            }
            EventKind::Client(note) => match &**note {
                ClientNote::Redirected { .. } => self.redirects += 1,
                ClientNote::NotAcknowledged { .. } => self.errors += 1,
                _ => {}
            },
            _ => {}
        }
    }
}

/// Whether each slot has a running master that takes writes.
fn is_served(world: &World) -> bool {
    let takes_writes = |node: &crate::node::Node| node.is_master() && node.health() == Health::Ok;
    let running = world.servers().filter(|(_, _, server)| server.is_running());
    let masters: Vec<&SlotSet> = running
        .filter(|(_, _, server)| takes_writes(&server.node))
        .map(|(_, _, server)| server.node.own_slots())
        .collect();
    let count: u32 = masters.iter().map(|slots| u32::from(slots.len())).sum();
    let all = u32::from(SLOT_COUNT);
    // Two may claim the same slot, for a while.
    let union = || masters.iter().flat_map(|slots| slots.iter()).collect::<SlotSet>().len();
    count == all || count > all && union() == SLOT_COUNT
}
