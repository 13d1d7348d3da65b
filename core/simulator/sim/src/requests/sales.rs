//! The outcomes of the background load, in total, by node and over time.
//!
//! The load is the shop, the workload and real clients. Prompts and named clients are left out.

use hashslot_base::{SimDuration, Slot, Time};

use super::Refusal;
use crate::step::Port;

const BUCKETS_MAX: usize = 2_400;
const VISITS_MAX: usize = 1_024;

/// How a request has ended for its customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// It was served, and confirmed by WAIT if the shop asks for that.
    Sold,
    /// It was not served.
    TurnedAway(Refusal),
    /// The master has executed it, but WAIT has failed.
    Unconfirmed,
}

/// Numbers of requests. Each request is in exactly one field.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Served, and not lost.
    pub sold: u64,
    /// Not served.
    pub turned_away: u64,
    /// Written, but not confirmed by WAIT.
    pub unconfirmed: u64,
    /// Confirmed, and then lost.
    pub lost: u64,
}

impl Tally {
    /// The sum of the fields.
    pub fn all(self) -> u64 {
        self.sold + self.turned_away + self.unconfirmed + self.lost
    }

    /// The growth of each field since `earlier`; 0 for one that has fallen.
    pub fn since(self, earlier: Tally) -> Tally {
        self.combine(earlier, u64::saturating_sub)
    }

    fn combine(self, other: Tally, operation: fn(u64, u64) -> u64) -> Tally {
        Tally {
            sold: operation(self.sold, other.sold),
            turned_away: operation(self.turned_away, other.turned_away),
            unconfirmed: operation(self.unconfirmed, other.unconfirmed),
            lost: operation(self.lost, other.lost),
        }
    }
}

/// One request that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Visit {
    /// The time of its end.
    pub at: Time,
    /// The last node that it was meant for; `None` if no node has that address.
    pub node: Option<Port>,
    /// The slot of its first key.
    pub slot: Option<Slot>,
    /// How it ended.
    pub outcome: Outcome,
    /// The node that redirected it to `node`. Known only for the shop.
    pub redirected_by: Option<Port>,
}

/// The tallies of the background load.
#[derive(Clone, Debug, Default)]
pub struct Sales {
    total: Tally,
    by_node: Vec<(Port, Tally)>,
    began_at: Option<Time>,
    /// The earlier buckets that are not empty, sorted by their start.
    buckets: imbl::Vector<(Time, Tally)>,
    newest: Option<(Time, Tally)>,
    visits: imbl::Vector<Visit>,
}

impl Sales {
    /// The resolution of [`Sales::between`].
    pub const BUCKET: SimDuration = SimDuration::from_millis(250);

    /// All requests so far.
    pub fn total(&self) -> Tally {
        self.total
    }

    /// The requests that have ended at `node`.
    pub fn at_node(&self, node: Port) -> Tally {
        self.by_node.iter().find(|(port, _)| *port == node).map(|row| row.1).unwrap_or_default()
    }

    /// The time of the first request, at which the first bucket begins.
    pub fn began_at(&self) -> Option<Time> {
        self.began_at
    }

    /// Sums the buckets that begin in `from..to`; those of at least ten minutes are kept. A sale
    /// and its loss count at the confirmation, any other customer of the shop at the arrival.
    pub fn between(&self, from: Time, to: Time) -> Tally {
        let (Ok(first) | Err(first)) = self.buckets.binary_search_by_key(&from, |row| row.0);
        let earlier = (first..self.buckets.len()).map(|index| self.buckets[index]);
        let within = earlier.chain(self.newest).take_while(|(at, _)| (from..to).contains(at));
        within.fold(Tally::default(), |sum, (_, tally)| sum.combine(tally, u64::saturating_add))
    }

    /// The last 1,024 visits, oldest first. The served requests of the workload and of real
    /// clients are sampled, at one per node in 20 ms.
    pub fn recent(&self) -> impl DoubleEndedIterator<Item = &Visit> {
        self.visits.iter()
    }

    /// The number of [`Sales::recent`] visits to `node` in the second before `now`.
    pub fn demand(&self, node: Port, now: Time) -> u32 {
        let is_recent = |visit: &&Visit| visit.at + SimDuration::from_secs(1) > now;
        let recent = self.recent().rev().take_while(is_recent);
        recent.filter(|visit| visit.node == Some(node)).count() as u32
    }

    pub(super) fn add_visit(&mut self, visit: Visit) {
        if self.visits.len() == VISITS_MAX {
            self.visits.pop_front();
        }
        self.visits.push_back(visit);
    }

    #[inline]
    pub(super) fn count(&mut self, outcome: Outcome, count: u64, node: Option<Port>, at: Time) {
        self.update(node, at, |tally| match outcome {
            Outcome::Sold => tally.sold += count,
            Outcome::TurnedAway(_) => tally.turned_away += count,
            Outcome::Unconfirmed => tally.unconfirmed += count,
        });
    }

    /// Moves writes that were confirmed `at` from sold to lost, or back.
    pub(super) fn set_lost(&mut self, is_lost: bool, count: u64, node: Option<Port>, at: Time) {
        self.update(node, at, |Tally { sold, lost, .. }| {
            let (from, to) = if is_lost { (sold, lost) } else { (lost, sold) };
            // A sample of old writes can stand for more than its own bucket has.
            let moved = count.min(*from);
            *from -= moved;
            *to += moved;
        });
    }

    #[inline]
    fn update(&mut self, node: Option<Port>, at: Time, change: impl Fn(&mut Tally)) {
        change(&mut self.total);
        if let Some(node) = node {
            let known = self.by_node.iter().position(|(port, _)| *port == node);
            let index = known.unwrap_or_else(|| {
                self.by_node.push((node, Tally::default()));
                self.by_node.len() - 1
            });
            change(&mut self.by_node[index].1);
        }
        match &mut self.newest {
            Some((start, tally)) if *start <= at && at < *start + Sales::BUCKET => change(tally),
            _ => change(self.bucket(at)),
        }
    }

    fn bucket(&mut self, at: Time) -> &mut Tally {
        let first = *self.began_at.get_or_insert(at);
        let offset = at.max(first).since(first).micros();
        let start = first + SimDuration::from_micros(offset - offset % Sales::BUCKET.micros());
        if self.buckets.len() > BUCKETS_MAX {
            self.buckets.pop_front();
        }
        self.buckets.extend(self.newest.take_if(|(newest, _)| *newest < start));
        let (newest, tally) = self.newest.get_or_insert((start, Tally::default()));
        if *newest == start {
            return tally;
        }
        let index =
            self.buckets.binary_search_by_key(&start, |row| row.0).unwrap_or_else(|index| {
                self.buckets.insert(index, (start, Tally::default()));
                index
            });
        &mut self.buckets[index].1
    }

    pub(super) fn memory_bytes(&self) -> usize {
        (self.buckets.len() + self.by_node.len()) * size_of::<(Time, Tally)>()
            + self.visits.len() * size_of::<Visit>()
    }

    /// Estimates the bytes that are not shared with the `earlier` clone.
    pub(super) fn bytes_since(&self, earlier: &Sales) -> usize {
        let new = self.total.all().saturating_sub(earlier.total.all());
        new.min(VISITS_MAX as u64) as usize * size_of::<Visit>()
    }
}
