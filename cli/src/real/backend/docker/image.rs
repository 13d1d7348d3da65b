//! Finds, pulls or imports the image for nodes. Any image with redis-server 7.0 or newer works.

use std::time::Duration;

use bollard::query_parameters::CreateImageOptionsBuilder;
use bollard::{Docker, body_full};
use bytes::Bytes;
use futures_util::StreamExt;

use super::engine::{error_message, status};
use crate::real::error::LiveError;

/// The official image of the simulated Redis version.
pub const DEFAULT_IMAGE: &str = "redis:7.0.15";
/// The timeout for pulling an image.
const PULL_TIMEOUT: Duration = Duration::from_secs(600);

/// Whether the daemon has the image locally.
pub async fn exists(api: &Docker, image: &str) -> Result<bool, LiveError> {
    match api.inspect_image(image).await {
        Ok(_) => Ok(true),
        Err(error) if status(&error) == Some(404) => Ok(false),
        Err(error) => {
            let why = error_message(&error);
            Err(LiveError::engine(format!(
                "the engine cannot look up the image {image}: {why}; check `docker image ls`"
            )))
        }
    }
}

/// Pulls the image if it is missing. The error offers `option` as the way to name another one.
pub async fn ensure(api: &Docker, image: &str, option: &str) -> Result<(), LiveError> {
    if exists(api, image).await? {
        return Ok(());
    }
    let fetched = tokio::time::timeout(PULL_TIMEOUT, pull(api, image)).await;
    let why = match fetched {
        Ok(Ok(())) => return Ok(()),
        Ok(Err(why)) => why,
        Err(_) => format!("it took more than {} s", PULL_TIMEOUT.as_secs()),
    };
    Err(LiveError::engine(format!(
        "there is no image {image}, and it cannot be fetched ({why}): fetch it where there is a \
         network (docker pull {image}; docker save, docker load), or name one that is there with \
         {option}"
    )))
}

/// Creates an image from a tar archive of its file system, replacing any image of that name.
pub async fn import(api: &Docker, image: &str, files: Bytes) -> Result<(), LiveError> {
    let (name, tag) = image.rsplit_once(':').unwrap_or((image, "latest"));
    let options = CreateImageOptionsBuilder::default().from_src("-").repo(name).tag(tag).build();
    let mut progress = api.create_image(Some(options), Some(body_full(files)), None);
    while let Some(progress) = progress.next().await {
        progress.map_err(|error| {
            let why = error_message(&error);
            LiveError::engine(format!("the engine cannot make the image {image}: {why}"))
        })?;
    }
    Ok(())
}

async fn pull(api: &Docker, image: &str) -> Result<(), String> {
    let tagged = match image.rsplit('/').next().is_some_and(|name| name.contains([':', '@'])) {
        true => image.to_owned(),
        false => format!("{image}:latest"),
    };
    let options = CreateImageOptionsBuilder::default().from_image(&tagged).build();
    let mut progress = api.create_image(Some(options), None, None);
    while let Some(progress) = progress.next().await {
        progress.map_err(|error| error_message(&error))?;
    }
    Ok(())
}
