//! Read-only access to a client's pending request, for views.

use super::{Client, Endpoint};

/// Returns the address to which a client is connecting, or from which it expects a reply.
pub fn pending_endpoint(client: &Client) -> Option<Endpoint> {
    Some(client.requests.front()?.attempt?.node)
}
