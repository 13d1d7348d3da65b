//! Compares the simulator with recordings of a real cluster. `make conformance` updates them.

use std::fs;

use hashslot_tests::live::play::{problems, read_recording, simulated};
use hashslot_tests::live::transcript::{Mark, Transcript};
use hashslot_tests::root;

#[test]
fn the_simulator_answers_as_the_recorded_cluster() {
    let transcripts = Transcript::all();
    let recordings =
        fs::read_dir(root().join("tests/data/recordings/transcripts")).unwrap().count();
    assert_eq!(transcripts.len(), recordings, "each recording has its transcript");
    let compare = |one: &Transcript| problems(one, &read_recording(one), &simulated(one));
    let problems: Vec<String> = transcripts.iter().flat_map(compare).collect();
    assert!(problems.is_empty(), "{} steps:\n{}", problems.len(), problems.join("\n"));
}

#[test]
fn another_reply_and_a_missing_step_are_noticed() {
    let transcript = &Transcript::all()[0];
    let (mut recorded, ours) = (read_recording(transcript), simulated(transcript));
    recorded[0].output.push('!');
    assert_eq!(problems(transcript, &recorded, &ours).len(), 1);
    assert_eq!(problems(transcript, &ours[1..], &ours).len(), 1);
}

#[test]
fn few_steps_are_marked_as_different() {
    let items = Transcript::all().into_iter().flat_map(|transcript| transcript.items);
    let marked = items.filter(|item| matches!(item.mark, Mark::Differs(_) | Mark::MayDiffer(_)));
    assert!(marked.count() <= 5);
}

/// EVIDENCE.md must have a table row for each step that is marked as waiting or as different.
#[test]
fn what_is_not_compared_is_listed() {
    let text = fs::read_to_string(root().join("tests/EVIDENCE.md")).expect("it is there");
    let mut missing = Vec::new();
    for transcript in Transcript::all() {
        for item in &transcript.items {
            let what = match &item.mark {
                Mark::Equal => continue,
                Mark::Waits(command) => format!("waits for {command}"),
                Mark::Differs(why) | Mark::MayDiffer(why) => why.clone(),
            };
            let step = item.action.to_string().replace('|', "\\|");
            let row = format!("| `{}:{}` | `{step}` | {what} |", transcript.name, item.line);
            if !text.contains(&row) {
                missing.push(row);
            }
        }
    }
    assert!(missing.is_empty(), "tests/EVIDENCE.md lacks these rows:\n{}", missing.join("\n"));
}
