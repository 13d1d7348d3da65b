//! Ordered parallel map over all CPU cores.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;

/// The number of processors that this process may use.
pub fn processors() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// Maps items on up to `threads` threads, and returns the results in input order.
pub fn map<T: Sync, R: Send>(items: &[T], threads: usize, work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let mut all = Vec::new();
    let ControlFlow::<Infallible>::Continue(()) = each(items, threads, work, |result| {
        all.push(result);
        ControlFlow::Continue(())
    });
    all
}

/// Maps items on up to `threads` threads, and passes each result to `take` in input order, until
/// `take` breaks.
pub fn each<T: Sync, R: Send, B>(
    items: &[T],
    threads: usize,
    work: impl Fn(&T) -> R + Sync,
    mut take: impl FnMut(R) -> ControlFlow<B>,
) -> ControlFlow<B> {
    let (next, work) = (&AtomicUsize::new(0), &work);
    let threads = threads.min(items.len());
    thread::scope(|scope| {
        let (sender, done) = mpsc::channel();
        for sender in vec![sender; threads] {
            scope.spawn(move || {
                while let Some((place, item)) = take_next(next, items)
                    && sender.send((place, work(item))).is_ok()
                {}
            });
        }
        let (mut early, mut due) = (BTreeMap::new(), 0);
        for (place, made) in done {
            early.insert(place, made);
            while let Some(made) = early.remove(&due) {
                due += 1;
                take(made)?;
            }
        }
        ControlFlow::Continue(())
    })
}

fn take_next<'a, T>(next: &AtomicUsize, items: &'a [T]) -> Option<(usize, &'a T)> {
    let place = next.fetch_add(1, Ordering::Relaxed);
    items.get(place).map(|item| (place, item))
}

#[cfg(test)]
mod tests {
    #[test]
    fn results_come_in_the_order_of_the_items() {
        let items: Vec<u64> = (0..500).collect();
        let doubled = super::map(&items, 4, |item| item * 2);
        assert!(doubled.iter().zip(&items).all(|(made, item)| *made == item * 2));
        assert!(super::map(&[0_u8; 0], 4, |item| *item).is_empty());
    }
}
