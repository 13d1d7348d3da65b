//! The comparison with `docker compose config`, which needs no engine.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

use hashslot_doctor::paste::Input;
use hashslot_doctor::resolved_services;
use serde_json::Value;

use super::{exported, generated};

const CRATE: &str = env!("CARGO_MANIFEST_DIR");
const COMPOSE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../../.tools/compose-config/bin/docker-compose");
const GENERATED: u64 = 500;

type Services = BTreeMap<String, BTreeSet<String>>;

/// A project as Compose reads it.
struct Config {
    services: Services,
    /// The name of each network, by its key in the file. Keys with one name are one network.
    network_names: BTreeMap<String, String>,
}

#[test]
#[ignore = "make conformance runs it"]
fn slow_samples_are_read_as_compose_reads_them() {
    let mut texts = exported::files().to_vec();
    for folder in ["tests/projects", "tests/deployments", "../../../tests/data/compose/deployments"]
    {
        for path in crate::files::entries(Path::new(CRATE).join(folder)) {
            let path = if path.is_dir() { path.join("compose.yaml") } else { path };
            let text = fs::read_to_string(path).unwrap();
            let header = if text.starts_with("==> ") { "" } else { "==> compose.yaml <==\n" };
            texts.extend(text.contains("services:").then(|| format!("{header}{text}")));
        }
    }
    compare("samples", &texts);
}

#[test]
#[ignore = "make conformance runs it"]
fn slow_generated_projects_are_read_as_compose_reads_them() {
    compare("generated", &Vec::from_iter((0..GENERATED).map(generated::project)));
}

/// Requires equal services, or a refusal by both. The folder of a project that differs is kept.
fn compare(name: &str, texts: &[String]) {
    if !Path::new(COMPOSE).exists()
        && let Some(report) = std::env::var_os("HASHSLOT_REPORT")
    {
        let mut report = fs::File::options().append(true).open(report).unwrap();
        return writeln!(report, "skipped Compose on {name}: .ci/setup conformance").unwrap();
    }

    let mut differences = Vec::new();
    let mut accepted = 0;
    for (index, text) in texts.iter().enumerate() {
        let sections = text.split("==> ").filter_map(|section| section.split_once(" <==\n"));
        let inputs = Vec::from_iter(sections.map(|(name, text)| Input { name, text }));
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("compose-{name}-{index}"));

        let real = ask_compose(&folder, &inputs);
        accepted += usize::from(real.is_ok());
        match difference(resolved_services(&inputs), real) {
            Some(difference) => differences.push(format!("{}: {difference}", folder.display())),
            None => fs::remove_dir_all(folder).unwrap(),
        }
    }
    assert!(differences.is_empty(), "{} differ:\n{}", differences.len(), differences.join("\n"));
    assert!(accepted * 3 > texts.len() * 2, "Compose accepts only {accepted}");
}

fn difference(own: Option<Services>, real: Result<Config, String>) -> Option<String> {
    match (own, real) {
        (None, Err(_)) => None,
        (None, Ok(_)) => Some("not read".to_owned()),
        (Some(_), Err(error)) => Some(error),
        (Some(own), Ok(config)) => {
            let [own, real] = [&own, &config.services].map(|it| lines(it, &config.network_names));
            (own != real).then(|| format!("{:?}, but Compose has {:?}", &own - &real, &real - &own))
        }
    }
}

/// Returns one line for each fact, with the names of the networks in place of their keys.
fn lines(services: &Services, network_names: &BTreeMap<String, String>) -> BTreeSet<String> {
    let line = |service: &str, fact: &str| {
        let mut words = Vec::from_iter(fact.split(' '));
        if let ["network" | "alias", key, ..] = words.as_mut_slice() {
            *key = network_names.get(*key).map_or(*key, String::as_str);
        }
        format!("{service} {}", words.join(" "))
    };
    let all = services.iter();
    all.flat_map(|(service, facts)| facts.iter().map(|fact| line(service, fact))).collect()
}

fn ask_compose(folder: &Path, inputs: &[Input]) -> Result<Config, String> {
    _ = fs::remove_dir_all(folder);
    for Input { name, text } in inputs {
        fs::create_dir_all(folder.join(name).parent().unwrap()).unwrap();
        fs::write(folder.join(name), text).unwrap();
    }

    let folder = folder.canonicalize().unwrap();
    let output = Command::new(COMPOSE)
        .args(["config", "--format", "json"])
        .current_dir(&folder)
        .env_clear()
        .env("HOME", &folder)
        .output()
        .expect("`.ci/setup conformance` has installed Docker Compose");
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).lines().last().unwrap().to_owned());
    }

    // Compose prints absolute paths, and escapes `$` again.
    let root = folder.to_str().unwrap();
    let json = String::from_utf8(output.stdout).unwrap();
    let json = json.replace(&format!("{root}/"), "").replace(root, "").replace("$$", "$");
    let project: Value = serde_json::from_str(&json).unwrap();

    let services = entries(&project["services"]);
    let services = services.map(|(name, service)| (name.clone(), facts(service, &project)));
    let networks = entries(&project["networks"]);
    let names = networks.map(|(key, network)| (key.clone(), text(&network["name"]).to_owned()));
    Ok(Config { services: services.collect(), network_names: names.collect() })
}

fn facts(service: &Value, project: &Value) -> BTreeSet<String> {
    let scale = service["scale"].as_u64().or(service["deploy"]["replicas"].as_u64());
    let mut facts = BTreeSet::from([format!("scale {}", scale.unwrap_or(1))]);
    for key in ["image", "hostname", "network_mode"] {
        facts.extend(service[key].as_str().map(|value| format!("{key} {value}")));
    }
    facts.extend(entries(&service["depends_on"]).map(|(name, _)| format!("depends_on {name}")));
    if let Some(build) = service.get("build") {
        facts.insert(format!("build {} {}", text(&build["context"]), text(&build["dockerfile"])));
    }

    for key in ["command", "entrypoint"] {
        let words = items(&service[key]).enumerate();
        facts.extend(words.map(|(index, word)| format!("{key} {index} {}", text(word))));
    }
    for (name, value) in entries(&service["environment"]) {
        facts.insert(format!("environment {name} {}", text(value)));
    }
    for port in items(&service["ports"]).filter(|port| port["protocol"] == "tcp") {
        let outer = format!("{}:{}", text(&port["host_ip"]), text(&port["published"]));
        facts.insert(format!("port {outer}:{}", port["target"]));
    }
    for mount in items(&service["volumes"]) {
        let place = ["type", "source", "target"].map(|key| text(&mount[key])).join(" ");
        facts.insert(format!("mount {place} {}", mount["read_only"] == true));
    }
    for secret in items(&service["secrets"]) {
        let file = text(&project["secrets"][text(&secret["source"])]["file"]);
        facts.insert(format!("mount bind {file} {} true", text(&secret["target"])));
    }
    for (name, joined) in entries(&service["networks"]) {
        facts.insert(format!("network {name} {}", text(&joined["ipv4_address"])));
        facts.extend(items(&joined["aliases"]).map(|own| format!("alias {name} {}", text(own))));
    }
    facts
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}
