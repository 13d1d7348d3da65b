//! Running steps from text, and their output as `redis-cli --no-raw` would print it.

use super::Session;
use crate::client::ClientNote;
use crate::event::{Event, EventKind};
use crate::step::{ClientKind, ClientName, Step};
use crate::{Error, Setup, Trace, World};

impl Session {
    /// Forms a cluster and starts a session with a full trace.
    ///
    /// # Errors
    ///
    /// [`Error::Formation`] if the nodes do not form a cluster.
    pub fn start(setup: Setup) -> Result<Session, Error> {
        Session::try_new(setup).ok_or(Error::Formation)
    }

    /// Parses and runs one step, and returns its output. The grammar is that of lessons and of
    /// `hashslot shell`: `7000> GET key` is a command to one node, `> GET key` one that follows
    /// redirects, and `$ kill 7001` an action on the simulation.
    ///
    /// # Errors
    ///
    /// [`Error::Syntax`], [`Error::Refused`] or [`Error::Timeout`].
    ///
    /// # Examples
    ///
    /// ```
    /// # use hashslot_sim::{Error, Session, Setup};
    /// let mut session = Session::start(Setup::default())?;
    /// assert_eq!(session.execute("7000> GET foo")?, "(error) MOVED 12182 127.0.0.1:7002");
    ///
    /// assert!(matches!(session.execute("$ kil 7001"), Err(Error::Syntax(_))));
    /// assert!(matches!(session.execute("$ kill 7099"), Err(Error::Refused(_))));
    /// assert!(matches!(session.execute("$ run until 7004 is master"), Err(Error::Timeout(_))));
    /// # Ok::<(), Error>(())
    /// ```
    pub fn execute(&mut self, line: &str) -> Result<String, Error> {
        let step = Step::parse(line)?;
        self.world().with_ids(&step).map_err(Error::Refused)?;
        if let Step::RunUntil { condition, within } = step {
            for port in condition.ports() {
                self.world().require_node(port).map_err(Error::Refused)?;
            }
            let holds = self.run_until(&condition, within);
            return holds.then(String::new).ok_or(Error::Timeout(condition));
        }
        let from = self.position();
        self.apply(&step);
        for event in self.trace().from(from) {
            if let EventKind::Refused(reason) = &event.kind {
                return Err(Error::Refused(reason.to_string()));
            }
        }
        Ok(printed(self.world(), self.trace(), from).join("\n"))
    }
}

/// Returns the client output and rejections from trace position `from` on.
pub fn printed(world: &World, trace: &Trace, from: usize) -> Vec<String> {
    trace.from(from).flat_map(|event| lines_of(world, event)).collect()
}

/// Returns the output lines of one event.
pub fn lines_of(world: &World, event: &Event) -> Vec<String> {
    match &event.kind {
        EventKind::Refused(hint) => vec![format!("(refused) {hint}")],
        EventKind::Client(note) if matches!(**note, ClientNote::Process(_)) => {
            note.lines("", ClientKind::Plain)
        }
        EventKind::Client(note) => {
            let owner = world.clients().iter().find(|(_, actor)| *actor == event.id.owner);
            owner.map_or_else(Vec::new, |(name, _)| {
                let kind = world.client(name).map_or(ClientKind::Plain, |(_, c)| c.kind());
                note.lines(&prompt_name(name), kind)
            })
        }
        _ => Vec::new(),
    }
}

/// Returns a client's name as it appears before the `>` of its prompt.
fn prompt_name(name: &ClientName) -> String {
    match name {
        ClientName::Cli => String::new(),
        ClientName::Node(port) => port.number().to_string(),
        ClientName::Named(name) => name.as_str().to_owned(),
    }
}
