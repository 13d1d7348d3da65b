//! A timing wheel of the heartbeats in flight during a fast-forward, with one bucket per
//! microsecond.
//!
//! No delay exceeds half a revolution, so each bucket holds the heartbeats that arrive in one
//! microsecond, in send order. Their storage is reused.

use hashslot_node::Kind;

use crate::network::slab::{Line, Yard};

/// The maximum heartbeat delay, in microseconds.
pub const LONGEST_US: u32 = TURN_US / 2 - 1;
const TURN_US: u32 = 1_024;
const WORDS: usize = TURN_US as usize / 64;

/// The compact form of a ping or pong in flight.
#[derive(Clone, Copy)]
pub struct Heartbeat {
    pub from: u16,
    pub to: u16,
    pub kind: Kind,
    /// The version of the gossip tables when the heartbeat was sent.
    pub moment: u32,
    /// RNG seed that selects this heartbeat's gossip entries.
    pub number: u64,
}

/// The heartbeats in flight, ordered by arrival time and then by sequence number.
pub struct Flights {
    /// One FIFO bucket per microsecond.
    wheel: Vec<Line>,
    /// Storage for the heartbeats, each with its queue sequence number.
    yard: Yard<(u64, Heartbeat)>,
    /// A bitmap of the non-empty buckets.
    taken: [u64; WORDS],
    /// A lower bound on all arrival times.
    now_us: u32,
}

impl Flights {
    pub fn new() -> Flights {
        let wheel = vec![Line::default(); TURN_US as usize];
        Flights { wheel, yard: Yard::default(), taken: [0; WORDS], now_us: 0 }
    }

    /// Schedules a heartbeat to arrive at `there_us`.
    pub fn add(&mut self, heartbeat: Heartbeat, (now_us, there_us): (u32, u32), sequence: u64) {
        if self.yard.is_empty() {
            self.now_us = now_us;
        }
        let turn = (there_us % TURN_US) as usize;
        self.taken[turn / 64] |= 1 << (turn % 64);
        self.yard.push(&mut self.wheel[turn], (sequence, heartbeat));
    }

    /// Removes the next heartbeat if its (arrival time, sequence number) is less than `end`.
    /// Returns it with its arrival time.
    pub fn land_before(&mut self, end: (u32, u64)) -> Option<(u32, Heartbeat)> {
        let at_us = self.next_us()?;
        let turn = (at_us % TURN_US) as usize;
        let line = &mut self.wheel[turn];
        let &(sequence, heartbeat) = self.yard.first(line)?;
        if (at_us, sequence) >= end {
            return None;
        }
        self.yard.pop(line);
        if line.count() == 0 {
            self.taken[turn / 64] &= !(1 << (turn % 64));
        }
        self.now_us = at_us;
        Some((at_us, heartbeat))
    }

    /// Returns the earliest arrival time.
    fn next_us(&self) -> Option<u32> {
        if self.yard.is_empty() {
            return None;
        }
        let turn = self.now_us % TURN_US;
        let mut word = turn as usize / 64;
        let mut first_us = self.now_us - turn % 64;
        let mut bits = self.taken[word] & !0 << (turn % 64);
        while bits == 0 {
            word = (word + 1) % WORDS;
            first_us += 64;
            bits = self.taken[word];
        }
        Some(first_us + bits.trailing_zeros())
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::Dice;

    use super::*;

    /// Compares the wheel with a sorted list as the model.
    #[test]
    fn heartbeats_arrive_in_the_order_of_time_and_of_sending() {
        let mut dice = Dice::new(1, "flights", 0);
        let mut flights = Flights::new();
        let mut expected: Vec<(u32, u64)> = Vec::new();
        let mut now_us = 0;
        for sequence in 0..20_000 {
            let there_us = now_us + 1 + dice.below(u64::from(LONGEST_US)) as u32;
            let (from, to, kind, moment) = (0, 1, Kind::Ping, 0);
            let heartbeat = Heartbeat { from, to, kind, moment, number: sequence };
            flights.add(heartbeat, (now_us, there_us), sequence);
            expected.push((there_us, sequence));
            expected.sort();
            now_us += [0, 3, 40, 5_000][dice.below(4) as usize];
            while let Some((at_us, heartbeat)) = flights.land_before((now_us, sequence)) {
                assert_eq!((at_us, heartbeat.number), expected.remove(0));
            }
            assert!(expected.first().is_none_or(|&next| next >= (now_us, sequence)));
        }
    }
}
