//! The replication backlog: the tail of the stream, kept for partial resyncs.
//!
//! The rule (Redis 7.0, `replication.c: feedReplicationBuffer, incrementalTrimReplicationBacklog`):
//! the stream is stored in consecutive blocks. A new block is allocated for the bytes that do not
//! fit into the previous one, with at least 16 KiB and at most a sixteenth of `repl-backlog-size`,
//! and uses the allocator's full rounded size. The oldest block is freed once the remainder still
//! exceeds `repl-backlog-size`, so the backlog can exceed it by up to two blocks.
//!
//! How we differ: a slow replica does not keep blocks from being freed, and a replica allocates
//! blocks like its master, regardless of how much each read returned.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use hashslot_store::{command_len, decode_command, for_each_chunk, push_command};

use crate::io::repl_message::ReplEntry;

/// The minimum of `repl-backlog-size`.
pub(in crate::server) const BYTES_MIN: u64 = 16 * 1024;
/// The minimum block capacity, before the allocator's rounding.
pub(in crate::server) const BLOCK_BYTES_MIN: u64 = 16 * 1024;
/// The size of a block's header.
pub(in crate::server) const BLOCK_HEAD_BYTES: u64 = 40;

/// The tail of the replication stream, in blocks. Cloning it is cheap.
#[derive(Clone, Debug)]
pub(in crate::server) struct Backlog {
    /// The blocks that are full.
    pub(in crate::server) full: imbl::Vector<Bytes>,
    /// The newest block.
    pub(in crate::server) open: Arc<BytesMut>,
    /// The free capacity of the newest block, in bytes.
    pub(in crate::server) free_bytes: u64,
    /// The offset before the first byte.
    pub(in crate::server) start: u64,
    /// The offset of the last byte.
    pub(in crate::server) end: u64,
}

impl Backlog {
    /// Creates an empty backlog that starts after `offset`.
    pub(in crate::server) fn new(offset: u64) -> Backlog {
        Backlog {
            full: imbl::Vector::new(),
            open: Arc::default(),
            free_bytes: 0,
            start: offset,
            end: offset,
        }
    }

    /// Appends a command and trims the backlog to `bytes_max`. A command that is not contiguous
    /// with the previous one resets the backlog.
    pub(in crate::server) fn push(&mut self, entry: &ReplEntry, bytes_max: u64) {
        let begin = entry.end - command_len(&entry.args);
        if begin != self.end {
            *self = Backlog::new(begin);
        }
        if entry.end - begin <= self.free_bytes {
            push_command(&entry.args, Arc::make_mut(&mut self.open));
            self.free_bytes -= entry.end - begin;
            self.end = entry.end;
            self.trim(bytes_max);
        } else {
            for_each_chunk(&entry.args, |chunk| self.append(chunk, bytes_max));
        }
    }

    /// Appends bytes, allocating new blocks as needed.
    pub(in crate::server) fn append(&mut self, mut bytes: &[u8], bytes_max: u64) {
        while !bytes.is_empty() {
            if self.free_bytes == 0 {
                self.free_bytes = block_bytes(bytes.len() as u64, bytes_max);
                if !self.open.is_empty() {
                    // Preallocate: a stream that filled one block is likely to fill the next.
                    let next = Arc::new(BytesMut::with_capacity(self.free_bytes as usize));
                    let full = std::mem::replace(&mut self.open, next);
                    self.full.push_back(Arc::unwrap_or_clone(full).freeze());
                }
            }
            let (fits, rest) = bytes.split_at(bytes.len().min(self.free_bytes as usize));
            Arc::make_mut(&mut self.open).extend_from_slice(fits);
            self.free_bytes -= fits.len() as u64;
            self.end += fits.len() as u64;
            bytes = rest;
            self.trim(bytes_max);
        }
    }

    /// Frees the oldest blocks while the remainder exceeds `bytes_max`.
    pub(in crate::server) fn trim(&mut self, bytes_max: u64) {
        while let Some(oldest) = self.full.front().map(|block| block.len() as u64)
            && self.end - self.start - oldest > bytes_max
        {
            self.full.pop_front();
            self.start += oldest;
        }
    }

    /// Returns the 1-based offset of the first byte, and the length in bytes.
    pub(in crate::server) fn span(&self) -> (u64, u64) {
        (self.start + 1, self.end - self.start)
    }

    /// Whether the backlog holds everything after `offset`.
    pub(in crate::server) fn covers(&self, offset: u64) -> bool {
        (self.start..=self.end).contains(&offset)
    }

    /// Returns the bytes after `offset`; `None` if the backlog does not hold all of them.
    pub(in crate::server) fn after(&self, offset: u64) -> Option<Bytes> {
        let mut skip = self.covers(offset).then(|| offset - self.start)? as usize;
        let mut bytes = BytesMut::with_capacity((self.end - offset) as usize);
        for block in self.full.iter().map(|block| &block[..]).chain([&self.open[..]]) {
            bytes.extend_from_slice(&block[skip.min(block.len())..]);
            skip = skip.saturating_sub(block.len());
        }
        Some(bytes.freeze())
    }

    /// Returns the whole commands after `offset`, which may lie inside a command or before the
    /// backlog's start.
    pub(in crate::server) fn commands_after(&self, offset: u64) -> Vec<ReplEntry> {
        /// Bounds the work on values that look like RESP.
        const ATTEMPTS_MAX: usize = 8;

        let offset = offset.max(self.start);
        let bytes = self.after(offset).unwrap_or_default();

        // The backlog has no index. A true boundary is one from which decoding reaches the end.
        let may_begin = |&at: &usize| bytes[at] == b'*' && (at == 0 || bytes[at - 1] == b'\n');
        let candidates = (0..bytes.len()).filter(may_begin).take(ATTEMPTS_MAX);
        let mut attempts =
            candidates.map(|at| decode_entries(bytes.slice(at..), offset + at as u64));
        let is_whole =
            |entries: &Vec<ReplEntry>| entries.last().is_some_and(|it| it.end == self.end);
        attempts.find(is_whole).unwrap_or_default()
    }
}

/// Decodes the commands in `bytes`, the part of the stream after `offset`. Returns nothing if it
/// starts inside a command, as with a miscounted offset.
pub(in crate::server) fn decode_entries(bytes: Bytes, offset: u64) -> Vec<ReplEntry> {
    let (mut rest, mut entries) = (BytesMut::from(bytes), Vec::new());
    let end = offset + rest.len() as u64;
    while rest.first() == Some(&b'*')
        && let Ok(Some(args)) = decode_command(&mut rest)
    {
        entries.push(ReplEntry { args: args.into(), end: end - rest.len() as u64, position: None });
    }
    entries
}

/// Returns the capacity of a new block allocated for `wanted` bytes.
pub(in crate::server) fn block_bytes(wanted: u64, bytes_max: u64) -> u64 {
    let most = (bytes_max / 16).max(BLOCK_BYTES_MIN);
    size_class(wanted.clamp(BLOCK_BYTES_MIN, most) + BLOCK_HEAD_BYTES) - BLOCK_HEAD_BYTES
}

/// Rounds a size of 16 KiB or more up to its jemalloc size class; there are four per power of two.
pub(in crate::server) fn size_class(bytes: u64) -> u64 {
    let step = bytes.next_power_of_two() / 8;
    bytes.next_multiple_of(step)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds the stream entry after `offset` for `SET k` with a value of `value_bytes` bytes.
    fn set(offset: u64, value_bytes: usize) -> ReplEntry {
        let value = Bytes::from(vec![b'x'; value_bytes]);
        let args = [Bytes::from_static(b"SET"), Bytes::from_static(b"k"), value];
        ReplEntry { end: offset + command_len(&args), args: args.into(), position: None }
    }

    fn filled(values: &[usize], bytes_max: u64) -> Backlog {
        let mut backlog = Backlog::new(0);
        for &value in values {
            backlog.push(&set(backlog.end, value), bytes_max);
        }
        backlog
    }

    #[test]
    fn blocks_are_as_long_as_the_allocator_makes_them() {
        for (wanted, bytes) in [
            (16_384, 16_384),
            (16_424, 20_480),
            (20_480, 20_480),
            (32_769, 40_960),
            (65_576, 81_920),
        ] {
            assert_eq!(size_class(wanted), bytes);
        }
        assert_eq!(block_bytes(1, 1 << 20), 20_440);
        assert_eq!(block_bytes(50_000, 1 << 20), 57_304);
        assert_eq!(block_bytes(200_000, 1 << 20), 81_880);
        assert_eq!(block_bytes(200_000, BYTES_MIN), 20_440);
    }

    #[test]
    fn the_oldest_block_goes_when_the_rest_is_long_enough() {
        // Each command is 1,029 bytes long, and two blocks 40,880.
        for (commands, span) in [
            (35, (1, 36_015)),
            (36, (20_441, 16_604)),
            (55, (20_441, 36_155)),
            (56, (40_881, 16_744)),
        ] {
            assert_eq!(filled(&vec![1_000; commands], BYTES_MIN).span(), span);
        }
        let mut backlog = filled(&[1_000; 500], 1 << 20);
        assert_eq!(backlog.span(), (1, 514_500));
        backlog.trim(300_000);
        assert_eq!(backlog.span(), (204_401, 310_100));
    }

    #[test]
    fn what_follows_an_offset_is_there_as_it_was_written() {
        let backlog = filled(&[10, 50_000, 3, 100_000, 20_000, 7], 100_000);
        let (first, bytes) = backlog.span();
        assert!(first > 1 && backlog.after(first - 2).is_none());
        assert!(backlog.after(first + bytes).is_none());
        assert_eq!(backlog.after(first - 1).map(|all| all.len() as u64), Some(bytes));
        assert_eq!(backlog.after(backlog.end).as_deref(), Some(&b""[..]));

        let last = [set(0, 20_000), set(set(0, 20_000).end, 7)].map(|entry| entry.end);
        let offset = backlog.end - last[1];
        let found = decode_entries(backlog.after(offset).unwrap(), offset);
        assert_eq!(
            found.iter().map(|entry| entry.end).collect::<Vec<_>>(),
            last.map(|end| offset + end)
        );
        assert_eq!(found[1].args, set(0, 7).args);
        let within = decode_entries(backlog.after(offset + 1).unwrap(), offset + 1);
        assert!(within.is_empty());
    }

    #[test]
    fn the_commands_after_any_offset_are_the_whole_ones() {
        let backlog = filled(&[10, 300, 7], 1 << 20);
        let count = |offset| backlog.commands_after(offset).len();
        let first_end = set(0, 10).end;
        assert_eq!([0, 1, first_end, first_end + 1, backlog.end].map(count), [3, 2, 2, 1, 0]);
    }

    #[test]
    fn a_command_from_elsewhere_begins_anew() {
        let mut backlog = filled(&[5, 5], 1 << 20);
        let other = set(1_000, 5);
        backlog.push(&other, 1 << 20);
        assert_eq!(backlog.span(), (1_001, other.end - 1_000));
    }
}
