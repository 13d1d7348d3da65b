//! Every example of `replay --help` passes `--dry-run`.

use std::process::Command;

use hashslot_tests::binary;
use hashslot_tests::live::compose::{ComposeCluster, Layout};

use super::common::{code, folder, text};

#[test]
fn every_example_of_the_help_plays() {
    let Some(cluster) = ComposeCluster::up(Layout::Example) else { return };
    let help = text(&Command::new(binary()).args(["replay", "--help"]).output().unwrap().stdout);
    let examples: Vec<&str> =
        help.lines().filter_map(|line| line.strip_prefix("  hashslot ")).collect();
    assert!(examples.len() >= 6, "{help}");
    for example in examples {
        let words = example.split("  ").next().unwrap().split(' ').map(|word| match word {
            _ if word.starts_with("compose:") => cluster.by_project(),
            _ if word.contains(':') => cluster.by_addresses(),
            _ => word.to_owned(),
        });
        let output = Command::new(binary())
            .args(words)
            .arg("--dry-run")
            .current_dir(folder("examples"))
            .output()
            .unwrap();
        assert_eq!(code(&output), 0, "{example}: {}{}", text(&output.stdout), text(&output.stderr));
    }
}
