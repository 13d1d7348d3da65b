//! Runs many seeds in parallel, with one thread per CPU and results in seed order.

use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

/// The number of seeds for a test: `HASHSLOT_SEEDS` if it is set, else `default`.
pub fn count(default: u64) -> u64 {
    match std::env::var("HASHSLOT_SEEDS") {
        Ok(text) => text.parse().expect("HASHSLOT_SEEDS is a number"),
        Err(_) => default,
    }
}

/// Whether this is the slower run of `make conformance`, with more seeds and with time limits.
pub fn is_thorough() -> bool {
    std::env::var_os("HASHSLOT_THOROUGH").is_some()
}

/// [`count`], with one default for `make test` and one for `make conformance`.
pub fn count_by_tier(quick: u64, thorough: u64) -> u64 {
    count(if is_thorough() { thorough } else { quick })
}

/// Runs the seeds `0..count` in parallel, printing progress every thousand seeds.
pub fn play<T: Send>(count: u64, play: impl Fn(u64) -> T + Sync) -> Vec<T> {
    play_on(thread::available_parallelism().map_or(1, usize::from), count, play)
}

/// Maps items on this many threads; the results keep their order.
pub fn map_in_parallel<Item: Sync, T: Send>(
    items: &[Item],
    threads: usize,
    map: impl Fn(&Item) -> T + Sync,
) -> Vec<T> {
    play_on(threads, items.len() as u64, |index| map(&items[index as usize]))
}

fn play_on<T: Send>(threads: usize, count: u64, play: impl Fn(u64) -> T + Sync) -> Vec<T> {
    let next = AtomicU64::new(0);
    let work = || {
        let mut done = Vec::new();
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed >= count {
                return done;
            }
            if seed > 0 && seed.is_multiple_of(1_000) {
                eprintln!("seed {seed} of {count}");
            }
            done.push((seed, play(seed)));
        }
    };
    let mut results: Vec<(u64, T)> = thread::scope(|scope| {
        let handles: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        let joined = handles.into_iter().map(|handle| handle.join().expect("a seed panicked"));
        joined.flatten().collect()
    });
    results.sort_by_key(|&(seed, _)| seed);
    results.into_iter().map(|(_, result)| result).collect()
}
