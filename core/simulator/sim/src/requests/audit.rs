//! Finding the lost writes after an event that can lose data, and grouping them into losses.

use std::collections::VecDeque;
use std::sync::Arc;

use hashslot_base::{ActorId, EventId};
use hashslot_store::Keyspace;

use super::accounts::Accounts;
use super::nodes::Context;
use super::survey::{Fate, Survey};
use super::write_log::Write;
use super::{Loss, LossKind, LostWrite};

const LOSSES_MAX: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LossId(u32);

/// An event that can lose data, and the way in which it would.
pub(super) type Trigger = (LossKind, Option<EventId>);

#[derive(Clone, Debug, Default)]
pub(super) struct Losses {
    list: VecDeque<(LossId, Arc<Loss>)>,
    next_id: u32,
    /// The number of audits so far.
    pub audits: u64,
    last_trigger: Option<Trigger>,
    /// The masters whose writes need no check until the next audit; empty until a write needs it.
    undisputed: Vec<ActorId>,
}

impl Losses {
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Loss> {
        self.list.iter().map(|(_, loss)| &**loss)
    }

    /// Adds `new`, which has no examples yet, to the loss with the same origin, or as one more.
    fn add(&mut self, new: Loss, example: LostWrite) -> LossId {
        let origin = |loss: &Loss| (loss.client, loss.node, loss.survivor, loss.how, loss.cause);
        let known = self.list.iter_mut().rev().find(|(_, loss)| origin(loss) == origin(&new));
        if let Some((id, loss)) = known {
            let loss = Arc::make_mut(loss);
            loss.writes += new.writes;
            loss.is_exact &= new.is_exact;
            loss.first_acknowledged = loss.first_acknowledged.min(new.first_acknowledged);
            loss.last_acknowledged = loss.last_acknowledged.max(new.last_acknowledged);
            if loss.examples.len() < Loss::EXAMPLES_MAX
                && loss.examples.iter().all(|known| known.key != example.key)
            {
                loss.examples.push(example);
            }
            return *id;
        }
        if self.list.len() == LOSSES_MAX {
            self.list.pop_front();
        }
        let id = LossId(self.next_id);
        self.next_id = self.next_id.wrapping_add(1);
        self.list.push_back((id, Arc::new(Loss { examples: vec![example], ..new })));
        id
    }

    fn withdraw(&mut self, write: &Write) {
        let Some(index) = self.list.iter().rposition(|(id, _)| Some(*id) == write.loss) else {
            return;
        };
        let loss = Arc::make_mut(&mut self.list[index].1);
        loss.writes -= write.weight;
        loss.examples.retain(|lost| (lost.key, lost.acknowledged_at) != (write.key, write.at));
        if loss.writes == 0 {
            self.list.remove(index);
        }
    }
}

impl Accounts {
    /// Checks every acknowledged write. `replaced` is a dataset that the trigger has discarded.
    pub fn audit(
        &mut self,
        trigger: Trigger,
        replaced: Option<(ActorId, &Keyspace)>,
        context: &Context,
    ) {
        self.losses.audits += 1;
        self.losses.last_trigger = Some(trigger);
        self.losses.undisputed.clear();
        if self.log.is_empty() {
            return;
        }
        let mut survey = Survey::new(context, &self.nodes, replaced);
        let mut log = std::mem::take(&mut self.log);
        let dropped = self.losses.list.iter().filter(|(_, loss)| loss.how == LossKind::SlotTaken);
        let dropped: Vec<LossId> = dropped.map(|(id, _)| *id).collect();
        if !dropped.is_empty() {
            log.iter().for_each(|write| survey.note_recreation(write, &self.history));
        }
        log.revise(&mut |write| match write.loss {
            None => self.judge(write, &mut survey, trigger, context),
            Some(id) => {
                let position = match survey.is_recovered(write, &self.history) {
                    true => write.position,
                    false if dropped.contains(&id) => survey.undropped(write, &self.history)?,
                    false => return None,
                };
                self.losses.withdraw(write);
                self.clients.get_mut(write.client).counts.lost -= write.weight;
                self.revise_sale(write, false, context);
                Some(Write { position, loss: None, ..*write })
            }
        });
        self.log = log;
    }

    /// Logs a write whose reply has arrived; `audits` had run when it was executed. It is lost
    /// already if its master is outdated, or has lost it while the reply was under way.
    pub fn acknowledge(&mut self, write: &Write, audits: u64, context: &Context) {
        self.clients.get_mut(write.client).counts.acknowledged += 1;
        let is_fresh = audits == self.losses.audits;
        if is_fresh && self.losses.undisputed.contains(&write.node) {
            return self.log.push(write, &self.clients);
        }
        let mut survey = Survey::new(context, &self.nodes, None);
        self.losses.undisputed = survey.undisputed();
        let missed = self.losses.last_trigger.filter(|_| !is_fresh);
        let trigger = missed.unwrap_or((LossKind::OutdatedMaster, None));
        let judged = self.judge(write, &mut survey, trigger, context);
        self.log.push(judged.as_ref().unwrap_or(write), &self.clients);
    }

    fn revise_sale(&mut self, write: &Write, is_lost: bool, context: &Context) {
        if self.clients.get(write.client).is_load() {
            self.sales.set_lost(is_lost, write.weight, context.port(write.node), write.at);
        }
    }

    /// Returns the new state of a write that is not kept.
    fn judge(
        &mut self,
        write: &Write,
        survey: &mut Survey,
        (how, event): Trigger,
        context: &Context,
    ) -> Option<Write> {
        let survivor = match survey.fate(write, &self.history) {
            Fate::Kept => return None,
            Fate::Void => return Some(Write { weight: 0, ..*write }),
            Fate::Lost { survivor } => survivor,
        };
        let promotion = survivor
            .filter(|_| matches!(how, LossKind::Promotion | LossKind::OutdatedMaster))
            .and_then(|survivor| self.nodes.get(survivor).promotion);
        let client = self.clients.get_mut(write.client);
        let loss = Loss {
            client: client.id,
            node: context.port(write.node)?,
            survivor: survivor.and_then(|survivor| context.port(survivor)),
            how,
            at: context.now,
            cause: promotion.or(event),
            writes: write.weight,
            is_exact: write.weight == 1,
            first_acknowledged: write.at,
            last_acknowledged: write.at,
            examples: Vec::new(),
        };
        client.counts.lost += write.weight;
        self.revise_sale(write, true, context);
        let Write { command, key, at: acknowledged_at, .. } = *write;
        let id = self.losses.add(loss, LostWrite { command, key, acknowledged_at });
        Some(Write { loss: Some(id), ..*write })
    }
}
