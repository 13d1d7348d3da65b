//! The gestures that a goal allows. A goal names verbs and commands, so each gesture is judged by
//! the steps that it would run.

use hashslot_sim::World;
use hashslot_sim::step::Step;

use crate::format::{Gesture, Goal, Move, Object, Play, StepUse};
use crate::task::{Offer, Operator};

/// The allowed gestures on each node. One with an operand stands for all of its kind.
pub(crate) fn offers(goal: &Goal, world: &World) -> Vec<Offer> {
    use Gesture::*;
    let ports = || world.servers().map(|(_, port, _)| port);
    let is_allowed = |step: &Step| goal.use_of(step) != StepUse::Forbidden;

    let mut offers = Vec::new();
    for node in ports() {
        let plain = [Stop, Start, FailOver, CutOff, AddReplica, Remove, MoveKey, HandOver];
        let mut plays = plain.map(|gesture| (gesture, Object::None)).to_vec();
        if let Some(other) = ports().find(|&other| other != node) {
            plays.push((Replicate, Object::Master(other)));
            plays.push((MoveSlots, Object::Slots { target: other, count: 1 }));
        }

        for (gesture, object) in plays {
            let what = Move::Gesture(Play { gesture, node: Some(node), object });
            if let Ok(steps) = Operator::of(world).steps_of(&what)
                && steps.iter().all(is_allowed)
            {
                offers.push(Offer { what, node: Some(node), steps });
            }
        }
    }
    offers
}
