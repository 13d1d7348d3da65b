//! Detects nodes whose IP address has changed, while their peers still list the old one.
//!
//! A node that has moved still prints its old address, even in its own entry. The new one comes
//! from a listing of pods or containers, or from the prompt at which the node was asked.

use std::collections::BTreeSet;
use std::net::IpAddr;

use super::members::Member;
use super::snapshot::{Snapshot, is_flagged, split_source};
use crate::paste::{Host, Quote};
use crate::report::Certainty;

/// The new address of a node.
pub struct Move {
    /// The IP address.
    pub host: String,
    /// The line of a pod or container listing that shows the address, if any.
    pub quote: Option<Quote>,
    /// How certain the address is; `Possible` if it could belong to any of the moved nodes.
    pub certainty: Certainty,
}

/// Sets [`Member::moved`] for the nodes whose address has changed. Differing addresses are normal
/// behind NAT, so they count only if one of these nodes is flagged as failing or `noaddr`.
pub fn find(snapshot: &Snapshot, members: &mut [Member]) {
    for member in members.iter_mut().filter(|member| is_ip(&member.row.host)) {
        member.moved = current(snapshot, member).filter(|now| now.host != member.row.host);
    }
    add_unnamed(snapshot, members);
    let is_lost = |member: &Member| {
        snapshot.views.iter().filter_map(|view| view.row(member.row.id)).any(is_flagged)
    };
    if !members.iter().any(|member| member.moved.is_some() && is_lost(member)) {
        members.iter_mut().for_each(|member| member.moved = None);
    }
}

/// Finds the pod or container of `member`, by its announced hostname or the name in its prompt.
pub fn listed<'a>(snapshot: &Snapshot<'a>, member: &Member) -> Option<&'a Host> {
    let source = member.view.and_then(|index| snapshot.views[index].source.as_deref());
    let names = [member.row.hostname.as_deref(), source.map(|source| split_source(source).0)];
    let mut labels = names.into_iter().flatten().filter_map(|name| name.split('.').next());
    labels.find_map(|label| snapshot.paste.hosts.iter().rfind(|host| host.name == label))
}

fn current(snapshot: &Snapshot, member: &Member) -> Option<Move> {
    if let Some(host) = listed(snapshot, member).filter(|host| is_ip(&host.ip)) {
        return Some(Move::to(host, Certainty::Certain));
    }
    let view = &snapshot.views[member.view?];
    let source = view.source.as_deref().map(|source| split_source(source).0);
    let own = view.row(view.myself).map(|row| row.host.as_str());
    let is_local = |host: &str| ["127.0.0.1", "::1", "0.0.0.0"].contains(&host);
    let host = [source, own].into_iter().flatten().find(|host| is_ip(host) && !is_local(host))?;
    Some(Move { host: host.to_owned(), quote: None, certainty: Certainty::Likely })
}

/// Guesses new addresses from a pod listing that cannot be matched by hostname. If it has as many
/// unknown addresses as there are unreachable nodes, pairs them in arbitrary order.
fn add_unnamed(snapshot: &Snapshot, members: &mut [Member]) {
    let hosts = &snapshot.paste.hosts;
    let all: BTreeSet<&str> = hosts.iter().map(|host| host.ip.as_str()).collect();
    let is_lost = |member: &Member| {
        member.moved.is_none() && is_ip(&member.row.host) && !all.contains(&*member.row.host)
    };
    let used: BTreeSet<&str> = members.iter().map(Member::host).collect();
    let free: Vec<&Host> =
        hosts.iter().filter(|host| is_ip(&host.ip) && !used.contains(&*host.ip)).collect();
    // A listing can be incomplete. A node that others reach has not moved, even if it is not there.
    let is_excerpt = members.iter().filter(|member| is_lost(member)).count() > free.len();
    let is_lost = |member: &Member| is_lost(member) && !(is_excerpt && member.is_up());
    if members.iter().filter(|member| is_lost(member)).count() == free.len() {
        for (member, host) in members.iter_mut().filter(|member| is_lost(member)).zip(free) {
            member.moved = Some(Move::to(host, Certainty::Possible));
        }
    }
}

impl Move {
    fn to(host: &Host, certainty: Certainty) -> Move {
        Move { host: host.ip.clone(), quote: Some(host.quote.clone()), certainty }
    }
}

pub fn is_ip(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok()
}
