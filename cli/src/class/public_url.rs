//! The address at which a tunnel or proxy publishes a class.

use std::fmt;
use std::str::FromStr;

use axum::http::Uri;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicUrl {
    /// As a browser sends it: the scheme, the host, and a port other than the scheme's default.
    pub origin: String,
    pub host: String,
    /// Empty, or with a slash at its start and none at its end.
    pub path: String,
}

impl FromStr for PublicUrl {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<PublicUrl, &'static str> {
        const FORM: &str = "write the whole address that students open, without ? or #, as in \
                            https://example.org/class/";
        let uri: Uri = text.trim().parse().map_err(|_| FORM)?;
        let (scheme, host) = uri.scheme_str().zip(uri.host()).ok_or(FORM)?;
        let (scheme, host) = (scheme.to_ascii_lowercase(), host.to_ascii_lowercase());
        let default_port = match &*scheme {
            "http" => 80,
            "https" => 443,
            _ => return Err(FORM),
        };
        if text.contains(['?', '#', '@', '{', '}', '*']) || uri.path().contains("/:") {
            return Err(FORM);
        }
        let port = uri.port_u16().filter(|&port| port != default_port);
        let port = port.map(|port| format!(":{port}")).unwrap_or_default();
        let path = uri.path().trim_end_matches('/').to_owned();
        Ok(PublicUrl { origin: format!("{scheme}://{host}{port}"), host, path })
    }
}

impl fmt::Display for PublicUrl {
    /// Ends with a slash, since the page loads its files by relative addresses.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}/", self.origin, self.path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_gets_the_form_that_a_browser_uses() {
        let shown = |text: &str| text.parse::<PublicUrl>().map(|url| url.to_string());
        assert_eq!(shown("HTTPS://Lab.Example:443/a/b").unwrap(), "https://lab.example/a/b/");
        assert_eq!(shown("http://lab.example:8080").unwrap(), "http://lab.example:8080/");
        for wrong in
            ["lab.example", "ftp://a.example/", "http://a.example/?x", "http://u@a.example"]
        {
            assert!(shown(wrong).is_err(), "{wrong}");
        }
    }
}
