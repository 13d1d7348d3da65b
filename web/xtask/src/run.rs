//! `make run`: serves the front page at once, and each part of the site as soon as it is built.
//!
//! Until all is built, the pages come from a preliminary site. Its `manifest.js` is `building.js`,
//! which asks the route `/building` for each file and shows the progress.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::Result;
use axum::Router;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use hashslot_manifest::Manifest;
use serde::Serialize;
use tower_http::services::ServeDir;

use crate::compile::Progress;
use crate::lessons::Lessons;
use crate::server::{self, Options};
use crate::site::{Site, Sources};
use crate::wasm::{self, Modules, Profile};
use crate::{pages, target_dir, write_site};

const PROFILE: Profile = Profile::Quick;
/// The time for which the browser waits, so that a site that is up to date opens as it is.
const HEAD_START: Duration = Duration::from_secs(2);
/// The time that open pages get to fetch a failure before the server ends.
const LAST_WORDS: Duration = Duration::from_secs(3);
const WAITING_PAGE: &str = "waiting.html";

/// The answer of `/building`.
#[derive(Default, Serialize)]
struct Status {
    step: Step,
    progress: Progress,
    /// The files of the preliminary site.
    files: Manifest,
    failure: Option<String>,
    /// The seconds since the start.
    seconds: u64,
}

/// The part that is being built.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
enum Step {
    #[default]
    Lab,
    Tools,
    Pages,
    Done,
}

/// The state that the build and the server share.
#[derive(Clone)]
struct Shared {
    status: Arc<Mutex<Status>>,
    begun: Instant,
}

impl Shared {
    fn status(&self) -> MutexGuard<'_, Status> {
        self.status.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn begin(&self, step: Step) {
        let mut status = self.status();
        status.step = step;
        status.progress = Progress::default();
    }

    /// Writes the preliminary site with the modules so far.
    fn publish(&self, sources: &Sources, modules: &Modules) -> Result<()> {
        let site = Site::assemble(sources, modules)?;
        site.write(&preliminary_dir())?;
        self.status().files = site.manifest;
        Ok(())
    }
}

/// Serves the site and builds it. Returns only if that fails.
pub fn run(options: &Options) -> Result<()> {
    let shared = Shared { status: Arc::default(), begun: Instant::now() };
    let mut sources = Sources::read(Lessons::read()?)?;
    sources.assets.insert("manifest.js".into(), include_str!("building.js").into());
    sources.assets.insert(WAITING_PAGE.into(), include_str!("waiting.html").into());
    shared.publish(&sources, &Modules::new())?;

    let listener = server::listen(options)?;
    let url = server::url_of(&listener)?;
    let routes = Router::new().route("/building", get(status)).fallback(file);
    let routes = routes.with_state(shared.clone());
    let server = thread::spawn(move || server::serve(listener, routes));

    announce_soon(shared.clone(), url.clone(), options.clone());

    if let Err(error) = build(&shared, &sources, &url) {
        shared.status().failure = Some(format!("{error:#}"));
        thread::sleep(LAST_WORDS);
        return Err(error);
    }
    server.join().expect("the server does not panic")
}

/// Opens the browser when the lab is built, or else after [`HEAD_START`].
fn announce_soon(shared: Shared, url: String, options: Options) {
    thread::spawn(move || {
        while shared.status().step < Step::Pages && shared.begun.elapsed() < HEAD_START {
            thread::sleep(HEAD_START / 20);
        }
        server::announce(&url, &options);
    });
}

fn build(shared: &Shared, sources: &Sources, url: &str) -> Result<()> {
    let on_progress = |progress| shared.status().progress = progress;

    let mut modules = wasm::build(&[wasm::LAB], PROFILE, &on_progress)?;
    shared.publish(sources, &modules)?;
    eprintln!("The levels, the lessons and the sandbox are ready.");

    shared.begin(Step::Tools);
    modules.extend(wasm::build(&wasm::ON_DEMAND, PROFILE, &on_progress)?);
    shared.publish(sources, &modules)?;
    write_site(&modules, PROFILE)?;
    eprintln!("Diagnose, Experiments and the editor are ready.");

    shared.begin(Step::Pages);
    pages::build(&PROFILE.site_dir(), &on_progress)?;
    shared.begin(Step::Done);
    eprintln!("The answers and the search are ready, and so is all of {url}");
    Ok(())
}

fn preliminary_dir() -> PathBuf {
    target_dir().join("preliminary-site")
}

async fn status(State(shared): State<Shared>) -> String {
    let mut status = shared.status();
    status.seconds = shared.begun.elapsed().as_secs();
    serde_json::to_string(&*status).expect("the status is plain data")
}

async fn file(State(shared): State<Shared>, request: Request) -> Response {
    // The static pages of an earlier run will do until they are written again.
    let step = shared.status().step;
    let is_whole = step >= Step::Pages && pages::exist(&PROFILE.site_dir());
    let is_static_page = request.uri().path().starts_with(&format!("/{}/", pages::FOLDER));
    if is_static_page && !is_whole {
        let page = fs::read_to_string(preliminary_dir().join(WAITING_PAGE)).unwrap_or_default();
        return (StatusCode::SERVICE_UNAVAILABLE, Html(page)).into_response();
    }

    // A page of the preliminary site still finds its own scripts afterwards.
    let first = if is_whole { PROFILE.site_dir() } else { preliminary_dir() };
    let mut files = ServeDir::new(first).fallback(ServeDir::new(preliminary_dir()));
    match files.try_call(request).await {
        Ok(response) => response.into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}
