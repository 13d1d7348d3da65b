//! Sorted set ranges: by rank, by score, or lexicographic.
//!
//! The rule (Redis 7.0, `t_zset.c: zslParseRange, zslParseLexRange, genericZrangebyscoreCommand,
//! genericZrangebylexCommand`): ranks count from 0, and negative ones from the end. A bound is
//! exclusive if it starts with `(`; an inclusive string bound starts with `[`, and `-` and `+` are
//! below and above all strings. LIMIT skips `offset` members and takes `count`; a negative offset
//! selects nothing, and a negative count everything.
//!
//! Each bound is modelled as a [`RangeBound`] between two members, and found by binary search.
//!
//! Members are in lexicographic order only if all have the same score. Otherwise a real server
//! starts at the first member past the lower bound and continues, whatever follows, up to the first
//! past the upper bound. We return the same members, with one search per distinct score. For a
//! large sorted set of that kind, a real server's result depends on how its skiplist was built, and
//! cannot be reproduced.

use std::ops::Range;

use bytes::Bytes;

use super::{Direction, Encoding, Scored, Zset};
use crate::double::strtod;
use crate::number::integer_argument;
use crate::{Reply, c_text};

/// The type of a range: by rank, by score or lexicographic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RangeBy {
    Rank,
    Score,
    Lex,
}

/// A parsed range of a sorted set.
pub(super) enum RangeSpec {
    /// The first and last rank, inclusive; negative ones count from the end.
    Ranks(i64, i64),
    Between(RangeBound, RangeBound),
}

/// A range bound, as a position between two members or beyond all of them.
pub(super) enum RangeBound {
    First,
    Last,
    Score(f64, Side),
    Text(Bytes, Side),
}

/// The side of a score or string on which a bound lies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Side {
    Before,
    After,
}

/// The lower or upper bound of a range.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Min,
    Max,
}

impl End {
    /// The side on which this bound lies if it is inclusive.
    fn closed(self) -> Side {
        match self {
            End::Min => Side::Before,
            End::Max => Side::After,
        }
    }

    fn open(self) -> Side {
        match self {
            End::Min => Side::After,
            End::Max => Side::Before,
        }
    }
}

/// The LIMIT option: the number of members to skip, and to take.
#[derive(Clone, Copy)]
pub(super) struct Limit {
    pub offset: i64,
    pub count: i64,
}

impl Limit {
    pub const NONE: Limit = Limit { offset: 0, count: -1 };
}

impl RangeSpec {
    /// Parses the lower and the upper bound of a range.
    pub fn parse(by: RangeBy, least: &Bytes, greatest: &Bytes) -> Result<RangeSpec, Reply> {
        let between = |read: fn(&Bytes, End) -> Option<RangeBound>, error| {
            let cuts = read(least, End::Min).zip(read(greatest, End::Max));
            cuts.map(|(from, to)| RangeSpec::Between(from, to)).ok_or_else(|| Reply::error(error))
        };
        match by {
            RangeBy::Rank => {
                Ok(RangeSpec::Ranks(integer_argument(least)?, integer_argument(greatest)?))
            }
            RangeBy::Score => between(RangeBound::of_score, "ERR min or max is not a float"),
            RangeBy::Lex => {
                between(RangeBound::of_text, "ERR min or max not valid string range item")
            }
        }
    }

    /// Resolves the range to ranks, which count from the lowest score in either direction.
    pub fn ranks(&self, zset: &Zset, direction: Direction, limit: Limit) -> Range<usize> {
        let ranks = match self {
            RangeSpec::Ranks(start, stop) => ranks_in(zset.len(), *start, *stop, direction),
            RangeSpec::Between(from, to) => BoundedRange { zset, from, to }.ranks(direction, limit),
        };
        ranks.unwrap_or(0..0)
    }

    /// Resolves the range to ascending ranks, without a limit.
    pub fn all_ranks(&self, zset: &Zset) -> Range<usize> {
        self.ranks(zset, Direction::Asc, Limit::NONE)
    }
}

fn ranks_in(len: usize, start: i64, stop: i64, direction: Direction) -> Option<Range<usize>> {
    let counted = |rank: i64| if rank < 0 { rank + len as i64 } else { rank };
    let start = usize::try_from(counted(start).max(0)).ok()?;
    let end = usize::try_from(counted(stop)).ok()?.saturating_add(1).min(len);
    let is_any = start < end;
    is_any.then(|| match direction {
        Direction::Asc => start..end,
        Direction::Desc => len - end..len - start,
    })
}

impl RangeBound {
    /// Parses a score bound with `strtod`, which allows leading spaces. The empty string is zero.
    fn of_score(text: &Bytes, end: End) -> Option<RangeBound> {
        let text = c_text(text, text.len());
        let (side, number) = match text {
            [b'(', number @ ..] => (end.open(), number),
            _ => (end.closed(), text),
        };
        let read = strtod(number);
        let is_number = read.rest.is_empty() && !read.value.is_nan();
        is_number.then_some(RangeBound::Score(read.value, side))
    }

    fn of_text(text: &Bytes, end: End) -> Option<RangeBound> {
        match &text[..] {
            [b'-'] | [b'-', 0, ..] => Some(RangeBound::First),
            [b'+'] | [b'+', 0, ..] => Some(RangeBound::Last),
            [b'(', ..] => Some(RangeBound::Text(text.slice(1..), end.open())),
            [b'[', ..] => Some(RangeBound::Text(text.slice(1..), end.closed())),
            _ => None,
        }
    }

    /// Whether the bound lies after the member `one`.
    fn is_after(&self, one: &Scored) -> bool {
        match self {
            RangeBound::First => false,
            RangeBound::Last => true,
            RangeBound::Score(score, Side::Before) => one.score < *score,
            RangeBound::Score(score, Side::After) => one.score <= *score,
            RangeBound::Text(text, Side::Before) => one.member < text,
            RangeBound::Text(text, Side::After) => one.member <= text,
        }
    }
}

/// A score or lexicographic range, bound to a sorted set.
struct BoundedRange<'a> {
    zset: &'a Zset,
    from: &'a RangeBound,
    to: &'a RangeBound,
}

impl BoundedRange<'_> {
    fn ranks(&self, direction: Direction, limit: Limit) -> Option<Range<usize>> {
        let (zset, len) = (self.zset, self.zset.len());
        let has_any =
            self.to.is_after(zset.ranked.first()?) && !self.from.is_after(zset.ranked.last()?);
        let offset = usize::try_from(limit.offset).ok().filter(|_| has_any)?;
        let count = usize::try_from(limit.count).unwrap_or(usize::MAX);
        match direction {
            Direction::Asc => {
                let first = self.next(self.from, 0);
                self.to.is_after(zset.ranked.get(first)?).then_some(())?;
                let begin = first.saturating_add(offset).min(len);
                Some(begin..self.next(self.to, begin).min(begin.saturating_add(count)))
            }
            Direction::Desc => {
                let last = self.previous(self.to, len).checked_sub(1)?;
                (!self.from.is_after(zset.ranked.get(last)?)).then_some(())?;
                let end = (last + 1).saturating_sub(offset);
                Some(self.previous(self.from, end).max(end.saturating_sub(count))..end)
            }
        }
    }

    /// Returns the first rank from `rank` on whose member lies after `cut`.
    fn next(&self, cut: &RangeBound, mut rank: usize) -> usize {
        while let Some(score) = self.score_at(rank) {
            rank = rank.max(self.count_before(cut, score));
            if self.is_in_order() || self.score_at(rank) == Some(score) {
                break;
            }
        }
        rank
    }

    /// Returns the greatest exclusive end, up to `end`, whose last member lies before `cut`.
    fn previous(&self, cut: &RangeBound, mut end: usize) -> usize {
        let score_before = |end: usize| self.score_at(end.checked_sub(1)?);
        while let Some(score) = score_before(end) {
            end = end.min(self.count_before(cut, score));
            if self.is_in_order() || score_before(end) == Some(score) {
                break;
            }
        }
        end
    }

    fn score_at(&self, rank: usize) -> Option<f64> {
        self.zset.ranked.get(rank).map(|one| one.score)
    }

    /// Counts the members before `cut`. If members are ordered only within each score, counts those
    /// with a lower score plus those of `score` that are before `cut`.
    fn count_before(&self, cut: &RangeBound, score: f64) -> usize {
        let is_asked = |one: &Scored| one.score == score || self.is_in_order();
        self.zset.count_while(|one| match is_asked(one) {
            true => cut.is_after(one),
            false => one.score < score,
        })
    }

    /// Whether a single binary search finds a bound, or at least does no worse than a real server.
    fn is_in_order(&self) -> bool {
        matches!(self.from, RangeBound::Score(..)) || self.zset.form == Encoding::Skiplist
    }
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn ends_are_read_as_by_the_real_server() {
        Server::master().replies(&[
            ("ZADD k -1 a 0 b 1 c inf d", "(integer) 4"),
            ("ZCOUNT k -inf +inf", "(integer) 4"),
            ("ZCOUNT k (-inf (inf", "(integer) 3"),
            ("ZCOUNT k \"\" (", "(integer) 0"),
            ("ZCOUNT k \"\" \"\"", "(integer) 1"),
            ("ZCOUNT k \"( -1\" \" \\t0x1\"", "(integer) 2"),
            ("ZCOUNT k -1e999 1e999", "(integer) 4"),
            ("ZCOUNT k 1 -1", "(integer) 0"),
            ("ZCOUNT k nan 1", "(error) ERR min or max is not a float"),
            ("ZCOUNT k \" \" 1", "(error) ERR min or max is not a float"),
            ("ZCOUNT k 0 [1", "(error) ERR min or max is not a float"),
            ("ZLEXCOUNT k - +", "(integer) 4"),
            ("ZLEXCOUNT k + -", "(integer) 0"),
            ("ZLEXCOUNT k [a (c", "(integer) 2"),
            ("ZLEXCOUNT k ( [b", "(integer) 2"),
            ("ZLEXCOUNT k a [b", "(error) ERR min or max not valid string range item"),
            ("ZLEXCOUNT k -a +", "(error) ERR min or max not valid string range item"),
        ]);
    }

    /// The expected replies come from a real server, although Redis leaves them unspecified.
    #[test]
    fn a_lex_range_over_mixed_scores_starts_at_the_first_match() {
        Server::master().replies(&[
            ("ZADD k 1 d 2 a 2 f 3 b 4 e", "(integer) 5"),
            ("ZRANGEBYLEX k [b [e", "1) \"d\"\n2) \"a\""),
            ("ZRANGEBYLEX k [b [e LIMIT 1 9", "1) \"a\""),
            ("ZRANGEBYLEX k [b [e LIMIT 3 9", "1) \"b\"\n2) \"e\""),
            ("ZREVRANGEBYLEX k [e [b", "1) \"e\"\n2) \"b\"\n3) \"f\""),
            ("ZREVRANGEBYLEX k [d [b", "1) \"b\"\n2) \"f\""),
            ("ZLEXCOUNT k [e [z", "(integer) 3"),
            ("ZRANGEBYLEX k - [c", "(empty array)"),
        ]);
    }
}
