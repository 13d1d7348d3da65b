//! The outages and losses of the record of requests, as sentences in the order of time.

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Arg, Message, message, plural};
use hashslot_sim::World;
use hashslot_sim::requests::{ClientId, Identity, Loss, Outage};
use serde::{Deserialize, Serialize};

use super::{by_frequency, client_label};

/// The number of outages, and of losses, that are listed; the newest are kept.
const LISTED_MAX: usize = 10;

/// A period of refused requests, or a loss of acknowledged writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Episode {
    /// Its start, since the cluster was formed.
    pub elapsed: SimDuration,
    /// Whether writes were lost.
    pub is_loss: bool,
    /// The description.
    pub text: Message,
}

/// Returns the latest episodes of the workload and of real clients, oldest first.
pub fn episodes(world: &World) -> Vec<Episode> {
    let record = world.requests();
    let name = |id: ClientId| {
        let client = record.client(id);
        (!matches!(client.identity, Identity::Simulated(..))).then(|| client_label(client))
    };
    let episode =
        |at: Time, is_loss, text| Episode { elapsed: at.since(world.origin()), is_loss, text };
    let outages = record.outages().rev().filter_map(|outage| {
        Some(episode(outage.since, false, describe_outage(outage, name(outage.client)?)))
    });
    let losses = (record.losses().rev())
        .filter_map(|loss| Some(episode(loss.at, true, describe_loss(loss, name(loss.client)?))));
    let mut all: Vec<Episode> = outages.take(LISTED_MAX).chain(losses.take(LISTED_MAX)).collect();
    all.sort_by_key(|episode| episode.elapsed);
    all
}

fn describe_outage(outage: &Outage, client: Message) -> Message {
    let reasons = Arg::list(by_frequency(&outage.refusals).iter().map(|(label, _)| label));
    let refused = match outage.node {
        Some(node) => plural!(
            outage.refused(),
            "{node} did not serve {count} request of {client}: {reasons}.",
            "{node} did not serve {count} requests of {client}: {reasons}.",
            node,
            client,
            reasons,
        ),
        None => plural!(
            outage.refused(),
            "{count} request of {client} reached no node.",
            "{count} requests of {client} reached no node.",
            client,
        ),
    };
    match outage.ended.map(|ended| ended.since(outage.since)) {
        Some(duration) => refused.then(message!("This ended after {duration}.", duration)),
        None => refused,
    }
}

fn describe_loss(loss: &Loss, client: Message) -> Message {
    let lost = plural!(
        loss.writes,
        "{client} lost {count} write that {node} had acknowledged.",
        "{client} lost {count} writes that {node} had acknowledged.",
        client,
        node = loss.node,
    );
    if loss.is_exact { lost } else { lost.then(message!("This number is an estimate.")) }
}
