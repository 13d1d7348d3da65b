//! Marked phrases: links such as `[the lost orders](#lost)` in the text of a moment or a
//! repair, which light a thing in the picture.

use hashslot_base::nearest;
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

use super::diagnostic::Diagnostics;
use super::{Inline, Markdown, Node};

/// The target of a marked phrase. Which nodes it means depends on the learner's run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Pointer {
    /// The node that was the master of the harmed shard.
    Master,
    /// The node that was its replica.
    Replica,
    /// The cable between these two.
    Link,
    /// The node at this port.
    Node(Port),
    /// The running masters.
    Masters,
    /// The replicas.
    Replicas,
    /// The stopped nodes.
    Stopped,
    /// The cables that are cut.
    Cuts,
    /// The confirmed orders without a copy.
    Uncopied,
    /// The orders that were written, but not confirmed.
    Unconfirmed,
    /// The orders that were confirmed, and then lost.
    Lost,
    /// The bubbles of the nodes that wait for a pong.
    Timer,
    /// The bubbles of the nodes that suspect a master.
    Suspicion,
    /// The bubbles of the nodes that have flagged a master FAIL.
    Failure,
    /// The bubbles of the masters that still hear a suspected one.
    Witnesses,
    /// The shop, with its counts.
    Shop,
    /// The ways on which gossip has brought a new name.
    News,
    /// The pings whose sender the receiver does not know.
    Stranger,
    /// The ways on which masters have reported a suspicion.
    Reports,
    /// The tables that lack a member.
    Tables,
    /// The ports of the nodes that have a closed one.
    Doors,
    /// The votes of the candidates.
    Votes,
    /// The waits of the replicas before they ask for votes.
    Countdown,
    /// The disk of the master of the harmed shard.
    Disk,
    /// The backlog of that master.
    Backlog,
}

const NAMES: [(&str, Pointer); 24] = [
    ("master", Pointer::Master),
    ("replica", Pointer::Replica),
    ("link", Pointer::Link),
    ("masters", Pointer::Masters),
    ("replicas", Pointer::Replicas),
    ("stopped", Pointer::Stopped),
    ("cuts", Pointer::Cuts),
    ("uncopied", Pointer::Uncopied),
    ("unconfirmed", Pointer::Unconfirmed),
    ("lost", Pointer::Lost),
    ("timer", Pointer::Timer),
    ("suspicion", Pointer::Suspicion),
    ("failure", Pointer::Failure),
    ("witnesses", Pointer::Witnesses),
    ("shop", Pointer::Shop),
    ("news", Pointer::News),
    ("stranger", Pointer::Stranger),
    ("reports", Pointer::Reports),
    ("tables", Pointer::Tables),
    ("doors", Pointer::Doors),
    ("votes", Pointer::Votes),
    ("countdown", Pointer::Countdown),
    ("disk", Pointer::Disk),
    ("backlog", Pointer::Backlog),
];

impl Pointer {
    /// Reads the target of a Markdown link, such as `#lost` or `#7001`.
    pub fn of_link(target: &str) -> Option<Pointer> {
        let name = target.strip_prefix('#')?;
        let named = NAMES.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
        named.map(|&(_, pointer)| pointer).or_else(|| Port::parse(name).map(Pointer::Node))
    }

    /// The targets of the marked phrases in `text`.
    pub fn all_in(text: &Markdown) -> Vec<Pointer> {
        names_in(text).into_iter().filter_map(Pointer::of_link).collect()
    }
}

/// Writes the target of its link.
impl std::fmt::Display for Pointer {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        match (self, NAMES.iter().find(|(_, pointer)| pointer == self)) {
            (Pointer::Node(port), _) => write!(out, "#{port}"),
            (_, named) => write!(out, "#{}", named.map_or("", |(name, _)| name)),
        }
    }
}

/// The targets of those links in the paragraphs of `text` that are only a name after `#`.
fn names_in(text: &Markdown) -> Vec<&str> {
    fn collect<'a>(inlines: &'a [Inline], names: &mut Vec<&'a str>) {
        for inline in inlines {
            match inline {
                Inline::Link { to, .. } if to.starts_with('#') && !to.contains('=') => {
                    names.push(to);
                }
                Inline::Emphasis(inner) | Inline::Strong(inner) => collect(inner, names),
                _ => {}
            }
        }
    }

    let mut names = Vec::new();
    for node in &text.nodes {
        if let Node::Paragraph(inlines) = node {
            collect(inlines, &mut names);
        }
    }
    names
}

/// Reports each marked phrase whose target is unknown. `text` begins on `line`.
pub(super) fn check(text: &Markdown, line: usize, diagnostics: &mut Diagnostics) {
    let known = NAMES.map(|(name, _)| name);
    for target in names_in(text).into_iter().filter(|it| Pointer::of_link(it).is_none()) {
        let help = match nearest(&target[1..], known) {
            Some(near) => format!("did you mean `#{near}`?"),
            None => format!("write a port, or one of: #{}", known.join(", #")),
        };
        let row = text.source.lines().position(|row| row.contains(target)).unwrap_or(0);
        diagnostics.add_line(line + row, format!("the picture has no `{target}`"), help);
    }
}
