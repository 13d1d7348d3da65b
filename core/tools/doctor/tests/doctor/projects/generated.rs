//! Random projects that combine overrides, bases, included files, profiles and variables.

use hashslot_base::SimRng;

/// The keys of a service, each with values to choose from.
const KEYS: [(&str, &[&str]); 12] = [
    ("command", &["redis-server --port ${P:-1}", "[a, '$$B', '${A-b}']", "a 'b c' \"\"", "null"]),
    ("entrypoint", &["[]", "sh -c", "['${A:+x}', '${B:-${P-y}}']"]),
    ("environment", &["[A=1, 'C=${B-}']", "{ A: yes, P: 7 }", "{ B: '', C: true }", "[C=a=b]"]),
    ("env_file", &["a.env", "[b.env, a.env]", "[b.env]", "[{ path: c.env, required: false }]"]),
    ("ports", &["['1:2']", "['127.0.0.1:1:2', 3]", "['4-5:6-7', 8/udp]", "[{ target: 2 }]"]),
    ("volumes", &["['db:/d']", "['./x:/d:ro', /e]", "[{ type: tmpfs, target: /e }]", "['.:/f/']"]),
    ("networks", &["[n]", "[default, n]", "{ n: { aliases: [x] } }", "{ n: { aliases: [y] } }"]),
    ("profiles", &["[a]", "[b, c]", "['${Q:-c}']"]),
    ("depends_on", &["[t]", "[t]", "[s]", "{ t: { condition: service_started } }"]),
    ("build", &["x", "{ context: y }", "{ context: ., dockerfile: z }"]),
    ("hostname", &["a", "h${P-}"]),
    ("deploy", &["{ replicas: 2 }", "{ replicas: '${P:-3}' }"]),
];
/// The number of `KEYS`, from the first, that get `!override` or `!reset`.
const TAGGED: usize = 8;
const INVALID: [&str; 5] = ["port: 1", "restart: false", "links: [u]", "secrets:", "Tty: true"];
const ASSIGNMENTS: [&str; 12] = [
    "A=1",
    "export A = two words # note",
    "A=",
    "B='$A \\' #'",
    "B=\"a\nP=9\nb\"",
    "B=\"\\$A\\t\\\"${A-}\\\\\" # note",
    "B=${A:-none}#$$",
    "C=${C-}${P-0}",
    "P: 4",
    "P=5\r",
    "# P=6",
    "a.b-c=é",
];
const PROFILES: [&str; 4] =
    ["", "COMPOSE_PROFILES=*", "COMPOSE_PROFILES=a, c", "COMPOSE_PROFILES="];
const DECLARED: &str = "volumes: { db: }\nnetworks: { n: }\n";

/// The files of one project, each below `==> NAME <==`.
pub fn project(seed: u64) -> String {
    let rng = &mut SimRng::from_seed(seed);
    // Services with the same image would share its `build`.
    let head = |name: &str| format!("  {name}:\n    image: {name}:7.${{P:-2}}\n");
    let [r, s, t] = ["r", "s", "t"].map(head);
    let base = ["", "    extends: s\n", "    extends: { file: sub/base.yaml, service: b }\n"];
    let main = format!(
        "{}{DECLARED}services:\n{r}{}{}{s}{}{t}",
        pick(rng, &["", "include: [sub/more.yaml]\n"]),
        pick(rng, &base),
        keys(rng),
        keys(rng),
    );
    let mut files = vec![(pick(rng, &["compose.yaml", "docker-compose.yml"]), main)];

    for (name, service) in [
        ("compose.override.yaml", "r"),
        ("docker-compose.override.yml", "s"),
        ("sub/base.yaml", "b"),
        ("sub/more.yaml", "m"),
    ] {
        if name.starts_with("sub") || rng.index(2) == 0 {
            files.push((name, format!("services:\n{}{}", head(service), keys(rng))));
        }
    }
    for name in [".env", "a.env", "b.env", "sub/.env", "sub/a.env", "sub/b.env"] {
        let mut lines = Vec::from_iter((0..3).map(|_| pick(rng, &ASSIGNMENTS)));
        lines.push(pick(rng, &PROFILES));
        files.push((name, lines.join("\n")));
    }
    files.iter().map(|(name, text)| format!("==> {name} <==\n{text}\n")).collect()
}

fn keys(rng: &mut SimRng) -> String {
    let mut text = String::new();
    for index in rng.sample(5, KEYS.len()) {
        let (key, values) = KEYS[index];
        let value = pick(rng, values);
        let tags = ["!override ", "!reset "];
        let tag = tags.get(rng.index(12)).filter(|_| index < TAGGED && value != "null");
        text += &format!("    {key}: {}{value}\n", tag.unwrap_or(&""));
    }
    text.extend(INVALID.get(rng.index(200)).map(|line| format!("    {line}\n")));
    text
}

fn pick<'a>(rng: &mut SimRng, all: &[&'a str]) -> &'a str {
    all[rng.index(all.len())]
}
