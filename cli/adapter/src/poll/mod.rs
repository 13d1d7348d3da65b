//! Polls the nodes of a real cluster, in any state of health, with commands that only read.
//!
//! Each poll asks every node for INFO, and six in turn for their tables. A table has a row for each
//! node, so asking all for it would make the traffic quadratic.

mod link;
mod roster;
mod route;
mod session;
mod start;

use std::collections::BTreeSet;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use hashslot_watch::Poll;

use crate::observe::Dialer;
use link::Link;
use roster::{Discovery, Links, Roster};
pub use route::Door;
use route::{Peer, Scan, Seed};
use session::Query;

/// The default time between two polls.
pub const INTERVAL: Duration = Duration::from_millis(500);
const TABLES_PER_POLL: usize = 6;
/// A stranger, or a server that refuses us, is asked only in one of this many rounds.
const BACKOFF_ROUNDS: u64 = 4;

type SeedSource = Box<dyn FnMut() -> Scan + Send>;

/// The connections to the nodes of one cluster.
pub struct Poller {
    dialer: Dialer,
    source: SeedSource,
    scan: Scan,
    links: Links,
    roster: Roster,
    round: u64,
    time_ms: u64,
}

/// A poller on a thread of its own. Dropping it waits for the current poll, and stops the thread.
pub struct Polling {
    stop: Sender<()>,
    thread: Option<JoinHandle<()>>,
}

impl Poller {
    /// Returns a poller that dials only `doors`, which it calls before each poll.
    pub fn at(dialer: Dialer, mut doors: impl FnMut() -> Vec<Door> + Send + 'static) -> Poller {
        let server_names = dialer.options.server_names.clone();
        let seed = move |Door { addr, name, alias }| {
            let peer = Peer::from(addr);
            let server_name = server_names.get(&addr).unwrap_or(&peer.host).clone();
            Seed { route: vec![Peer { server_name, ..peer }], name, lesson_port: alias }
        };
        let source = Box::new(move || Scan::of(doors().into_iter().map(&seed)));
        Poller::new(dialer, source, Discovery::Off)
    }

    fn new(dialer: Dialer, source: SeedSource, discovery: Discovery) -> Poller {
        let (links, roster) = (Links::new(), Roster::new(discovery));
        Poller { dialer, source, scan: Scan::default(), links, roster, round: 0, time_ms: 0 }
    }

    /// Asks all nodes at once. Waits for at most `timeout`, and not at all for a node that is
    /// already silent or overdue. A late reply is part of the next poll.
    pub fn poll(&mut self, timeout: Duration) -> Poll {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        // The system's clock may be set back.
        self.time_ms = (now.as_millis() as u64).max(self.time_ms + 1);
        self.run_round(timeout);
        Poll { time_ms: self.time_ms, nodes: self.roster.report(&self.scan, &mut self.links) }
    }

    /// Passes a poll to `sink` at every `interval`.
    pub fn spawn(
        mut self,
        interval: Duration,
        mut sink: impl FnMut(Poll) + Send + 'static,
    ) -> Polling {
        let (stop, stopped) = mpsc::channel();
        let thread = thread::spawn(move || {
            let mut pause = Duration::ZERO;
            while stopped.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                let start = Instant::now();
                sink(self.poll((interval / 2).min(INTERVAL)));
                pause = interval.saturating_sub(start.elapsed());
            }
        });
        Polling { stop, thread: Some(thread) }
    }

    fn run_round(&mut self, timeout: Duration) {
        self.round += 1;
        self.scan = (self.source)();
        self.update_links();
        self.ask();
        let deadline = Instant::now() + timeout;
        self.links.values_mut().for_each(|link| link.wait(deadline));
        self.links.values_mut().for_each(Link::end_round);
        self.roster.update(&self.scan.seeds, &self.links);
    }

    fn update_links(&mut self) {
        let named = self.scan.seeds.iter().map(|seed| seed.route.clone());
        let routes: BTreeSet<_> = named.chain(self.roster.routes()).collect();
        self.links.retain(|route, _| routes.contains(route));
        for route in routes {
            let entry = self.links.entry(route);
            entry
                .or_insert_with_key(|route| Link::open(self.dialer.clone(), route.clone()))
                .collect();
        }
    }

    fn ask(&mut self) {
        let mut idle: Vec<_> = self.links.values_mut().filter(|link| link.is_idle()).collect();
        idle.sort_by_key(|link| link.table_round);
        let mut tables = 0;
        for link in idle {
            let is_stranger = link.view().is_some_and(|view| !self.roster.contains(view.id));
            let is_refused = link.failure().is_some_and(|failure| failure.refusal.is_some());
            if (is_stranger || is_refused) && !self.round.is_multiple_of(BACKOFF_ROUNDS) {
                continue;
            }
            if link.view().is_some() && tables < TABLES_PER_POLL {
                tables += 1;
                link.table_round = self.round;
                link.ask(Query::Table);
            } else {
                link.ask(Query::Info);
            }
        }
    }
}

impl Drop for Polling {
    fn drop(&mut self) {
        _ = self.stop.send(());
        _ = self.thread.take().map(JoinHandle::join);
    }
}
