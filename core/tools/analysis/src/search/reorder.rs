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

use hashslot_base::{ActorId, SimDuration};
use hashslot_sim::step::{PathDirection, Port, Step};
use hashslot_sim::{EventKind, Level, Trace, World};

use super::searcher::DelayedStep;

const TICK: SimDuration = SimDuration::from_micros(1);

/// Calls `visit` with the scenario and each variant with at most `bound` delayed messages, until it
/// returns true. No step of the scenario may advance time.
pub(super) fn for_each_order(
    begin: &World,
    scenario: &[DelayedStep],
    bound: u8,
    mut visit: impl FnMut(&[DelayedStep]) -> bool,
) {
    let mut orders = vec![(SimDuration::ZERO, scenario.to_vec())];
    for delays in 0..=bound {
        if orders.iter().any(|(_, acts)| visit(acts)) || delays == bound {
            return;
        }
        orders =
            orders.iter().flat_map(|(after, acts)| delay_one_more(begin, acts, *after)).collect();
    }
}

/// Returns the variants that delay one more message, each with that message's send time.
fn delay_one_more(
    begin: &World,
    acts: &[DelayedStep],
    after: SimDuration,
) -> Vec<(SimDuration, Vec<DelayedStep>)> {
    let (usual, late) =
        (begin.setup().delay, SimDuration::from_millis(begin.setup().config.node_timeout_ms));
    let later = effective_messages(begin, acts, late).into_iter().filter(|&(at, ..)| at >= after);
    let delayed = later.map(|(at, from, to, arrives)| {
        let (from, to, way, jitter) = (from.into(), to.into(), PathDirection::OneWay, usual.jitter);
        let slow = |latency| Step::Slow { from, to, way, latency, jitter };
        let mut acts = acts.to_vec();
        insert(&mut acts, at.saturating_sub(TICK), slow(late));
        insert(&mut acts, arrives, slow(usual.latency));
        (at, acts)
    });
    delayed.collect()
}

/// Returns the state-changing messages not yet delayed: send time, sender, receiver and arrival
/// time.
fn effective_messages(
    begin: &World,
    acts: &[DelayedStep],
    late: SimDuration,
) -> Vec<(SimDuration, Port, Port, SimDuration)> {
    let (mut world, mut trace) = (begin.clone(), Trace::new(Level::Full));
    for DelayedStep { pause, step } in acts {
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
    let mut messages: Vec<_> = arrivals.collect();
    messages.sort();
    messages.dedup();
    messages
}

/// Inserts a step at the time `pause` from the start; the others keep their times.
fn insert(acts: &mut Vec<DelayedStep>, mut pause: SimDuration, step: Step) {
    let mut place = 0;
    while let Some(act) = acts.get_mut(place) {
        if act.pause > pause {
            act.pause = act.pause.saturating_sub(pause);
            break;
        }
        pause = pause.saturating_sub(act.pause);
        place += 1;
    }
    acts.insert(place, DelayedStep { pause, step });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_effective_message_is_late_in_one_order() {
        let begin = World::formed(crate::random_faults::setup(1));
        let act = |seconds, line| DelayedStep {
            pause: SimDuration::from_secs(seconds),
            step: Step::parse(line).unwrap(),
        };
        let (scenario, late) =
            ([act(1, "$ kill 7001"), act(5, "$ restart 7001")], SimDuration::from_secs(2));
        let in_time = effective_messages(&begin, &scenario, late);
        let mut orders = Vec::new();
        for_each_order(&begin, &scenario, 1, |acts| {
            orders.push(effective_messages(&begin, acts, late));
            false
        });
        assert!(in_time.len() > 20);
        assert_eq!(orders.len(), 1 + in_time.len());
        for (message, order) in in_time.iter().zip(&orders[1..]) {
            assert!(!order.contains(message), "{message:?} is still in time");
        }
    }
}
