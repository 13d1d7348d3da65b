//! Divides the end of a node's replication stream into few enough pieces to draw.

use hashslot_base::quote_arg;
use hashslot_node::{Node, ReplEntry};
use hashslot_store::command_len;

use super::{Content, Piece, PieceState};
use crate::events::shortened;

/// The most bytes of a backlog that a frame decodes.
const DECODED_MAX: u64 = 8 << 10;
/// The bytes before the oldest point of interest that are decoded, to show a few writes that all
/// nodes have.
const LEAD_IN: u64 = 1 << 10;
const PIECES_MAX: usize = 13;
/// The pieces that the writes which all nodes have keep, however many the others would need.
const SHARED_MIN: usize = 3;
const LOST_MAX: usize = 6;
const WORDS_MAX: usize = 3;
const WORD_CHARS_MAX: usize = 16;

/// Returns the last pieces of the stream of `node`. None of them spans one of the offsets `cuts`.
pub fn latest(node: &Node, cuts: &[u64]) -> Vec<Piece> {
    let offset = node.replication().offset();
    let mut cuts: Vec<u64> = cuts.iter().copied().filter(|&cut| 0 < cut && cut < offset).collect();
    cuts.sort();
    cuts.dedup();

    let oldest = cuts.first().map_or(offset, |&cut| cut);
    let all = read(node, 0, oldest.saturating_sub(LEAD_IN), &cuts);

    // Pieces between the same cuts have the same state at every node, and so can be merged.
    let section = |piece: &Piece| cuts.partition_point(|&cut| cut < piece.end);
    let runs: Vec<&[Piece]> = all.chunk_by(|one, next| section(one) == section(next)).collect();
    let mut room = PIECES_MAX;
    let mut kept: Vec<Vec<Piece>> = Vec::new();
    for (index, run) in runs.iter().enumerate().rev() {
        let reserved = if index == 0 { 0 } else { SHARED_MIN.min(runs[0].len()) };
        let share = (room.saturating_sub(reserved) / index.max(1)).max(1);
        kept.push(condensed(run, share));
        room = room.saturating_sub(share.min(run.len()));
    }

    let mut pieces: Vec<Piece> = kept.into_iter().rev().flatten().collect();
    let is_past = |first: &&mut Piece| first.writes() != Some(1) && first.end <= oldest;
    if let Some(first) = pieces.first_mut().filter(is_past) {
        first.content = Content::Earlier;
    }
    pieces
}

/// Returns the pieces of the stream of `node` after `fork`, as lost ones.
pub fn lost(node: &Node, fork: u64) -> Vec<Piece> {
    let pieces = condensed(&read(node, fork, fork, &[]), LOST_MAX);
    pieces.into_iter().map(|piece| Piece { state: PieceState::Lost, ..piece }).collect()
}

/// Divides the stream after `start`: into its writes from `wanted` on, as far as they can be read,
/// and before them at the sorted `cuts`.
fn read(node: &Node, start: u64, wanted: u64, cuts: &[u64]) -> Vec<Piece> {
    let offset = node.replication().offset();
    let commands =
        node.replication().commands_after(wanted.max(offset.saturating_sub(DECODED_MAX)));
    let unread = commands.first().map_or(offset, |first| first.end - command_len(&first.args));

    let bytes = cuts.iter().copied().filter(|&cut| cut < unread).chain([unread]);
    let bytes = bytes.filter(|&end| end > start).map(|end| (end, Content::Bytes));
    let writes = commands.iter().filter(|command| is_write(command)).map(|command| {
        let word = |arg: &bytes::Bytes| {
            shortened(&quote_arg(&arg[..arg.len().min(4 * WORD_CHARS_MAX)]), WORD_CHARS_MAX)
        };
        (command.end, Content::Write(command.args.iter().take(WORDS_MAX).map(word).collect()))
    });

    let mut before = start;
    let piece = |(end, content)| Piece {
        start: std::mem::replace(&mut before, end),
        end,
        content,
        state: PieceState::Held,
    };
    bytes.chain(writes).map(piece).collect()
}

fn is_write(command: &ReplEntry) -> bool {
    let spec = command.args.first().and_then(|name| hashslot_store::find_data_command(name));
    spec.is_some_and(|spec| spec.is_write())
}

/// Merges the oldest pieces of `run` so that at most `count` remain.
fn condensed(run: &[Piece], count: usize) -> Vec<Piece> {
    if run.len() <= count {
        return run.to_vec();
    }
    let (old, new) = run.split_at(run.len() - count + 1);
    let writes: Option<u64> = old.iter().map(Piece::writes).sum();
    let merged = Piece {
        end: old[old.len() - 1].end,
        content: writes.map_or(Content::Bytes, Content::Writes),
        ..old[0].clone()
    };
    [merged].into_iter().chain(new.iter().cloned()).collect()
}
