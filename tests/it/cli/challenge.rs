//! A level with a challenge in `hashslot run`.

use serde_json::Value;

use super::{code, hashslot, tests_dir, text};

#[test]
fn run_scores_every_way_of_a_challenge() {
    let output = hashslot(&tests_dir(), &["run", "data/cli/challenge.md", "--json"], "");
    assert_eq!(code(&output), 0, "{}", text(&output.stderr));
    let printed = text(&output.stdout);
    let items = printed.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let scores: Vec<Value> = items.filter(|item| item["checks"].is_array()).collect();
    assert_eq!(scores.iter().map(|score| score["stars"].clone()).collect::<Vec<_>>(), [0, 3]);
    assert_eq!(scores[0]["checks"][0]["reason"], "no-replica");
}
