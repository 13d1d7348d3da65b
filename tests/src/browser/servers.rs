//! The two ways to serve the web app: from the CLI, and from a static file server.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use axum::Router;
use axum::http::header::CONTENT_TYPE;
use axum::routing::get;
use tower_http::services::ServeDir;

use super::{site, site_url};
use crate::binary;

/// `hashslot serve` on a free port, killed on drop.
pub struct CliServer {
    process: Child,
    pub url: String,
}

impl CliServer {
    /// The URL that opens a built-in lesson.
    pub fn lesson(&self, id: &str) -> String {
        format!("{}#lesson={id}", self.url)
    }

    pub fn start() -> CliServer {
        CliServer::start_with(&[])
    }

    /// Starts `hashslot serve` with extra arguments.
    pub fn start_with(more: &[&str]) -> CliServer {
        let mut process = Command::new(binary())
            .args(["serve", "--no-open", "--port", "0"])
            .args(more)
            .stdout(Stdio::piped())
            .spawn()
            .expect("the binary was just built");
        let output = process.stdout.take().expect("its output is piped");
        let mut line = String::new();
        BufReader::new(output).read_line(&mut line).expect("its output is text");
        let url = line
            .split_whitespace()
            .find(|word| word.starts_with("http://"))
            .expect("its first line has the address")
            .to_owned();
        CliServer { process, url }
    }
}

impl Drop for CliServer {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// A static file server with the web app under a sub-path. It runs until the test's runtime ends.
pub struct FileServer {
    pub url: String,
}

impl FileServer {
    /// The URL that opens a built-in lesson.
    pub fn lesson(&self, id: &str) -> String {
        format!("{}#lesson={id}", self.url)
    }

    const PATH: &str = "/some/sub/path";

    pub async fn start() -> FileServer {
        Self::start_in(&site()).await
    }

    /// Starts the server with the web app in `folder`.
    pub async fn start_in(folder: &Path) -> FileServer {
        Self::listen(folder, Router::new()).await
    }

    /// Starts the server with the script `name` replaced or added.
    pub async fn start_with(name: &str, script: &'static str) -> FileServer {
        let answer = move || async move { ([(CONTENT_TYPE, "text/javascript")], script) };
        let path = format!("{}/{}", Self::PATH, site_url(name));
        Self::listen(&site(), Router::new().route(&path, get(answer))).await
    }

    /// Starts the server so that requests for the file `name` never complete.
    pub async fn start_hanging_on(name: &str) -> FileServer {
        let path = format!("{}/{}", Self::PATH, site_url(name));
        Self::listen(&site(), Router::new().route(&path, get(std::future::pending::<()>))).await
    }

    /// Serves a site; `routes` take precedence.
    async fn listen(folder: &Path, routes: Router) -> FileServer {
        let listener = tokio::net::TcpListener::bind(("127.0.0.1", 0))
            .await
            .expect("loopback has a free port");
        let port = listener.local_addr().expect("it listens").port();
        let files = routes.nest_service(Self::PATH, ServeDir::new(folder));
        tokio::spawn(async move { axum::serve(listener, files).await });
        FileServer { url: format!("http://127.0.0.1:{port}{}/", Self::PATH) }
    }
}
