//! Who announces which address, and from where that address can be reached.
//!
//! A client connects first to an address of its settings, and then to those that servers tell it.
//! Only the second kind is recorded here: these fail although the first one works.

use std::net::IpAddr;

use super::{ClientError, Deployment, Subject};
use crate::Paste;
use crate::copy::snapshot::{is_flagged, split_source};
use crate::errors::ErrorKind;
use crate::paste::{PartKind, Quote};

/// The most announcements that are kept of each source.
const ANNOUNCEMENTS_MAX: usize = 1_000;

/// The part of the network in which a host has a meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Loopback, or the wildcard address: it leads every client to its own machine.
    Machine,
    /// A private network, such as that of containers or pods.
    Private,
    /// Any other IP address.
    Public,
    /// A hostname, which the text cannot place.
    Name,
}

impl Scope {
    pub fn of(host: &str) -> Scope {
        match host.trim_start_matches('-').parse::<IpAddr>() {
            Ok(ip) if ip.is_loopback() || ip.is_unspecified() => Scope::Machine,
            Ok(IpAddr::V4(ip)) if ip.is_private() => Scope::Private,
            Ok(IpAddr::V6(ip)) if ip.is_unique_local() => Scope::Private,
            Ok(_) => Scope::Public,
            Err(_) if host == "localhost" => Scope::Machine,
            Err(_) => Scope::Name,
        }
    }

    /// Whether this is the IP address of some machine as others see it.
    pub fn is_remote(self) -> bool {
        matches!(self, Scope::Private | Scope::Public)
    }
}

/// The kind of server that tells clients an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Announcer {
    Cluster,
    Sentinel,
}

/// The address of a server that seems to work, as another server tells it to clients.
pub struct Announcement<'a> {
    pub by: Announcer,
    pub node: Subject,
    /// The scope of the address at which the announcer was asked, if the text shows it.
    pub asked_in: Option<Scope>,
    /// Whether the node lists this address for itself.
    pub is_own: bool,
    pub quote: &'a Quote,
}

/// Collects the announcements in tables of nodes, in redirects, and of Sentinels.
pub fn announcements<'a>(
    paste: &'a Paste,
    errors: &[ClientError<'a>],
    deployment: Option<&Deployment<'a>>,
) -> Vec<Announcement<'a>> {
    // The hosts in a check are partly those that the user has typed.
    let tables = paste.tables.iter().filter(|table| table.kind != PartKind::ClusterCheck);
    let listed = tables.flat_map(|table| {
        let asked_in = table.source.as_deref().map(|source| Scope::of(split_source(source).0));
        table.rows.iter().filter(|row| !is_flagged(row) && row.is_connected).filter_map(
            move |row| {
                let node = Subject::at(&row.host, row.port)?;
                Some(Announcement {
                    by: Announcer::Cluster,
                    node,
                    asked_in,
                    is_own: row.has("myself"),
                    quote: &row.quote,
                })
            },
        )
    });
    let is_redirect = |error: &&ClientError| {
        matches!(
            error.kind,
            ErrorKind::Redirect | ErrorKind::Followed | ErrorKind::TooManyRedirects
        )
    };
    let redirects = errors.iter().filter(is_redirect).filter_map(|error| {
        let (node, quote) = (error.node()?, error.quote);
        Some(Announcement { by: Announcer::Cluster, node, asked_in: None, is_own: false, quote })
    });
    let monitored =
        deployment.filter(|deployment| deployment.down.is_none()).and_then(|deployment| {
            let asked_in = deployment.sentinels.first().and_then(|first| first.node.scope());
            let (node, quote) = (deployment.master.clone(), deployment.master_quote?);
            Some(Announcement { by: Announcer::Sentinel, node, asked_in, is_own: false, quote })
        });
    let cluster = listed.take(ANNOUNCEMENTS_MAX).chain(redirects.take(ANNOUNCEMENTS_MAX));
    cluster.chain(monitored).collect()
}
