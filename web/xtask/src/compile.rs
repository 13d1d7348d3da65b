//! Runs `cargo build`, and follows its messages to tell the progress and the errors.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail, ensure};
use serde::{Deserialize, Serialize};

use crate::{cargo, root};

/// How many of the project's own crates are compiled. Its many libraries are left out: they are
/// small, and would make the beginning look like most of the work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Progress {
    pub done: usize,
    pub total: usize,
}

/// A receiver of the progress of a build.
pub type OnProgress<'a> = &'a dyn Fn(Progress);

/// The lines of `--message-format=json`.
#[derive(Deserialize)]
#[serde(tag = "reason", rename_all = "kebab-case")]
enum Line {
    CompilerArtifact {
        target: Target,
        fresh: bool,
    },
    CompilerMessage {
        message: Diagnostic,
    },
    #[serde(other)]
    Other,
}

#[derive(Deserialize)]
struct Target {
    name: String,
}

#[derive(Deserialize)]
struct Diagnostic {
    level: String,
    rendered: String,
}

/// Runs `command`, a `cargo build` of `packages`. Its error holds the compiler's first.
pub fn run(command: &mut Command, packages: &[&str], on_progress: OnProgress) -> Result<()> {
    let mut pending = own_crates(packages)?;
    let mut done = 0;
    let mut first_error = None;

    command.current_dir(root()).arg("--message-format=json").stdout(Stdio::piped());
    let mut child = command.spawn().context("cannot start cargo")?;
    let output = BufReader::new(child.stdout.take().expect("its output is piped"));
    for line in output.lines() {
        match serde_json::from_str(&line?).unwrap_or(Line::Other) {
            Line::CompilerArtifact { target, fresh } => {
                let is_own = pending.remove(&target.name.replace('_', "-"));
                done += usize::from(is_own && !fresh);
                on_progress(Progress { done, total: done + pending.len() });
            }
            Line::CompilerMessage { message } if message.level == "error" => match first_error {
                None => first_error = Some(message.rendered),
                Some(_) => eprint!("{}", message.rendered),
            },
            Line::CompilerMessage { message } => eprint!("{}", message.rendered),
            Line::Other => {}
        }
    }

    let status = child.wait()?;
    if let Some(error) = first_error {
        bail!("the code does not compile\n\n{}", error.trim_end());
    }
    ensure!(status.success(), "cargo failed ({status}); the terminal has its messages");
    Ok(())
}

/// The output of `cargo metadata`.
#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    /// `None` for a normal dependency.
    kind: Option<String>,
    optional: bool,
}

/// The names of `packages` and of the workspace's crates on which they depend.
fn own_crates(packages: &[&str]) -> Result<BTreeSet<String>> {
    let args = ["metadata", "--no-deps", "--format-version=1"];
    let output = cargo().current_dir(root()).args(args).output().context("cannot start cargo")?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr).trim_end());
    let metadata: Metadata = serde_json::from_slice(&output.stdout)?;

    let mut found = BTreeSet::new();
    let mut waiting = packages.to_vec();
    while let Some(name) = waiting.pop() {
        let Some(package) = metadata.packages.iter().find(|it| it.name == name) else { continue };
        if found.insert(package.name.clone()) {
            let used = package.dependencies.iter().filter(|it| it.kind.is_none() && !it.optional);
            waiting.extend(used.map(|it| it.name.as_str()));
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_students_module_does_not_wait_for_the_doctor() {
        let lab = own_crates(&["hashslot-web"]).unwrap();
        let tools = own_crates(&["hashslot-web-task-worker"]).unwrap();
        assert!(lab.contains("hashslot-sim") && !lab.contains("hashslot-doctor"), "{lab:?}");
        assert!(tools.contains("hashslot-doctor") && !tools.contains("yew"), "{tools:?}");
    }
}
