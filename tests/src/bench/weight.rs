//! How heavy the page is, compressed as the command line serves it: what a browser loads before the
//! first lesson can begin, and what it keeps after that for when there is no network.

use std::fs;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::path::Path;

use super::{Goal, Measure};
use crate::browser::{CommandServer, root};

/// The lesson that a newcomer finds.
const FIRST_LESSON: &str = "00-first-five-minutes.md";

/// The rows of this file.
pub fn measure(server: &CommandServer) -> io::Result<[Measure; 2]> {
    let (mut first, mut all) = (0, 0);
    for entry in fs::read_dir(root().join("target/site"))? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // These are loaded when a rare command is typed, or Study or the list of lessons is opened.
        if ["whole", "study.", "lessons."].iter().any(|part| name.starts_with(part)) {
            continue;
        }
        let bytes = served(&server.url, &path)?;
        all += bytes;
        first += if name.ends_with(".md") && name != FIRST_LESSON { 0 } else { bytes };
    }
    let row = |name, bytes: usize, limit| {
        Measure::new(name, bytes as f64 / 1000.0, "KB", Goal::Under(limit))
    };
    Ok([
        row("first load of the page, as served, brotli", first, 800.0),
        row("the same and all lessons", all, 1000.0),
    ])
}

/// How long the body of an answer is, to one who takes brotli.
fn served(url: &str, file: &Path) -> io::Result<usize> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    let host = url.trim_start_matches("http://").trim_end_matches('/');
    let mut stream = TcpStream::connect(host)?;
    let head = format!("GET /{name} HTTP/1.1\r\nHost: {host}\r\nAccept-Encoding: br\r\n");
    stream.write_all(format!("{head}Connection: close\r\n\r\n").as_bytes())?;
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer)?;
    let end = answer.windows(4).position(|window| window == b"\r\n\r\n");
    let is_found = answer.starts_with(b"HTTP/1.1 200");
    match end.filter(|_| is_found) {
        Some(end) => Ok(answer.len() - end - 4),
        None => Err(io::Error::other(format!("{name} is not served"))),
    }
}
