//! A web server that can switch between builds of the web app, stop, or hang. It keeps its address,
//! so that the browser's cache for the origin stays valid.
//!
//! Another build is simulated by replacing hashes, in the names and the texts of the files.

use std::collections::BTreeMap;
use std::fs;
use std::net::TcpListener;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;

use axum::Router;
use axum::http::{StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use hashslot_manifest::{Manifest, has_hash};
use tokio::sync::oneshot;

use super::site;
use crate::ports;

/// The files of one build of the web app, by name.
#[derive(Clone, Debug)]
pub struct Build {
    name: String,
    files: BTreeMap<String, Vec<u8>>,
}

impl Build {
    /// Loads the site that `make site` built.
    pub fn of_site() -> Build {
        let entries = fs::read_dir(site()).expect("the page is built");
        let files: BTreeMap<String, Vec<u8>> = entries
            .map(|entry| entry.expect("the folder can be read"))
            .filter(|entry| entry.path().is_file())
            .map(|entry| (entry.file_name().to_string_lossy().into_owned(), entry.path()))
            .map(|(name, path)| (name, fs::read(path).expect("the file can be read")))
            .collect();
        let index = String::from_utf8_lossy(&files["index.html"]).into_owned();
        let (_, rest) = index.split_once("data-build=\"").expect("the page names its build");
        Build { name: rest.chars().take_while(|&c| c != '"').collect(), files }
    }

    /// The build name in the page's `data-build` attribute.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns a copy whose build name is `letter` repeated, as after a change to a page.
    pub fn renamed(&self, letter: char) -> Build {
        self.with_hashes(letter, &[])
    }

    /// Like [`Build::renamed`], as after a change to every script, style sheet and module.
    pub fn rebuilt(&self, letter: char) -> Build {
        let hashed = self.names().filter(|name| has_hash(name) && !Manifest::is_file_name(name));
        let hashes = Vec::from_iter(hashed.filter_map(|name| name.rsplit('.').nth(1)));
        self.with_hashes(letter, &hashes)
    }

    fn with_hashes(&self, letter: char, hashes: &[&str]) -> Build {
        let name = letter.to_string().repeat(self.name.len());
        let change = |text: &str| {
            let renew =
                |text: String, old: &&str| text.replace(old, &format!("{:.4}{old:.12}", name));
            hashes.iter().fold(text.replace(&self.name, &name), renew)
        };

        let mut files = BTreeMap::new();
        for (file, bytes) in &self.files {
            let has_links = [".html", ".js"].iter().any(|ending| file.ends_with(ending));
            let bytes = match has_links || Manifest::is_file_name(file) {
                true => change(&String::from_utf8_lossy(bytes)).into_bytes(),
                false => bytes.clone(),
            };
            files.insert(change(file), bytes);
        }
        Build { name, files }
    }

    /// Adds or replaces a file.
    pub fn with(mut self, file: &str, text: &[u8]) -> Build {
        self.files.insert(file.to_owned(), text.to_vec());
        self
    }

    /// The names of the build's files.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.files.keys().map(String::as_str)
    }

    pub fn file(&self, name: &str) -> &[u8] {
        &self.files[name]
    }
}

fn content_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, extension)| extension) {
        Some("html") => "text/html",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("svg") => "image/svg+xml",
        Some("wasm") => "application/wasm",
        _ => "text/plain",
    }
}

/// The behaviour of a static host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Host {
    /// Browsers revalidate every file.
    Plain,
    /// Browsers may reuse every file for an hour.
    Caching,
    /// Redirects `x.html` to `x`.
    CleanUrls,
}

impl Host {
    fn respond(self, files: &BTreeMap<String, Vec<u8>>, path: &str) -> Response {
        let mut name = if path == "/" { "index.html" } else { path.trim_start_matches('/') };
        let page = format!("{name}.html");
        if self == Host::CleanUrls {
            if let Some(clean) = path.strip_suffix(".html") {
                return Redirect::permanent(clean).into_response();
            }
            if files.contains_key(&page) {
                name = &page;
            }
        }
        let caching = if self == Host::Caching { "max-age=3600" } else { "no-cache" };
        let head = [(header::CONTENT_TYPE, content_type(name)), (header::CACHE_CONTROL, caching)];
        match files.get(name) {
            Some(bytes) => (head, bytes.clone()).into_response(),
            None => StatusCode::NOT_FOUND.into_response(),
        }
    }
}

/// An HTTP server for a `Build`, on a fixed port.
pub struct BuildServer {
    pub url: String,
    host: Host,
    port: u16,
    requests: Arc<Mutex<Vec<String>>>,
    running: Option<(oneshot::Sender<()>, JoinHandle<()>)>,
}

impl BuildServer {
    pub fn start(build: &Build) -> BuildServer {
        BuildServer::start_as(Host::Plain, build)
    }

    pub fn start_as(host: Host, build: &Build) -> BuildServer {
        let port = ports::take(1);
        let url = format!("http://127.0.0.1:{port}/");
        let mut server = BuildServer { url, host, port, requests: Arc::default(), running: None };
        server.serve(build);
        server
    }

    /// Restarts the server with this build.
    pub fn serve(&mut self, build: &Build) {
        self.stop();
        let listener = self.listen();
        let (host, files) = (self.host, Arc::new(build.files.clone()));
        let requests = self.requests.clone();
        let respond = move |uri: Uri| {
            requests
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .push(uri.path()[1..].to_owned());
            std::future::ready(host.respond(&files, uri.path()))
        };
        let routes = Router::new().fallback(respond);
        let (stop, stopped) = oneshot::channel();
        // A dedicated runtime closes all connections when it ends, as a process would.
        let thread = std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.expect("a runtime starts").block_on(async move {
                listener.set_nonblocking(true).expect("a socket can wait");
                let listener = tokio::net::TcpListener::from_std(listener).expect("it listens");
                let serving = axum::serve(listener, routes).into_future();
                tokio::select! {
                    served = serving => served.expect("it serves"),
                    _ = stopped => {}
                }
            });
        });
        self.running = Some((stop, thread));
    }

    /// The names of the files that were requested since the last call, in order.
    pub fn take_requests(&self) -> Vec<String> {
        std::mem::take(&mut self.requests.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Stops the server and closes all its connections.
    pub fn stop(&mut self) {
        if let Some((stop, thread)) = self.running.take() {
            stop.send(()).ok();
            thread.join().expect("the server ends in order");
        }
    }

    /// Accepts connections without responding, for as long as the returned listener lives.
    pub fn hang(&mut self) -> TcpListener {
        self.stop();
        self.listen()
    }

    fn listen(&self) -> TcpListener {
        TcpListener::bind(("127.0.0.1", self.port)).expect("the port is free")
    }
}

impl Drop for BuildServer {
    fn drop(&mut self) {
        self.stop();
    }
}
