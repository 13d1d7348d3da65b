//! A cluster that requires TLS, a client certificate and an ACL user.

use std::fs;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use hashslot::certificates::{AUTHORITY, Certificates, KEY, NODE};
use hashslot_tests::live::program;
use hashslot_tests::wait::eventually;
use hashslot_tests::{binary, ports, released_texts};

use super::host::{Stepping, run};
use crate::replay::common::folder;

const PASSWORD: &str = "correct-horse";
const TLS: [&str; 7] = ["--tls", "--cacert", AUTHORITY, "--cert", NODE, "--key", KEY];

struct Server(Child);

impl Drop for Server {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

fn start(server: &Path, folder: &Path, port: u16) -> Server {
    let conf = format!(
        "bind 127.0.0.1\nport 0\ntls-port {port}\ntls-cluster yes\ntls-ca-cert-file {AUTHORITY}\n\
         tls-cert-file {NODE}\ntls-key-file {KEY}\ncluster-enabled yes\nsave \"\"\n\
         cluster-config-file nodes-{port}.conf\nuser default off\n\
         user admin on >{PASSWORD} ~* &* +@all\n\
         user app on >{PASSWORD} ~hs:* +@all -@dangerous +info\n"
    );
    let file = folder.join(format!("{port}.conf"));
    fs::write(&file, conf).unwrap();
    Server(
        Command::new(server).arg(file).current_dir(folder).stdout(Stdio::null()).spawn().unwrap(),
    )
}

#[test]
fn a_guest_plays_and_cleans_with_tls_and_a_user() {
    let Some(program) = program() else { return };
    let folder = folder("secured").join("tls");
    Certificates::ensure(&folder, &["localhost".to_owned()]).unwrap();
    let first = ports::take(3);
    let ports = [first, first + 1, first + 2];
    let _servers = ports.map(|port| start(program.path(), &folder, port));
    let cli = |line: String| {
        let mut cli = Command::new("redis-cli");
        cli.current_dir(&folder).env("REDISCLI_AUTH", PASSWORD).args(TLS).args(["--user", "admin"]);
        run(cli.args(line.split(' '))).1
    };
    let await_all = |text| {
        ports.map(|port| eventually(text, || cli(format!("-p {port} cluster info")).find(text)))
    };
    await_all("cluster_state");
    let addresses = ports.map(|port| format!("127.0.0.1:{port}"));
    cli(format!("--cluster create {} --cluster-yes", addresses.join(" ")));
    await_all("cluster_state:ok");

    let hashslot = || {
        let mut command = Command::new(binary());
        command
            .env("HASHSLOT_PASSWORD", PASSWORD)
            .env("XDG_STATE_HOME", &folder)
            .env("TMPDIR", &folder);
        command.env("DOCKER_HOST", format!("unix://{}/none", folder.display()));
        command
    };
    let replay = |user: &str, lesson: &str, tls: &[&str]| {
        let mut command = hashslot();
        command.args(["replay", lesson, "--on", &addresses[0], "--allow-faults", "slots"]);
        command.args(tls).env("HASHSLOT_USER", user).current_dir(&folder);
        command
    };

    // In today's level 10, only the simulated shop gets ASK. This text asks the servers itself.
    let released = released_texts::of("448b81c9", "levels");
    let with_ask = released.iter().find(|level| level.path().ends_with("10-move-a-slot.md"));
    let with_ask = with_ask.unwrap().path().to_str().unwrap();

    for (user, lesson, tls, code, wanted) in [
        ("admin", with_ask, &TLS[..], 0, "(error) ASK 2326 127.0.0.1:7001"),
        ("admin", "level-10", &TLS, 0, "returned slot 2326"),
        ("app", "level-2", &TLS, 0, "Store a key with you"),
        ("app", "hash-slots", &TLS, 0, "CONFIG GET is refused"),
        ("app", "level-10", &TLS, 2, "could not be moved back"),
        ("app", "level-5", &TLS[..3], 2, "add --cert and --key"),
        ("app", "level-5", &[], 2, "add --tls"),
    ] {
        let (exit, shown) = run(&mut replay(user, lesson, tls));
        assert!(exit == code && shown.contains(wanted) && !shown.contains(PASSWORD), "{shown}");
    }

    Stepping::after(&mut replay("admin", "level-10", &TLS), 4).end(Some("-KILL"));
    assert_eq!(cli(format!("-c -p {first} SET {{ann}}:invoice kept")), "OK\n");
    let journal = fs::read_dir(folder.join("hashslot")).unwrap().next().unwrap().unwrap();
    assert!(!fs::read_to_string(journal.path()).unwrap().contains(PASSWORD));
    let (exit, shown) = run(hashslot().arg("clean"));
    assert_eq!(exit, 0, "{shown}");
    assert_eq!(cli(format!("-p {first} KEYS *")), "{ann}:invoice\n");
}
