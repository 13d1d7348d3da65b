//! Finds, pulls or imports the image for nodes. Any image with redis-server 7.0 or newer works.

use std::collections::BTreeMap;
use std::time::Duration;

use bollard::errors::Error;
use bollard::models::CreateImageInfo;
use bollard::query_parameters::{CreateImageOptionsBuilder, InspectImageOptions};
use bollard::{Docker, body_full};
use bytes::Bytes;
use futures_util::StreamExt;
use hashslot_host::progress;

use super::engine::{error_message, status};
use crate::error::LiveError;

/// The official image of the simulated Redis version.
pub const DEFAULT_IMAGE: &str = "redis:7.0.15";
/// The timeout for pulling an image.
const PULL_TIMEOUT: Duration = Duration::from_secs(600);
/// Docker counts megabytes in powers of ten.
const MEGABYTE: i64 = 1_000_000;

/// Whether the daemon has the image locally.
pub async fn exists(api: &Docker, image: &str) -> Result<bool, LiveError> {
    match api.inspect_image(image, None::<InspectImageOptions>).await {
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
    progress::set("");

    let (code, why) = match fetched {
        Ok(Ok(())) => return Ok(()),
        Ok(Err(error)) => (status(&error), error_message(&error)),
        Err(_) => (None, format!("it took more than {} s", PULL_TIMEOUT.as_secs())),
    };
    let remedy = pull_remedy(image, code, &why);
    Err(LiveError::engine(format!(
        "there is no image {image}, and it cannot be fetched ({why}): {remedy}, or name one that \
         is there with {option}"
    )))
}

/// Says what to do after a failed pull. The engine often passes the registry's answer on with the
/// status 500, so the message counts too.
///
/// hashslot pulls without credentials, so a login helps only together with `docker pull`.
fn pull_remedy(image: &str, code: Option<u16>, message: &str) -> String {
    let message = message.to_ascii_lowercase();
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| message.contains(phrase));

    if code == Some(429) || says(&["toomanyrequests", "too many requests", "rate limit"]) {
        format!(
            "the registry limits anonymous pulls, so run `docker login` and then \
             `docker pull {image}`"
        )
    } else if matches!(code, Some(401 | 403 | 404))
        || says(&["denied", "unauthorized", "manifest unknown", "not found"])
    {
        format!(
            "check its name; if it is private, run `docker login` and then `docker pull {image}`"
        )
    } else if says(&["no space left"]) {
        "make room on the engine's disk (`docker system df` shows what fills it)".to_owned()
    } else {
        format!("fetch it where there is a network (docker pull {image}; docker save, docker load)")
    }
}

/// Creates an image from a tar archive of its file system, replacing any image of that name.
pub async fn import(api: &Docker, image: &str, files: Bytes) -> Result<(), LiveError> {
    let (name, tag) = image.rsplit_once(':').unwrap_or((image, "latest"));
    let options = CreateImageOptionsBuilder::default().from_src("-").repo(name).tag(tag).build();
    let mut events = api.create_image(Some(options), Some(body_full(files)), None);
    while let Some(event) = events.next().await {
        event.map_err(|error| {
            let why = error_message(&error);
            LiveError::engine(format!("the engine cannot make the image {image}: {why}"))
        })?;
    }
    Ok(())
}

async fn pull(api: &Docker, image: &str) -> Result<(), Error> {
    let tagged = match image.rsplit('/').next().is_some_and(|name| name.contains([':', '@'])) {
        true => image.to_owned(),
        false => format!("{image}:latest"),
    };
    let options = CreateImageOptionsBuilder::default().from_image(&tagged).build();

    // The registry may take seconds to answer at all.
    let mut download = Download::default();
    progress::set(download.status(image));

    let mut events = api.create_image(Some(options), None, None);
    while let Some(event) = events.next().await {
        download.record(event?);
        progress::set(download.status(image));
    }
    Ok(())
}

/// The progress of a pull, summed over the layers that have begun to download.
#[derive(Default)]
struct Download {
    layers: BTreeMap<String, Layer>,
}

#[derive(Default)]
struct Layer {
    received: i64,
    size: i64,
}

impl Download {
    fn record(&mut self, event: CreateImageInfo) {
        let Some(id) = event.id else { return };
        let layer = self.layers.entry(id).or_default();
        let detail = event.progress_detail.unwrap_or_default();

        // "Extracting" counts the same bytes again, from zero.
        match event.status.as_deref() {
            Some("Downloading") => {
                layer.received = detail.current.unwrap_or_default();
                layer.size = detail.total.unwrap_or_default();
            }
            Some("Download complete") => layer.received = layer.received.max(layer.size),
            _ => {}
        }
    }

    /// The text of the progress line. It has no total, which grows whenever another layer begins.
    fn status(&self, image: &str) -> String {
        let received: i64 = self.layers.values().map(|layer| layer.received).sum();
        match received / MEGABYTE {
            0 => format!("pulling the image {image}"),
            megabytes => format!("pulling the image {image}: {megabytes} MB so far"),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_registry_that_is_out_of_reach_brings_the_advice_to_find_a_network() {
        for (code, message, advice) in [
            (429, "slow down", "limits anonymous pulls"),
            (500, "toomanyrequests: You have reached your pull rate limit", "`docker login`"),
            (404, "manifest for redis:77 not found: manifest unknown", "check its name"),
            (500, "pull access denied for reddis", "check its name"),
            (500, "write GetImageBlob: no space left on device", "make room"),
            (500, "dial tcp: lookup registry.example: no such host", "there is a network"),
        ] {
            let remedy = pull_remedy("redis:77", Some(code), message);
            assert!(remedy.contains(advice), "{message}: {remedy}");
        }
    }

    #[test]
    fn a_pull_counts_each_downloaded_byte_once() {
        let mut download = Download::default();
        let mut status_after = |id: &str, status: &str, megabytes: i64| {
            let detail = json!({"current": megabytes * MEGABYTE, "total": 30 * MEGABYTE});
            let event = json!({"id": id, "status": status, "progressDetail": detail});
            download.record(serde_json::from_value(event).unwrap());
            download.status("redis:7")
        };
        assert_eq!(status_after("a", "Pulling fs layer", 0), "pulling the image redis:7");
        assert_eq!(status_after("a", "Downloading", 4), "pulling the image redis:7: 4 MB so far");
        assert!(status_after("a", "Downloading", 9).contains(" 9 MB"));
        assert!(status_after("b", "Downloading", 2).contains(" 11 MB"));
        assert!(status_after("a", "Download complete", 0).contains(" 32 MB"));
        assert!(status_after("a", "Extracting", 1).contains(" 32 MB"));
    }
}
