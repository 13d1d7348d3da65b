//! LPOS, LINSERT and LREM: list access by value.
//!
//! The rule (Redis 7.0, `t_list.c: lposCommand, linsertCommand, lremCommand`): a list is searched
//! from the head, or from the tail if LPOS's rank or LREM's count is negative. LPOS skips the
//! matches before the given rank. With COUNT it replies with an array, and 0 means all matches;
//! MAXLEN limits the elements compared. LREM removes up to `count` matches, and 0 means all.

use bytes::Bytes;

use super::{End, LIST, List};
use crate::execute::{Call, CommandResult};
use crate::number::{count_argument, integer_argument};
use crate::types::string::WRITE_GROW;
use crate::{Context, DataCommand, EventClasses, Flags, KeyUse, Reply, Spec};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "lpos",
            arity: -3,
            flags: Flags::READONLY,
            usage: "key element [RANK rank] [COUNT num-matches] [MAXLEN len]",
            summary: "Find the indexes of an element in a list",
            since: "6.0.6",
            uses: &[KeyUse::READS],
            ..LIST
        },
        run: lpos,
    },
    DataCommand {
        spec: Spec {
            name: "linsert",
            arity: 5,
            flags: WRITE_GROW,
            usage: "key BEFORE|AFTER pivot element",
            summary: "Insert a list element before or after a pivot",
            since: "2.2.0",
            uses: &[KeyUse::GROWS],
            ..LIST
        },
        run: linsert,
    },
    DataCommand {
        spec: Spec {
            name: "lrem",
            arity: 4,
            flags: Flags::WRITE,
            usage: "key count element",
            summary: "Remove occurrences of an element from a list",
            uses: &[KeyUse::SHRINKS],
            ..LIST
        },
        run: lrem,
    },
];

/// The direction and limits of a search in a list.
#[derive(Clone, Copy)]
struct Search {
    from: End,
    skipped: usize,
    /// The maximum number of matches; 0 means all.
    max_matches: usize,
    /// The maximum number of elements to compare (MAXLEN); 0 means all.
    max_len: usize,
}

impl Search {
    /// Returns the indexes of the elements equal to `element`, in search order.
    fn run(self, list: &List, element: &Bytes) -> Vec<usize> {
        let all = |limit: usize| if limit == 0 { usize::MAX } else { limit };
        let places = list.0.iter().enumerate();
        let found = |places: &mut dyn Iterator<Item = (usize, &Bytes)>| {
            let looked_at = places.take(all(self.max_len));
            let matches = looked_at.filter(|(_, known)| *known == element);
            matches.map(|(place, _)| place).skip(self.skipped).take(all(self.max_matches)).collect()
        };
        match self.from {
            End::Left => found(&mut { places }),
            End::Right => found(&mut places.rev()),
        }
    }
}

/// The shape of the LPOS reply: one index, or an array with COUNT.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LposReply {
    One,
    Many,
}

fn parse_lpos(mut words: &[Bytes], context: &Context) -> Result<(Search, LposReply), Reply> {
    let mut search = Search { from: End::Left, skipped: 0, max_matches: 1, max_len: 0 };
    let (mut rank, mut answer) = (1, LposReply::One);
    while let [word, value, rest @ ..] = words {
        match word.to_ascii_uppercase().as_slice() {
            b"RANK" => rank = parse_rank(value, context)?,
            b"COUNT" => {
                search.max_matches = count_argument(value, 0, "COUNT can't be negative")?;
                answer = LposReply::Many;
            }
            b"MAXLEN" => search.max_len = count_argument(value, 0, "MAXLEN can't be negative")?,
            _ => return Err(Reply::syntax_error()),
        }
        words = rest;
    }
    if !words.is_empty() {
        return Err(Reply::syntax_error());
    }
    if rank < 0 {
        search.from = End::Right;
    }
    match rank.checked_abs() {
        Some(rank) => search.skipped = usize::try_from(rank - 1).unwrap_or(usize::MAX),
        // Redis cannot negate `i64::MIN`, so that rank stays below the rank of every match.
        None => search.max_matches = 0,
    }
    Ok((search, answer))
}

/// Parses the rank of LPOS or the count of LREM; some versions reject `i64::MIN`.
fn signed_argument(text: &[u8], context: &Context) -> Result<i64, Reply> {
    match integer_argument(text)? {
        i64::MIN if context.dialect().ranks_have_opposites => {
            let (least, most) = (-i64::MAX, i64::MAX);
            let error = format!("ERR value is out of range, value must between {least} and {most}");
            Err(Reply::error(error))
        }
        number => Ok(number),
    }
}

fn parse_rank(text: &[u8], context: &Context) -> Result<i64, Reply> {
    match signed_argument(text, context)? {
        0 => Err(Reply::error(
            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... \
             or use negative to start from the end of the list",
        )),
        rank => Ok(rank),
    }
}

fn lpos(call: &mut Call) -> CommandResult {
    let (key, element) = (&call.args[1], &call.args[2]);
    let (search, answer) = parse_lpos(&call.args[3..], call.context)?;
    let found = call.get::<List>(key)?.map_or(Vec::new(), |list| search.run(list, element));
    let mut found = found.into_iter().map(|place| Reply::Integer(place as i64));
    Ok(match answer {
        LposReply::One => found.next().unwrap_or(Reply::Null).into(),
        LposReply::Many => Reply::Array(found.collect()).into(),
    })
}

fn linsert(call: &mut Call) -> CommandResult {
    let (key, pivot, element) = (&call.args[1], &call.args[3], &call.args[4]);
    let behind = match call.args[2].to_ascii_uppercase().as_slice() {
        b"BEFORE" => 0,
        b"AFTER" => 1,
        _ => return Err(Reply::syntax_error()),
    };
    let Some(list) = call.get::<List>(key)? else {
        return Ok(Reply::Integer(0).into());
    };
    let Some(place) = list.0.iter().position(|known| known == pivot) else {
        return Ok(Reply::Integer(-1).into());
    };
    let len = call.modify(key, |list: &mut List| {
        list.0.insert(place + behind, element.clone());
        Ok(list.len())
    })?;
    let len = len.expect("the list was searched a moment ago");
    call.notify(EventClasses::LIST, "linsert", key);
    Ok(call.changed(Reply::Integer(len as i64), vec![key.clone()]))
}

fn lrem(call: &mut Call) -> CommandResult {
    let (key, element) = (&call.args[1], &call.args[3]);
    let count = signed_argument(&call.args[2], call.context)?;
    let from = if count < 0 { End::Right } else { End::Left };
    let max_matches = usize::try_from(count.unsigned_abs()).unwrap_or(usize::MAX);
    let search = Search { from, skipped: 0, max_matches, max_len: 0 };
    let mut found = call.get::<List>(key)?.map_or(Vec::new(), |list| search.run(list, element));
    let removed = Reply::Integer(found.len() as i64);
    if found.is_empty() {
        return Ok(removed.into());
    }
    if from == End::Right {
        found.reverse();
    }
    call.modify(key, |list: &mut List| {
        list.remove_all(&found);
        Ok(())
    })?;
    call.notify(EventClasses::LIST, "lrem", key);
    Ok(call.changed(removed, vec![key.clone()]))
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const SYNTAX: &str = "(error) ERR syntax error";
    const NOT_AN_INTEGER: &str = "(error) ERR value is not an integer or out of range";

    #[test]
    fn matches_are_counted_from_either_end() {
        let all_from_right = "1) (integer) 6\n2) (integer) 3\n3) (integer) 0";
        let rank_0 = "(error) ERR RANK can't be zero: use 1 to start from the first match, 2 from \
                      the second ... or use negative to start from the end of the list";
        Server::master().replies(&[
            ("RPUSH l a b c a b c a", "(integer) 7"),
            ("LPOS l a", "(integer) 0"),
            ("LPOS l a RANK 2", "(integer) 3"),
            ("LPOS l a RANK -1", "(integer) 6"),
            ("LPOS l a RANK 4", "(nil)"),
            ("LPOS l a COUNT 0", "1) (integer) 0\n2) (integer) 3\n3) (integer) 6"),
            ("LPOS l a COUNT 2 RANK -2", "1) (integer) 3\n2) (integer) 0"),
            ("LPOS l a MAXLEN 3 COUNT 0", "1) (integer) 0"),
            ("LPOS l c MAXLEN 2", "(nil)"),
            ("LPOS l c COUNT 2 MAXLEN 2", "(empty array)"),
            ("LPOS l a RANK -9223372036854775808", "(integer) 6"),
            ("LPOS l a RANK -9223372036854775808 COUNT 1", all_from_right),
            ("LPOS nope a", "(nil)"),
            ("LPOS nope a COUNT 1", "(empty array)"),
            ("LPOS l a RANK 0", rank_0),
            ("LPOS l a RANK x", NOT_AN_INTEGER),
            ("LPOS l a COUNT -1", "(error) ERR COUNT can't be negative"),
            ("LPOS l a MAXLEN -1", "(error) ERR MAXLEN can't be negative"),
            ("LPOS l a RANK", SYNTAX),
            ("LPOS l a FIRST 1", SYNTAX),
        ]);
    }

    #[test]
    fn elements_are_put_beside_others_and_taken_out() {
        Server::master().replies(&[
            ("RPUSH l a b c a b c a", "(integer) 7"),
            ("LINSERT l AFTER c x", "(integer) 8"),
            ("LINSERT l before c y", "(integer) 9"),
            ("LINSERT l AFTER nope z", "(integer) -1"),
            ("LINSERT nope AFTER c z", "(integer) 0"),
            ("LINSERT l BEHIND c z", SYNTAX),
            ("LREM l -2 a", "(integer) 2"),
            ("LREM l 0 b", "(integer) 2"),
            ("LREM l 1 nope", "(integer) 0"),
            ("LREM l x a", NOT_AN_INTEGER),
            ("LREM nope 1 a", "(integer) 0"),
            ("LRANGE l 0 -1", "1) \"a\"\n2) \"y\"\n3) \"c\"\n4) \"x\"\n5) \"c\""),
            ("LREM l -9223372036854775808 c", "(integer) 2"),
            ("LRANGE l 0 -1", "1) \"a\"\n2) \"y\"\n3) \"x\""),
        ]);
    }

    #[test]
    fn only_changes_have_side_effects() {
        let mut server = Server::master();
        server.propagates(&[
            ("rpush l a b a", "rpush l a b a"),
            ("lrem l 0 nope", ""),
            ("lrem l 1 a", "lrem l 1 a"),
            ("linsert l before b y", "linsert l before b y"),
            ("linsert l after nope y", ""),
        ]);
        server.emits(&[
            ("linsert l after nope y", ""),
            ("linsert l after a y", "linsert l"),
            ("lrem l 0 nope", ""),
            ("lrem l 0 y", "lrem l"),
            ("lrem l 0 b", "lrem l"),
            ("lrem l 0 a", "lrem l | del l"),
        ]);
    }
}
