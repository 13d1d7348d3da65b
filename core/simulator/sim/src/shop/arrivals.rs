//! The arrival process: when customers come, and what they send.
//!
//! Gaps are uniform between a half and one and a half of the mean. Only they depend on the seed:
//! the sequence of commands is always the same.

use hashslot_base::{SimDuration, SimRng, Time};
use hashslot_store::Args;

use super::{Limit, Settings, template};

#[derive(Clone, Debug)]
pub(super) struct Arrivals {
    pub rng: SimRng,
    pub opened_at: Option<Time>,
    pub closes_at: Option<Time>,
    /// The time of the next arrival; `None` while the shop is closed.
    next_at: Option<Time>,
    mean_gap_us: u64,
    customers_left: Option<u32>,
    orders: u64,
    browsers: u64,
    /// Grows by the browsing percentage with each arrival. A customer browses at 100.
    browse_credit: u32,
}

impl Arrivals {
    pub fn new(rng: SimRng) -> Arrivals {
        Arrivals {
            rng,
            opened_at: None,
            closes_at: None,
            next_at: None,
            mean_gap_us: 0,
            customers_left: None,
            orders: 0,
            browsers: 0,
            browse_credit: 0,
        }
    }

    pub fn is_open(&self) -> bool {
        self.next_at.is_some()
    }

    pub fn open(&mut self, rate_per_second: u32, limit: Option<Limit>, now: Time) {
        if !self.is_open() && self.closes_at != Some(now) {
            self.opened_at = Some(now);
        }
        self.mean_gap_us = 1_000_000 / u64::from(rate_per_second.max(1));
        self.next_at = Some(now + self.gap());
        (self.closes_at, self.customers_left) = match limit {
            Some(Limit::Time(span)) => (Some(now + span), None),
            Some(Limit::Customers(count)) => (None, Some(count)),
            None => (None, None),
        };
    }

    pub fn close(&mut self, now: Time) {
        if self.next_at.take().is_some() {
            self.closes_at = Some(now);
        }
    }

    pub fn wakes_at(&self) -> Option<Time> {
        self.next_at.map(|next| next.min(self.closes_at.unwrap_or(Time::MAX)))
    }

    /// Returns the command of the customer who is due, if one is.
    pub fn take(&mut self, settings: &Settings, now: Time) -> Option<Args> {
        if self.customers_left == Some(0) || self.closes_at.is_some_and(|end| end <= now) {
            self.close(now);
        }
        let due = self.next_at.filter(|&due| due <= now)?;
        self.next_at = Some(due + self.gap());
        self.customers_left = self.customers_left.map(|left| left - 1);
        self.browse_credit += settings.browse.as_ref().map_or(0, |&(share, _)| share.min(100));
        let (command, count) = match &settings.browse {
            Some((_, command)) if self.browse_credit >= 100 => {
                self.browse_credit -= 100;
                (command, &mut self.browsers)
            }
            _ => (&settings.order, &mut self.orders),
        };
        let wrapped = settings.numbers.and_then(|last| count.checked_rem(last.into()));
        let number = wrapped.unwrap_or(*count) + 1;
        *count += 1;
        Some(template::fill(command, number))
    }

    fn gap(&mut self) -> SimDuration {
        let micros = self.mean_gap_us / 2 + self.rng.range(self.mean_gap_us + 1);
        SimDuration::from_micros(micros.max(1))
    }
}
