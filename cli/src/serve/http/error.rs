//! JSON error responses of the HTTP API.

use std::fmt::{self, Display, Formatter};

use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde_json::json;

use crate::serve::resp::control::ThreadEnded;
use crate::serve::resp::status::Refused;

/// An API error: an HTTP status, a message and a help text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiError {
    pub status: StatusCode,
    error: String,
    help: String,
}

impl ApiError {
    pub fn new(status: StatusCode, error: impl Into<String>, help: impl Into<String>) -> ApiError {
        ApiError { status, error: error.into(), help: help.into() }
    }

    #[cfg(adapter)]
    pub(crate) fn with_help(self, help: &str) -> ApiError {
        ApiError { help: help.to_owned(), ..self }
    }

    pub fn bad(error: impl Into<String>, help: impl Into<String>) -> ApiError {
        ApiError::new(StatusCode::BAD_REQUEST, error, help)
    }
}

impl Display for ApiError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.error, self.help)
    }
}

impl From<Refused> for ApiError {
    fn from(refused: Refused) -> ApiError {
        ApiError::bad(refused.error, refused.help)
    }
}

impl From<ThreadEnded> for ApiError {
    fn from(_: ThreadEnded) -> ApiError {
        let help = "start it again; the terminal where it was started shows the reason";
        ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "the cluster is not served any more", help)
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let body = Json(json!({ "error": self.error, "help": self.help }));
        let mut response = (self.status, body).into_response();
        if self.status == StatusCode::UNAUTHORIZED {
            let value = HeaderValue::from_static("Basic realm=\"hashslot\", charset=\"UTF-8\"");
            response.headers_mut().insert(header::WWW_AUTHENTICATE, value);
        }
        response
    }
}
