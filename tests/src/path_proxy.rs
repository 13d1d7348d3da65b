//! A reverse proxy on loopback that publishes a server under a path, and replaces the Host header.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::thread;

/// The public path.
pub const PATH: &str = "/uni/redis";

/// What the proxy does with [`PATH`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prefix {
    Stripped,
    Kept,
}

/// Starts a proxy to `upstream` that runs as long as the process, and returns its port.
pub fn start(upstream: &str, prefix: Prefix) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").expect("loopback has a free port");
    let (port, upstream) = (listener.local_addr().expect("it listens").port(), upstream.to_owned());
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let upstream = upstream.clone();
            thread::spawn(move || relay(&client, &upstream, prefix).ok());
        }
    });
    port
}

/// Passes on one request, and then all bytes in both directions.
fn relay(mut client: &TcpStream, upstream: &str, prefix: Prefix) -> io::Result<()> {
    let mut reader = BufReader::new(client);
    let lines = (&mut reader).lines().map_while(Result::ok);
    let mut head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let Some(first) = head.first_mut().filter(|first| first.contains(&format!(" {PATH}/"))) else {
        return client.write_all(b"HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n");
    };
    if prefix == Prefix::Stripped {
        *first = first.replacen(PATH, "", 1);
    }
    let is_upgrade = head.iter().any(|line| line.starts_with("Upgrade:"));
    head.retain(|line| !line.starts_with("Host:") && !line.starts_with("Connection:"));
    let connection = if is_upgrade { "Upgrade" } else { "close" };
    let server = TcpStream::connect(upstream)?;
    let head = head.join("\r\n");
    write!(&server, "{head}\r\nHost: {upstream}\r\nConnection: {connection}\r\n\r\n")?;
    thread::scope(|scope| {
        scope.spawn(|| io::copy(&mut reader, &mut &server).and(server.shutdown(Shutdown::Write)));
        io::copy(&mut &server, &mut client).and(client.shutdown(Shutdown::Both))
    })
}
