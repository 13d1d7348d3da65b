//! Queries on the containers of a deployment.

use crate::compose::deployment::{
    Attachment, Call, Container, Deployment, Directive, Family, Network, Origin, Syntax,
};

/// The containers for which `matches` holds, with their indices.
pub fn select(
    deployment: &Deployment,
    matches: fn(&Container) -> bool,
) -> impl Iterator<Item = (usize, &Container)> {
    deployment.containers.iter().enumerate().filter(move |(_, container)| matches(container))
}

/// The value of a directive, unless it is empty.
pub fn value<'a>(container: &'a Container, name: &str) -> Option<&'a str> {
    container.server.as_ref()?.value(name).filter(|value| !value.is_empty())
}

/// A directive that the user has written, and not the image.
pub fn written<'a>(container: &'a Container, name: &str) -> Option<&'a Directive> {
    container.server.as_ref()?.get(name).filter(|directive| directive.origin != Origin::Image)
}

/// The port in a directive. The value 0 means that it is not set.
pub fn port_in(container: &Container, name: &str) -> Option<u16> {
    value(container, name)?.parse().ok().filter(|port| *port != 0)
}

pub fn port(container: &Container) -> u16 {
    port_in(container, "port").unwrap_or(if is_sentinel(container) { 26379 } else { 6379 })
}

/// The port of the host that leads to the port `inner`.
pub fn published(container: &Container, inner: u16) -> Option<u16> {
    let mut matching = container.ports.iter().filter(|ports| ports.inner.contains(&inner));
    matching.find_map(|ports| ports.first_outer?.checked_add(inner - ports.inner.start()))
}

pub fn is_node(container: &Container) -> bool {
    value(container, "cluster-enabled").is_some_and(|value| value.eq_ignore_ascii_case("yes"))
}

pub fn is_sentinel(container: &Container) -> bool {
    container.server.as_ref().is_some_and(|server| server.is_sentinel)
}

pub fn has_data(container: &Container) -> bool {
    container.server.is_some() && !is_sentinel(container)
}

/// Whether the deployment has a program that may be the client of its servers.
pub fn has_application(deployment: &Deployment) -> bool {
    deployment.containers.iter().any(|container| {
        container.image.family == Family::Other
            && container.server.is_none()
            && container.calls.is_empty()
    })
}

/// Whether the container is the only Sentinel, and `docker compose up --scale` can run more of it.
pub fn is_scalable_sentinel(deployment: &Deployment, container: &Container) -> bool {
    select(deployment, is_sentinel).count() == 1
        && container.syntax == Syntax::Compose
        && matches!(container.network, Network::Own(_))
        && container.container_name.is_none()
        && fixed_ip(container).is_none()
        && container.ports.iter().all(|ports| ports.first_outer.is_none())
}

pub fn create_call(container: &Container) -> Option<&Call> {
    container.calls.iter().find(|call| call.args.iter().any(|arg| arg == "create"))
}

/// The directive `sentinel monitor NAME HOST PORT QUORUM`.
pub fn monitor(container: &Container) -> Option<&Directive> {
    let mut directives = container.server.as_ref()?.directives.iter();
    directives
        .rfind(|own| own.name == "sentinel" && own.args.len() == 5 && own.args[0] == "monitor")
}

/// The fixed address of a container.
pub fn fixed_ip(container: &Container) -> Option<&str> {
    attachments(container).iter().find_map(|own| Some(own.ip.as_ref()?.value.as_str()))
}

/// Whether `host` is a name or the fixed address of a container.
pub fn is_at(container: &Container, host: &str) -> bool {
    fixed_ip(container) == Some(host)
        || attachments(container).iter().any(|own| own.names.contains(&host.to_lowercase()))
}

fn attachments(container: &Container) -> &[Attachment] {
    if let Network::Own(attachments) = &container.network { attachments } else { &[] }
}
