//! The addresses at which the computers of a room may reach this one.

use std::net::{IpAddr, SocketAddr};

use crate::serve::{self, listen};

/// How the names of interfaces begin that lead to a VPN or to containers, in lower case.
const VIRTUAL: [&str; 13] = [
    "tun",
    "utun",
    "tap",
    "wg",
    "ppp",
    "ipsec",
    "tailscale",
    "zt",
    "docker",
    "br-",
    "veth",
    "virbr",
    "vmnet",
];

/// Returns the addresses of a server that listens on `bound`, the most likely first; at least one.
pub fn addresses(bound: SocketAddr) -> Vec<SocketAddr> {
    let Some(routed) = listen::lan_address(bound).map(|address| address.ip()) else {
        return vec![serve::reachable(bound)];
    };
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let interfaces: Vec<_> = interfaces.iter().map(|found| (&*found.name, found.ip())).collect();
    ranked(routed, &interfaces).into_iter().map(|ip| (ip, bound.port()).into()).collect()
}

/// The address of the default route comes first, unless a VPN has taken that route.
fn ranked(routed: IpAddr, interfaces: &[(&str, IpAddr)]) -> Vec<IpAddr> {
    let is_physical = |&&(name, ip): &&(&str, IpAddr)| {
        let name = name.to_lowercase();
        let is_virtual = name.contains("vpn") || VIRTUAL.iter().any(|lead| name.starts_with(lead));
        !is_virtual && matches!(ip, IpAddr::V4(ip) if !ip.is_loopback() && !ip.is_link_local())
    };
    let mut found: Vec<IpAddr> = interfaces.iter().filter(is_physical).map(|&(_, ip)| ip).collect();
    match found.iter().position(|&ip| ip == routed) {
        Some(index) => found[..=index].rotate_right(1),
        None => found.push(routed),
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_of_a_vpn_comes_last() {
        let [vpn, wifi, cable, docker] = [1, 2, 3, 4].map(|last| IpAddr::from([192, 0, 2, last]));
        let interfaces = [("utun3", vpn), ("en0", wifi), ("en1", cable), ("docker0", docker)];
        assert_eq!(ranked(vpn, &interfaces), [wifi, cable, vpn]);
        assert_eq!(ranked(cable, &interfaces), [cable, wifi]);
        assert_eq!(ranked(vpn, &[]), [vpn]);
    }
}
