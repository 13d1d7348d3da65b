//! Reads and writes a container's files through Docker's tar archive API, and reads its log.

use std::io::{self, Read};

use bollard::query_parameters::{
    DownloadFromContainerOptionsBuilder, LogsOptionsBuilder, UploadToContainerOptionsBuilder,
};
use bollard::{Docker, body_full};
use bytes::{Bytes, BytesMut};
use futures_util::StreamExt;

use super::engine::{error_message, status};
use crate::error::LiveError;

/// A node's data directory inside its container.
pub const FOLDER: &str = "/data";

/// The name under which [`fetch`] downloads all files of a node.
pub const ALL_FILES: &str = ".";

/// Downloads a file from a node's data directory as a tar archive; `None` if it does not exist.
pub async fn fetch(api: &Docker, container: &str, name: &str) -> Result<Option<Bytes>, LiveError> {
    let options = DownloadFromContainerOptionsBuilder::default();
    let options = options.path(&format!("{FOLDER}/{name}")).build();
    let mut parts = api.download_from_container(container, Some(options));
    let mut whole = BytesMut::new();
    while let Some(part) = parts.next().await {
        match part {
            Ok(part) => whole.extend_from_slice(&part),
            Err(error) if status(&error) == Some(404) => return Ok(None),
            Err(error) => {
                let why = error_message(&error);
                return Err(LiveError::engine(format!("the engine cannot read {name}: {why}")));
            }
        }
    }
    Ok(Some(whole.freeze()))
}

/// Extracts a tar archive into a node's data directory.
pub async fn upload(api: &Docker, container: &str, archive: Bytes) -> Result<(), LiveError> {
    let options = UploadToContainerOptionsBuilder::default().path(FOLDER).build();
    let done = api.upload_to_container(container, Some(options), body_full(archive)).await;
    done.map_err(|error| {
        let why = error_message(&error);
        LiveError::engine(format!(
            "the engine cannot write to {container}: {why}; is its disk full (docker system df)?"
        ))
    })
}

/// Returns everything that a container has logged so far.
pub async fn log(api: &Docker, container: &str) -> String {
    logged(api, container, false).await
}

/// Follows a container's log until the container exits, and returns all of it.
pub async fn log_to_the_end(api: &Docker, container: &str) -> String {
    logged(api, container, true).await
}

async fn logged(api: &Docker, container: &str, follow: bool) -> String {
    let options = LogsOptionsBuilder::default().stdout(true).stderr(true).follow(follow).build();
    let mut lines = api.logs(container, Some(options)).boxed();
    let mut text = String::new();
    while let Some(Ok(line)) = lines.next().await {
        text.push_str(&String::from_utf8_lossy(line.as_ref()));
    }
    text
}

/// Builds a tar archive with a single file.
pub fn single_file(name: &str, text: &str) -> io::Result<Bytes> {
    let mut builder = tar::Builder::new(Vec::new());
    let mut header = tar::Header::new_gnu();
    header.set_size(text.len() as u64);
    header.set_mode(0o644);
    builder.append_data(&mut header, name, text.as_bytes())?;
    builder.into_inner().map(Bytes::from)
}

/// Returns the first file of a tar archive as text.
pub fn text_of(archive: &[u8]) -> Option<String> {
    let mut archive = tar::Archive::new(archive);
    let mut bytes = Vec::new();
    archive.entries().ok()?.next()?.ok()?.read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use axum::Router;
    use axum::http::{StatusCode, Uri};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn a_failed_read_is_no_missing_file() {
        let engine = Router::new().fallback(async |uri: Uri| match uri.path().contains("broken") {
            true => StatusCode::INTERNAL_SERVER_ERROR,
            false => StatusCode::NOT_FOUND,
        });
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let host = format!("tcp://{}", listener.local_addr().unwrap());
        tokio::spawn(axum::serve(listener, engine).into_future());

        let api = Docker::connect_with_host(&host).unwrap();
        assert_eq!(fetch(&api, "fine", "nodes.conf").await.unwrap(), None);
        assert!(fetch(&api, "broken", "nodes.conf").await.is_err());
    }

    #[test]
    fn what_is_put_into_an_archive_comes_out_of_it() {
        let archive = single_file("redis.conf", "port 7000\n").unwrap();
        assert_eq!(text_of(&archive).as_deref(), Some("port 7000\n"));
        assert_eq!(text_of(b"no archive"), None);
    }
}
