//! Finds a circle of redirects among the last step's requests and replies.

use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};
use hashslot_store::Reply;
use serde::{Deserialize, Serialize};

use super::Context;

/// Nodes that redirect one command to each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Circle {
    /// The ports of the nodes, in the order in which the client asks them.
    pub nodes: Vec<u16>,
    /// The number of redirects that the command has had.
    pub redirects: usize,
}

type Notes<'a, 'b> = &'a [(usize, &'b Event)];

/// Returns the circle of the last command, with the notes of its first round. `None` if the command
/// has got out of it.
pub(super) fn find<'a, 'b>(
    context: &Context,
    notes: Notes<'a, 'b>,
) -> Option<(Circle, Notes<'a, 'b>)> {
    let mut asked = None;
    // The nodes that have redirected the command, each with the index of its request.
    let mut hops: Vec<(u16, usize)> = Vec::new();
    let mut found: Option<(Circle, Notes)> = None;
    let mut is_answered = false;

    for (index, (_, event)) in notes.iter().enumerate() {
        let EventKind::Client(note) = &event.kind else { continue };
        match &**note {
            ClientNote::Asked { node, args } => {
                if std::mem::take(&mut is_answered) {
                    hops.clear();
                    found = None;
                }
                // ASKING and its command are one request.
                let port = context.port_at(*node, event.at);
                let first = asked.filter(|&(_, _, was_asking)| was_asking).map(|(_, at, _)| at);
                asked = Some((port, first.unwrap_or(index), args[..] == ["ASKING"]));
            }
            ClientNote::Redirected { to, .. } => {
                if let Some((circle, _)) = &mut found {
                    circle.redirects += 1;
                    continue;
                }
                hops.extend(asked.map(|(port, first, _)| (port, first)));
                let target = context.port_at(*to, event.at);
                found = hops.iter().position(|&(port, _)| port == target).map(|start| {
                    let nodes = hops[start..].iter().map(|&(port, _)| port).collect();
                    (Circle { nodes, redirects: hops.len() }, &notes[hops[start].1..=index])
                });
            }
            ClientNote::Answered { reply, .. } => {
                is_answered = true;
                found = found.filter(|_| matches!(reply, Reply::Error(_)));
            }
            _ => {}
        }
    }
    found
}
