//! The acknowledged writes, in bounded memory.
//!
//! The newest 32,768 are kept one by one. Older ones are merged into weighted samples: the last
//! write of a run by one client on one branch stands for the run. So totals stay exact, and only a
//! loss that splits a run is an estimate.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use hashslot_base::{ActorId, Time};
use hashslot_store::HistoryPosition;

use super::audit::LossId;
use super::clients::Clients;
use super::{ClientId, KeyName};

const CHUNK_LEN: usize = 128;
const CHUNKS_MAX: usize = 256;
const SAMPLES_MAX: usize = 4_096;

#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    pub position: HistoryPosition,
    pub key: Option<KeyName>,
    pub command: &'static str,
    pub client: ClientId,
    pub node: ActorId,
    /// The time of its execution, and once it is acknowledged, of that.
    pub at: Time,
    /// The number of writes that it stands for; 0 once its fate can no longer change.
    pub weight: u64,
    pub loss: Option<LossId>,
}

/// What the writes of one sample have in common.
type Run = (ClientId, u64, Option<LossId>);

impl Write {
    fn run(&self) -> Run {
        (self.client, self.position.branch, self.loss)
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct WriteLog {
    samples: Arc<Samples>,
    chunks: VecDeque<Arc<Vec<Write>>>,
    newest: Vec<Write>,
    pushed: u64,
}

#[derive(Clone, Debug, Default)]
struct Samples {
    list: Vec<Write>,
    /// The index of each run's last sample.
    last: BTreeMap<Run, usize>,
    /// The weight at which a sample is full.
    weight_max: u64,
}

impl WriteLog {
    pub fn is_empty(&self) -> bool {
        self.pushed == 0
    }

    pub fn push(&mut self, write: &Write, clients: &Clients) {
        self.pushed += 1;
        self.newest.push(*write);
        if self.newest.len() < CHUNK_LEN {
            return;
        }
        let full = std::mem::replace(&mut self.newest, Vec::with_capacity(CHUNK_LEN));
        self.chunks.push_back(Arc::new(full));
        if self.chunks.len() > CHUNKS_MAX
            && let Some(oldest) = self.chunks.pop_front()
        {
            let samples = Arc::make_mut(&mut self.samples);
            samples.extend(&oldest);
            if samples.list.len() > SAMPLES_MAX - CHUNK_LEN {
                samples.thin_out(clients);
            }
        }
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Write> {
        self.samples
            .list
            .iter()
            .chain(self.chunks.iter().flat_map(|chunk| chunk.iter()))
            .chain(&self.newest)
    }

    /// Visits the writes, oldest first, and replaces those for which `revise` returns one. Only
    /// the chunks that change are copied.
    pub fn revise(&mut self, revise: &mut dyn FnMut(&Write) -> Option<Write>) {
        let mut changes = |writes: &[Write]| -> Vec<(usize, Write)> {
            let live = writes.iter().enumerate().filter(|(_, write)| write.weight > 0);
            live.filter_map(|(index, write)| Some((index, revise(write)?))).collect()
        };
        for (index, write) in changes(&self.samples.list) {
            let samples = Arc::make_mut(&mut self.samples);
            samples.list[index] = write;
            samples.last.clear();
        }
        for chunk in &mut self.chunks {
            for (index, write) in changes(chunk) {
                Arc::make_mut(chunk)[index] = write;
            }
        }
        for (index, write) in changes(&self.newest) {
            self.newest[index] = write;
        }
    }

    pub fn memory_bytes(&self) -> usize {
        let Samples { list, last, .. } = &*self.samples;
        (list.capacity() + self.chunks.len() * CHUNK_LEN + self.newest.len()) * size_of::<Write>()
            + last.len() * size_of::<(Run, usize)>()
    }

    /// Estimates the bytes that the log does not share with its `earlier` clone.
    pub fn bytes_since(&self, earlier: &WriteLog) -> usize {
        let new = self.pushed.saturating_sub(earlier.pushed).min((CHUNKS_MAX * CHUNK_LEN) as u64);
        let is_shared = Arc::ptr_eq(&self.samples, &earlier.samples);
        let samples = if is_shared { 0 } else { self.samples.list.len() };
        (new as usize + self.newest.len() + samples) * size_of::<Write>()
    }
}

impl Samples {
    fn extend(&mut self, writes: &[Write]) {
        let mut previous: Option<(Run, usize)> = None;
        for write in writes.iter().filter(|write| write.weight > 0) {
            let run = write.run();
            let last = match previous {
                Some((known, index)) if known == run => Some(index),
                _ => self.last.get(&run).copied(),
            };
            let index = match last {
                Some(index) if self.list[index].weight < self.weight_max => {
                    let sample = &mut self.list[index];
                    *sample = Write { weight: sample.weight + write.weight, ..*write };
                    index
                }
                _ => {
                    self.last.insert(run, self.list.len());
                    self.list.push(*write);
                    self.list.len() - 1
                }
            };
            previous = Some((run, index));
        }
    }

    /// Merges the samples into about a quarter of the limit. If there are too many runs for that,
    /// the oldest are forgotten.
    fn thin_out(&mut self, clients: &Clients) {
        let mut all = std::mem::take(self).list;
        for write in &mut all {
            write.client = clients.get(write.client).id;
        }
        let total: u64 = all.iter().map(|write| write.weight).sum();
        self.weight_max = total.div_ceil(SAMPLES_MAX as u64 / 4);
        self.extend(&all);
        if let Some(excess) = self.list.len().checked_sub(SAMPLES_MAX * 3 / 4) {
            self.list.drain(..excess);
            self.last.clear();
        }
    }
}
