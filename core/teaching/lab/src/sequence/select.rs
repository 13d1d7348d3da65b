//! The choice of the rows and columns of a sequence.

use std::collections::BTreeSet;

use hashslot_base::{SimDuration, TextError};
use hashslot_message::{Message, message};
use hashslot_view::{Actor, RoleOnStage};

use super::events::Walk;
use super::{Column, Excerpt, Layer, Options, Row, Sequence, Shape, Tone};
use hashslot_lesson::format::sequence::CLI;
use hashslot_lesson::format::sequence::error;

/// More columns do not fit on a phone. The style sheet has a class for each.
const COLUMNS_MAX: usize = 6;
const ROWS_MAX: usize = 30;
/// Equal messages within this time share a row.
const SIMULTANEOUS: SimDuration = SimDuration::from_millis(10);

impl Sequence {
    /// Draws the steps of `excerpt`. Fails if `options` name something that the run lacks.
    pub fn of(excerpt: &Excerpt, options: &Options) -> Result<Sequence, TextError> {
        let mut walk = Walk::through(excerpt);
        let is_known = |actor: &&Actor| **actor == CLI || walk.diagram.actors().contains(actor);
        if let Some(stranger) = options.actors.iter().find(|actor| !is_known(actor)) {
            let help = "list ports, names of clients or `cli`, with commas between them";
            return Err(error(format!("this run has no `{}`", name(stranger).english()), help));
        }
        let mut rows = select(std::mem::take(&mut walk.rows), options);
        if rows.is_empty() || rows.len() > ROWS_MAX {
            return Err(error(
                format!("this sequence has {} rows, but needs 1 to {ROWS_MAX}", rows.len()),
                format!("change its steps, `sequence:`, `show:` or `hide:`{}", listed(&rows)),
            ));
        }
        let actors = actors(&rows, options)?;
        add_notes(&mut rows, options)?;
        let first_port = excerpt.session.setup().first_port;
        let column = |actor: Actor| {
            let role = walk.node(&actor).map(|node| node.role);
            let shard = excerpt.shards.iter().find(|(port, _)| Actor::Node(*port) == actor);
            let shard = shard.filter(|_| role != Some(RoleOnStage::Sentinel));
            let hue = shard.map(|(_, master)| master.abs_diff(first_port));
            let subtitle = options.subtitles.iter().find(|(other, _)| *other == actor);
            Column { actor, role, hue, subtitle: subtitle.map(|(_, text)| text.clone()) }
        };
        Ok(Sequence { columns: actors.into_iter().map(column).collect(), rows })
    }
}

impl Column {
    /// The heading of the column.
    pub fn name(&self) -> Message {
        name(&self.actor)
    }
}

fn name(actor: &Actor) -> Message {
    match actor {
        Actor::Node(port) => Message::verbatim(port.to_string()),
        Actor::Named(name) => Message::verbatim(name),
        _ => message!("client"),
    }
}

fn select(mut all: Vec<Row>, options: &Options) -> Vec<Row> {
    let (mut rows, mut omitted, mut periodic) = (Vec::new(), BTreeSet::new(), Vec::new());
    let has_column = |actor: &Actor| options.actors.is_empty() || options.actors.contains(actor);
    // No failover makes sense without FAIL or ODOWN, even if a node without a column declares it.
    let is_verdict = |row: &&mut Row| row.layer == Some(Layer::Failure) && row.tone == Tone::Fault;
    if let Some(verdict) = all.iter_mut().find(is_verdict)
        && !verdict.actors().into_iter().all(has_column)
    {
        verdict.shape = Shape::Band;
    }
    for row in &all {
        let label = row.label.english();
        let is_shown = row.layer.is_none_or(|layer| options.layers.contains(&layer))
            && row.actors().into_iter().all(has_column)
            && !options.hidden.iter().any(|text| label.contains(text))
            && row.request.is_none_or(|request| !omitted.contains(&request));
        if !is_shown {
            omitted.extend((row.tone == Tone::Command).then_some(row.position));
            continue;
        }
        if matches!(row.layer, Some(Layer::Gossip | Layer::Acks)) {
            let key = (&row.shape, label);
            if periodic.contains(&key) {
                continue;
            }
            periodic.push(key);
        }
        if !rows.last_mut().is_some_and(|last| merge(last, row)) {
            rows.push(row.clone());
        }
    }
    rows
}

/// Adds `next` to `row` if it repeats that row, or belongs to the same broadcast or ballot.
fn merge(row: &mut Row, next: &Row) -> bool {
    if row.label != next.label {
        return false;
    }
    if row.shape == next.shape {
        // A client that gives up notes its last failure twice, and a snapshot has many parts.
        row.count += usize::from(row.tone != Tone::Error && row.layer != Some(Layer::Sync));
        return true;
    }
    let (Shape::Arrows(ends, delivery), Shape::Arrows(more, other)) = (&mut row.shape, &next.shape)
    else {
        return false;
    };
    let (from, to) = &more[0];
    let is_joined = delivery == other
        && row.tone == Tone::Plain
        && next.elapsed.saturating_sub(row.elapsed) <= SIMULTANEOUS
        && (ends.iter().all(|end| end.0 == *from) || ends.iter().all(|end| end.1 == *to));
    if is_joined {
        ends.extend_from_slice(more);
    }
    is_joined
}

/// The author's columns, or else the clients and then the nodes that take part.
fn actors(rows: &[Row], options: &Options) -> Result<Vec<Actor>, TextError> {
    let mut actors = Vec::new();
    for actor in options.actors.iter().chain(rows.iter().flat_map(Row::actors)) {
        if !actors.contains(actor) {
            actors.push(actor.clone());
        }
    }
    if options.actors.is_empty() {
        actors.sort_by_key(Actor::port);
    }
    if actors.is_empty() || actors.len() > COLUMNS_MAX {
        return Err(error(
            format!("this sequence has {} columns, but needs 1 to {COLUMNS_MAX}", actors.len()),
            "name those that matter, as in `sequence: cli, 7000, 7003`",
        ));
    }
    let subtitled = options.subtitles.iter().map(|(actor, _)| actor);
    let mut named = subtitled.chain(options.notes.iter().map(|note| &note.actor));
    match named.find(|actor| !actors.contains(actor)) {
        Some(actor) => Err(error(
            format!("this sequence has no column `{}`", name(actor).english()),
            "add it to `sequence:`",
        )),
        None => Ok(actors),
    }
}

fn add_notes(rows: &mut [Row], options: &Options) -> Result<(), TextError> {
    let mut previous: Option<usize> = None;
    for note in &options.notes {
        let mut place = rows.len() - 1;
        if let Some(text) = &note.after {
            let mut candidates = (previous.map_or(0, |at| at + 1)..rows.len()).chain(previous);
            let found = candidates.find(|&at| rows[at].label.english().contains(text));
            place = found.ok_or_else(|| {
                let help = format!("quote a row, and write notes in their order{}", listed(rows));
                error(format!("this sequence has no further row with `{text}`"), help)
            })?;
            previous = found;
        }
        rows[place].notes.push((note.actor.clone(), note.text.clone()));
    }
    Ok(())
}

/// The labels of the first rows, for the end of a hint.
fn listed(rows: &[Row]) -> String {
    rows.iter().take(ROWS_MAX).flat_map(|row| ["\n    ".to_owned(), row.label.english()]).collect()
}
