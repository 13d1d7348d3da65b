//! Parsing of `-MOVED` and `-ASK` redirects.
//!
//! The format (Redis 7.0, `cluster.c: clusterRedirectClient`) is `MOVED slot host:port` and
//! `ASK slot host:port`. A node that does not know its own address, or is configured to omit it,
//! leaves the host empty, meaning the host that the command was sent to. The host may also be a
//! hostname, or `?` if the node has none.
//!
//! Differences from Redis: while all nodes share one address, every hostname resolves to it. A real
//! client fails to resolve `?` or an unknown name; here the redirect is shown as an ordinary error.

use std::net::Ipv4Addr;

use hashslot_base::Slot;
use hashslot_store::Reply;

use super::io::{Endpoint, Redirect};
use crate::directory::Hosts;

/// A parsed `-MOVED` or `-ASK` redirect.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ParsedRedirect {
    pub kind: Redirect,
    pub slot: Slot,
    pub to: Endpoint,
    /// The target's hostname, if the redirect gave one instead of an IP address.
    pub host: Option<Box<str>>,
}

/// Parses a redirect received from the node `asked`; `None` for any other reply.
pub(crate) fn parse_redirect(
    reply: &Reply,
    asked: Endpoint,
    hosts: &Hosts,
) -> Option<ParsedRedirect> {
    let Reply::Error(text) = reply else {
        return None;
    };
    let mut words = text.split(' ');
    let kind = match words.next()? {
        "MOVED" => Redirect::Moved,
        "ASK" => Redirect::Ask,
        _ => return None,
    };
    let slot = Slot::new(words.next()?.parse().ok()?)?;
    let (host, port) = words.next()?.rsplit_once(':')?;
    let ip = hosts.resolve(host, *asked.ip())?;
    let to = Endpoint::new(ip, port.parse().ok()?);
    let is_name = !host.is_empty() && host.parse::<Ipv4Addr>().is_err();
    Some(ParsedRedirect { kind, slot, to, host: is_name.then(|| host.into()) })
}

/// Resolves the host of a redirect: `asked` if it is empty, `None` for `?`, and the loopback
/// address for a hostname.
pub fn resolve(host: &str, asked: Ipv4Addr) -> Option<Ipv4Addr> {
    match host {
        "" => Some(asked),
        "?" => None,
        _ => Some(host.parse().unwrap_or(Ipv4Addr::LOCALHOST)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_reads_both_redirects_and_nothing_else() {
        let asked: Endpoint = "127.0.0.1:7000".parse().unwrap();
        let read = |text: &str| parse_redirect(&Reply::error(text), asked, &Hosts::default());
        let slot = Slot::new(12182).unwrap();
        let to: Endpoint = "127.0.0.1:7002".parse().unwrap();
        let sent_on = |kind, host: Option<&str>| {
            Some(ParsedRedirect { kind, slot, to, host: host.map(Box::from) })
        };
        assert_eq!(read("MOVED 12182 127.0.0.1:7002"), sent_on(Redirect::Moved, None));
        assert_eq!(read("ASK 12182 :7002"), sent_on(Redirect::Ask, None));
        assert_eq!(read("MOVED 12182 b.net:7002"), sent_on(Redirect::Moved, Some("b.net")));
        assert_eq!(read("MOVED 12182 ?:7002"), None);
        assert_eq!(read("MOVED 99999 127.0.0.1:7002"), None);
        assert_eq!(read("CLUSTERDOWN The cluster is down"), None);
        assert_eq!(parse_redirect(&Reply::ok(), asked, &Hosts::default()), None);
    }
}
