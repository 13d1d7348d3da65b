//! Our advice, followed on real servers beside keys that are not ours. It loses none of them.
//!
//! Each run has a network and processes of its own. `advice.sh` has the functions of the scripts.

use std::fs;
use std::process::Command;

use hashslot_host::parallel;
use hashslot_node::Version;
use hashslot_sim::step::Port;
use hashslot_sim::{Session, Setup};
use hashslot_tests::live::program_of;
use hashslot_tests::report::skip;
use hashslot_tests::{binary, root};

const SERVERS: [Version; 3] = [Version::Redis7, Version::Redis8_8, Version::Valkey9];
const RUNS: usize = 10;
/// The runs mostly wait.
const CONCURRENCY: usize = 4;

/// Runs `script` with the server and the client of `version`, and asserts that it succeeds.
fn follow(version: Version, script: &str) {
    let Some(program) = program_of(version) else { return };
    let isolate = ["-rnpf", "--kill-child", "--mount-proc"];
    if !Command::new("unshare").args(isolate).arg("true").status().is_ok_and(|it| it.success()) {
        return skip("unshare cannot create network and PID namespaces");
    }

    let folder = tempfile::tempdir().unwrap();
    // The default server is a bare name, which PATH resolves.
    let program = fs::canonicalize(program.path()).unwrap_or_else(|_| folder.path().join("none"));
    let programs = program.with_file_name("");
    let path = format!("{}:{}:/usr/sbin", programs.display(), std::env::var("PATH").unwrap());
    let script = format!(". tests/paste/servers.sh; . tests/conformance/live/advice.sh\n{script}");
    let mut bash = Command::new("unshare");
    bash.args(isolate).args(["bash", "-ec", &script]).current_dir(root());
    bash.env("PATH", path).env("NODES", folder.path()).env("HASHSLOT", binary());

    let output = bash.output().unwrap();
    let [printed, errors] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    let last = Vec::from_iter(printed.lines().filter(|line| !line.starts_with("Moving slot")));
    assert!(output.status.success(), "{version}:\n{script}\n{}\n{errors}", last.join("\n"));
}

/// The first block of a page that is fenced as `sh` and has `part`.
fn block_of(page: &str, part: &str) -> String {
    let text = fs::read_to_string(root().join("docs/lessons").join(page)).unwrap();
    let mut blocks = text.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0);
    blocks.find(|block| block.contains(part)).unwrap().to_owned()
}

#[test]
fn the_doctors_repair_of_two_dead_masters_keeps_the_keys_of_their_replicas() {
    let script = r#"
        for port in {7000..7002}; do configure "$port" 'save ""'; done
        for port in {7003..7005}; do configure "$port" 'appendonly yes'; done
        default_servers
        fill key 300
        for port in {7000..7002}; do printf 'SET {a} 1\nWAIT 1 1000\n' | redis-cli -p "$port"; done
        sleep 1
        crash 7000 7001
        await "redis-cli -p 7003 CLUSTER NODES | grep -c 'fail?' | grep -x 2"

        "$HASHSLOT" doctor 127.0.0.1:7003 --json >"$NODES/report" || true
        python3 -c 'import json, sys
print(*json.load(sys.stdin)["findings"][0]["repair"]["commands"], sep="\n")' \
            <"$NODES/report" | tee "$NODES/repair"
        [ "$(grep -c '^# Start' "$NODES/repair")" = 0 ]
        sh -e "$NODES/repair"

        grep -q 'When all slots are served again, also bring back' "$NODES/report"
        await "redis-cli -p 7002 CLUSTER INFO | grep state:ok"
        start 7000
        start 7001
        healthy
        has_all key 300"#;
    parallel::map(&[(); RUNS], CONCURRENCY, |()| follow(Version::Redis7, script));
}

#[test]
fn the_remedy_of_why_for_a_stale_node_keeps_the_keys_of_the_new_cluster() {
    let mut session = Session::new(Setup { replicas: 0, ..Setup::default() });
    let create = "redis-cli --cluster create 127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003 \
                  --cluster-yes";
    let trouble = format!(
        "$ kill 7000\n7001> CLUSTER RESET HARD\n7002> CLUSTER RESET HARD\n$ add node 7003\n\
         $ {create}\n$ run 5s\n7001> SET bar new\n$ restart 7000\n$ run 30s"
    );
    trouble.lines().for_each(|line| _ = session.execute(line).unwrap());
    let diagnosis =
        hashslot_diagnosis::report::diagnose(&session, Port::new(7000).unwrap()).unwrap();

    let for_shell = |step: &String| match step.split_once("> ") {
        Some((node, command)) => {
            let command = command.replace("<id ", "$(id_of ").replace('>', ")");
            format!("redis-cli -e -p {node} {command}\n")
        }
        None if step.starts_with("$ run") => "sleep 3\n".to_owned(),
        None => panic!("{step}"),
    };
    let remedy =
        String::from_iter(diagnosis.finding.unwrap().remedies[0].steps.iter().map(for_shell));
    let script = format!(
        "for port in {{7000..7003}}; do node $port; done
         redis-cli --cluster create 127.0.0.1:{{7000..7002}} --cluster-yes
         crash 7000
         for port in 7001 7002; do redis-cli -e -p $port CLUSTER RESET HARD; done
         {create}
         fill key 300
         start 7000
         sleep 3
         {remedy}
         await 'redis-cli -p 7000 INFO replication | grep link_status:up'
         has_all key 300"
    );
    parallel::map(&[(); RUNS], CONCURRENCY, |()| follow(Version::Redis7, &script));
}

/// The node opens the slot at its start. To finish that "move" would revive the deleted key.
#[test]
fn no_repair_revives_a_key_from_a_snapshot_that_is_older_than_a_move() {
    let mut session = Session::new(Setup::default().with_setting("appendonly", "no").unwrap());
    let trouble = "> MSET {k2}:deleted old {k2}:kept old\n7000> SAVE\n\
        $ redis-cli --cluster reshard 127.0.0.1:7000 --cluster-from <id 7000> \
        --cluster-to <id 7001> --cluster-slots 450 --cluster-yes\n\
        > DEL {k2}:deleted\n$ kill 7000\n$ restart 7000\n$ run 5s";
    trouble.lines().for_each(|line| _ = session.execute(line).unwrap());
    let found = hashslot_diagnosis::report::diagnose(&session, Port::new(7000).unwrap()).unwrap();
    let steps = found.finding.unwrap().remedies.remove(0).steps;
    let remedy = Vec::from_iter(steps.iter().filter_map(|it| it.strip_prefix("7000> "))).join("\n");

    let script = format!(
        r#"for port in {{7000..7002}}; do node $port; done
        redis-cli --cluster create 127.0.0.1:{{7000..7002}} --cluster-yes
        fill '{{other}}' 100
        redis-cli -e -p 7000 MSET '{{k2}}:deleted' old '{{k2}}:kept' old
        redis-cli -e -p 7000 SAVE
        redis-cli --cluster reshard 127.0.0.1:7000 --cluster-from $(id_of 7000) \
            --cluster-to $(id_of 7001) --cluster-slots 450 --cluster-yes
        redis-cli -e -p 7001 DEL '{{k2}}:deleted'
        crash 7000
        start 7000
        await "redis-cli -p 7000 CLUSTER INFO | grep state:ok"
        is_intact() {{
            [ "$(redis-cli -c -p 7002 EXISTS '{{k2}}:deleted')" = 0 ]
            [ "$(redis-cli -c -p 7002 GET '{{k2}}:kept')" = old ]
            has_all '{{other}}' 100
        }}

        "$HASHSLOT" doctor 127.0.0.1:7000 --json | python3 -c 'import json, sys
print(*json.load(sys.stdin)["findings"][0]["repair"]["commands"], sep="\n")' | sh | tee "$NODES/log"
        grep -q 'may have old copies' "$NODES/log"
        is_intact

        echo '{remedy}' | redis-cli -p 7000
        redis-cli --cluster check 127.0.0.1:7000 --cluster-search-multiple-owners
        is_intact"#
    );
    parallel::map(&[(); RUNS], CONCURRENCY, |()| follow(Version::Redis7, &script));
}

/// Most keys have moved, and the target has an old copy of one that has not. Here `fix` loses keys.
#[test]
fn an_interrupted_move_is_finished_by_hand_with_every_live_value() {
    let script = format!(
        "default_servers
         fill key 100
         fill '{{user1000}}' 9
         redis-cli -p 7001 CLUSTER SETSLOT 3443 IMPORTING $(id_of 7000)
         redis-cli -p 7000 CLUSTER SETSLOT 3443 MIGRATING $(id_of 7001)
         redis-cli -p 7000 MIGRATE 127.0.0.1 7001 '' 0 5000 KEYS '{{user1000}}:'{{1..7}}
         redis-cli -p 7000 SET '{{user1000}}:8' old
         redis-cli -p 7000 MIGRATE 127.0.0.1 7001 '{{user1000}}:8' 0 5000 COPY
         redis-cli -p 7000 SET '{{user1000}}:8' 8

         redis-cli -e -p 7000 MIGRATE 127.0.0.1 7001 '{{user1000}}:8' 0 5000 REPLACE
         {}
         await 'redis-cli --cluster check 127.0.0.1:7000'
         has_all '{{user1000}}' 9
         has_all key 100",
        block_of("errors/26-ioerr.md", "GETKEYSINSLOT")
    );
    parallel::map(&[SERVERS; RUNS].concat(), CONCURRENCY, |&version| follow(version, &script));
}

/// The order of the workshop and of answer 21, under the setting that chapter 7 recommends.
#[test]
fn a_new_master_that_gets_its_replica_first_keeps_every_key() {
    let page = "answers/21-add-or-remove-a-node.md";
    let [master, replica] = ["add-node 127.0.0.1:7006", "add-node 127.0.0.1:7007"];
    let script = format!(
        "careful_servers\n{}be_careful 7006\n{}has_all key 1000\n\
         move_atomically\nhas_all '{{user1000}}' 1000",
        block_of(page, master),
        block_of(page, replica)
    );
    parallel::map(&[SERVERS; RUNS].concat(), CONCURRENCY, |&version| follow(version, &script));
}

#[test]
fn without_that_replica_an_atomic_move_of_redis_8_8_loses_the_keys() {
    let master = block_of("answers/21-add-or-remove-a-node.md", "add-node 127.0.0.1:7006");
    let check = "[ \"$(redis-cli -p 7006 CLUSTER COUNTKEYSINSLOT 3443)\" = 0 ]";
    let script = format!("careful_servers\n{master}be_careful 7006\nmove_atomically\n{check}");
    follow(Version::Redis8_8, &script);
}
