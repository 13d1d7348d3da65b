//! A map from connection id to per-connection state.
//!
//! A node in a cluster of a thousand has two thousand connections and looks one up for every
//! message. Ids are allocated in ascending order, so a vector of them stays sorted, and an entry's
//! index is at most its id minus the first id (exactly that, unless connections in between have
//! closed). The search starts there and gallops backwards. The index of the last mutable lookup is
//! cached, because the same connection is usually looked up again.

use crate::ConnId;

/// A map keyed by `ConnId`. Iterates in id order: outbound connections, then accepted ones.
#[derive(Clone, Debug)]
pub struct ConnMap<T> {
    opened: Side<T>,
    accepted: Side<T>,
}

#[derive(Clone, Debug)]
struct Side<T> {
    list: Vec<(ConnId, T)>,
    /// Cached index of the last `get_mut` hit.
    last: usize,
}

impl<T> Default for ConnMap<T> {
    fn default() -> ConnMap<T> {
        let empty = || Side { list: Vec::new(), last: 0 };
        ConnMap { opened: empty(), accepted: empty() }
    }
}

impl<T> ConnMap<T> {
    /// Returns the value for a connection.
    pub fn get(&self, id: ConnId) -> Option<&T> {
        let side = self.side(id);
        let at = side.search(id).ok()?;
        Some(&side.list[at].1)
    }

    /// Returns the value for a connection, mutably.
    pub fn get_mut(&mut self, id: ConnId) -> Option<&mut T> {
        let side = self.side_mut(id);
        side.last = side.search(id).ok()?;
        Some(&mut side.list[side.last].1)
    }

    /// Adds a connection. Panics if it is already present.
    pub fn insert(&mut self, id: ConnId, value: T) {
        let side = self.side_mut(id);
        let at = side.search(id).expect_err("a connection is added once");
        side.list.insert(at, (id, value));
    }

    /// Removes a connection and returns its value.
    pub fn remove(&mut self, id: ConnId) -> Option<T> {
        let side = self.side_mut(id);
        let at = side.search(id).ok()?;
        Some(side.list.remove(at).1)
    }

    /// The number of connections.
    pub fn len(&self) -> usize {
        self.opened.list.len() + self.accepted.list.len()
    }

    /// Whether the map has no connections.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Iterates over the entries in id order.
    pub fn iter(&self) -> impl Iterator<Item = (ConnId, &T)> + '_ {
        self.opened.list.iter().chain(&self.accepted.list).map(|(id, value)| (*id, value))
    }

    fn side(&self, id: ConnId) -> &Side<T> {
        if id.is_accepted() { &self.accepted } else { &self.opened }
    }

    fn side_mut(&mut self, id: ConnId) -> &mut Side<T> {
        if id.is_accepted() { &mut self.accepted } else { &mut self.opened }
    }
}

impl<T> Side<T> {
    /// Returns `Ok(index)` of `id`, or `Err(insertion point)`, like `binary_search`.
    fn search(&self, id: ConnId) -> Result<usize, usize> {
        let list = &self.list;
        if list.get(self.last).is_some_and(|&(known, _)| known == id) {
            return Ok(self.last);
        }
        let Some(&(first, _)) = list.first() else { return Err(0) };
        if id < first {
            return Err(0);
        }
        let far = (id.0 - first.0) as usize;
        let mut high = far.min(list.len() - 1);
        if list[high].0 == id {
            return Ok(high);
        }
        if list[high].0 < id {
            return Err(high + 1);
        }
        let mut step = 1;
        while step <= high && list[high - step].0 > id {
            high -= step;
            step *= 2;
        }
        let low = high.saturating_sub(step);
        let within = list[low..high].binary_search_by_key(&id, |&(known, _)| known);
        within.map(|at| low + at).map_err(|at| low + at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SimRng;

    #[test]
    fn what_is_kept_is_found_whatever_has_ended() {
        let mut rng = SimRng::new(3, "connections", 0);
        let mut kept: ConnMap<u32> = ConnMap::default();
        let mut known: Vec<ConnId> = Vec::new();
        for count in 0..3_000 {
            let id = ConnId(count + if rng.range(2) == 0 { ConnId::ACCEPTED } else { 0 });
            kept.insert(id, count);
            known.push(id);
            while rng.range(5) < 3 && known.len() > 40 {
                let at = rng.range(known.len() as u64) as usize;
                let id = known.swap_remove(at);
                assert_eq!(kept.remove(id), Some(id.0 & !ConnId::ACCEPTED));
                assert_eq!(kept.remove(id), None);
            }
        }
        known.sort();
        assert!(kept.iter().map(|(id, _)| id).eq(known.iter().copied()));
        for id in known {
            assert_eq!(kept.get(id), Some(&(id.0 & !ConnId::ACCEPTED)));
            assert_eq!(kept.get_mut(id).copied(), kept.get(id).copied());
        }
        assert_eq!(kept.get(ConnId(9_999)), None);
    }
}
