//! A BusyBox shell in the network namespace of another container, whose image has no network tools.
//!
//! The shell reads commands from this process, so one takes milliseconds, and the container stops
//! when this process ends.

use std::time::Duration;

use bollard::container::AttachContainerResults;
use bollard::errors::Error;
use bollard::models::{ContainerCreateBody, HostConfig};
use bollard::query_parameters::AttachContainerOptionsBuilder;
use futures_util::StreamExt;
use futures_util::future::join_all;
use tokio::io::AsyncWriteExt;

use super::container;
use super::engine::{Docker, error_message};
use crate::error::{LiveError, LiveResult};

pub const HELPER_IMAGE: &str = "busybox:1.37.0";
/// The environment variable that names another image with BusyBox.
pub const HELPER_VAR: &str = "HASHSLOT_HELPER_IMAGE";
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(30);
/// Precedes the exit status after the output of a script.
const STATUS: &str = "hashslot-status=";

/// A running helper container, removed on drop.
pub struct Helper {
    docker: Docker,
    id: String,
    shell: AttachContainerResults,
}

impl Helper {
    /// Starts a helper beside each of these running containers, concurrently.
    pub fn start_all(
        docker: &Docker,
        run: &str,
        containers: &[&str],
    ) -> Result<Vec<Helper>, LiveError> {
        docker.ensure_helper_image()?;
        let started = docker.run(join_all(containers.iter().map(|id| start(docker, run, id))));
        started.into_iter().collect()
    }

    pub fn id(&self) -> &str {
        &self.id
    }

    /// Runs a script up to its first failing command.
    pub fn run(&mut self, script: &str) -> LiveResult {
        let AttachContainerResults { input, output } = &mut self.shell;
        let exchange = async {
            let script = format!("(set -e\n{script}\n) 2>&1; echo {STATUS}$?\n");
            input.write_all(script.as_bytes()).await.ok()?;
            let mut text = String::new();
            while !(text.contains(STATUS) && text.ends_with('\n')) {
                text.push_str(&output.next().await?.ok()?.to_string());
            }
            Some(text)
        };
        let text = self.docker.run(async { tokio::time::timeout(SCRIPT_TIMEOUT, exchange).await });
        match text.ok().flatten().as_deref().and_then(|text| text.split_once(STATUS)) {
            Some((_, "0\n")) => Ok(()),
            Some((said, _)) => Err(failure(&self.docker, said.trim())),
            None => Err(failure(&self.docker, "its shell does not answer")),
        }
    }
}

impl Drop for Helper {
    fn drop(&mut self) {
        // It may have been removed with its run; otherwise `hashslot clean` finds it.
        let _ = self.docker.run(container::remove(self.docker.api(), &self.id));
    }
}

async fn start(docker: &Docker, run: &str, beside: &str) -> Result<Helper, LiveError> {
    let api = docker.api();
    let host = HostConfig {
        network_mode: Some(format!("container:{beside}")),
        cap_drop: Some(vec!["ALL".to_owned()]),
        cap_add: Some(vec!["NET_ADMIN".to_owned()]),
        init: Some(docker.has_init()),
        ..HostConfig::default()
    };
    let body = ContainerCreateBody {
        image: Some(docker.helper_image().to_owned()),
        entrypoint: Some(vec!["sh".to_owned()]),
        cmd: Some(vec!["-s".to_owned()]),
        user: Some("0:0".to_owned()),
        open_stdin: Some(true),
        stdin_once: Some(true),
        host_config: Some(host),
        ..ContainerCreateBody::default()
    };
    let id = container::create(api, run, &format!("hashslot-helper-{beside:.12}"), body).await?;
    let attached = async {
        let options = AttachContainerOptionsBuilder::default().stream(true).stdin(true);
        let shell = api.attach_container(&id, Some(options.stdout(true).build())).await?;
        api.start_container(&id, None).await?;
        Ok::<_, Error>(shell)
    };
    match attached.await {
        Ok(shell) => Ok(Helper { docker: docker.clone(), id, shell }),
        Err(error) => {
            // If this fails too, `hashslot clean` finds it.
            let _ = container::remove(api, &id).await;
            Err(failure(docker, &error_message(&error)))
        }
    }
}

fn failure(docker: &Docker, why: &str) -> LiveError {
    LiveError::engine(format!(
        "a helper container of {} has failed ({why}): check that the engine grants NET_ADMIN, or \
         set {HELPER_VAR} to another image with BusyBox",
        docker.helper_image()
    ))
}
