//! Takes the page into the binary: each file of its folder, as it is and compressed.
//!
//! The folder is, in this order: what `HASHSLOT_SITE` names; `site` beside this file, in a packaged
//! crate; `target/site`, where `make site` writes it. On a clean clone there is none. Then the
//! table is empty, the binary builds all the same, and `serve` says how to make the page. But with
//! `cargo install --git` nobody has a clone in which to make it, so there it is made here.
//!
//! Compressing here, once, means that nothing is compressed while somebody waits for a page.
//! Written: `site.rs` in `OUT_DIR`, the items of an array of `File` (see `src/site.rs`).

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-env-changed=HASHSLOT_SITE");
    let out = PathBuf::from(variable("OUT_DIR"));
    let site = find_site(&out)?;
    // An empty folder is easier to watch than one that is missing: that would be built every time.
    fs::create_dir_all(&site)?;
    println!("cargo::rerun-if-changed={}", site.display());

    let mut table = String::from("[\n");
    for path in files(&site)? {
        write_file(&path, &out, &mut table)?;
    }
    table.push_str("]\n");
    fs::write(out.join("site.rs"), table)
}

fn find_site(out: &Path) -> io::Result<PathBuf> {
    if let Some(named) = env::var_os("HASHSLOT_SITE") {
        return Ok(PathBuf::from(named));
    }
    let here = PathBuf::from(variable("CARGO_MANIFEST_DIR"));
    let packaged = here.join("site");
    if packaged.is_dir() {
        return Ok(packaged);
    }
    let root = here.parent().unwrap_or(&here);
    match root.ancestors().any(|folder| folder.ends_with("git/checkouts")) {
        true => make_site(root, out),
        false => Ok(root.join("target/site")),
    }
}

/// Makes the page in cargo's own checkout, and leaves nothing there.
fn make_site(root: &Path, out: &Path) -> io::Result<PathBuf> {
    let site = out.join("site");
    if site.is_dir() {
        return Ok(site);
    }
    let cargo = variable("CARGO");
    let steps = [
        &["rustup", "target", "add", "wasm32-unknown-unknown"][..],
        &[&cargo, "run", "--quiet", "--locked", "--package", "xtask", "--", "site"],
    ];
    // Without rustup the target may be there all the same, so only the last step must succeed.
    let succeeded = steps.map(|step| {
        let mut command = Command::new(step[0]);
        command.args(&step[1..]).current_dir(root).env("CARGO_TARGET_DIR", root.join("target"));
        // These are meant for this crate.
        command.env_remove("CARGO_ENCODED_RUSTFLAGS").env_remove("CARGO_BUILD_TARGET");
        command.status().is_ok_and(|status| status.success())
    });
    if !succeeded[1] {
        let help = "it needs the Rust target wasm32-unknown-unknown";
        return Err(io::Error::other(format!("the page could not be built: {help}")));
    }
    fs::create_dir_all(&site)?;
    for path in files(&root.join("target/site"))? {
        fs::copy(&path, site.join(path.file_name().unwrap_or_default()))?;
    }
    fs::remove_dir_all(root.join("target"))?;
    Ok(site)
}

/// The files of the site by name, so that equal sites give equal binaries.
fn files(site: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths =
        fs::read_dir(site)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| path.is_file());
    paths.sort();
    Ok(paths)
}

/// Writes a file in its three forms, and its row of the table.
fn write_file(path: &Path, out: &Path, table: &mut String) -> io::Result<()> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let plain = fs::read(path)?;
    let forms = [("plain", plain.clone()), ("brotli", brotli(&plain)?), ("gzip", gzip(&plain)?)];
    let digest = digest(&plain);
    table.push_str(&format!("File {{ name: {name:?}, digest: {digest:#x},"));
    for (form, bytes) in forms {
        let written = out.join(format!("{name}.{form}"));
        fs::write(&written, bytes)?;
        table.push_str(&format!(" {form}: include_bytes!({written:?}),"));
    }
    table.push_str(" },\n");
    Ok(())
}

/// The smallest form takes half a minute, so a build for one's own machine does without it.
fn is_for_others() -> bool {
    variable("PROFILE") == "release"
}

fn brotli(plain: &[u8]) -> io::Result<Vec<u8>> {
    let quality = if is_for_others() { 11 } else { 2 };
    let mut packed = Vec::new();
    let settings = brotli::enc::BrotliEncoderParams {
        quality,
        lgwin: 24,
        size_hint: plain.len(),
        ..Default::default()
    };
    brotli::BrotliCompress(&mut &plain[..], &mut packed, &settings)?;
    Ok(packed)
}

fn gzip(plain: &[u8]) -> io::Result<Vec<u8>> {
    let level = if is_for_others() { 9 } else { 1 };
    let mut packer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::new(level));
    packer.write_all(plain)?;
    packer.finish()
}

/// FNV-1a, 64 bits: tells one version of a file from another.
fn digest(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, |hash, &byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

fn variable(name: &str) -> String {
    env::var(name).unwrap_or_else(|_| panic!("cargo sets {name} for build scripts"))
}
