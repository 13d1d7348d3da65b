//! The doctor's four answers for the folders in `tests/data/compose/deployments` equal those of
//! real containers, before and after each of its repairs.

mod image;
mod measure;
mod project;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use hashslot_tests::{binary, ports, root};
use serde_json::Value;
use tempfile::TempDir;

use project::Project;

const PASSWORD: &str = "sesame";
/// The files use the ports 7001 to 7003.
const PORTS: u16 = 3;

/// The texts of a deployment by relative path. Each run gets a copy: Sentinels rewrite theirs.
#[derive(Debug, Default)]
struct Files(BTreeMap<PathBuf, String>);

impl Files {
    /// Adds the files in `top/folder`, with ports from `first_port` on.
    fn read(&mut self, top: &Path, folder: &Path, first_port: u16) {
        for entry in fs::read_dir(top.join(folder)).unwrap().map(Result::unwrap) {
            let path = folder.join(entry.file_name());
            if entry.path().is_dir() {
                self.read(top, &path, first_port);
                continue;
            }
            let moved = |word: &str| {
                let port = (0..PORTS).find_map(|index| {
                    Some((first_port + index, word.strip_prefix(&(7001 + index).to_string())?))
                });
                port.map_or(word.to_owned(), |(port, rest)| format!("{port}{rest}"))
            };
            let text = fs::read_to_string(entry.path()).unwrap();
            self.0.insert(path, text.split_inclusive([' ', ':']).map(moved).collect());
        }
    }

    fn write(&self) -> TempDir {
        let folder = tempfile::tempdir().unwrap();
        for (path, text) in &self.0 {
            let path = folder.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        folder
    }

    fn diagnose(&self) -> Value {
        let (folder, mut command) = (self.write(), Command::new(binary()));
        command.args(["doctor", "--json", "compose.yaml"]).current_dir(&folder);
        serde_json::from_slice(&command.output().unwrap().stdout).unwrap()
    }

    /// Applies one hunk of a repair, as its reader would.
    fn apply(&mut self, change: &Value) {
        let [removed, added] = ["removed", "added"].map(|field| {
            let lines = change[field].as_array().unwrap().iter().filter_map(Value::as_str);
            Vec::from_iter(lines.map(|line| line.replace("<password-1>", PASSWORD)))
        });
        let text = self.0.get_mut(Path::new(change["file"].as_str().unwrap())).unwrap();
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        let start = change["line"].as_u64().unwrap() as usize - 1;
        assert_eq!(Vec::from_iter(lines.splice(start..start + removed.len(), added)), removed);
        *text = lines.join("\n") + "\n";
    }
}

/// Reads a deployment, and locks it: two runs would ask for the same subnet.
fn open(name: &str) -> (Files, fs::File) {
    let folder = root().join("tests/data/compose/deployments").join(name);
    let lock = fs::File::open(folder.join("compose.yaml")).unwrap();
    lock.lock().unwrap();

    let mut files = Files::default();
    files.read(&folder, Path::new(""), ports::take(PORTS));
    (files, lock)
}

/// Checks the answers for the original files, and then those after each repair in turn.
fn check(name: &str, stages: &[&str]) {
    let (mut files, _lock) = open(name);
    for (stage, expected) in stages.iter().enumerate() {
        let Some(project) = Project::up(name, files.write()) else { return };
        let real = measure::answers(&project);
        let logs = || project.compose(&["logs", "--tail", "15"]);
        assert_eq!(real.join(" "), *expected, "containers, stage {stage}: {files:?}\n{}", logs());

        let report = files.diagnose();
        let answers = &report["deployment"]["answers"];
        let verdicts = [0, 1, 2, 3].map(|trial| answers[trial]["verdict"].as_str().unwrap_or("-"));
        // The doctor need not try a client on servers that have not formed.
        let is_untried = real[1] == "no" && verdicts[2] == "unknown";
        let reach = if is_untried { "unknown" } else { real[2] };
        assert_eq!(
            verdicts,
            [real[0], real[1], reach, real[3]],
            "doctor, stage {stage}: {answers:#}"
        );

        let findings = report["findings"].as_array().unwrap().iter();
        let mut repairs = findings.filter_map(|finding| finding["repair"]["changes"].as_array());
        let repair = repairs.find(|changes| !changes.is_empty());
        assert_eq!(repair.is_some(), stage + 1 < stages.len(), "stage {stage}: {repair:?}");
        repair.into_iter().flatten().rev().for_each(|change| files.apply(change));
    }
}

const WORKS: &str = "yes yes yes yes";

#[test]
fn a_sound_cluster_needs_no_repair() {
    check("sound", &[WORKS]);
}

#[test]
fn an_announced_host_name_alone_lets_only_a_linux_host_in() {
    check("hostname-only", &["yes yes partly yes", WORKS]);
}

#[test]
fn masters_that_share_a_snapshot_lose_keys() {
    check("shared-data", &["yes yes yes no", WORKS]);
}

#[test]
fn nodes_that_announce_loopback_form_no_cluster() {
    check("loopback", &["yes no no no", WORKS]);
}

#[test]
fn a_replica_needs_the_password_and_a_master_needs_a_volume() {
    check("no-masterauth", &["yes no yes unknown", "yes yes yes partly", WORKS]);
}

#[test]
fn sentinels_refuse_a_host_name_by_default() {
    check("sentinel-names", &["no no no unknown", "yes yes no yes"]);
}

#[test]
fn sentinels_find_a_master_at_a_new_address_only_if_they_have_saved_its_name() {
    let (mut files, _lock) = open("sentinel-addresses");
    for (announces_names, verdict, survives) in [(false, "partly", false), (true, "yes", true)] {
        if announces_names {
            let sentinels = files.0.iter_mut().filter(|(path, _)| path.ends_with("sentinel.conf"));
            sentinels.for_each(|(_, text)| text.push_str("sentinel announce-hostnames yes\n"));
        }

        let Some(mut project) = Project::up("sentinel-addresses", files.write()) else { return };
        let has_survived = measure::survives_new_addresses(&mut project);
        assert_eq!(has_survived, survives, "{}", project.compose(&["logs", "--tail", "15"]));
        assert_eq!(files.diagnose()["deployment"]["answers"][3]["verdict"], verdict);
    }
}
