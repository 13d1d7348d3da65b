//! Listings of pods and containers with their IP addresses.

use std::net::IpAddr;

use super::prefix::is_name;
use super::{is_among, is_number};

/// Whether the line is the header of a listing with a column of addresses.
pub fn is_header(line: &str) -> bool {
    let has = |names| line.split_ascii_whitespace().take(16).any(|word| is_among(word, names));
    has("NAME NAMES POD") && has("IP PODIP POD_IP") && !line.contains([',', '.'])
}

/// Parses a row of `kubectl get pods -o wide` to the pod's name and address.
pub fn pod(line: &str) -> Option<(&str, &str)> {
    let words: Vec<&str> = line.split_ascii_whitespace().take(12).collect();
    let is_ready =
        |word: &&str| word.split_once('/').is_some_and(|(a, b)| is_number(a) && is_number(b));
    let name = words[words.iter().position(is_ready)?.checked_sub(1)?];
    let ip = words.iter().find(|word| word.parse::<IpAddr>().is_ok())?;
    is_name(name).then_some((name, ip))
}

/// Parses the name and IP address from a line already known to be in a pod or container listing.
pub fn row(line: &str) -> Option<(&str, &str)> {
    let mut words = line.split_ascii_whitespace().take(8);
    let name = words.next()?.trim_matches(['/', ':']);
    let mut addresses = words.filter_map(|word| word.split('/').next());
    let ip = addresses.find(|word| word.parse::<IpAddr>().is_ok())?;
    (is_name(name) && !line.contains("ClusterIP")).then_some((name, ip))
}
