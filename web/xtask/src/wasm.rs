//! Compiles `web/` to wasm modules and generates their JavaScript bindings.
//!
//! [`build`] does the two steps of wasm-pack itself, which saves `make run` the minutes that it
//! takes to compile wasm-pack. The packages use wasm-pack, and check that the bytes are the same.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use anyhow::{Context, Result};
use hashslot_manifest::content_hash;

use crate::compile::{self, OnProgress};
use crate::{cargo, execute, root, target_dir};

const TARGET: &str = "wasm32-unknown-unknown";

/// A module's package, and its file stem on the site.
pub struct Source {
    package: &'static str,
    pub name: &'static str,
}

/// The module that a student needs: the page, the simulator and the live figures.
pub const LAB: Source = Source { package: "hashslot-web", name: "hashslot" };
/// The modules that a page fetches on demand.
pub const ON_DEMAND: [Source; 2] = [
    Source { package: "hashslot-web-task-worker", name: "tools" },
    Source { package: "hashslot-web-search", name: "search_engine" },
];

/// The way in which the modules are compiled. The source and the features are always the same.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    /// The page of `make run`: quick to build, and large, which does not matter on loopback.
    Quick,
    /// The page of sites, packages and most tests: small, and slow to build.
    Shipped,
    /// The page of `make watch`: quick to rebuild.
    Incremental,
}

impl Profile {
    /// The folder that holds the site of this profile.
    pub fn site_dir(self) -> PathBuf {
        target_dir().join(match self {
            Profile::Quick => "quick-site",
            Profile::Shipped => "site",
            Profile::Incremental => "watch-site",
        })
    }

    fn cargo_args(self) -> [&'static str; 2] {
        match self {
            Profile::Quick => ["--config", "web/xtask/quick.toml"],
            Profile::Shipped | Profile::Incremental => ["--profile", self.folder()],
        }
    }

    /// The name of the folder in which cargo leaves the modules.
    fn folder(self) -> &'static str {
        match self {
            Profile::Quick => "debug",
            Profile::Shipped => "web",
            Profile::Incremental => "watch",
        }
    }
}

/// The output of wasm-bindgen.
#[derive(PartialEq, Eq)]
pub struct Module {
    pub wasm: Vec<u8>,
    pub bindings: String,
}

impl Module {
    fn read(folder: &Path, name: &str) -> Result<Module> {
        Ok(Module {
            wasm: fs::read(folder.join(format!("{name}_bg.wasm")))?,
            bindings: fs::read_to_string(folder.join(format!("{name}.js")))?,
        })
    }
}

/// The wasm modules of the site, by their file stems.
pub type Modules = BTreeMap<&'static str, Module>;

/// Builds all modules. These are the two builds of `make run`, because cargo would choose other
/// features of the libraries for a single one, and compile everything again.
pub fn build_all(profile: Profile) -> Result<Modules> {
    let mut modules = build(&[LAB], profile, &drop)?;
    modules.extend(build(&ON_DEMAND, profile, &drop)?);
    Ok(modules)
}

/// Builds some modules with cargo and the wasm-bindgen library.
pub fn build(sources: &[Source], profile: Profile, on_progress: OnProgress) -> Result<Modules> {
    let packages = Vec::from_iter(sources.iter().map(|source| source.package));
    let mut command = cargo();
    command.args(["build", "--locked", "--lib", "--target", TARGET]).args(profile.cargo_args());
    command.args(packages.iter().map(|package| format!("--package={package}")));

    compile::run(for_wasm(&mut command, profile), &packages, on_progress)?;
    build_binder()?;

    sources.iter().map(|source| Ok((source.name, bind(source, profile)?))).collect()
}

fn build_binder() -> Result<()> {
    // With this package selected too, the libraries that both use need no second build.
    let packages = ["--package=xtask", "--package=xtask-bind"];
    let mut command = cargo();
    command.args(["build", "--quiet", "--locked", "--bin=xtask-bind"]).args(packages);
    execute(command.current_dir(root()).env("CARGO_TARGET_DIR", target_dir()))
}

fn binder() -> PathBuf {
    target_dir().join("debug").join(format!("xtask-bind{}", env::consts::EXE_SUFFIX))
}

/// Runs the binder on a compiled module, unless neither has changed.
fn bind(source: &Source, profile: Profile) -> Result<Module> {
    let file = format!("{}.wasm", source.package.replace('-', "_"));
    let compiled = target_dir().join(TARGET).join(profile.folder()).join(file);
    let out = target_dir().join("wasm-bindgen").join(profile.folder()).join(source.name);

    // The stamp is written last, so an interrupted run is repeated.
    let stamp = content_hash(&fs::read(&compiled)?) + &content_hash(&fs::read(binder())?);
    if fs::read_to_string(out.join("stamp")).ok().as_ref() != Some(&stamp) {
        eprintln!("Generating the JavaScript bindings of {} ...", source.name);
        execute(Command::new(binder()).arg("bind").args([&compiled, &out]).arg(source.name))?;
        if profile == Profile::Shipped {
            sort_functions(&out, source.name)?;
        }
        fs::write(out.join("stamp"), stamp)?;
    }
    Module::read(&out, source.name)
}

fn sort_functions(folder: &Path, name: &str) -> Result<()> {
    execute(Command::new(binder()).arg("order").arg(folder.join(format!("{name}_bg.wasm"))))
}

/// Builds the lab's module with the wasm-pack that `.ci/setup package` installs.
pub fn build_with_wasm_pack() -> Result<Module> {
    let (tools, out) = (root().join(".tools/bin"), target_dir().join("wasm-pack"));
    let path = env::var_os("PATH").unwrap_or_default();
    let mut command = Command::new(tools.join("wasm-pack"));
    command
        .args(["--log-level", "error", "build", "web", "--target", "web"])
        .args(Profile::Shipped.cargo_args())
        .args(["--no-opt", "--mode", "no-install", "--no-typescript", "--no-pack"])
        .args(["--out-name", LAB.name, "--out-dir"])
        .arg(&out)
        .env("PATH", env::join_paths([tools].into_iter().chain(env::split_paths(&path)))?);
    execute(for_wasm(&mut command, Profile::Shipped))
        .context("`.ci/setup package` installs wasm-pack")?;
    sort_functions(&out, LAB.name)?;
    Module::read(&out, LAB.name)
}

/// Sets the compiler flags for the wasm build: no local paths in panic messages, and the section
/// that wasm-bindgen reads survives `strip`. Flags for the host do not apply to wasm.
fn for_wasm(command: &mut Command, profile: Profile) -> &mut Command {
    let cargo_home = env::var_os("CARGO_HOME").map(PathBuf::from);
    let cargo_home = cargo_home.or_else(|| Some(env::home_dir()?.join(".cargo")));
    let registry = cargo_home.unwrap_or_default().join("registry").join("src");
    let mut flags = vec![
        format!("--remap-path-prefix={}=", registry.display()),
        "-Clink-arg=--keep-section=target_features".to_owned(),
    ];
    // A module holds hundreds of paths, and the name of the crate is enough.
    for group in ["simulator", "teaching", "tools"] {
        flags.push(format!("--remap-path-prefix=core/{group}/="));
    }
    // It would add a third to the optimised crates. As a setting of the profile, this would also
    // apply to the macros, and so rebuild them.
    if profile == Profile::Quick {
        flags.push("-Clto=off".to_owned());
    }

    command
        .current_dir(root())
        .env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"))
        .env("CARGO_TARGET_DIR", target_dir())
}
