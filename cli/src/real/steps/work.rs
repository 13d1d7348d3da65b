//! The steps about slow work on real nodes. A file size limit stands for a full disk.

use std::fs;
use std::path::Path;

use hashslot_core::sim::step::{Port, Step, WorkStep};

use crate::real::backend::{NODES_CONF, Nodes};
use crate::real::error::{LiveError, LiveResult};
use crate::real::plan::require_real;
use crate::real::steps::Cluster;

/// The room that nodes.conf gets to grow, in bytes. A node exits if it cannot write that file.
const NODES_CONF_ROOM: u64 = 1_024;

/// Executes a step, or says what has the same effect on real nodes.
pub fn apply(cluster: &mut Cluster, step: &WorkStep) -> LiveResult {
    match *step {
        WorkStep::FillDisk(port) => {
            let bytes = full_size(cluster, port)?;
            limit_file_size(cluster.nodes(), port, Some(bytes))
        }
        WorkStep::FreeDisk(port) => limit_file_size(cluster.nodes(), port, None),
        _ => require_real(&Step::Work(step.clone())),
    }
}

/// Whether a field of the node's INFO persistence is 1.
pub fn is_on(cluster: &mut Cluster, port: Port, field: &str) -> bool {
    let info = cluster.ask_text(port, &["INFO", "persistence"]).unwrap_or_default();
    info.lines().any(|line| line.strip_prefix(field) == Some(":1"))
}

/// The file size limit under which the next append to the AOF is a short write, which Redis reports
/// as ENOSPC, and under which nodes.conf still fits.
fn full_size(cluster: &mut Cluster, port: Port) -> Result<u64, LiveError> {
    let folder = cluster.nodes().folder(port).ok_or_else(|| no_process(port))?;
    let size = |path: &Path| fs::metadata(path).map(|file| file.len()).ok();
    let least = size(&folder.join(NODES_CONF)).map_or(1, |bytes| bytes + NODES_CONF_ROOM);
    let files = fs::read_dir(folder.join("appendonlydir")).into_iter().flatten().flatten();
    let logs = files.map(|it| it.path()).filter(|it| it.to_string_lossy().ends_with(".incr.aof"));
    match logs.filter_map(|path| size(&path)).max().filter(|_| is_on(cluster, port, "aof_enabled"))
    {
        Some(bytes) if bytes + 1 < least => Err(LiveError::unsupported(format!(
            "a file size limit stands for the full disk, and nodes.conf must stay below it: write \
             {least} bytes to {port} first"
        ))),
        Some(bytes) => Ok(bytes + 1),
        None => Ok(least),
    }
}

#[cfg(target_os = "linux")]
fn limit_file_size(nodes: &dyn Nodes, port: Port, bytes: Option<u64>) -> LiveResult {
    use rustix::process::{Pid, Resource, Rlimit, getrlimit, prlimit};

    let pid = nodes.folder(port).and(nodes.pid(port));
    let pid = pid.and_then(|pid| Pid::from_raw(pid.try_into().ok()?));
    let own = getrlimit(Resource::Fsize);
    let limit = Rlimit { current: bytes.or(own.current), ..own };
    prlimit(Some(pid.ok_or_else(|| no_process(port))?), Resource::Fsize, limit)
        .map(drop)
        .map_err(|error| LiveError::host(format!("{port} gets no file size limit: {error}")))
}

#[cfg(not(target_os = "linux"))]
fn limit_file_size(_: &dyn Nodes, _: Port, _: Option<u64>) -> LiveResult {
    Err(LiveError::unsupported("only Linux can fill the disk of a real node: use the simulator"))
}

fn no_process(port: Port) -> LiveError {
    LiveError::unsupported(format!(
        "{port} is no running process of this machine: use --on processes"
    ))
}
