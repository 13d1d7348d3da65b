//! Read-only access to a client's pending request, for views and the record of requests.

use hashslot_base::Time;

use super::{Args, Client, Endpoint};

/// Returns the address to which a client is connecting, or from which it expects a reply.
pub fn pending_endpoint(client: &Client) -> Option<Endpoint> {
    Some(client.requests.front()?.attempt?.node)
}

/// Returns the node that holds up a client: the first that has failed its request, or else the one
/// that it waits for.
pub(super) fn awaited_endpoint(client: &Client) -> Option<Endpoint> {
    client.requests.front()?.failed.first().map(|&(node, _)| node).or(pending_endpoint(client))
}

/// Returns the command that a client is working on, and the time at which it was submitted.
pub(crate) fn pending_command(client: &Client) -> Option<(Args, Time)> {
    client.requests.front().map(|request| (request.args.clone(), request.asked_at))
}
