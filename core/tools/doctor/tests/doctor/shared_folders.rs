//! The files of a deployment show no password in a report or link, and play the same from a link.

use hashslot_doctor::paste::{anonymized, without_passwords};
use hashslot_doctor::report::Verdict;

use crate::pasted::read;
use crate::symptoms::report;

fn verdicts(text: &str) -> Vec<Verdict> {
    report(text).deployment.expect(text).answers.iter().map(|answer| answer.verdict).collect()
}

/// A master with these further `lines` and `files`, and a replica that logs in with `password`.
fn pair(lines: &str, files: &str, password: &str) -> String {
    let image = if lines.contains("REDIS_") { "bitnamilegacy/redis:7.2" } else { "redis:7.2" };
    let text = format!(
        "==> compose.yaml <==\nservices:\n  spare:\n    image: redis:7.2\n    \
         command: redis-server --replicaof main 6379 --masterauth '{password}'\n  \
         main:\n    image: {image}\n    {}\n{files}\n",
        lines.replace('\n', "\n    ")
    );
    text.replace("PW", "opensesame")
}

#[test]
fn a_password_is_hidden_wherever_it_is_defined_and_still_compared() {
    const VARIABLE: &str = "command: redis-server --requirepass \"${WORD}\"";
    const MOUNTED: &str = "command: redis-server /r.conf\nvolumes: [./r.conf:/r.conf]";
    for (lines, files, password) in [
        ("command: [redis-server,--requirepass,PW]", "", "PW"),
        ("command: [\"redis-server\", \"--requirepass\",\n  \"PW\"]", "", "PW"),
        ("command: sh -c 'redis-server --requirepass \"PW\"'", "", "PW"),
        ("command: sh -c \"redis-server --requirepass \\\"PW\\\"\"", "", "PW"),
        ("command: redis-server --requirepass ${WORD:-PW}", "", "PW"),
        ("command: redis-server --requirepass ${A:-${B:-PW}}", "", "PW"),
        ("command: redis-server ${MORE:---requirepass PW}", "", "PW"),
        ("command: sh -c 'redis-server --requirepass $$word'\nenvironment: {word: PW}", "", "PW"),
        ("command: redis-server --requirepass ${A_PASS:?set it}", "==> .env <==\nA_PASS=PW", "PW"),
        (VARIABLE, "==> .env <==\r\nexport WORD='PW'\r\nSHOP_API_KEY=PW2\r", "PW"),
        (VARIABLE, "==> .env <==\nWORD=my PW # a remark", "my PW"),
        (VARIABLE, "==> .env <==\nFIRST=PW\nWORD=$FIRST", "PW"),
        (MOUNTED, "==> r.conf <==\nrequirepass\tPW", "PW"),
        (MOUNTED, "==> r.conf <==\nrequirepass $PW", "$$PW"),
        (MOUNTED, "==> r.conf <==\nrequirepass a$PW", "a$$PW"),
        ("environment: [ALLOW_EMPTY_PASSWORD=no, REDIS_PASSWORD=PW]", "", "PW"),
        (
            "environment:\n  REDIS_PASSWORD_FILE: /run/secrets/a_password\nsecrets: [a_password]",
            "secrets:\n  a_password:\n    file: ./word.txt\n==> word.txt <==\nmy PW==",
            "my PW==",
        ),
        (
            "environment: [REDIS_PASSWORD_FILE=/word]\nvolumes:\n  - ./a_password:/word",
            "==> a_password <==\nPW",
            "PW",
        ),
    ] {
        for (password, verdict) in [(password, Verdict::Yes), ("PW-old", Verdict::No)] {
            let text = pair(lines, files, password);
            let (named, anonymous) = (without_passwords(&text), anonymized(&text));
            let all = format!("{named}{anonymous}{:?}{:?}", read(&text), report(&text));
            assert!(!all.contains("sesame"), "{all}");
            assert_eq!(named.lines().count(), text.lines().count());
            for text in [&text, &named, &anonymous] {
                assert_eq!(verdicts(text)[1], verdict, "{text}{named}");
            }
        }
    }
}

#[test]
fn an_anonymous_link_keeps_the_answers_and_none_of_the_names() {
    let text = "Hello from Acme!\n==> compose.yaml <==\nname: acmeshop\nservices:\n  \
        # Ask Acmeann.\n  web:\n    image: acmeweb\n    environment: [MAIL=$MAIL, A=acmeid]\n  \
        acme-1:\n    image: redis:7.2 # as acmeops wants\n    ports: [\"6379:6379\"]\n    \
        networks: {acmenet: {ipv4_address: 203.0.113.5}}\n  \
        acme-2:\n    image: redis:7.2\n    networks: [acmenet]\n    \
        command: redis-server /etc/kv/redis.conf\n    volumes: [\"./${DIR}:/etc/kv\"]\n\
        networks:\n  acmenet: {ipam: {config: [{subnet: 203.0.113.0/24}]}}\n\
        ==> .env <==\nDIR=acmeconf\nMAIL=acmemail\n\
        ==> acmeconf/redis.conf <==\nreplicaof 203.0.113.5 6379\n";
    let shared = anonymized(text);
    assert!(!shared.to_lowercase().contains("acme") && !shared.contains("203.0"), "{shared}");
    assert_eq!(verdicts(text)[..2], [Verdict::Yes; 2]);
    assert_eq!(verdicts(&shared), verdicts(text), "{shared}");
}

#[test]
fn the_containers_in_a_link_of_an_earlier_release_are_played() {
    let shared = "$ docker run --name name1 -p '7001:6379' redis redis-server --requirepass \
                  <password-1> --appendonly yes\n";
    assert_eq!(verdicts(shared)[0], Verdict::Yes);
}
