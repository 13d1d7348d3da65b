//! Many runs in a few numbers.

use serde::Serialize;

use crate::explore::Cost;
use crate::words::Span;

/// What is to be expected of one quantity.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Spread {
    pub median: f64,
    /// The true median is between these with a probability of 95 percent.
    pub median_from: f64,
    pub median_to: f64,
    /// Nine of ten runs are between these.
    pub most_from: f64,
    pub most_to: f64,
    /// How many runs are in each of equally wide parts between the least and the greatest.
    pub histogram: [usize; BARS],
}

const BARS: usize = 12;

/// Something that is measured in each run.
pub struct Quantity {
    pub title: &'static str,
    /// How many digits after the point are worth showing.
    pub digits: usize,
    read: fn(&Cost) -> Option<f64>,
}

/// All that is measured.
pub const QUANTITIES: [Quantity; 6] = [
    Quantity { title: "Failover, in seconds", digits: 2, read: |cost| cost.failover.map(seconds) },
    Quantity {
        title: "Slots without a master, in seconds",
        digits: 2,
        read: |cost| Some(seconds(cost.unserved)),
    },
    Quantity { title: "Lost writes", digits: 0, read: |cost| Some(cost.writes_lost.into()) },
    Quantity { title: "Failed commands", digits: 0, read: |cost| Some(cost.errors.into()) },
    Quantity { title: "Redirects", digits: 0, read: |cost| Some(cost.redirects.into()) },
    Quantity {
        title: "Messages on the bus",
        digits: 0,
        read: |cost| Some(cost.bus_messages.into()),
    },
];

fn seconds(span: Span) -> f64 {
    span.millis() as f64 / 1_000.0
}

impl Quantity {
    /// Its values, in those runs that have one.
    pub fn of(&self, costs: &[Cost]) -> Vec<f64> {
        costs.iter().filter_map(self.read).collect()
    }

    /// The median and its interval, such as `2.20 (2.10 to 2.30)`, and how many runs have no value.
    pub fn expected(&self, costs: &[Cost]) -> String {
        let (values, digits) = (self.of(costs), self.digits);
        let without = costs.len() - values.len();
        let median = Spread::of(values).map(|Spread { median, median_from, median_to, .. }| {
            format!("{median:.digits$} ({median_from:.digits$} to {median_to:.digits$})")
        });
        let none = (without > 0).then(|| format!("none in {without} of {} runs", costs.len()));
        median.into_iter().chain(none).collect::<Vec<_>>().join(", ")
    }
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Figures {
    pub runs: usize,
    /// In seconds; of those runs that had one.
    pub failover: Option<Spread>,
    pub without_failover: usize,
    /// In seconds.
    pub unserved: Option<Spread>,
    /// In how many runs a write was lost.
    pub runs_with_lost_writes: usize,
    pub errors_per_run: f64,
    pub redirects_per_run: f64,
    pub writes_lost: Option<Spread>,
    pub errors: Option<Spread>,
    pub redirects: Option<Spread>,
    pub bus_messages: Option<Spread>,
}

impl Figures {
    pub fn of(costs: &[Cost]) -> Figures {
        let [failover, unserved, writes_lost, errors, redirects, bus_messages] =
            QUANTITIES.map(|quantity| Spread::of(quantity.of(costs)));
        let runs = costs.len();
        let mean = |count: fn(&Cost) -> u32| {
            costs.iter().map(|cost| f64::from(count(cost))).sum::<f64>() / runs.max(1) as f64
        };
        Figures {
            runs,
            without_failover: costs.iter().filter(|cost| cost.failover.is_none()).count(),
            failover,
            unserved,
            writes_lost,
            errors,
            redirects,
            bus_messages,
            runs_with_lost_writes: costs.iter().filter(|cost| cost.writes_lost > 0).count(),
            errors_per_run: mean(|cost| cost.errors),
            redirects_per_run: mean(|cost| cost.redirects),
        }
    }
}

impl Spread {
    /// Nothing if there are no values.
    pub fn of(mut values: Vec<f64>) -> Option<Spread> {
        values.sort_by(f64::total_cmp);
        let (least, greatest) = (*values.first()?, *values.last()?);
        let count = values.len() as f64;
        let at =
            |part: f64| values[((count - 1.0) * part).round().clamp(0.0, count - 1.0) as usize];
        // How far the rank of the median may be off: 1.96 standard deviations of a fair coin.
        let off = 0.98 / count.sqrt();
        Some(Spread {
            median: at(0.5),
            median_from: at(0.5 - off),
            median_to: at(0.5 + off),
            most_from: at(0.05),
            most_to: at(0.95),
            histogram: histogram(&values, least, greatest),
        })
    }
}

/// How many values are in each of equally wide parts between the least and the greatest.
pub fn histogram<const PARTS: usize>(values: &[f64], least: f64, greatest: f64) -> [usize; PARTS] {
    let mut counts = [0; PARTS];
    for value in values {
        let place = (value - least) / (greatest - least).max(f64::MIN_POSITIVE);
        counts[((place * PARTS as f64) as usize).min(PARTS - 1)] += 1;
    }
    counts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_spread_is_between_the_values_that_it_comes_from() {
        let spread = Spread::of((0..=100).map(f64::from).collect()).unwrap();
        assert_eq!((spread.median, spread.most_from, spread.most_to), (50.0, 5.0, 95.0));
        assert_eq!((spread.median_from, spread.median_to), (40.0, 60.0));
        assert_eq!(spread.histogram.iter().sum::<usize>(), 101);
        assert_eq!(Spread::of(vec![3.0; 5]).unwrap().histogram[0], 5);
        assert_eq!(Spread::of(Vec::new()), None);
    }
}
