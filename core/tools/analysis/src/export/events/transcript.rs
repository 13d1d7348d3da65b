//! Export of a run as a redis-cli transcript: prompts, commands and replies. Other steps become
//! comments.

use hashslot_base::quote_arg;
use hashslot_sim::EventKind;
use hashslot_sim::client::ClientNote;
use hashslot_sim::session::lines_of;
use hashslot_sim::step::Step;

use super::Events;
use crate::export::escape_lines;

pub fn write(export: &Events<'_>) -> String {
    let world = export.session.world();
    let mut lines = Vec::new();
    for (place, event) in export.events.iter().enumerate() {
        let EventKind::Step(step) = &event.kind else {
            lines.extend(lines_of(world, event));
            continue;
        };
        let Step::Command { client, args, .. } = &**step else {
            lines.push(format!("# {}: {step}", export.line(event).time()));
            continue;
        };
        // The prompt shows the node to which the client first sends the command.
        let actor = world.client(client).map(|(actor, _)| actor);
        let next = export.events[place..].iter().find(|later| {
            Some(later.id.owner) == actor && matches!(later.kind, EventKind::Client(_))
        });
        let node = next.and_then(|next| match &next.kind {
            EventKind::Client(note) => match **note {
                ClientNote::Asked { node, .. } => Some(node.to_string()),
                _ => None,
            },
            _ => None,
        });
        let words: Vec<String> = args.iter().map(|arg| quote_arg(arg)).collect();
        lines.push(format!("{}> {}", node.as_deref().unwrap_or("not connected"), words.join(" ")));
    }
    lines.into_iter().map(|line| escape_lines(&(line + "\n"))).collect()
}
