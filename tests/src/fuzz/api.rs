//! Fuzz target for the HTTP API of a served cluster, without a socket. An input is a request as
//! text.
//!
//! ```text
//! POST /api/do
//! Origin: http://elsewhere
//!
//! {"line": "$ kill 7000"}
//! ```
//!
//! The cluster keeps its state between inputs. Every request must get a response, and never an
//! internal server error.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::OnceLock;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::{Request, StatusCode};
use clap::Parser;
use hashslot::serve::http::{Guard, Page, router};
use hashslot::serve::resp::{self, RedisArgs};
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;
use tower::ServiceExt;

const TIMEOUT: Duration = Duration::from_secs(60);
const BODY_BYTES_MAX: usize = 256 << 20;

#[derive(Parser)]
struct Args {
    #[command(flatten)]
    redis: RedisArgs,
}

struct Served {
    runtime: Runtime,
    router: Router,
}

fn served() -> &'static Served {
    static SERVED: OnceLock<Served> = OnceLock::new();
    SERVED.get_or_init(|| {
        let port = crate::ports::take(6).to_string();
        let args = ["fuzz", "--redis", "--seed", "1", "--trace", "facts", "--first-port", &port];
        let args = Args::parse_from(args).redis;
        let served = resp::start(&args, IpAddr::V4(Ipv4Addr::LOCALHOST));
        let served = served.unwrap_or_else(|failure| panic!("{failure}"));
        let router = router(served.control, Guard::default(), Page::None);
        let runtime = Builder::new_current_thread().enable_all().build();
        Served { runtime: runtime.expect("a runtime can be made"), router }
    })
}

/// Parses an input into a request; `None` if it is malformed.
fn request(input: &[u8]) -> Option<Request<Body>> {
    let end = input.windows(2).position(|two| two == b"\n\n").unwrap_or(input.len());
    let head = str::from_utf8(&input[..end]).ok()?;
    let mut lines = head.lines();
    let (method, path) = lines.next()?.split_once(' ')?;
    let mut request = Request::builder().method(method).uri(path);
    let mut has_host = false;
    for line in lines {
        let (name, value) = line.split_once(": ")?;
        has_host |= name.eq_ignore_ascii_case("host");
        request = request.header(name, value);
    }
    if !has_host {
        request = request.header("Host", "127.0.0.1:7878");
    }
    request.body(Body::from(input.get(end + 2..).unwrap_or_default().to_vec())).ok()
}

/// Sends one fuzz input to the HTTP router and checks the response.
pub fn feed(input: &[u8]) {
    let Some(request) = request(input) else { return };
    let served = served();
    served.runtime.block_on(async {
        let response = timeout(TIMEOUT, served.router.clone().oneshot(request)).await;
        let Ok(response) = response.expect("an answer comes in time");
        let status = response.status();
        assert_ne!(status, StatusCode::INTERNAL_SERVER_ERROR, "{}", input.escape_ascii());
        let body = to_bytes(response.into_body(), BODY_BYTES_MAX).await;
        let body = body.expect("the answer has an end");
        assert!(!body.is_empty() || !status.is_client_error(), "a refusal says why: {status}");
    });
}
