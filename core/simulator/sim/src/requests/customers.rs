//! Recording the customers of the shop, and grouping those that it did not serve.
//!
//! The shop reports each outcome itself, because a reply does not decide it: an error may be
//! retried, and a write is acknowledged only when the shop confirms it.

use hashslot_base::{ActorId, SimDuration, Time};

use super::accounts::Accounts;
use super::outages::Refused;
use super::{Outcome, Request, Visit};
use crate::World;
use crate::shop::Departure;
use crate::step::Port;

const STREAKS_MAX: usize = 256;
/// A longer time without a failure ends a streak.
const STREAK_GAP: SimDuration = SimDuration::from_secs(2);

/// Customers of the shop who failed in one way at one node, close in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Streak {
    /// The visit of the first customer. Its outcome is never [`Outcome::Sold`].
    pub first: Visit,
    /// The request of the first customer.
    pub request: Request,
    /// The arrival of the first customer.
    pub since: Time,
    /// The arrival of the last customer.
    pub last: Time,
    /// The number of customers.
    pub count: u64,
}

impl World {
    pub(crate) fn observe_departure(&mut self, shop: ActorId, departure: Departure) {
        let Departure { request, arrived_at: since, outcome, .. } = departure;
        let (links, accounts, context) = self.recorder();
        let (now, sender, slot) = (context.now, accounts.simulated(shop, &context), request.slot());
        let node = context.node_at(departure.node);
        let port = node.and_then(|node| context.port(node));
        let redirected_by =
            departure.redirected_by.and_then(|other| context.port(context.node_at(other)?));
        let visit = Visit { at: now, node: port, slot, outcome, redirected_by };
        accounts.sales.add_visit(visit);
        accounts.sales.count(outcome, 1, port, if outcome == Outcome::Sold { now } else { since });
        if let Outcome::TurnedAway(kind) = outcome {
            accounts.add_refusals(sender, Refused { kind, node, slot, since, count: 1 }, &context);
        } else {
            accounts.active(sender, now).counts.served += 1;
            accounts.outages.on_served(sender.program, &request, now);
            if let Some(node) = node {
                accounts.sample(sender, node, slot, now);
            }
        }
        if let (Outcome::Unconfirmed, Some(key), Some(node)) = (outcome, request.key, node) {
            accounts.add_unconfirmed(key, node, since);
        }
        if outcome != Outcome::Sold {
            accounts.add_streak(Streak { first: visit, request, since, last: since, count: 1 });
        } else if let Some((mut write, audits)) =
            departure.conn.and_then(|conn| links.get_mut((shop, conn))?.held.take())
        {
            write.at = now;
            accounts.acknowledge(&write, audits, &context);
        }
    }
}

impl Streak {
    fn kind(&self) -> (Option<Port>, Outcome) {
        (self.first.node, self.first.outcome)
    }
}

impl Accounts {
    fn add_streak(&mut self, new: Streak) {
        let continues =
            |known: &Streak| known.kind() == new.kind() && new.since <= known.last + STREAK_GAP;
        if let Some(index) = self.streaks.iter().rposition(continues) {
            let known = &mut self.streaks[index];
            (known.last, known.count) = (known.last.max(new.last), known.count + new.count);
            return;
        }
        if self.streaks.len() == STREAKS_MAX {
            self.streaks.pop_front();
        }
        self.streaks.push_back(new);
    }
}
