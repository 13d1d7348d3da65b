//! The `look` block: opens and highlights UI elements, frames the picture, and names a moment. It
//! has no effect on the run.

use hashslot_base::{TextError, nearest};
use hashslot_sim::step::Port;
use serde::{Deserialize, Serialize};

use super::blocks::{Fence, SourceLine};
use super::diagnostic::Diagnostics;
use super::names::Names;
use super::{Block, Framing, NamedMoment};

/// A `look` block: UI elements to highlight, one per line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Look {
    /// The 1-based line number of the opening fence.
    pub line: usize,
    /// The elements to highlight.
    pub sights: Vec<LookTarget>,
    /// The nodes, layers or sequence diagram for the following blocks; `None` keeps the last ones.
    #[serde(default)]
    pub framing: Option<Framing>,
    /// The moment of the learner's run that the prose below is about.
    #[serde(default)]
    pub moment: Option<NamedMoment>,
}

/// A UI element that a `look` block highlights.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LookTarget {
    /// A node.
    Node(Port),
    /// The link between two nodes.
    Link(Port, Port),
    /// A node's view of the other nodes.
    Beliefs(Port),
    /// The explanation of a node's current state.
    Why(Port),
    /// The event list.
    Events,
    /// The timeline.
    Timeline,
    /// The panel that shows which node, machine and zone failures the cluster would survive.
    Survival,
}

const MOMENT_KEYS: [&str; 2] = ["at", "beside"];

type Read = fn(&str) -> Option<LookTarget>;

/// The `look` targets: keyword, example, and the parser for the rest of the line.
const TARGETS: &[(&str, &str, Read)] = &[
    ("node", "node 7001", |rest| Port::parse(rest).map(LookTarget::Node)),
    ("link", "link 7000-7001", |rest| {
        let (one, other) = rest.split_once('-')?;
        Some(LookTarget::Link(Port::parse(one)?, Port::parse(other)?))
    }),
    ("beliefs", "beliefs 7001", |rest| Port::parse(rest).map(LookTarget::Beliefs)),
    ("why", "why 7004", |rest| Port::parse(rest).map(LookTarget::Why)),
    ("events", "events", |rest| rest.is_empty().then_some(LookTarget::Events)),
    ("timeline", "timeline", |rest| rest.is_empty().then_some(LookTarget::Timeline)),
    ("survival", "survival", |rest| rest.is_empty().then_some(LookTarget::Survival)),
];

impl LookTarget {
    /// The nodes that this target refers to.
    pub fn ports(&self) -> Vec<Port> {
        match *self {
            LookTarget::Node(node) | LookTarget::Beliefs(node) | LookTarget::Why(node) => {
                vec![node]
            }
            LookTarget::Link(one, other) => vec![one, other],
            LookTarget::Events | LookTarget::Timeline | LookTarget::Survival => Vec::new(),
        }
    }
}

pub(super) fn read(
    fence: &Fence,
    diagnostics: &mut Diagnostics,
    names: &mut Names,
) -> Option<Block> {
    let mut sights = Vec::new();
    let mut framing: Option<Framing> = None;
    let is_written = |text: &str| !text.trim().is_empty();
    let is_timing = |row: &SourceLine| timing(*row).is_some();
    for row in fence.rows().filter(|row| is_written(row.text) && !is_timing(row)) {
        if let Some((key, value)) = row.text.split_once(':')
            && let key = key.trim().to_ascii_lowercase()
            && Framing::KEYS.contains(&key.as_str())
        {
            let framing = framing.get_or_insert_default();
            match framing.read(&key, value.trim(), row.text) {
                Ok(()) if key == "nodes" => names.check_nodes(&framing.nodes, row, diagnostics),
                Ok(()) => {}
                Err(error) => diagnostics.add(row.number, error),
            }
            continue;
        }

        match read_target(row.text) {
            Ok(sight) => {
                names.check_nodes(&sight.ports(), row, diagnostics);
                sights.push(sight);
            }
            Err(error) => diagnostics.add(row.number, error),
        }
    }
    if !fence.lines.iter().any(|text| is_written(text)) {
        diagnostics.add_line(fence.line, "this points at nothing", "for example: `beliefs 7001`");
    }
    let (line, moment) = (fence.line, read_moment(fence, diagnostics));
    Some(Block::Look(Look { line, sights, framing, moment }))
}

/// The key and the value of `row`, if it is one of the lines of a moment.
fn timing(row: SourceLine<'_>) -> Option<(&'static str, &str)> {
    let (word, value) = row.text.split_once(':')?;
    let key = MOMENT_KEYS.into_iter().find(|key| key.eq_ignore_ascii_case(word.trim()))?;
    Some((key, value.trim()))
}

fn read_moment(fence: &Fence, diagnostics: &mut Diagnostics) -> Option<NamedMoment> {
    let with_key = |wanted: &'static str| {
        let rows = fence.rows().filter_map(|row| Some((row, timing(row)?)));
        rows.filter(move |(_, (key, _))| *key == wanted).map(|(row, (_, value))| (row, value))
    };

    for (row, _) in with_key("at").skip(1) {
        let help = "give each moment a `look` block and a paragraph of its own";
        diagnostics.add_line(row.number, "this block has a moment already", help);
    }
    for (row, value) in with_key("beside") {
        if !value.eq_ignore_ascii_case("redis") || with_key("at").next().is_none() {
            let help = "write `beside: redis`, with a moment such as `at: end`";
            diagnostics.add_line(row.number, "only Redis can stand beside a moment", help);
        }
    }

    let (row, value) = with_key("at").next()?;
    let moment = NamedMoment::parse(row, value);
    let moment = moment.map_err(|it| diagnostics.add_line(row.number, it.message, it.help)).ok()?;
    Some(NamedMoment { shows_redis: with_key("beside").next().is_some(), ..moment })
}

pub(crate) fn read_target(text: &str) -> Result<LookTarget, TextError> {
    let trimmed = text.trim();
    let indent = text.chars().take_while(|c| c.is_whitespace()).count();
    let (word, rest) = trimmed.split_once(' ').unwrap_or((trimmed, ""));
    let Some((_, example, read)) = TARGETS.iter().find(|(name, _, _)| *name == word) else {
        let names = || TARGETS.iter().map(|(name, _, _)| *name);
        let help = match nearest(word, names()) {
            _ if Framing::KEYS.contains(&word) || MOMENT_KEYS.contains(&word) => {
                format!("write it with a colon: `{word}: {rest}`")
            }
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("one of: {}", names().collect::<Vec<_>>().join(", ")),
        };
        let message = format!("you cannot look at `{word}`");
        return Err(TextError::new(indent + 1, word.chars().count(), message, help));
    };
    read(rest.trim()).ok_or_else(|| {
        let message = format!("`{trimmed}` points at nothing");
        let length = trimmed.chars().count();
        TextError::new(indent + 1, length, message, format!("write: {example}"))
    })
}
