//! The address of a real server as a user writes it: `HOST:PORT`, or a `redis://` URL.

use std::fmt;
use std::str::FromStr;

use hashslot_host::terminal::{sanitize, without_credentials};
use percent_encoding::percent_decode_str;

use crate::error::LiveError;

const DEFAULT_PORT: u16 = 6379;

/// A server address and the credentials from its URL. `Display` and `Debug` omit the credentials.
#[derive(Clone, PartialEq, Eq)]
pub struct Address {
    /// A host name, or an IP address without brackets.
    pub host: String,
    pub port: u16,
    /// Whether the scheme is `rediss` or `valkeys`.
    pub is_tls: bool,
    pub(crate) user: Option<String>,
    pub(crate) password: Option<String>,
}

impl FromStr for Address {
    type Err = LiveError;

    fn from_str(text: &str) -> Result<Address, LiveError> {
        let wrong = |why: &str| {
            LiveError::invalid(format!(
                "{} is not the address of a node: {why}; write HOST:PORT or redis://HOST:PORT",
                sanitize(&without_credentials(text))
            ))
        };
        let (scheme, rest) = text.trim().split_once("://").unwrap_or(("", text.trim()));
        let is_tls = match &*scheme.to_ascii_lowercase() {
            "" | "redis" | "valkey" => false,
            "rediss" | "valkeys" => true,
            _ => return Err(wrong("its scheme is not that of Redis")),
        };
        // CLUSTER NODES writes the bus port after an `@`. In a URL, the host follows the last `@`.
        let (credentials, place) = match rest.rsplit_once('@') {
            Some((credentials, place)) if !scheme.is_empty() => (credentials, place),
            Some((place, bus)) if bus.split(',').next().is_some_and(is_port) => ("", place),
            Some(_) => return Err(wrong("a password needs the form redis://:PASSWORD@HOST")),
            None => ("", rest),
        };
        let place = place.split(['/', '?']).next().unwrap_or_default();
        let (host, port) = match place.rsplit_once(':').filter(|_| !place.ends_with(']')) {
            Some((host, port)) => (host, port.parse().map_err(|_| wrong("its port is no number"))?),
            None if scheme.is_empty() => return Err(wrong("it has no port")),
            None => (place, DEFAULT_PORT),
        };
        let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
        if host.is_empty() {
            return Err(wrong("it has no host"));
        }
        // As in redis-cli, a single word is the password.
        let (user, password) = credentials.split_once(':').unwrap_or(("", credentials));
        let [user, password] = [user, password].map(|part| {
            (!part.is_empty()).then(|| percent_decode_str(part).decode_utf8_lossy().into_owned())
        });
        Ok(Address { host, port, is_tls, user, password })
    }
}

fn is_port(text: &str) -> bool {
    text.parse::<u16>().is_ok()
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.contains(':') {
            true => write!(f, "[{}]:{}", self.host, self.port),
            false => write!(f, "{}:{}", self.host, self.port),
        }
    }
}

impl fmt::Debug for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_urls_are_read() {
        for (text, shown, is_tls, user, password) in [
            ("a.example:7000", "a.example:7000", false, None, None),
            ("127.0.0.1:7000@17000,a.example", "127.0.0.1:7000", false, None, None),
            ("::1:7000", "[::1]:7000", false, None, None),
            ("redis://a.example", "a.example:6379", false, None, None),
            ("REDISS://[::1]/0", "[::1]:6379", true, None, None),
            ("redis://word@a.example:1/", "a.example:1", false, None, Some("word")),
            ("valkeys://ann:p%40/@x@a.example:1", "a.example:1", true, Some("ann"), Some("p@/@x")),
        ] {
            let found: Address = text.parse().unwrap();
            assert_eq!((&*found.to_string(), found.is_tls), (shown, is_tls), "{text}");
            assert_eq!((found.user.as_deref(), found.password.as_deref()), (user, password));
        }
    }

    #[test]
    fn no_error_repeats_a_password() {
        for text in ["http://a:secret@h:1", "redis://:secret@h:x", "secret@h:1", "redis://:secret@"]
        {
            let message = text.parse::<Address>().unwrap_err().to_string();
            assert!(!message.contains("secret"), "{message}");
        }
        let message = "redis://ann:secret".parse::<Address>().unwrap_err().to_string();
        assert!(!message.contains("secret"), "{message}");
    }
}
