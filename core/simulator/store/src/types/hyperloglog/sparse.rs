//! The sparse HyperLogLog encoding: run-length encoded registers, used while most are empty.
//!
//! The rule (Redis 7.0, `hyperloglog.c: hllSparseSet`): a run takes one byte, or two for a long run
//! of empty registers.
//! - `00nnnnnn`: n + 1 empty registers, at most 64.
//! - `01nnnnnn nnnnnnnn`: n + 1 empty registers, at most 16384.
//! - `1rrrrrnn`: n + 1 registers, at most 4, with the rank r + 1, at most 32.
//!
//! Raising a register splits its run into up to three. Adjacent runs of equal rank are then merged,
//! but only among the five runs starting at the previous one.

use bytes::BytesMut;

use super::element::RegisterRank;

/// The highest rank that the sparse encoding can store.
const RANK_MAX: u8 = 32;
/// The maximum length of a run with a non-zero rank (VAL).
const RANKED_MAX: usize = 4;
/// The maximum length of a one-byte run of empty registers (ZERO).
const SHORT_MAX: usize = 64;

/// A single XZERO run that covers all registers.
pub(super) const ALL_EMPTY: [u8; 2] = [0x7f, 0xff];

/// A run of consecutive registers with the same rank.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Run {
    /// The rank; 0 for empty registers.
    pub rank: u8,
    pub len: usize,
    /// The encoded size of the run.
    pub bytes: usize,
}

impl Run {
    /// Decodes the run at offset `at`; `None` at the end of `bytes`.
    pub fn read(bytes: &[u8], at: usize) -> Option<Run> {
        let first = *bytes.get(at)?;
        let low = usize::from(first & 0x3f);
        Some(match first >> 6 {
            0 => Run { rank: 0, len: low + 1, bytes: 1 },
            1 => {
                let second = bytes.get(at + 1).copied().unwrap_or(0);
                Run { rank: 0, len: (low << 8 | usize::from(second)) + 1, bytes: 2 }
            }
            _ => Run { rank: (first >> 2 & 0x1f) + 1, len: low % RANKED_MAX + 1, bytes: 1 },
        })
    }

    /// Appends the shortest encoding of a run; nothing if `len` is 0.
    fn write(rank: u8, len: usize, out: &mut Vec<u8>) {
        let Some(more) = len.checked_sub(1) else { return };
        match rank {
            0 if len <= SHORT_MAX => out.push(more as u8),
            0 => out.extend([0x40 | (more >> 8) as u8, more as u8]),
            _ => out.push(0x80 | (rank - 1) << 2 | more as u8),
        }
    }
}

/// Iterates over the runs in `bytes`.
pub(super) fn runs(bytes: &[u8]) -> impl Iterator<Item = Run> + '_ {
    let mut at = 0;
    std::iter::from_fn(move || {
        let run = Run::read(bytes, at)?;
        at += run.bytes;
        Some(run)
    })
}

/// The result of raising a register in the sparse encoding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Raised {
    /// The register already had this rank or a higher one.
    Unchanged,
    Updated,
    /// The rank or the resulting size exceeds the sparse encoding; nothing was changed.
    NeedsDense,
    /// The value is corrupt: the runs end before the register.
    Corrupt,
}

/// Raises the register of `mark` to its rank, if lower. The runs start at offset `begin` of `text`,
/// which may not grow beyond `bytes_max`.
pub(super) fn raise(
    text: &mut BytesMut,
    begin: usize,
    mark: RegisterRank,
    bytes_max: u64,
) -> Raised {
    if mark.rank > RANK_MAX {
        return Raised::NeedsDense;
    }
    let (mut before, mut at, mut first) = (begin, begin, 0);
    let run = loop {
        let Some(run) = Run::read(text, at) else { return Raised::Corrupt };
        if mark.register < first + run.len {
            break run;
        }
        (before, at, first) = (at, at + run.bytes, first + run.len);
    };
    if run.rank >= mark.rank {
        return Raised::Unchanged;
    }
    let mut cut = Vec::new();
    Run::write(run.rank, mark.register - first, &mut cut);
    Run::write(mark.rank, 1, &mut cut);
    Run::write(run.rank, first + run.len - mark.register - 1, &mut cut);
    let grows = cut.len() > run.bytes;
    if grows && (text.len() + cut.len() - run.bytes) as u64 > bytes_max {
        return Raised::NeedsDense;
    }
    replace(text, at, run.bytes, &cut);
    join_equal(text, before);
    Raised::Updated
}

/// Merges adjacent runs of equal rank, examining up to five runs from offset `at`.
fn join_equal(text: &mut BytesMut, mut at: usize) {
    const LOOKS: usize = 5;
    for _ in 0..LOOKS {
        let Some(run) = Run::read(text, at) else { return };
        match Run::read(text, at + run.bytes) {
            Some(next)
                if run.rank > 0 && next.rank == run.rank && run.len + next.len <= RANKED_MAX =>
            {
                let mut joined = Vec::new();
                Run::write(run.rank, run.len + next.len, &mut joined);
                replace(text, at, run.bytes + next.bytes, &joined);
            }
            _ => at += run.bytes,
        }
    }
}

/// Replaces `len` bytes at offset `at` with `by`.
fn replace(text: &mut BytesMut, at: usize, len: usize, by: &[u8]) {
    let end = (at + len).min(text.len());
    if by.len() == end - at {
        return text[at..end].copy_from_slice(by);
    }
    let rest = text[end..].to_vec();
    text.truncate(at);
    text.extend_from_slice(by);
    text.extend_from_slice(&rest);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &[u8]) -> String {
        let shown = |run: Run| format!("{}*{}", run.len, run.rank);
        runs(text).map(shown).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn runs_are_cut_and_joined() {
        let mut text = BytesMut::from(&ALL_EMPTY[..]);
        for (register, rank, expected) in [
            (100, 3, "100*0 1*3 16283*0"),
            (100, 2, "100*0 1*3 16283*0"),
            (101, 3, "100*0 2*3 16282*0"),
            (103, 3, "100*0 2*3 1*0 1*3 16280*0"),
            (102, 3, "100*0 4*3 16280*0"),
            (104, 3, "100*0 4*3 1*3 16279*0"),
            (102, 5, "100*0 2*3 1*5 2*3 16279*0"),
            (0, 32, "1*32 99*0 2*3 1*5 2*3 16279*0"),
            (16383, 1, "1*32 99*0 2*3 1*5 2*3 16278*0 1*1"),
        ] {
            raise(&mut text, 0, RegisterRank { register, rank }, 100);
            assert_eq!(shown(&text), expected, "{register} {rank}");
        }
        let len = text.len() as u64;
        let full = text.clone();
        assert_eq!(
            raise(&mut text, 0, RegisterRank { register: 50, rank: 1 }, len),
            Raised::NeedsDense
        );
        assert_eq!(
            raise(&mut text, 0, RegisterRank { register: 0, rank: 33 }, 100),
            Raised::NeedsDense
        );
        assert_eq!(
            raise(&mut text, 0, RegisterRank { register: 16384, rank: 1 }, 100),
            Raised::Corrupt
        );
        assert_eq!(text, full);
    }
}
