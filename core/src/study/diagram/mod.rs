//! A run as a space-time diagram: a lane for each node and client, and a row for each event.
//!
//! One event *happens before* another if a chain leads from it to the other: down a lane, and along
//! messages (Lamport 1978). Only then can it have had an influence. What the person does, and what
//! the world notices, has a lane, too. Nobody learns anything there, so only causes count.
//!
//! A diagram has hundreds of thousands of rows, so a row is a few numbers, and each sentence is
//! kept once. `sieve` chooses the rows that are shown.

mod sieve;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::view::{Names, sentence_of};
use crate::words::{ActorId, Span};
use crate::world::{EventKind, Session};

pub use sieve::{Sieve, Topic};

/// Of a longer run, the diagram has the end. No browser scrolls much further.
const ROWS_MAX: usize = 500_000;
/// The lane of the person and of the world.
const WORLD: u16 = 0;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagram {
    lanes: Vec<String>,
    rows: Vec<Row>,
    sentences: Vec<String>,
    left_out: usize,
}

/// One event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// Since the cluster has formed.
    pub elapsed: Span,
    pub lane: u16,
    pub topic: Topic,
    /// The row at the other end of its message: an earlier one if it arrives here.
    pub partner: Option<u32>,
    cause: Option<u32>,
    sentence: u32,
}

/// How an event stands to the chosen one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    Before,
    Chosen,
    After,
    /// Neither can know of the other.
    Concurrent,
}

impl Diagram {
    pub(super) fn of(session: &Session) -> Diagram {
        let (world, trace) = (session.world(), session.trace());
        let names = Names::of(world);
        let actors = [ActorId::WORLD].into_iter().chain(world.actors());
        let lanes = actors.map(|actor| world.name(actor).to_owned()).collect();
        let left_out = trace.start().max(trace.len().saturating_sub(ROWS_MAX));
        let mut diagram = Diagram { lanes, rows: Vec::new(), sentences: Vec::new(), left_out };
        let (mut places, mut numbers) = (BTreeMap::new(), BTreeMap::new());
        for (place, event) in (0_u32..).zip(trace.from(left_out)) {
            places.insert(event.id, place);
            let said = sentence_of(event, &names).english();
            let sentence = *numbers.entry(said).or_insert_with_key(|said| {
                diagram.sentences.push(said.clone());
                diagram.sentences.len() as u32 - 1
            });
            let cause = event.cause.and_then(|cause| places.get(&cause).copied());
            let partner = cause.filter(|_| matches!(event.kind, EventKind::Received { .. }));
            let topic = Topic::of(event, world);
            if let Some(sent) = partner.map(|sent| &mut diagram.rows[sent as usize]) {
                // Only its arrival shows whether a heartbeat has news.
                (sent.partner, sent.topic) = (Some(place), topic);
            }
            let lane = if event.id.owner == ActorId::WORLD { WORLD } else { event.id.owner.0 + 1 };
            let elapsed = event.at.since(world.origin());
            diagram.rows.push(Row { elapsed, lane, topic, partner, cause, sentence });
        }
        diagram
    }

    /// The name of each lane.
    pub fn lanes(&self) -> &[String] {
        &self.lanes
    }

    /// The oldest first.
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// How many events lie before the first row.
    pub fn left_out(&self) -> usize {
        self.left_out
    }

    pub fn sentence(&self, row: &Row) -> &str {
        &self.sentences[row.sentence as usize]
    }

    /// How each row stands to the one at this place. Rows that a sieve hides count, too.
    pub fn orders(&self, chosen: usize) -> Vec<Order> {
        let mut orders = vec![Order::Concurrent; self.rows.len()];
        let mut is_reached = vec![false; self.lanes.len()];
        orders[chosen] = Order::Before;
        for (place, row) in self.rows[..=chosen].iter().enumerate().rev() {
            if orders[place] == Order::Before || is_reached[usize::from(row.lane)] {
                orders[place] = Order::Before;
                is_reached[usize::from(row.lane)] = row.lane != WORLD;
                if let Some(cause) = row.cause {
                    orders[cause as usize] = Order::Before;
                }
            }
        }
        is_reached.fill(false);
        for (place, row) in self.rows.iter().enumerate().skip(chosen) {
            let follows = row.cause.is_some_and(|cause| orders[cause as usize] == Order::After);
            if place == chosen || follows || is_reached[usize::from(row.lane)] {
                orders[place] = Order::After;
                is_reached[usize::from(row.lane)] = row.lane != WORLD;
            }
        }
        orders[chosen] = Order::Chosen;
        orders
    }
}
