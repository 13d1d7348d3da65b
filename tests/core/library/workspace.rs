//! The rules for the workspace's manifests: which crate may use which, and what cargo builds.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use hashslot_core_tests::{root, tracked};
use serde::Deserialize;

/// The groups of the core. A crate may depend on its own group, and on those before it.
const GROUPS: [&str; 3] = ["core/simulator", "core/teaching", "core/tools"];

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
    targets: Vec<Target>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    /// `None` for a crate of the registry.
    path: Option<PathBuf>,
}

#[derive(Deserialize)]
struct Target {
    kind: Vec<String>,
    test: bool,
    doctest: bool,
}

static PACKAGES: LazyLock<Vec<Package>> = LazyLock::new(|| {
    let args = ["metadata", "--no-deps", "--offline", "--format-version=1"];
    let output = Command::new(env!("CARGO")).args(args).current_dir(root()).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice::<Metadata>(&output.stdout).unwrap().packages
});

impl Package {
    fn folder(&self) -> &Path {
        self.manifest_path.parent().unwrap()
    }
}

/// The index of the group that holds `folder`.
fn group_of(folder: &Path) -> Option<usize> {
    GROUPS.iter().position(|group| folder.starts_with(root().join(group)))
}

/// The crates in `core/`, with the public library.
fn core_packages() -> Vec<&'static Package> {
    let is_in_core = |package: &&Package| package.folder().starts_with(root().join("core"));
    let packages = Vec::from_iter(PACKAGES.iter().filter(is_in_core));
    assert!(packages.len() > 20, "the core has {} crates", packages.len());
    packages
}

#[test]
fn dependencies_run_from_the_tools_to_teaching_to_the_simulator() {
    for package in core_packages() {
        let Some(own) = group_of(package.folder()) else {
            assert_eq!(package.name, "hashslot-core", "only the public library is in no group");
            continue;
        };

        for dependency in &package.dependencies {
            let Some(folder) = &dependency.path else { continue };
            let is_allowed = group_of(folder).is_some_and(|group| group <= own);
            assert!(is_allowed, "{} may not depend on {}", package.name, dependency.name);
        }
    }
}

#[test]
fn the_readme_of_a_group_links_to_each_of_its_crates() {
    for package in core_packages() {
        let Some(group) = group_of(package.folder()) else { continue };
        let readme = fs::read_to_string(root().join(GROUPS[group]).join("README.md")).unwrap();
        let link = format!("]({}/src/lib.rs)", package.name.trim_start_matches("hashslot-"));
        assert!(readme.contains(&link), "{}/README.md lacks {}", GROUPS[group], package.name);
    }
}

/// Whether a source has an example that rustdoc runs.
fn has_example(source: &str) -> bool {
    let comments = source.lines().map(str::trim_start).filter(|line| line.starts_with("//"));
    let fences = comments.filter_map(|line| line.get("/// ".len()..)?.strip_prefix("```"));
    fences.step_by(2).any(|language| ["", "rust", "no_run"].contains(&language))
}

/// A target that is switched off hides its tests. One without tests compiles its crate again for
/// nothing.
#[test]
fn make_test_builds_the_unit_tests_and_examples_of_exactly_the_crates_that_have_some() {
    let files = tracked::files();
    for package in core_packages() {
        let folder = package.folder().join("src");
        let sources = files.iter().filter(|path| path.starts_with(&folder));
        let sources = Vec::from_iter(sources.flat_map(fs::read_to_string));
        let library = package.targets.iter().find(|target| target.kind == ["lib"]).unwrap();

        let has_tests = sources.iter().any(|source| source.contains("#[test]"));
        assert_eq!(library.test, has_tests, "`test` in the `[lib]` of {}", package.name);
        let has_examples = sources.iter().any(|source| has_example(source));
        assert_eq!(library.doctest, has_examples, "`doctest` in the `[lib]` of {}", package.name);
    }
}

/// A packaged crate reaches other folders only through symlinks.
#[test]
fn no_crate_of_the_core_embeds_a_file_of_the_tests() {
    for package in core_packages() {
        assert!(!package.folder().join("texts/tests").exists(), "{}", package.name);
        let script = fs::read_to_string(package.folder().join("build.rs")).unwrap_or_default();
        assert!(!script.contains("\"tests/"), "{}", package.name);
    }
}
