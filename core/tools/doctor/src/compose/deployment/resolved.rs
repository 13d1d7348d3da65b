//! The services of a project as plain values, for the comparison with `docker compose config`.

use std::collections::{BTreeMap, BTreeSet};

use super::definition::Definition;
use super::folder::{Folder, Text};
use super::project::Project;
use super::{Rejection, Storage, rejection};
use crate::paste::{File, Files, Input};

/// The facts of each service of the Compose file `inputs[0]`, such as `image redis:7.2`.
///
/// Returns `None` if a part is not read, or Compose would refuse the project.
pub fn resolved_services(inputs: &[Input]) -> Option<BTreeMap<String, BTreeSet<String>>> {
    let file = |input: &Input| File { path: input.name.to_owned(), text: input.text.to_owned() };
    let files: Files = inputs.iter().map(file).collect();
    let mut folder = Folder::new(&files);
    let main = folder.open(inputs.first()?.name).ok()?;
    let mut project = Project::new(&mut folder);
    project.load(&main, &[]).ok().filter(|has_services| *has_services)?;

    let mut all = project.definitions();
    project.choose_profiles(&mut all, "");
    let rejection = rejection::find(&all, &project.subnets());
    if !project.stops.is_empty() || rejection.is_some_and(|own| own.value == Rejection::Cycle) {
        return None;
    }
    let started = all.iter().filter(|own| own.profiles.is_empty());
    started.map(|own| Some((own.name.value.clone(), facts(own)?))).collect()
}

fn facts(own: &Definition) -> Option<BTreeSet<String>> {
    let mut facts = BTreeSet::from([format!("scale {}", own.scale.unwrap_or(1))]);
    facts.extend(own.image.iter().map(|image| format!("image {}", image.value)));
    facts.extend(own.hostname.iter().map(|name| format!("hostname {name}")));
    facts.extend(own.network_mode.iter().map(|mode| format!("network_mode {}", mode.value)));
    facts.extend(own.dependencies().map(|name| format!("depends_on {name}")));
    facts
        .extend(own.build.iter().map(|to| format!("build {} {}", to.context.value, to.dockerfile)));

    for (key, words) in [("command", &own.command), ("entrypoint", &own.entrypoint)] {
        let words = words.iter().flatten().enumerate();
        facts.extend(words.map(|(index, Text { value, .. })| format!("{key} {index} {value}")));
    }
    for (name, value) in &own.environment {
        facts.insert(format!("environment {name} {}", value.as_ref().ok()?.value));
    }
    for ports in &own.ports {
        let ip = ports.host_ip.as_deref().unwrap_or_default();
        for inner in ports.inner.clone() {
            let outer = ports.first_outer.map(|first| first + (inner - ports.inner.start()));
            let outer = outer.map(|port| port.to_string()).unwrap_or_default();
            facts.insert(format!("port {ip}:{outer}:{inner}"));
        }
    }
    for mount in &own.mounts {
        let source = match &mount.source {
            Storage::Bind(path) => format!("bind {path}"),
            Storage::Volume(name) => format!("volume {name}"),
            Storage::Container => "volume ".to_owned(),
            Storage::Memory => "tmpfs ".to_owned(),
        };
        facts.insert(format!("mount {source} {} {}", mount.target, mount.is_read_only));
    }
    for joined in own.networks.iter().filter(|_| own.network_mode.is_none()) {
        let ip = joined.ip.as_ref().map_or("", |ip| &ip.value);
        facts.insert(format!("network {} {ip}", joined.network));
        facts.extend(joined.names.iter().map(|name| format!("alias {} {name}", joined.network)));
    }
    own.stops.is_empty().then_some(facts)
}
