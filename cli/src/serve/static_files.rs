//! Serves the static files of the web app, in the smallest encoding that the browser accepts.
//!
//! A file with a hash in its name never changes. Browsers must revalidate the others (`no-cache`);
//! the digest in the ETag makes that cheap. The Content-Security-Policy allows only same-origin
//! resources and code, and must allow WebAssembly compilation explicitly. Other sites may embed the
//! app in a frame, including a sandboxed one with an opaque origin, so the files, which hold no
//! secrets, are served to any origin.

use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, Response, StatusCode, Uri, header};
use axum::routing::get;
use hashslot_manifest::has_hash;

use super::negotiate::{self, Coding};
use super::static_pages;
use crate::web_assets::{self, File};

/// The Content-Security-Policy of the web app. A test checks that it equals the app's own `meta`
/// element.
pub const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; \
    worker-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'; \
    connect-src 'self'; base-uri 'none'; form-action 'none'";

/// Returns the router that serves the web app and the built-in static pages, for GET and HEAD.
pub fn router() -> Router {
    app_router().route(static_pages::ROUTE, get(static_pages::built_in))
}

/// Like [`router`], without the static pages, which answer the questions of the lessons.
pub fn app_router() -> Router {
    Router::new().fallback_service(get(serve_file))
}

async fn serve_file(uri: Uri, headers: HeaderMap) -> Response<Body> {
    // Some programs encode the `#` of a link as `%23`; redirect to the intended fragment.
    if let Some(hash) = uri.path().strip_prefix("/%23") {
        let moved = Response::builder().status(StatusCode::FOUND);
        return finish(moved.header(header::LOCATION, format!("/#{hash}")), Body::empty());
    }
    let Some(file) = web_assets::find(uri.path()) else {
        return not_found();
    };
    let value = |name| headers.get(name).and_then(|it| it.to_str().ok()).unwrap_or("");
    let coding = negotiate::choose(value(header::ACCEPT_ENCODING));
    let tag = format!("\"{:016x}-{}\"", file.digest, coding.name().unwrap_or("plain"));
    let is_known = value(header::IF_NONE_MATCH)
        .split(',')
        .any(|known| known.trim().trim_start_matches("W/") == tag);
    if is_known {
        send(StatusCode::NOT_MODIFIED, file, coding, &tag, Body::empty())
    } else {
        let body = Body::from(bytes(file, coding));
        send(StatusCode::OK, file, coding, &tag, body)
    }
}

fn bytes(file: &File, coding: Coding) -> &'static [u8] {
    match coding {
        Coding::Brotli => file.brotli,
        Coding::Gzip => file.gzip,
        Coding::Plain => file.plain,
    }
}

fn send(status: StatusCode, file: &File, coding: Coding, tag: &str, body: Body) -> Response<Body> {
    let caching = if has_hash(file.name) { "max-age=31536000, immutable" } else { "no-cache" };
    let mut response = Response::builder()
        .status(status)
        .header(header::CONTENT_TYPE, web_assets::media_type(file.name))
        .header(header::CACHE_CONTROL, caching)
        .header(header::ETAG, tag)
        .header(header::VARY, "Accept-Encoding");
    if let Some(name) = coding.name() {
        response = response.header(header::CONTENT_ENCODING, name);
    }
    finish(response, body)
}

pub(super) fn not_found() -> Response<Body> {
    let response = Response::builder()
        .status(StatusCode::NOT_FOUND)
        .header(header::CONTENT_TYPE, "text/plain; charset=utf-8");
    finish(response, Body::from("There is no such page: the lab is at /\n"))
}

/// Adds the security headers common to all responses, and the body.
pub(super) fn finish(response: axum::http::response::Builder, body: Body) -> Response<Body> {
    response
        .header(header::CONTENT_SECURITY_POLICY, POLICY)
        .header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
        .header(header::REFERRER_POLICY, "no-referrer")
        .header("cross-origin-opener-policy", "same-origin")
        .header("cross-origin-resource-policy", "cross-origin")
        .header(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*")
        .body(body)
        .expect("every header is a constant or a hexadecimal number")
}
