//! `POST /real`, which takes a [`Request`] as postcard or JSON, and the files of the page.
//!
//! Besides the checks of [`Guard`], two rules keep other sites out. A browser sends neither media
//! type across origins without a preflight, which is refused. And the page may not be framed, so no
//! site can trick the user into a click.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::UNIX_EPOCH;

use axum::body::Bytes;
use axum::extract::{self, DefaultBodyLimit, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::middleware::{Next, from_fn};
use axum::response::{self, IntoResponse};
use axum::routing::{get, post};
use axum::{Json, Router};
use hashslot_watch::{History, Request, Response, View};
use serde_json::json;
use tokio::sync::{Semaphore, oneshot};

use super::ReplayControl;
use crate::serve::http::{ApiError, Guard, add_security_headers};
use crate::serve::static_files;

const BODY_BYTES_MAX: usize = 1 << 10;
const POSTCARD: &str = "application/octet-stream";
const JSON: &str = "application/json";

#[derive(Clone)]
struct Source {
    history: Arc<Mutex<History>>,
    replay: Option<Arc<ReplayControl>>,
    /// One permit: a diagnosis simulates the cluster, which takes a processor.
    diagnoses: Arc<Semaphore>,
}

pub fn router(history: Arc<Mutex<History>>, replay: Option<Arc<ReplayControl>>) -> Router {
    Router::new()
        .route("/worlds.json", get(|| async { Json(json!({ "real": true })) }))
        .route("/real", post(answer))
        .fallback_service(static_files::router())
        .layer(DefaultBodyLimit::max(BODY_BYTES_MAX))
        .layer(from_fn(guard))
        .with_state(Source { history, replay, diagnoses: Arc::new(Semaphore::new(1)) })
}

async fn guard(request: extract::Request, next: Next) -> response::Response {
    let mut response = match Guard::default().allow(request.headers()) {
        Ok(()) => next.run(request).await,
        Err(error) => error.with_help("open the address that hashslot has printed").into_response(),
    };
    let headers = response.headers_mut();
    add_security_headers(headers);
    headers.insert(header::X_FRAME_OPTIONS, HeaderValue::from_static("DENY"));
    headers.remove(header::ACCESS_CONTROL_ALLOW_ORIGIN);
    response
}

async fn answer(
    State(source): State<Source>,
    headers: HeaderMap,
    body: Bytes,
) -> Result<response::Response, ApiError> {
    let content_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let media_type = content_type.and_then(|value| value.split(';').next()).unwrap_or_default();
    let unknown = || ApiError::bad("this is not a request of the page", "reload the page");
    match &*media_type.trim().to_ascii_lowercase() {
        JSON => {
            let request = serde_json::from_slice(&body).map_err(|_| unknown())?;
            Ok(Json(source.respond(request).await?).into_response())
        }
        POSTCARD => {
            let request = postcard::from_bytes(&body).map_err(|_| unknown())?;
            let bytes = postcard::to_vec(&source.respond(request).await?);
            Ok(bytes.expect("every response can be encoded").into_response())
        }
        _ => Err(ApiError::new(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            "the request has another Content-Type",
            format!("send {JSON} or {POSTCARD}"),
        )),
    }
}

impl Source {
    async fn respond(&self, request: Request) -> Result<Response, ApiError> {
        let at_ms = match request {
            Request::Diagnose { at_ms } => return self.diagnose(at_ms).await,
            Request::View { at_ms } => at_ms,
            Request::Next { .. } | Request::End => None,
        };
        let replay = self.replay.as_ref().map(|replay| replay.handle(request));
        let frame = self.history().frame(at_ms);
        let now_ms = UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64;
        Ok(Response::View(Box::new(View { now_ms, frame, replay })))
    }

    async fn diagnose(&self, at_ms: Option<u64>) -> Result<Response, ApiError> {
        let unavailable = |why| ApiError::new(StatusCode::SERVICE_UNAVAILABLE, why, "try again");
        let evidence = self.history().evidence(at_ms);
        let evidence = evidence.ok_or_else(|| unavailable("no node has been asked yet"))?;
        let permit = Arc::clone(&self.diagnoses).acquire_owned().await;
        let (sender, diagnosis) = oneshot::channel();
        // Not `spawn_blocking`, for which the runtime would wait after Ctrl-C.
        thread::spawn(move || {
            // The page may have been closed meanwhile.
            let _ = sender.send(evidence.diagnose());
            drop(permit);
        });
        Ok(match diagnosis.await.map_err(|_| unavailable("the diagnosis has failed"))? {
            Ok(diagnosis) => Response::Diagnosis(Box::new(diagnosis)),
            Err(reason) => Response::Refused(reason),
        })
    }

    fn history(&self) -> MutexGuard<'_, History> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
