//! Export of a run as a Mermaid sequence diagram.

use std::collections::BTreeSet;

use hashslot_base::ActorId;
use hashslot_sim::event::{Event, EventKind, Lifecycle};
use hashslot_view::named;

use super::Events;
use crate::export::escape::escape_controls;

pub fn write(export: &Events<'_>) -> String {
    let mut text = "sequenceDiagram\n".to_owned();
    let all: BTreeSet<ActorId> =
        export.events.iter().flat_map(|event| participants(event)).collect();
    for actor in all {
        let is_known = export.session.world().actors().any(|known| known == actor);
        let name =
            if is_known { escape_mermaid(export.names.actor(actor)) } else { "you".to_owned() };
        text += &format!("    participant {} as {name}\n", id(actor));
    }
    for event in &export.events {
        let owner = id(event.id.owner);
        let line = export.line(event);
        text += &match &event.kind {
            EventKind::Received { from: Some(from), what, .. } => {
                format!("    {}->>{owner}: {}\n", id(*from), escape_mermaid(&named(what)))
            }
            // The arrow is drawn for the arrival.
            EventKind::Sent { .. } => String::new(),
            EventKind::Life(Lifecycle::Killed | Lifecycle::Crashed) => {
                format!("    Note over {owner}: {} ✕ {}\n", line.time(), escape_mermaid(&line.text))
            }
            _ => format!("    Note over {owner}: {} {}\n", line.time(), escape_mermaid(&line.text)),
        };
    }
    text
}

fn participants(event: &Event) -> Vec<ActorId> {
    match event.kind {
        EventKind::Received { from: Some(from), .. } => vec![from, event.id.owner],
        _ => vec![event.id.owner],
    }
}

fn id(actor: ActorId) -> String {
    format!("n{}", actor.0)
}

/// Escapes the characters that Mermaid treats specially.
fn escape_mermaid(text: &str) -> String {
    let letter = |c: char| match c {
        '#' | ';' | '<' | '>' | '&' | '%' => format!("#{};", u32::from(c)),
        _ => c.to_string(),
    };
    // Two dollar signs begin a formula.
    escape_controls(text).chars().map(letter).collect::<String>().replace("$$", "#36;#36;")
}
