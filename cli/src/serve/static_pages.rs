//! Serves the static pages. Each is rendered when it is first requested, so none is embedded in the
//! program, and none delays its start.

use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

use axum::body::Body;
use axum::http::{Response, Uri, header};
use hashslot_pages::{File, Options, Site, Solutions};
use hashslot_translation::Language;
use tokio::task::spawn_blocking;

use super::static_files::{finish, not_found};
use crate::web_assets;

/// The route of all static pages.
pub const ROUTE: &str = "/read/{*path}";

/// The built-in site in each language, by its tag.
static BUILT_IN: LazyLock<BTreeMap<&str, OnceLock<RenderedSite>>> =
    LazyLock::new(|| Language::all().map(|language| (language.tag, OnceLock::new())).collect());

/// A site, and the files of each page that has been requested, by the path of the page.
struct RenderedSite {
    site: Site,
    pages: BTreeMap<String, OnceLock<Vec<File>>>,
}

impl RenderedSite {
    fn built_in(language: &'static Language) -> RenderedSite {
        let site = Site::built_in(options(Solutions::Shown, language));
        let pages = site.pages().iter().map(|page| (page.path(), OnceLock::new())).collect();
        RenderedSite { site, pages }
    }
}

/// The options of a site that this program serves.
pub fn options(solutions: Solutions, language: &'static Language) -> Options {
    let translation = web_assets::translation(language);
    Options { manifest: web_assets::manifest(), solutions, translation, ..Options::default() }
}

/// Responds with a file of a built-in page.
pub async fn built_in(uri: Uri) -> Response<Body> {
    respond(&uri, |path| {
        let language = Language::of_path(path);
        let RenderedSite { site, pages } =
            BUILT_IN[language.tag].get_or_init(|| RenderedSite::built_in(language));
        let page = site.page_of(path)?;
        Some(pages[&page.path()].get_or_init(|| site.render(page)).clone())
    })
    .await
}

/// Responds with the file at `uri`. `render` returns the files of the page that has this path; it
/// plays a lesson, so it runs on a blocking thread.
pub async fn respond(
    uri: &Uri,
    render: impl FnOnce(&str) -> Option<Vec<File>> + Send + 'static,
) -> Response<Body> {
    let index = if uri.path().ends_with('/') { "index.html" } else { "" };
    let path = [uri.path().trim_start_matches('/'), index].concat();
    let found = spawn_blocking(move || render(&path)?.into_iter().find(|(name, _)| *name == path));
    let Ok(Some((name, contents))) = found.await else { return not_found() };
    let response = Response::builder()
        .header(header::CONTENT_TYPE, web_assets::media_type(&name))
        .header(header::CACHE_CONTROL, "no-cache");
    finish(response, contents.into())
}
