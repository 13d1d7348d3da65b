//! A YAML tree of bounded depth and size, with aliases and merge keys resolved.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use granit_parser::{ErrorKind, Event, Parser, ScalarStyle, options};

use crate::paste::{Limit, ReadError, YAML_DEPTH_MAX};

/// A YAML value. An alias shares the value of its anchor.
pub struct Node {
    /// The 1-based line in the file.
    pub line: usize,
    pub last_line: usize,
    pub value: Value,
    /// Whether it has Compose's tag `!override` or `!reset`.
    pub replaces: bool,
    /// Whether a value inside it has such a tag.
    pub has_inner_tag: bool,
    /// Whether it is a number or a boolean.
    is_typed: bool,
    /// The number of values in this one, if every alias were a copy.
    size: usize,
    depth: usize,
}

pub enum Value {
    Null,
    Scalar(String),
    Sequence(Vec<Rc<Node>>),
    /// The entries, followed by those of its merge keys.
    Mapping(Vec<(Rc<Node>, Rc<Node>)>),
}

impl Node {
    fn new(line: usize, last_line: usize, value: Value) -> Node {
        Node {
            line,
            last_line,
            value,
            replaces: false,
            has_inner_tag: false,
            is_typed: false,
            size: 1,
            depth: 0,
        }
    }

    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Scalar(text) => Some(text),
            _ => None,
        }
    }

    pub fn is_string(&self) -> bool {
        self.text().is_some() && !self.is_typed
    }

    /// Whether Compose keeps the spelling of the value. It turns `010` into `8`, for example.
    pub fn is_canonical(&self) -> bool {
        self.text().filter(|_| self.is_typed).is_none_or(|text| {
            text.parse::<bool>().is_ok()
                || text.parse::<i64>().is_ok_and(|number| number.to_string() == text)
                || text.contains('.') && !text.ends_with(['0', '.']) && !text.contains(['e', '_'])
        })
    }

    pub fn items(&self) -> &[Rc<Node>] {
        match &self.value {
            Value::Sequence(items) => items,
            _ => &[],
        }
    }

    pub fn entries(&self) -> &[(Rc<Node>, Rc<Node>)] {
        match &self.value {
            Value::Mapping(entries) => entries,
            _ => &[],
        }
    }

    pub fn get(&self, key: &str) -> Option<&Node> {
        self.entries().iter().find(|(name, _)| name.text() == Some(key)).map(|(_, value)| &**value)
    }

    /// The items of a sequence, the keys of a mapping, or a scalar itself.
    pub fn members(&self) -> Vec<&Node> {
        let keys = self.entries().iter().map(|(key, _)| key);
        self.items()
            .iter()
            .chain(keys)
            .map(|node| &**node)
            .chain(self.text().map(|_| self))
            .collect()
    }
}

/// The reason why a text gives no tree.
#[derive(Debug, thiserror::Error)]
pub enum YamlError {
    #[error("line {0} is not valid YAML")]
    Syntax(usize),
    #[error(transparent)]
    Limit(#[from] ReadError),
}

/// A sequence or mapping whose end has not been read yet.
struct Open {
    line: usize,
    anchor: usize,
    is_mapping: bool,
    replaces: bool,
    resets: bool,
    children: Vec<Rc<Node>>,
}

/// Parses the documents of `text`, which follows `offset` lines of its file.
pub fn parse(text: &str, offset: usize) -> Result<Vec<Rc<Node>>, YamlError> {
    let options = options! {
        flow_nesting_limit: YAML_DEPTH_MAX,
        block_nesting_limit: YAML_DEPTH_MAX,
    };
    let (mut documents, mut open) = (Vec::new(), Vec::<Open>::new());
    let mut anchors: BTreeMap<usize, Rc<Node>> = BTreeMap::new();
    let mut total = 0;
    for event in Parser::new_from_str_with_options(text, options) {
        if event.as_ref().is_err_and(|error| *error.kind() == ErrorKind::RecursionLimitExceeded) {
            Limit::YamlDepth.check(usize::MAX)?;
        }
        let (event, span) =
            event.map_err(|error| YamlError::Syntax(offset + error.marker().line()))?;
        let (line, last_line) = (offset + span.start.line(), offset + span.end.line());
        let is_mapping = matches!(event, Event::MappingStart { .. });
        let tag = event.tag().map_or("", |tag| tag.suffix());
        let resets = tag == "reset";
        let replaces = resets || tag == "override";
        let is_plain =
            tag != "str" && matches!(event, Event::Scalar { style: ScalarStyle::Plain { .. }, .. });

        let (node, anchor, added) = match event {
            Event::Scalar { value: text, anchor_id: anchor, .. } => {
                let size = 1 + text.len() / 100;
                let is_null = is_plain && matches!(&*text, "" | "~" | "null" | "Null" | "NULL");
                let is_typed = is_plain && is_typed(&text);
                let value =
                    if is_null || resets { Value::Null } else { Value::Scalar(text.into()) };
                let node = Node { replaces, is_typed, size, ..Node::new(line, last_line, value) };
                (Rc::new(node), anchor, size)
            }
            Event::Alias { anchor_id: id, .. } => {
                let node = anchors.get(&id).ok_or(YamlError::Syntax(line))?;
                (node.clone(), 0, node.size)
            }
            Event::SequenceStart { anchor_id: anchor, .. }
            | Event::MappingStart { anchor_id: anchor, .. } => {
                open.push(Open {
                    line,
                    anchor,
                    is_mapping,
                    replaces,
                    resets,
                    children: Vec::new(),
                });
                continue;
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                let ended = open.pop().ok_or(YamlError::Syntax(line))?;
                let anchor = ended.anchor;
                (Rc::new(ended.into_node(last_line)?), anchor, 1)
            }
            _ => continue,
        };
        total += added;
        Limit::YamlValues.check(total)?;
        Limit::YamlDepth.check(node.depth)?;
        anchors.extend((anchor != 0).then(|| (anchor, node.clone())));
        open.last_mut().map_or(&mut documents, |parent| &mut parent.children).push(node);
    }
    Ok(documents)
}

/// Whether a scalar without quotes is a boolean or a decimal, octal or hexadecimal number.
fn is_typed(text: &str) -> bool {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let is_decimal = digits.starts_with(|c: char| c.is_ascii_digit())
        && digits.matches('.').count() <= 1
        && digits.chars().all(|c| c.is_ascii_digit() || "._".contains(c));
    is_decimal
        || digits.strip_prefix("0x").is_some_and(|hex| u64::from_str_radix(hex, 16).is_ok())
        || matches!(text, "true" | "True" | "TRUE" | "false" | "False" | "FALSE")
}

impl Open {
    fn into_node(self, last_line: usize) -> Result<Node, YamlError> {
        let size = 1 + self.children.iter().map(|child| child.size).sum::<usize>();
        let depth = 1 + self.children.iter().map(|child| child.depth).max().unwrap_or(0);
        let has_inner_tag = self.children.iter().any(|child| child.replaces || child.has_inner_tag);
        let value = match self.is_mapping {
            _ if self.resets => Value::Null,
            true => mapping(&self.children)?,
            false => Value::Sequence(self.children),
        };
        let node = Node::new(self.line, last_line, value);
        Ok(Node { replaces: self.replaces, has_inner_tag, size, depth, ..node })
    }
}

fn mapping(children: &[Rc<Node>]) -> Result<Value, YamlError> {
    let entries = children.as_chunks().0.iter().map(|[key, value]| (key.clone(), value.clone()));
    let (merges, mut own): (Vec<_>, Vec<_>) =
        entries.partition(|(key, _)| key.text() == Some("<<"));
    let mut keys = BTreeSet::new();
    let mut is_new = |key: &Node| keys.insert(key.text().map(str::to_owned));
    if let Some((repeated, _)) = own.iter().find(|(key, _)| !is_new(key)) {
        return Err(YamlError::Syntax(repeated.line));
    }
    let sources = merges.iter().flat_map(|(_, merge)| merge.items().iter().chain([merge]));
    own.extend(sources.flat_map(|source| source.entries()).filter(|(key, _)| is_new(key)).cloned());
    Ok(Value::Mapping(own))
}
