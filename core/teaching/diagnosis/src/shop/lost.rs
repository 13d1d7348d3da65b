//! Orders that the shop confirmed, and that the cluster then lost.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::Config;
use hashslot_sim::requests::{Loss, LossKind};

use super::{Day, Explanation, Reason, Verdict, middle, outage};
use crate::evidence::Context;
use crate::evidence::world::Member;
use crate::obstacle::barrier::{self, Traffic};
use crate::wording;

pub(super) fn explain(day: &Day) -> Option<Explanation> {
    let world = day.past.session.world();
    let shop = world.requests().of_actor(world.shop()?.0)?.id;
    let losses =
        || world.requests().losses().filter(|loss| loss.client == shop && loss.at >= day.since);
    let largest = losses().max_by_key(|loss| loss.writes)?;
    // A replaced master can confirm more writes before it learns of its successor.
    let related = losses().filter(|loss| (loss.node, loss.cause) == (largest.node, largest.cause));
    let loss = related.fold(largest.clone(), |all, loss| Loss {
        first_acknowledged: all.first_acknowledged.min(loss.first_acknowledged),
        last_acknowledged: all.last_acknowledged.max(loss.last_acknowledged),
        ..all
    });
    let count: u64 = losses().map(|loss| loss.writes).sum();
    let headline =
        plural!(count, "{count} customer paid for nothing.", "{count} customers paid for nothing.");
    let selling = middle(loss.first_acknowledged, loss.last_acknowledged);
    let Some(verdict) = day.examine(loss.node, selling, |at| unreplicated(day, &loss, at)) else {
        return Some(by_kind(&loss).explain(loss.at, headline));
    };

    let mut explanation = verdict.explain(selling, headline);
    if let Some(remark) = day.examine(loss.node, selling, |context| write_limit(context.subject)) {
        explanation.text = explanation.text.then(remark);
        explanation.names_settings = true;
    }
    Some(explanation)
}

/// Says why the `min-replicas` settings of `master` let it go on selling; `None` if they are the
/// defaults (`replication.c: refreshGoodSlavesCount`).
fn write_limit(master: Member) -> Option<Message> {
    let (config, default) = (master.node().config(), Config::default());
    let (needed, lag) = (config.min_replicas_to_write, config.min_replicas_max_lag_s);
    Some(match (needed, lag) {
        (0, lag) if lag == default.min_replicas_max_lag_s => return None,
        (0, lag) => message!(
            "Your min-replicas-max-lag of {lag} had no effect, because min-replicas-to-write was \
             0.",
            lag
        ),
        (_, 0) => message!("Your min-replicas-max-lag was 0, and 0 switches the check off."),
        (needed, lag) => message!(
            "Your min-replicas-to-write was {needed}, but with min-replicas-max-lag {lag}, a \
             silent replica still counted for {lag} s.",
            needed,
            lag
        ),
    })
}

/// Finds the network fault that kept the writes from the replica that took over.
fn unreplicated(day: &Day, loss: &Loss, context: Context) -> Option<Verdict> {
    let Context { cluster, subject, past } = context;
    if !matches!(loss.how, LossKind::Promotion | LossKind::OutdatedMaster) {
        return None;
    }
    let (node, peer) = (loss.node, loss.survivor?);
    let barrier = barrier::between(cluster, cluster.member(peer)?, subject, Traffic::Replication)?;
    let fault = barrier.causes(past).into_iter().max()?;
    let began = past.trace().get(fault)?.at.max(day.since).min(loss.first_acknowledged);
    let second = day.second_of(fault)?;
    let span = Arg::Millis(loss.last_acknowledged.since(began).millis().next_multiple_of(100));
    if outage::isolation(context).is_some() {
        let text = message!(
            "At {second} s the network cut {node} off, but it kept selling for {span}. {peer} \
             never heard of those orders, and took over without them.",
            second,
            node,
            span,
            peer
        );
        return Some(Reason::LostCutOff.at(node, text));
    }
    let text = message!(
        "At {second} s the link from {node} to its replica {peer} broke, but the shop kept \
         confirming orders for {span}. Then {peer} took over without them.",
        second,
        node,
        peer,
        span
    );
    Some(Reason::LostLinkCut.at(node, text))
}

fn by_kind(loss: &Loss) -> Verdict {
    let node = loss.node;
    let (reason, text) = match (loss.how, loss.survivor) {
        (LossKind::Promotion | LossKind::OutdatedMaster, Some(peer)) => (
            Reason::LostInFlight,
            message!(
                "{node} said OK to orders that {peer} did not have yet. {peer} took over without \
                 them.",
                node,
                peer
            ),
        ),
        (LossKind::Restart, survivor) => (
            Reason::LostRestart,
            message!(
                "{node} started again as a master, before any replica took over. Its latest \
                 orders were not on its disk, so they are gone.",
                node = survivor.unwrap_or(node)
            ),
        ),
        (LossKind::SlotTaken, Some(peer)) => (
            Reason::LostSlot,
            message!(
                "{peer} got a slot whose orders were still on {node}. A master deletes the keys \
                 of a slot that it loses.",
                peer,
                node
            ),
        ),
        _ => (Reason::Other, wording::loss_reason(loss)),
    };
    reason.at(node, text)
}
