//! The ways in which Docker and the images pass a setting to a server.

use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Outcome, Verdict};
use hashslot_doctor::wanted_files;

use crate::symptoms::report;

/// A master on port 7000, and a service with the keys in `text`. Top-level keys and further files
/// follow an empty line.
fn folder(text: &str) -> String {
    let (keys, rest) = text.split_once("\n\n").unwrap_or((text, ""));
    let has_image = ["image:", "build:", "extends:"].iter().any(|key| keys.contains(key));
    format!(
        "==> compose.yaml <==\nservices:\n  main:\n    image: redis:7.2\n    \
         command: --port 7000\n  other:\n    {}{}\n{rest}\n",
        if has_image { "" } else { "image: redis:7.2\n    " },
        keys.replace('\n', "\n    ")
    )
}

fn forms(text: &str) -> Verdict {
    let deployment = report(text).deployment.expect(text);
    assert!(deployment.unread.is_empty(), "{text}\n{:?}", deployment.unread);
    deployment.answers[1].verdict
}

/// The deployment forms if `@` is the master's port, and only then.
fn assert_port_arrives(text: &str) {
    let with = |port| text.replace('@', port).replace(&format!("${port}"), "$@");
    assert_eq!(forms(&with("7000")), Verdict::Yes, "{text}");
    assert_eq!(forms(&with("7001")), Verdict::No, "{text}");
}

#[test]
fn a_setting_arrives_through_every_feature_of_compose() {
    for text in [
        "command: [redis-server, '--slaveof main @']",
        "entrypoint: redis-server\ncommand : --replicaof 'main' ${A:-${B-@}}",
        "command: --replicaof main $B\n\n==> .env <==\nexport A='@'\r\nB=${A} # port",
        "command: --replicaof db @\nlinks: ['main:db']",
        "command: --replicaof 127.0.0.1 @\nnetwork_mode: service:main",
        "<<: { command: --port 1 }\ncommand: --replicaof main @\ndeploy: { replicas: 2 }",
        "command: sh -c 'redis-server $$A'\nenv_file: a.env\n\n==> a.env <==\nA=--replicaof main @",
        "command: /c/a.conf\nvolumes: ['./conf:/c:ro']\n\n==> conf/a.conf <==\n\
         include /c/b.conf\n==> conf/b.conf <==\n# It's a replica.\nREPLICAOF main @",
        "command: /a.conf\nvolumes: [{ type: bind, source: x/a.conf, target: /a.conf }]\n\n\
         ==> a.conf <==\nreplicaof main @",
        "command: redis-server /a\nconfigs: [a]\n\nconfigs:\n  a:\n    content: replicaof main @",
        "extends: { file: b/b.yaml, service: b }\n\n==> b/b.yaml <==\nservices:\n  b:\n    \
         image: redis:7.2\n    command: /c/a.conf\n    volumes: ['.:/c']\n\
         ==> b/a.conf <==\nreplicaof main @",
        "command: /c/a.conf\nvolumes: ['conf:/c']\nsecrets: [s]\n\n\
         secrets: { s: { external: true } }\nvolumes: { conf: { driver_opts: { device: ./c } } }\n\
         ==> c/a.conf <==\nreplicaof main @",
        "image: own\ncommand: --replicaof main @\n\n  b: { image: own, build: ., scale: 0 }\n\
         ==> Dockerfile <==\nFROM redis:7.2",
        "command: --port 1\n\n==> compose.override.yml <==\nservices:\n  other:\n    \
         command: --replicaof main @",
        "image: nginx\n\ninclude: [b.yaml]\n==> b.yaml <==\nservices:\n  b:\n    \
         image: redis:7.2\n    command: --replicaof main @",
    ] {
        assert_port_arrives(&folder(text));
    }
}

#[test]
fn a_setting_arrives_through_scripts_and_images() {
    for text in [
        "command: sh -c 'sleep 1 && echo replicaof main @ >> a.conf; exec redis-server a.conf'",
        "command: sh -c 'redis-server --replicaof main @ & wait'",
        "command: sh /s\nvolumes: ['./a.sh:/s']\n\n==> a.sh <==\nset -e\n\
         until redis-cli -h main -p 7000 ping >/dev/null 2>&1; do\n  sleep 1\ndone\n\
         IP=$(getent hosts main | awk '{ print $1 }')\nif [ ! -f a.conf ]; then\n\
         cat > a.conf <<EOF\nreplicaof $IP @\nEOF\nfi\nredis-server \\\n  a.conf",
        "build: b\n\n==> b/Dockerfile <==\nARG V=7.2\nFROM redis:$V\nENV P @\nCOPY a.conf /etc/\n\
         COPY a.sh /usr/local/bin/\nRUN chmod +x /usr/local/bin/a.sh\nENTRYPOINT [\"a.sh\"]\n\
         ==> b/a.conf <==\nreplicaof main $P\n==> b/a.sh <==\n\
         sed -i \"s/\\$P/$P/g\" /etc/a.conf\nexec docker-entrypoint.sh /etc/a.conf",
        "image: bitnamilegacy/redis:7.2\nenvironment:\n  ALLOW_EMPTY_PASSWORD: yes\n  \
         REDIS_REPLICATION_MODE: slave\n  REDIS_MASTER_HOST: main\n  \
         REDIS_MASTER_PORT_NUMBER_FILE: /p\nconfigs: [p]\n\nconfigs: { p: { content: '@' } }",
    ] {
        assert_port_arrives(&folder(text));
    }
}

#[test]
fn a_branch_on_known_strings_is_decided() {
    for script in [
        r#"if [ "$ROLE" = a ]; then x; elif [ -z "$UNSET" ]; then P=@; else y; fi
        redis-server --replicaof main $P"#,
        r#"if [ "$1" = redis-server -a "$(id -u)" = 0 ]; then
          echo replicaof main @ > a.conf; exec gosu redis "$0" "$@"
        fi
        exec "$@""#,
    ] {
        assert_port_arrives(&folder(&format!(
            "entrypoint: /s\ncommand: redis-server a.conf\nenvironment: [ROLE=b]\n\
             volumes: ['./a.sh:/s']\n\n==> a.sh <==\n{script}"
        )));
    }
}

#[test]
fn docker_run_is_read_in_every_shell() {
    for mark in ['\\', '`', '^'] {
        assert_port_arrives(&format!(
            "docker network create n\n$ docker run -itd --net=n --name a redis:7.2 --port 7000\n\
             > sudo docker run --rm -dp6379 --network n {mark}\r\n  redis:7.2 --replicaof a @\n"
        ));
    }
}

#[test]
fn a_construct_that_is_not_read_is_named_and_never_judged() {
    for (text, expected) in [
        ("command: --port $PORT", "variable PORT"),
        ("command: /c/a.conf\nvolumes: ['./c:/c']", "c/a.conf is missing"),
        ("command: /c/a.conf\nvolumes: ['./c/../..:/c']\n\n==> ../a.conf <==\nport 1", "outside"),
        ("extends: { file: /b.yaml, service: b }", "/b.yaml is outside"),
        ("command: /c/a.conf\nvolumes: ['/srv:/c']", "/srv:/c"),
        ("command: sh -c '[ -d a ] && redis-server'", "this command"),
        ("command: sh -c 'if [ a = a ] && [ -d a ]; then redis-server; fi'", "this command"),
        ("extends: other", "not a valid"),
        ("networks: [undeclared]", "not a valid"),
        ("image: example/redis-cluster", "image example/redis-cluster"),
        ("volumes: ['v:/data']\n\nvolumes: { v: }", "this setting"),
        ("volumes_from: [main]", "this setting"),
        ("command: --replicaof shop_main_1 7000", "this setting"),
        ("command: sh -c 'for p in 1 2; do redis-server; done'", "this command"),
        ("command: sh -c 'until redis-cli -h main ping; do :; done; redis-server'", "for ever"),
        ("depends_on: { main: { condition: service_healthy } }", "for ever"),
        ("command: sh -c 'redis-server --daemonize yes; sleep 1d'", "this command"),
        ("command: redis-server && echo done", "this command"),
        ("command: sh /s\nvolumes: ['./a.sh:/s']\n\n==> a.sh <==\nsh /s; sh /s", "this command"),
        ("command: /a.conf\nvolumes: ['./a:/a.conf']\n\n==> a <==\ninclude /a.conf", "too large"),
        ("scale: 4000000000", "too large"),
        ("tty: true\n\ninclude: [compose.yaml, compose.yaml]", "too large"),
    ] {
        let report = report(&folder(text));
        assert_eq!(report.outcome, Outcome::Inconclusive, "{text}");
        let unread = format!("{:?}", report.deployment.unwrap().unread);
        assert!(unread.contains(expected), "{text}\n{unread}");
    }
}

#[test]
fn a_health_check_that_others_wait_for_must_ask_the_right_port() {
    let waiting = folder("depends_on: { main: { condition: service_healthy } }");
    for (port, expected) in [(7000, Outcome::Healthy), (6379, Outcome::Inconclusive)] {
        let check = format!("    healthcheck: {{ test: redis-cli -p {port} ping }}\n  other:");
        assert_eq!(report(&waiting.replace("  other:", &check)).outcome, expected);
    }
}

#[test]
fn an_assumption_gives_answers_but_neither_health_nor_a_fault() {
    for (text, assumed) in [
        ("command: --replicaof main $P\n\n==> .env.example <==\nP=@", "copy of .env.example"),
        ("command: --replicaof $HOST_IP @", "HOST_IP is the address"),
        ("image: my-redis\ncommand: redis-server --replicaof main @", "like the official"),
        (
            "image: my-redis\ncommand: --replicaof main @\n\n==> Dockerfile <==\nFROM redis:7.2",
            "Dockerfile builds my-redis",
        ),
    ] {
        let text = folder(text).replace("  other:", "    ports: ['7000:7000']\n  other:");
        // Another master may run on the host itself.
        let wrong = if text.contains("HOST_IP") { Verdict::Unknown } else { Verdict::No };
        for (port, verdict) in [("7000", Verdict::Yes), ("7001", wrong)] {
            let report = report(&text.replace('@', port));
            assert_eq!(report.outcome, Outcome::Inconclusive, "{text}");
            let deployment = report.deployment.unwrap();
            assert!(deployment.unread[0].text.contains(assumed), "{:?}", deployment.unread);
            assert_eq!(deployment.answers[1].verdict, verdict, "{text}");
        }
    }
}

#[test]
fn other_programs_need_not_be_understood() {
    let text = folder("image: example/redis-exporter:$TAG\ncommand: a | b\nenv_file: ../a");
    assert_eq!(report(&text).outcome, Outcome::Healthy);
}

#[test]
fn only_files_of_the_folder_are_wanted() {
    let wanted = |source: &str| {
        let text = format!(
            "services:\n  a:\n    image: redis\n    command: /c/a.conf\n    \
             volumes: ['{source}:/c', './data:/data']"
        );
        wanted_files(&[Input { name: "../shop/a.yaml", text: &text }])
    };
    assert_eq!(wanted("${PWD}/x/../c"), ["../shop/.env", "../shop/c/a.conf"]);
    for outside in ["..", "./c/../../x", "/srv", "~/c", "~/../c", "C:\\c", "..\\c"] {
        assert_eq!(wanted(outside), ["../shop/.env"], "{outside}");
    }
}

#[test]
fn a_script_that_is_cut_anywhere_is_read_without_a_panic() {
    let script = "A=\"é${B:-$(cat `x`)}\"\\\n; cat <<-'E' >a 2>&1 |\né\nE\nif ! é; then $1 & fi";
    for (end, _) in script.char_indices() {
        let keys = "command: sh /s\nvolumes: ['./a.sh:/s']\n\n==> a.sh <==";
        let text = folder(&format!("{keys}\n{}", &script[..end]));
        assert!(wanted_files(&[Input { name: "", text: &text }]).contains(&".env".to_owned()));
    }
}
