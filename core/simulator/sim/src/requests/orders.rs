//! Single writes with their keys and their fates, so that a view can follow each of them.

use hashslot_base::{ActorId, Time};
use hashslot_store::Keyspace;

use super::accounts::Accounts;
use super::write_log::Write;
use super::{KeyName, RequestRecord};

const UNCONFIRMED_MAX: usize = 512;

/// One write of a key by the shop, a workload or any other client.
#[derive(Clone, Copy, Debug)]
pub struct Order {
    /// The key.
    pub key: KeyName,
    /// The node that executed it.
    pub node: ActorId,
    /// The time of its confirmation or, without one, of its customer's arrival.
    pub at: Time,
    /// What has become of it.
    pub fate: OrderFate,
    /// Whether it counts in the [`Sales`](super::Sales).
    pub is_sale: bool,
    write: Option<Write>,
}

/// What has become of an [`Order`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OrderFate {
    /// Its client has heard OK.
    Confirmed,
    /// The master has executed it, but WAIT has failed.
    Unconfirmed,
    /// Its client has heard OK, and no surviving dataset has it.
    Lost,
}

impl Accounts {
    pub(super) fn add_unconfirmed(&mut self, key: KeyName, node: ActorId, at: Time) {
        if self.unconfirmed.len() == UNCONFIRMED_MAX {
            self.unconfirmed.pop_front();
        }
        let fate = OrderFate::Unconfirmed;
        self.unconfirmed.push_back(Order { key, node, at, fate, is_sale: true, write: None });
    }
}

impl RequestRecord {
    /// The writes that are known one by one, newest first: at least the last 32,768 acknowledged
    /// ones, and the last 512 unconfirmed ones.
    pub fn orders(&self) -> impl Iterator<Item = Order> {
        let order = |write: &Write| {
            Some(Order {
                key: write.key.filter(|_| write.weight == 1)?,
                node: write.node,
                at: write.at,
                fate: if write.loss.is_some() { OrderFate::Lost } else { OrderFate::Confirmed },
                is_sale: self.client(write.client).is_load(),
                write: Some(*write),
            })
        };
        let mut acknowledged = self.accounts.log.iter().rev().filter_map(order).peekable();
        let mut unconfirmed = self.accounts.unconfirmed.iter().rev().copied().peekable();

        std::iter::from_fn(move || {
            let newest = acknowledged.peek().map(|order| order.at);
            unconfirmed.next_if(|order| Some(order.at) > newest).or_else(|| acknowledged.next())
        })
    }

    /// Whether `dataset` has the effect of `order`, and not just an older value of its key.
    pub fn has_order(&self, dataset: &Keyspace, order: &Order) -> bool {
        let has_key = order.key.whole().is_none_or(|key| dataset.get_stored(key).is_some());
        let has_write = |write| self.accounts.history.holds(dataset.history_position(), write);
        has_key && order.write.as_ref().is_none_or(has_write)
    }
}
