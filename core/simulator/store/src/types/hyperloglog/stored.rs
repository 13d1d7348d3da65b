//! The string representation of a HyperLogLog.
//!
//! The rule (Redis 7.0, `hyperloglog.c: hllhdr, isHLLObjectOrReply,
//! hllSparseToDense`): the header is the magic `HYLL`, an encoding byte, three unused bytes, and
//! the cached cardinality in eight little-endian bytes, whose top bit marks it as stale. The
//! registers follow. They start sparse and become dense once a rank is too high for a run or the
//! string would exceed `hll-sparse-max-bytes`.

use bytes::BytesMut;

use super::dense;
use super::element::{REGISTERS, RegisterRank};
use super::estimate::Histogram;
use super::sparse::{self, Raised, Run, runs};
use crate::{EncodingLimits, Reply};

const MAGIC: &[u8] = b"HYLL";
const FORM_AT: usize = 4;
const COUNT_AT: usize = 8;
const HEAD_BYTES: usize = 16;
const CACHE_STALE: u64 = 1 << 63;

/// The encoding of the registers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HllEncoding {
    /// Six bits per register.
    Dense = 0,
    /// Run-length encoded.
    Sparse = 1,
}

/// A read-only view of a string with a valid HyperLogLog header.
#[derive(Clone, Copy, Debug)]
pub(super) struct HllView<'a> {
    text: &'a [u8],
    pub form: HllEncoding,
}

impl<'a> HllView<'a> {
    pub fn read(text: &'a [u8]) -> Result<HllView<'a>, Reply> {
        let has_head = text.len() >= HEAD_BYTES && text.starts_with(MAGIC);
        match has_head.then(|| text[FORM_AT]) {
            Some(0) if text.len() == HEAD_BYTES + dense::BYTES => {
                Ok(HllView { text, form: HllEncoding::Dense })
            }
            Some(1) => Ok(HllView { text, form: HllEncoding::Sparse }),
            _ => Err(Reply::error("WRONGTYPE Key is not a valid HyperLogLog string value.")),
        }
    }

    fn registers(self) -> &'a [u8] {
        &self.text[HEAD_BYTES..]
    }

    /// Iterates over the runs of a sparse HyperLogLog.
    pub fn runs(self) -> impl Iterator<Item = Run> + 'a {
        runs(self.registers())
    }

    /// Returns the cached cardinality, unless it is stale.
    pub fn cached_estimate(self) -> Option<i64> {
        let bytes = self.text[COUNT_AT..HEAD_BYTES].try_into().expect("these are eight bytes");
        i64::try_from(u64::from_le_bytes(bytes)).ok()
    }

    /// Returns the ranks of all registers; fails if a sparse value is corrupt.
    pub fn ranks(self) -> Result<Vec<u8>, Reply> {
        if self.form == HllEncoding::Dense {
            let rank = |register| dense::rank(self.registers(), register);
            return Ok((0..REGISTERS).map(rank).collect());
        }
        let (mut ranks, mut end) = (vec![0; REGISTERS], 0);
        for run in self.runs() {
            let begin = end;
            end += run.len;
            ranks.get_mut(begin..end).ok_or_else(corrupted)?.fill(run.rank);
        }
        if end == REGISTERS { Ok(ranks) } else { Err(corrupted()) }
    }

    /// Computes the estimated cardinality; fails if a sparse value is corrupt.
    pub fn estimate(self) -> Result<i64, Reply> {
        let histogram = match self.form {
            HllEncoding::Dense => Histogram::of(self.ranks()?.into_iter().map(|rank| (rank, 1))),
            HllEncoding::Sparse if self.runs().map(|run| run.len).sum::<usize>() != REGISTERS => {
                return Err(corrupted());
            }
            HllEncoding::Sparse => Histogram::of(self.runs().map(|run| (run.rank, run.len as u32))),
        };
        Ok(histogram.estimate())
    }
}

/// Returns the error for sparse runs that do not add up to the number of registers.
fn corrupted() -> Reply {
    Reply::error("INVALIDOBJ Corrupted HLL object detected")
}

/// Returns an empty sparse HyperLogLog, without a cached cardinality.
pub(super) fn empty() -> BytesMut {
    let mut text = BytesMut::from(MAGIC);
    text.extend_from_slice(&[HllEncoding::Sparse as u8, 0, 0, 0]);
    text.extend_from_slice(&CACHE_STALE.to_le_bytes());
    text.extend_from_slice(&sparse::ALL_EMPTY);
    text
}

/// Stores `estimate` as the cached cardinality.
pub(super) fn cache_estimate(text: &mut BytesMut, estimate: i64) {
    text[COUNT_AT..HEAD_BYTES].copy_from_slice(&estimate.to_le_bytes());
}

/// Marks the cached cardinality as stale.
pub(super) fn invalidate_cache(text: &mut BytesMut) {
    text[HEAD_BYTES - 1] |= 0x80;
}

/// Converts `text` to the dense encoding, if it is sparse.
pub(super) fn make_dense(text: &mut BytesMut) -> Result<(), Reply> {
    let stored = HllView::read(text)?;
    if stored.form == HllEncoding::Dense {
        return Ok(());
    }
    let ranks = stored.ranks()?;
    text.truncate(HEAD_BYTES);
    text[FORM_AT] = HllEncoding::Dense as u8;
    text.resize(HEAD_BYTES + dense::BYTES, 0);
    let packed = &mut text[HEAD_BYTES..];
    let marks = ranks.into_iter().enumerate();
    marks.for_each(|(register, rank)| dense::set_rank(packed, register, rank));
    Ok(())
}

/// Raises the register of `mark` to its rank, if lower; returns whether it changed.
pub(super) fn raise(
    text: &mut BytesMut,
    mark: RegisterRank,
    sizes: &EncodingLimits,
) -> Result<bool, Reply> {
    if text[FORM_AT] == HllEncoding::Sparse as u8 {
        match sparse::raise(text, HEAD_BYTES, mark, sizes.hll_sparse_bytes) {
            Raised::Unchanged => return Ok(false),
            Raised::Corrupt => return Err(corrupted()),
            Raised::NeedsDense => make_dense(text)?,
            Raised::Updated => {
                invalidate_cache(text);
                return Ok(true);
            }
        }
    }
    let packed = &mut text[HEAD_BYTES..];
    let is_lower = dense::rank(packed, mark.register) < mark.rank;
    if is_lower {
        dense::set_rank(packed, mark.register, mark.rank);
        invalidate_cache(text);
    }
    Ok(is_lower)
}
