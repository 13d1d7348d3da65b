//! Exhaustive, delay-bounded exploration of the message orders of one run.
//!
//! A race needs one particular message to be late, which random delays rarely achieve. This is
//! delay-bounded scheduling (Emmi, Qadeer and Rakamaric 2011): play the run and record each message
//! between nodes that changed state. Then replay it once per such message, delaying that message so
//! that those on all other paths overtake it. Repeat with the later messages of each new run until
//! the bound is reached.
//!
//! A delay is two ordinary steps: the path is slowed just before the message is sent, and restored
//! when it would have arrived, because TCP may hold it until then. So every order is a playable
//! script.

use hashslot_base::{ActorId, Span};
use hashslot_sim::step::{Port, Step, Way};
use hashslot_sim::{EventKind, Level, Trace, World};

use super::searcher::Act;

const TICK: Span = Span::from_micros(1);

/// Calls `visit` with the scenario and each variant with at most `bound` delayed messages, until it
/// returns true. No step of the scenario may advance time.
pub(super) fn each(begin: &World, plot: &[Act], bound: u8, mut visit: impl FnMut(&[Act]) -> bool) {
    let mut orders = vec![(Span::ZERO, plot.to_vec())];
    for delays in 0..=bound {
        if orders.iter().any(|(_, acts)| visit(acts)) || delays == bound {
            return;
        }
        orders = orders.iter().flat_map(|(after, acts)| one_more(begin, acts, *after)).collect();
    }
}

/// Returns the variants that delay one more message, each with that message's send time.
fn one_more(begin: &World, acts: &[Act], after: Span) -> Vec<(Span, Vec<Act>)> {
    let (usual, late) =
        (begin.setup().delay, Span::from_millis(begin.setup().config.node_timeout_ms));
    let later = news(begin, acts, late).into_iter().filter(|&(at, ..)| at >= after);
    let delayed = later.map(|(at, from, to, arrives)| {
        let (from, to, way, jitter) = (from.into(), to.into(), Way::OneWay, usual.jitter);
        let slow = |latency| Step::Slow { from, to, way, latency, jitter };
        let mut acts = acts.to_vec();
        insert(&mut acts, at.less(TICK), slow(late));
        insert(&mut acts, arrives, slow(usual.latency));
        (at, acts)
    });
    delayed.collect()
}

/// Returns the state-changing messages not yet delayed: send time, sender, receiver and arrival
/// time.
fn news(begin: &World, acts: &[Act], late: Span) -> Vec<(Span, Port, Port, Span)> {
    let (mut world, mut trace) = (begin.clone(), Trace::new(Level::Full));
    for Act { pause, step } in acts {
        world.run_for(*pause, &mut trace);
        world.apply(step, &mut trace);
    }
    world.run_for(late * 2, &mut trace);
    let port = |actor: ActorId| world.servers().find(|server| server.0 == actor).map(|it| it.1);
    let arrivals = trace.from(0).filter(|event| event.changed).filter_map(|event| {
        let EventKind::Received { from, .. } = event.kind else { return None };
        let (from, to) = (port(from?)?, port(event.id.owner)?);
        let sent = trace.find(event.cause?).filter(|sent| event.at.since(sent.at) < late)?;
        Some((sent.at.since(begin.now()), from, to, event.at.since(begin.now())))
    });
    let mut news: Vec<_> = arrivals.collect();
    news.sort();
    news.dedup();
    news
}

/// Inserts a step at the time `pause` from the start; the others keep their times.
fn insert(acts: &mut Vec<Act>, mut pause: Span, step: Step) {
    let mut place = 0;
    while let Some(act) = acts.get_mut(place) {
        if act.pause > pause {
            act.pause = act.pause.less(pause);
            break;
        }
        pause = pause.less(act.pause);
        place += 1;
    }
    acts.insert(place, Act { pause, step });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_message_with_news_is_late_in_one_order() {
        let begin = World::formed(crate::random_faults::setup(1));
        let act = |seconds, line| Act {
            pause: Span::from_secs(seconds),
            step: Step::parse(line).unwrap(),
        };
        let (plot, late) = ([act(1, "$ kill 7001"), act(5, "$ restart 7001")], Span::from_secs(2));
        let in_time = news(&begin, &plot, late);
        let mut orders = Vec::new();
        each(&begin, &plot, 1, |acts| {
            orders.push(news(&begin, acts, late));
            false
        });
        assert!(in_time.len() > 20);
        assert_eq!(orders.len(), 1 + in_time.len());
        for (message, order) in in_time.iter().zip(&orders[1..]) {
            assert!(!order.contains(message), "{message:?} is still in time");
        }
    }
}
