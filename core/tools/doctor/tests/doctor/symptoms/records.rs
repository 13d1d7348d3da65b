//! The records of symptoms as a whole.

use std::collections::BTreeSet;
use std::path::Path;

use hashslot_base::SimRng;
use hashslot_doctor::paste::Input;
use hashslot_doctor::{Paste, shuffled_symptoms};

use super::{faults, log};

pub fn assert_order_decides_nothing(paste: &Paste, text: &str) {
    let first = shuffled_symptoms(paste, 0);
    for seed in 1..4 {
        assert_eq!(shuffled_symptoms(paste, seed), first, "seed {seed}:\n{text}");
    }
}

/// The texts of the files in a folder of this crate, sorted.
fn texts_in(folder: &str) -> Vec<String> {
    let entries = crate::files::entries(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder));
    let files = entries.into_iter().filter(|path| path.is_file());
    let mut texts = Vec::from_iter(files.map(|path| std::fs::read_to_string(path).unwrap()));
    texts.sort();
    texts
}

#[test]
fn shuffling_the_records_changes_no_finding() {
    let stored =
        ["tests/pastes", "tests/samples", "tests/doctor/symptoms/logs"].map(texts_in).concat();
    let [errors, warnings] =
        [include_str!("../errors/libraries.tsv"), include_str!("../errors/servers.tsv")].map(
            |table| Vec::from_iter(table.lines().filter_map(|row| Some(row.rsplit_once('\t')?.1))),
        );
    let (mut rng, mut contested) = (SimRng::from_seed(1), 0);
    for text in &stored {
        // Random errors and warnings compete with the text's own symptoms.
        for added in [0, 2, 5, 20] {
            let [errors, warnings] = [&errors, &warnings]
                .map(|lines| Vec::from_iter((0..added).map(|_| lines[rng.index(lines.len())])));
            let text = format!("{text}\n{}\n{}", errors.join("\n"), log('M', &warnings));
            let Ok(paste) = Paste::read(&[Input { name: "", text: &text }]) else { continue };
            assert_order_decides_nothing(&paste, &text);
            contested += usize::from(shuffled_symptoms(&paste, 0).len() > 2);
        }
    }
    assert!(contested > stored.len(), "only {contested} texts have several findings");
}

#[test]
fn equally_certain_findings_are_in_the_order_of_the_text() {
    let keys = "(error) CROSSSLOT Keys in request don't hash to the same slot\n";
    let select = "(error) ERR SELECT is not allowed in cluster mode\n";
    let of = |lines: [&str; 2]| faults(&lines.concat());
    let [first, second] =
        ["crossslot", "select"].map(|kind| format!("Outage problem-{kind} Certain cause-{kind}"));
    assert_eq!(of([keys, select]), [&*first, &*second]);
    assert_eq!(of([select, keys]), [second, first]);
}

#[test]
fn no_record_defines_a_problem_that_why_knows() {
    let [of_records, of_why] = ["src/symptoms/records", "../../teaching/diagnosis/src/problem"]
        .map(|folder| {
            let source = texts_in(folder).concat();
            let kinds = source.split('"').filter(|literal| literal.starts_with("problem-"));
            BTreeSet::from_iter(kinds.map(str::to_owned))
        });
    assert!(of_records.contains("problem-crossslot") && of_why.contains("problem-alone"));
    assert_eq!(&of_records & &of_why, BTreeSet::new());
}
