//! The web server of `make run` and `make watch`, which serve the site from disk. The lab thus
//! opens before the CLI is compiled.

use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::ops::RangeInclusive;

use anyhow::{Context, Result};
use axum::Router;
use axum::http::{HeaderValue, Uri, header};
use axum::middleware::map_response;
use axum::response::Response;
use hashslot_manifest::has_hash;

/// The ports to try by default, as in `hashslot serve`: browsers store progress by origin.
const DEFAULT_PORTS: RangeInclusive<u16> = 7878..=7897;

/// The options of `hashslot serve` that this server has too.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    no_open: bool,
    port: Option<u16>,
}

impl Options {
    /// `None` if the arguments need the CLI.
    pub fn parse(mut args: &[&str]) -> Option<Options> {
        let mut options = Options::default();
        while let [arg, rest @ ..] = args {
            args = rest;
            match *arg {
                "--no-open" => options.no_open = true,
                "--port" => options.port = Some(args.split_off_first()?.parse().ok()?),
                other => options.port = Some(other.strip_prefix("--port=")?.parse().ok()?),
            }
        }
        Some(options)
    }
}

/// The address at which a browser finds a listener.
pub fn url_of(listener: &TcpListener) -> Result<String> {
    Ok(format!("http://{}/", listener.local_addr()?))
}

/// Prints the address, and opens it in a browser.
pub fn announce(url: &str, options: &Options) {
    println!("The lab is at {url}  (Ctrl-C ends it)");
    if !options.no_open && open::that_detached(url).is_err() {
        eprintln!("No browser could be opened: open the address above yourself.");
    }
}

/// Serves `routes`, until the process is ended.
pub fn serve(listener: TcpListener, routes: Router) -> Result<()> {
    let router = routes.layer(map_response(set_caching));
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    Ok(runtime.block_on(async {
        axum::serve(tokio::net::TcpListener::from_std(listener)?, router).await
    })?)
}

/// Listens on loopback.
pub fn listen(options: &Options) -> Result<TcpListener> {
    let bind =
        |port: u16| -> io::Result<TcpListener> { TcpListener::bind((Ipv4Addr::LOCALHOST, port)) };
    match options.port {
        Some(port) => bind(port).with_context(|| {
            format!("cannot listen on port {port}; choose another with --port, or leave it out")
        }),
        None => Ok(DEFAULT_PORTS
            .into_iter()
            .find_map(|port| bind(port).ok())
            .map_or_else(|| bind(0), Ok)?),
    }
}

/// Only a file with a hash may be cached: `Last-Modified` cannot tell two builds of a second apart.
async fn set_caching(uri: Uri, mut response: Response) -> Response {
    let is_immutable = has_hash(uri.path()) && response.status().is_success();
    let caching = if is_immutable { "max-age=31536000, immutable" } else { "no-store" };
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(caching));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_port_and_the_browser_are_chosen_without_the_cli() {
        let expected = Some(Options { no_open: true, port: Some(9000) });
        assert_eq!(Options::parse(&["--no-open", "--port", "9000"]), expected);
        assert_eq!(Options::parse(&["--port=9000", "--no-open"]), expected);
        assert_eq!(Options::parse(&[]), Some(Options::default()));
        for args in [&["--redis"][..], &["a.md"], &["--bind", "::1"], &["--port"], &["--port", "x"]]
        {
            assert_eq!(Options::parse(args), None, "{args:?}");
        }
    }

    #[test]
    fn a_second_server_takes_another_port_unless_one_is_named() {
        let listen = |port| listen(&Options { port, ..Options::default() });
        let first = listen(None).unwrap();
        let address = first.local_addr().unwrap();
        assert!(address.ip().is_loopback());
        assert_ne!(listen(None).unwrap().local_addr().unwrap(), address);
        assert!(listen(Some(address.port())).unwrap_err().to_string().contains("--port"));
    }
}
