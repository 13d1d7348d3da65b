//! Proves that a node runs in a container, by reading the container's nodes.conf.

use bollard::models::ExecConfig;
use bollard::query_parameters::DownloadFromContainerOptionsBuilder;
use futures_util::StreamExt;
use hashslot_sim::cluster_nodes::Entry;

use super::lent::LentNode;
use crate::backend::docker::container::exec;
use crate::backend::docker::{Docker, archive};
use crate::error::LiveError;
use crate::observe::Endpoint;

/// Fails unless the container's nodes.conf has the node's ID as `myself`. Returns the host of that
/// entry, which is empty until the node has learned its address.
pub fn verify(docker: &Docker, node: &LentNode) -> Result<String, LiveError> {
    let LentNode { id, container, door, nodes_conf, .. } = node;
    let text = read(docker, &container.id, nodes_conf).unwrap_or_default();
    let mut entries = text.lines().filter_map(Entry::parse);
    match entries.find(|entry| entry.flags.contains(&"myself")) {
        Some(myself) if myself.id == *id => {
            Ok(Endpoint::parse(myself.address).map(|endpoint| endpoint.host).unwrap_or_default())
        }
        _ => Err(LiveError::refused(format!(
            "node {id} answers at {door}, but {nodes_conf} in the container {} does not have this \
             ID as its own: check that no other server uses that port",
            container.name
        ))),
    }
}

/// Reads a file in a container. The archive API needs no program inside, but cannot see a tmpfs.
pub fn read(docker: &Docker, container: &str, path: &str) -> Option<String> {
    let api = docker.api();
    docker.run(download(api, container, path)).or_else(|| docker.run(cat(api, container, path)))
}

async fn download(api: &bollard::Docker, container: &str, path: &str) -> Option<String> {
    let options = DownloadFromContainerOptionsBuilder::default().path(path).build();
    let mut parts = api.download_from_container(container, Some(options));
    let mut whole = Vec::new();
    while let Some(part) = parts.next().await {
        whole.extend_from_slice(&part.ok()?);
    }
    archive::text_of(&whole)
}

async fn cat(api: &bollard::Docker, container: &str, path: &str) -> Option<String> {
    let cmd = Some(["cat", "--", path].map(str::to_owned).to_vec());
    let mut cat = exec(api, container, ExecConfig { cmd, ..ExecConfig::default() }).await.ok()?;
    let mut whole = Vec::new();
    while let Some(part) = cat.output.next().await {
        whole.extend_from_slice(part.ok()?.as_ref());
    }
    let code = api.inspect_exec(&cat.id).await.ok()?.exit_code;
    (code.unwrap_or(0) == 0).then(|| String::from_utf8_lossy(&whole).into_owned())
}
