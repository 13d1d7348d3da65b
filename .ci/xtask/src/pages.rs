//! The static pages of `target/site`. They come from runs of the native simulator, so they are
//! written after the lab is served.

use std::{fs, thread};

use anyhow::Result;
use axum::Router;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use tower_http::services::ServeDir;

use crate::{cargo, execute, root, site_dir, target_dir};

/// The folder of the static pages within a site.
pub const FOLDER: &str = "read";

/// Builds the core natively, and adds the static pages to the site.
pub fn build() -> Result<()> {
    let (published, folder) = (target_dir().join("pages"), site_dir().join(FOLDER));
    let args = ["run", "--quiet", "--bin", "write-pages", "--"];
    execute(cargo().current_dir(root()).args(args).arg(site_dir()).arg(&published))?;
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::rename(published.join(FOLDER), folder)?;
    Ok(fs::remove_dir_all(published)?)
}

/// Like [`build`], on another thread.
pub fn build_in_background() {
    thread::spawn(|| {
        eprintln!("The answers and the search follow (in a few minutes, the first time) ...");
        match build() {
            Ok(()) => eprintln!("The answers and the search are ready."),
            Err(error) => eprintln!("error: the answers were not built: {error:#}"),
        }
    });
}

/// Serves the pages of the last [`build`], or a page that waits for the first.
pub fn routes() -> Router {
    let files = ServeDir::new(site_dir().join(FOLDER)).fallback(get(missing));
    Router::new().nest_service(&format!("/{FOLDER}"), files)
}

async fn missing() -> Response {
    match site_dir().join(FOLDER).exists() {
        true => StatusCode::NOT_FOUND.into_response(),
        false => {
            (StatusCode::SERVICE_UNAVAILABLE, Html(include_str!("waiting.html"))).into_response()
        }
    }
}
