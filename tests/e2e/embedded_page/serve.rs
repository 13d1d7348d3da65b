//! Tests of the static file server: content types, compression and security headers. They use a raw
//! socket, so that they check exactly what is sent.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

use hashslot_tests::binary;
use hashslot_tests::browser::site_url;

struct Server {
    process: Child,
    address: String,
}

impl Server {
    /// Starts a server on a free port.
    fn start() -> Server {
        Server::start_with(&[])
    }

    fn start_with(more: &[&str]) -> Server {
        let mut process = Command::new(binary())
            .args(["serve", "--no-open", "--port", "0"])
            .args(more)
            .stdout(Stdio::piped())
            .spawn()
            .expect("the binary was built for this test");
        let mut line = String::new();
        let stdout = process.stdout.as_mut().expect("its output is piped");
        BufReader::new(stdout).read_line(&mut line).expect("its output is text");
        let (_, rest) = line.split_once("http://").expect("the binary has a page: make build");
        let address = rest.split('/').next().unwrap_or_default().to_owned();
        Server { process, address }
    }

    /// Sends a GET request. Returns the status line and headers as text, and the body.
    fn get(&self, path: &str, headers: &str) -> (String, Vec<u8>) {
        let mut stream = TcpStream::connect(&self.address).expect("the server listens");
        let request =
            format!("GET {path} HTTP/1.1\r\nhost: x\r\nconnection: close\r\n{headers}\r\n");
        stream.write_all(request.as_bytes()).expect("the server reads");
        let mut answer = Vec::new();
        stream.read_to_end(&mut answer).expect("the server answers");
        let end = answer.windows(4).position(|it| it == b"\r\n\r\n").expect("headers end");
        (String::from_utf8_lossy(&answer[..end]).into_owned(), answer[end + 4..].to_vec())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[test]
fn each_file_has_its_type_and_its_smallest_form() {
    let server = Server::start();
    for (path, media_type) in [
        ("", "text/html"),
        ("lab.css", "text/css"),
        ("page.js", "text/javascript"),
        ("hashslot_bg.wasm", "application/wasm"),
        ("favicon.svg", "image/svg+xml"),
    ] {
        let path = &format!("/{}", site_url(path));
        let (plain_head, plain) = server.get(path, "");
        assert!(plain_head.contains(&format!("content-type: {media_type}")), "{plain_head}");
        assert!(!plain_head.contains("content-encoding"), "{plain_head}");
        for (accepted, sent) in [("gzip, br", "br"), ("gzip", "gzip")] {
            let (head, body) = server.get(path, &format!("accept-encoding: {accepted}\r\n"));
            assert!(head.contains(&format!("content-encoding: {sent}")), "{head}");
            assert!(body.len() < plain.len(), "{path}: {} < {}", body.len(), plain.len());
        }
    }
}

#[test]
fn a_file_that_the_browser_has_is_not_sent_again() {
    let server = Server::start();
    let (head, _) = server.get("/lessons.html", "");
    let tag = head.lines().find_map(|line| line.strip_prefix("etag: ")).expect("it has a tag");
    let (head, body) = server.get("/lessons.html", &format!("if-none-match: {tag}\r\n"));
    assert!(head.starts_with("HTTP/1.1 304"), "{head}");
    assert!(body.is_empty() && head.contains("cache-control: no-cache"), "{head}");

    let (head, _) = server.get(&format!("/{}", site_url("lab.css")), "");
    assert!(head.contains("immutable"), "a file with a hash needs no request at all: {head}");
}

#[test]
fn the_policy_of_the_server_is_that_of_the_page() {
    let server = Server::start();
    let (head, body) = server.get("/", "");
    let policy = head
        .lines()
        .find_map(|line| line.strip_prefix("content-security-policy: "))
        .expect("a policy is sent");
    let page = String::from_utf8_lossy(&body);
    assert!(page.contains(&format!("content=\"{policy}\"")), "{policy}\n{page}");
    assert!(head.contains("x-content-type-options: nosniff"), "{head}");
}

#[test]
fn what_is_not_there_is_not_found() {
    let server = Server::start();
    for path in ["/nothing", "/../Cargo.toml", "/site.rs", "//etc/passwd"] {
        let (head, _) = server.get(path, "");
        assert!(head.starts_with("HTTP/1.1 404"), "{path}: {head}");
    }
}

#[test]
fn the_lesson_that_is_being_written_is_handed_out_as_it_is_now() {
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("written.md");
    std::fs::write(&file, "# One").expect("the folder is there");
    let server = Server::start_with(&[file.to_str().expect("its path is text")]);
    let (_, worlds) = server.get("/worlds.json", "");
    assert!(String::from_utf8_lossy(&worlds).contains("\"written\":true"));
    let written = || {
        let mut stream = TcpStream::connect(&server.address).expect("the server listens");
        let head = format!("GET /written.json HTTP/1.1\r\nhost: {}\r\n", server.address);
        stream.write_all(format!("{head}connection: close\r\n\r\n").as_bytes()).expect("read");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it is text");
        answer
    };
    assert!(written().ends_with(r##"{"file":"written.md","source":"# One"}"##));
    let folder = file.parent().expect("it has one").join("pictures");
    std::fs::create_dir_all(&folder).expect("the folder above is there");
    std::fs::write(folder.join("a b.png"), b"\x89PNG").expect("the folder is there");
    std::fs::write(&file, "![a](pictures/a%20b.png) ![b](../../Cargo.png)").expect("as before");
    let shown = r"![a](data:image/png;base64,iVBORw==) ![b](../../Cargo.png)";
    assert!(written().contains(shown), "{}", written());
    // As Notepad saves it.
    std::fs::write(&file, b"\xff\xfe#\0 \0T\0w\0o\0").expect("the folder is there");
    assert!(written().ends_with(r##"{"file":"written.md","source":"# Two"}"##));
    std::fs::remove_file(&file).expect("it was there");
    assert!(written().contains("\"problem\":"), "{}", written());
    let (head, _) = server.get("/written.json", "");
    assert!(head.starts_with("HTTP/1.1 403"), "a name that leads here from elsewhere: {head}");
}
