//! Regression tests for the fuzz corpus: no stored input, and no mutation of one, may panic.

use hashslot_tests::fuzz::mutate::mutate;
use hashslot_tests::fuzz::{TARGETS, corpus};
use hashslot_tests::seeds;

#[test]
fn corpus_inputs_do_not_panic() {
    for (target, feed) in TARGETS {
        let inputs = corpus(target);
        assert!(!inputs.is_empty(), "tests/data/corpus/{target} is empty");
        for (path, bytes) in inputs {
            println!("{}", path.display());
            feed(&bytes);
        }
    }
}

/// Each input is derived from a seed, which a failure reports.
#[test]
fn mutated_corpus_inputs_do_not_panic() {
    for (target, feed) in TARGETS {
        let inputs: Vec<Vec<u8>> = corpus(target).into_iter().map(|(_, bytes)| bytes).collect();
        for seed in 0..seeds::count_by_tier(300, 3_000) {
            let input = mutate(&inputs, seed);
            let result = std::panic::catch_unwind(|| feed(&input));
            assert!(result.is_ok(), "{target}, seed {seed}: {}", input.escape_ascii());
        }
    }
}
