//! `hashslot clean` undoes the journal of a replay that a released version left behind.
//!
//! A journal names the nodes, files and engine of its day. Each test replaces them with its own.

use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use hashslot_tests::served::{Http, Served};
use hashslot_tests::wait::eventually;
use hashslot_tests::{binary, root};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::read;

/// The folder of the files and of the engine that the journals name.
const FILES: &str = "/srv/shop";

/// A served cluster, and the home folder of its owner, who has a stored journal.
struct Owner {
    served: Served,
    home: TempDir,
    journal: String,
}

impl Owner {
    fn with(name: &str, has_tls: bool) -> Owner {
        let home = TempDir::new().unwrap();
        let tls = home.path().join("tls");
        let options = ["--tls", tls.to_str().unwrap()];
        let served = Served::start(if has_tls { &options } else { &[] });
        let journal = read(&root().join("tests/released/b88f95fd/replays").join(name));
        let mut owner = Owner { served, home, journal };

        let original = owner.original();
        let mut journal = owner.journal.replace(FILES, owner.home.path().to_str().unwrap());
        for (node, index) in original["nodes"].as_array().unwrap().iter().zip(0..) {
            // The marker keeps a new port from being taken for a stored one.
            let door = format!("\"127.0.0.1:@{}\"", owner.served.port(index));
            journal = journal.replace(&node["door"].to_string(), &door);
            journal = journal.replace(&node["id"].to_string(), &owner.ask(index, "CLUSTER MYID"));
        }
        owner.journal = journal.replace(":@", ":");
        owner
    }

    /// The first line of the journal.
    fn original(&self) -> Value {
        self.journal.lines().next().unwrap().parse().unwrap()
    }

    fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(name)
    }

    /// Returns the reply of the node with this index, as redis-cli prints it.
    fn ask(&self, index: u16, command: &str) -> String {
        let request = json!({ "line": format!("{}> {command}", self.served.port(index)) });
        let answer = Http::of(&self.served).post("/api/do", &request.to_string()).1;
        let answer: Value = answer.parse().unwrap();
        let lines = answer["printed"].as_array().unwrap().iter();
        lines.map(|line| line.as_str().unwrap()).collect::<Vec<_>>().join("\n")
    }

    fn tell(&self, index: u16, command: &str) {
        assert_eq!(self.ask(index, command), "OK", "{command}");
    }

    fn is_master(&self, index: u16) -> bool {
        self.ask(index, "ROLE").starts_with("1) \"master\"")
    }

    /// Runs `hashslot clean` on `journal` while the cluster's time passes. Returns its exit code
    /// and output. It finds no other journal, run folder, engine or firewall table.
    fn clean(&self, journal: &str) -> (Option<i32>, String) {
        fs::create_dir_all(self.path("hashslot")).unwrap();
        fs::write(self.path("hashslot/stored.journal"), journal).unwrap();
        fs::write(self.path("nft"), "#!/bin/sh\n").unwrap();
        fs::set_permissions(self.path("nft"), fs::Permissions::from_mode(0o755)).unwrap();
        let mut command = Command::new(binary());
        command.arg("clean").env_clear().stdin(Stdio::null());
        command.envs(["XDG_STATE_HOME", "TMPDIR", "PATH"].map(|name| (name, self.home.path())));
        command.env("DOCKER_HOST", format!("unix://{}", self.path("none").display()));
        let mut child = command.stdout(File::create(self.path("out")).unwrap()).spawn().unwrap();
        let status = eventually("the end of `hashslot clean`", || {
            self.served.perform("$ run 100ms");
            child.try_wait().unwrap()
        });
        (status.code(), read(&self.path("out")))
    }

    /// Asserts that `hashslot clean` fails, keeps `journal`, and prints each of the `parts`.
    fn assert_left(&self, journal: &str, parts: &[&str]) {
        let (code, printed) = self.clean(journal);
        assert_eq!(code, Some(1), "{printed}");
        assert_eq!(read(&self.path("hashslot/stored.journal")), journal);
        for part in parts {
            assert!(printed.contains(part), "{part} is not in {printed}");
        }
    }
}

/// A cluster with TLS, in which only the journal's user may delete keys.
fn guest() -> Owner {
    let owner = Owner::with("guest.journal", true);
    fs::write(owner.path("password"), "secret\n").unwrap();
    for index in 0..6 {
        owner.tell(index, "ACL SETUSER admin on >secret ~* &* +@all");
        owner.tell(index, "ACL SETUSER default -del");
    }
    owner
}

#[test]
fn the_keys_slot_failover_and_pause_of_a_guest_are_undone() {
    let owner = guest();
    let id = owner.ask(1, "CLUSTER MYID");
    owner.tell(1, &format!("CLUSTER SETSLOT 2326 IMPORTING {}", owner.ask(0, "CLUSTER MYID")));
    for index in [1, 0, 2] {
        owner.tell(index, &format!("CLUSTER SETSLOT 2326 NODE {id}"));
    }
    owner.tell(1, r#"MSET hs:{ann}:a 1 "hs:{ann}:\xff b" 2 {ann}:invoice kept"#);
    owner.served.perform("$ run 2s");
    owner.tell(4, "CLUSTER FAILOVER");
    owner.served.perform("$ run 5s");
    assert!(owner.is_master(4) && !owner.is_master(1));
    owner.tell(2, "CLIENT PAUSE 100000000 WRITE");

    let (code, printed) = owner.clean(&owner.journal);
    assert_eq!(code, Some(0), "{printed}");
    assert_eq!(owner.ask(0, "CLUSTER GETKEYSINSLOT 2326 9"), "1) \"{ann}:invoice\"");
    assert!(owner.is_master(1) && !owner.is_master(4));
    owner.tell(2, "SET foo 1");
    assert!(!owner.path("hashslot/stored.journal").exists());
}

#[test]
fn each_file_and_server_name_of_a_guest_is_used() {
    let owner = guest();
    for field in ["password_file", "cacert", "cert", "key"] {
        let file = &owner.original()["connect"][field];
        let missing = json!(owner.path(&format!("missing-{field}")));
        let [old, new] = [file, &missing].map(|path| format!("\"{field}\":{path}"));
        owner.assert_left(&owner.journal.replace(&old, &new), &[missing.as_str().unwrap()]);
    }
    // With `cacert`, any name is accepted that TLS can send.
    owner.assert_left(&owner.journal.replace("localhost", "no name"), &["TLS"]);
}

#[test]
fn without_their_engine_the_lent_containers_are_named() {
    let owner = Owner::with("lent.journal", false);
    let restart = "docker restart redis-1 redis-2 redis-3 redis-5 redis-6 redis-4";
    let label = format!("hashslot.run={}", owner.original()["loan"]["run"].as_str().unwrap());
    let delete = format!("127.0.0.1:{}> DEL hs:{{b}}", owner.served.port(0));
    owner.assert_left(&owner.journal, &["docker.sock", restart, &label, &delete]);
}

/// Without the loan, no engine is needed. Only the settings that the replay has set are restored
/// then, and the others that differ are listed.
#[test]
fn the_settings_of_lent_nodes_are_restored() {
    let owner = Owner::with("lent.journal", false);
    let mut original = owner.original();
    original["loan"] = Value::Null;
    let (_, changes) = owner.journal.split_once('\n').unwrap();
    for index in [1, 2] {
        owner.tell(index, "CONFIG SET cluster-require-full-coverage no");
    }

    let left = ["hz of 7005 was \"20\"", "cluster-require-full-coverage of 7001 was \"yes\""];
    owner.assert_left(&format!("{original}\n{changes}"), &left);
    let has = |index, name: &str, value: &str| {
        owner.ask(index, &format!("CONFIG GET {name}")).ends_with(&format!("\"{value}\""))
    };
    assert!((0..6).all(|index| has(index, "cluster-node-timeout", "4000")));
    assert!(has(2, "cluster-require-full-coverage", "yes"));
    assert!(has(1, "cluster-require-full-coverage", "no"));
}
