//! The private memory of the browser's renderer process, as reported by Linux.
//!
//! This includes the JavaScript heap, the wasm memory of page and worker, the document and its
//! images, and Chromium's own per-page overhead. Shared code is not counted.

use std::fs;
use std::path::Path;

/// The private memory of the largest renderer descended from the process `driver`, in MB; `None`
/// without `/proc`.
pub fn renderer_mb(driver: u32) -> Option<f64> {
    let processes: Vec<u32> = fs::read_dir("/proc")
        .ok()?
        .filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok())
        .collect();
    let is_renderer = |process: &&u32| {
        let line = fs::read(format!("/proc/{process}/cmdline")).unwrap_or_default();
        let line = String::from_utf8_lossy(&line).into_owned();
        line.contains("--type=renderer") && descends(**process, driver)
    };
    let sizes = processes.iter().filter(is_renderer).filter_map(|&process| private_kb(process));
    sizes.max().map(|kilobytes| kilobytes as f64 / 1000.0)
}

/// Whether `process` is `from` or one of its descendants.
fn descends(mut process: u32, from: u32) -> bool {
    for _ in 0..16 {
        if process == from {
            return true;
        }
        let Some(parent) = parent(process) else { return false };
        process = parent;
    }
    false
}

fn parent(process: u32) -> Option<u32> {
    field(format!("/proc/{process}/status"), "PPid:")
}

pub(super) fn private_kb(process: u32) -> Option<u32> {
    let path = format!("/proc/{process}/smaps_rollup");
    Some(field(&path, "Private_Clean:")? + field(&path, "Private_Dirty:")?)
}

/// The number after `name` at the start of a line in a `/proc` file.
fn field(path: impl AsRef<Path>, name: &str) -> Option<u32> {
    let text = fs::read_to_string(path).ok()?;
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    line.split_whitespace().next()?.parse().ok()
}
