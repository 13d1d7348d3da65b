//! SORT and SORT_RO.
//!
//! The rule (Redis 7.0, `sort.c: sortCommandGeneric, sortCompare`): each element has a weight: the
//! element itself, or with BY the value looked up by a pattern. Weights are numbers, or strings
//! with ALPHA. A missing weight is 0, or sorts before all strings. Equal numbers are ordered by
//! element. If sorting is disabled, elements keep their natural order; but a set that is stored is
//! sorted as strings, since its order may differ on a replica. LIMIT selects a range of the result.
//! GET returns, for each element, the values looked up by its patterns. STORE saves the result as a
//! list, or deletes the key if the result is empty. A sorted set is converted to a skiplist,
//! however small it is.
//!
//! How we differ: strings are compared bytewise, as if the real server ran in the `C` locale.
//! Elements with equal string weights keep their order; a real server reorders some of them if
//! there are more than six and LIMIT selects a range.

mod options;
mod pattern;

use std::cmp::Ordering;

use bytes::Bytes;

use crate::dialect::SortedNumbers;
use crate::double::{Parsed, Range, strtod};
use crate::execute::{Call, CommandResult, wrong_type};
use crate::types::list::List;
use crate::types::string::{STRING, WRITE_GROW};
use crate::types::zset::Zset;
use crate::value::Collection;
use crate::{
    BeginSearch, Categories, DataCommand, EventClasses, FindKeys, Flags, Group, KeyRule, KeyUse,
    Outcome, Reply, Spec, Value, c_text,
};
use options::{Comparison, Direction, Options, Variant, sort_get_keys};
use pattern::lookup_by_pattern;

/// The key spec for the keys that BY and GET patterns read.
const BY_PATTERN: KeyRule = KeyRule {
    does: KeyUse {
        note: Some(
            "For the optional BY/GET keyword. It is marked 'unknown' because the key names \
             derive from the content of the key we sort",
        ),
        ..KeyUse::READS
    },
    begin: BeginSearch::Unknown,
    find: FindKeys::Unknown,
};

const STORED: KeyRule = KeyRule {
    does: KeyUse {
        note: Some(
            "For the optional STORE keyword. It is marked 'unknown' because the keyword can \
             appear anywhere in the argument array",
        ),
        ..KeyUse::REPLACES
    },
    begin: BeginSearch::Unknown,
    find: FindKeys::Unknown,
};

/// The defaults for the specs of SORT and SORT_RO.
const SORT: Spec = Spec {
    arity: -2,
    group: Group::Generic,
    finds: Some(sort_get_keys),
    categories: Some(
        Categories::SET
            .with(Categories::SORTED_SET)
            .with(Categories::LIST)
            .with(Categories::DANGEROUS),
    ),
    ..STRING
};

pub(super) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "sort",
            flags: WRITE_GROW.with(Flags::MOVABLE_KEYS).with(Flags::READS_OTHERS),
            usage: "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] \
                    [ASC|DESC] [ALPHA] [STORE destination]",
            summary: "Sort a list, set or sorted set, and optionally store the result",
            rules: &[KeyRule::at(1, KeyUse::READS), BY_PATTERN, STORED],
            ..SORT
        },
        run: |call| sort(call, Variant::Writes),
    },
    DataCommand {
        spec: Spec {
            name: "sort_ro",
            flags: Flags::READONLY.with(Flags::MOVABLE_KEYS),
            usage: "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] \
                    [ASC|DESC] [ALPHA]",
            summary: "Sort a list, set or sorted set (read-only)",
            since: "7.0.0",
            rules: &[KeyRule::at(1, KeyUse::READS), BY_PATTERN],
            finds: None,
            ..SORT
        },
        run: |call| sort(call, Variant::ReadOnly),
    },
];

fn sort(call: &mut Call, variant: Variant) -> CommandResult {
    let args = call.args;
    let mut options = Options::parse(&args[1], &args[2..], call.context, variant)?;
    let key = &args[1];
    let value = call.lookup(key).cloned();
    if !matches!(value, None | Some(Value::List(_) | Value::Set(_) | Value::Zset(_))) {
        return Err(wrong_type());
    }
    if matches!(value, Some(Value::Zset(_))) {
        call.keyspace.modify(key, |value| Zset::of_mut(value).map(Zset::convert_to_skiplist));
    }
    let is_stored_set = options.store.is_some() && matches!(value, Some(Value::Set(_)));
    if is_stored_set && options.comparison == Comparison::NoSort {
        (options.comparison, options.by) = (Comparison::Alpha, None);
    }
    let elements = match (value, options.comparison) {
        (None, _) => Vec::new(),
        (Some(value), Comparison::NoSort) => unsorted(&value, &options),
        (Some(value), _) => sorted(call, elements(&value, 0..usize::MAX), &options)?,
    };
    let mut found = Vec::new();
    for element in elements {
        match &options.gets[..] {
            [] => found.push(Some(element)),
            gets => {
                found.extend(gets.iter().map(|pattern| lookup_by_pattern(call, pattern, &element)))
            }
        }
    }
    if let Some(key) = options.store {
        return Ok(store(call, key, found));
    }
    let reply = found.into_iter().map(|text| text.map_or(Reply::Null, Reply::Bulk));
    Ok(Reply::Array(reply.collect()).into())
}

/// Returns the elements in a range of indexes, in their natural order.
fn elements(value: &Value, indexes: std::ops::Range<usize>) -> Vec<Bytes> {
    match value {
        Value::List(list) => list.0.range(indexes).cloned().collect(),
        Value::Set(set) => set.iter().skip(indexes.start).take(indexes.len()).collect(),
        Value::Zset(zset) => zset.range(indexes).map(|one| one.member.clone()).collect(),
        _ => Vec::new(),
    }
}

/// Applies LIMIT and DESC to the elements in their natural order. DESC has no effect on a set.
fn unsorted(value: &Value, options: &Options) -> Vec<Bytes> {
    let len = match value {
        Value::List(list) => list.0.len(),
        Value::Zset(zset) => zset.len(),
        Value::Set(set) => return elements(value, options.limit_range(set.len())),
        _ => 0,
    };
    let indexes = options.limit_range(len);
    match options.direction {
        Direction::Asc => elements(value, indexes),
        Direction::Desc => {
            let mut elements = elements(value, len - indexes.end..len - indexes.start);
            elements.reverse();
            elements
        }
    }
}

/// The sort key of an element.
enum Weight {
    Number(f64),
    Text(Option<Bytes>),
}

impl Weight {
    fn of(text: Option<Bytes>, options: &Options) -> Result<Weight, Reply> {
        Ok(match (options.comparison, text) {
            (Comparison::Numeric, text) => {
                Weight::Number(text.map_or(Ok(0.0), |text| number(&text, options.numbers))?)
            }
            // Redis compares C strings for a reply, but all bytes for STORE.
            (_, Some(text)) if options.store.is_none() => {
                Weight::Text(Some(text.slice_ref(c_text(&text, text.len()))))
            }
            (_, text) => Weight::Text(text),
        })
    }
}

/// Parses a numeric weight with `strtod`, restricted to the syntax `numbers`.
fn number(text: &[u8], numbers: SortedNumbers) -> Result<f64, Reply> {
    let is_hex = text.iter().any(|byte| byte.eq_ignore_ascii_case(&b'x'));
    let is_taken = match numbers {
        SortedNumbers::AsInC => true,
        SortedNumbers::DecimalOrNothing => !is_hex,
        SortedNumbers::Decimal => !is_hex && !text.is_empty(),
        SortedNumbers::Whole => {
            text.first().is_some_and(|byte| !byte.is_ascii_whitespace()) && !text.contains(&0)
        }
    };
    let Parsed { value, rest, range } = strtod(c_text(text, text.len()));
    if rest.is_empty() && is_taken && range == Range::Within && !value.is_nan() {
        return Ok(value);
    }
    Err(Reply::error("ERR One or more scores can't be converted into double"))
}

/// Compares two elements by weight; equal numeric weights are ordered by element.
fn order(one: &(Weight, Bytes), other: &(Weight, Bytes)) -> Ordering {
    match (&one.0, &other.0) {
        (Weight::Number(weight), Weight::Number(another)) => {
            let by_weight = weight.partial_cmp(another).expect("a weight is a number");
            by_weight.then_with(|| one.1.cmp(&other.1))
        }
        (Weight::Text(weight), Weight::Text(another)) => weight.cmp(another),
        _ => unreachable!("all weights are of one kind"),
    }
}

/// Sorts `elements` and applies LIMIT.
fn sorted(call: &mut Call, elements: Vec<Bytes>, options: &Options) -> Result<Vec<Bytes>, Reply> {
    let indexes = options.limit_range(elements.len());
    let weigh = |element: Bytes| {
        let text = match options.by {
            Some(pattern) => lookup_by_pattern(call, pattern, &element),
            None => Some(element.clone()),
        };
        Ok((Weight::of(text, options)?, element))
    };
    let mut weighed = elements.into_iter().map(weigh).collect::<Result<Vec<_>, Reply>>()?;
    weighed.sort_by(|one, other| match options.direction {
        Direction::Asc => order(one, other),
        Direction::Desc => order(other, one),
    });
    Ok(weighed.drain(indexes).map(|(_, element)| element).collect())
}

/// Stores the result as a list at `key`, or deletes the key if the result is empty.
fn store(call: &mut Call, key: &Bytes, found: Vec<Option<Bytes>>) -> Outcome {
    let reply = Reply::Integer(found.len() as i64);
    if !found.is_empty() {
        let elements = found.into_iter().map(Option::unwrap_or_default).collect();
        call.store(key, List::of(elements, &call.context.sizes).into_value());
        call.notify(EventClasses::LIST, "sortstore", key);
    } else if call.remove(key).is_some() {
        call.notify(EventClasses::GENERIC, "del", key);
    } else {
        return reply.into();
    }
    call.changed(reply, vec![key.clone()])
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    /// DUMP payloads of hashes with a single field: `f` is 5, `f` is 4, and `x->y` is 1.
    const HASHES: [&str; 3] = [
        r#""\x10\x0c\x0c\x00\x00\x00\x02\x00\x81f\x02\x05\x01\xff\n\x00I\xce\x93wg6\xf0\t""#,
        r#""\x10\x0c\x0c\x00\x00\x00\x02\x00\x81f\x02\x04\x01\xff\n\x00W\x135\xec\xec\xd3\xf4<""#,
        r#""\x10\x0f\x0f\x00\x00\x00\x02\x00\x84x->y\x05\x01\x01\xff\n\x00!\x04\x18\xf0\bt\x8dR""#,
    ];

    #[test]
    fn sort_ro_has_one_key() {
        let indexes = |line: &str| {
            let args = hashslot_base::split_bytes(line.as_bytes()).unwrap();
            crate::find_data_command(&args[0]).unwrap().key_positions(&args).collect::<Vec<_>>()
        };
        assert_eq!(indexes("SORT a STORE b"), [1, 3]);
        assert_eq!(indexes("SORT_RO a STORE b"), [1]);
    }

    #[test]
    fn elements_are_sorted_as_by_the_real_server() {
        Server::master().replies(&[
            ("RPUSH l 3 1.5 10 \"\" -2", "(integer) 5"),
            ("SORT l", "1) \"-2\"\n2) \"\"\n3) \"1.5\"\n4) \"3\"\n5) \"10\""),
            ("SORT l DESC LIMIT 1 2", "1) \"3\"\n2) \"1.5\""),
            ("SORT l ALPHA", "1) \"\"\n2) \"-2\"\n3) \"1.5\"\n4) \"10\"\n5) \"3\""),
            ("SORT l LIMIT -5 2", "1) \"-2\"\n2) \"\""),
            ("SORT l LIMIT 4 -1", "1) \"10\""),
            ("SORT l LIMIT 5 1", "(empty array)"),
            ("SORT l BY nosort DESC LIMIT 1 3", "1) \"\"\n2) \"10\"\n3) \"1.5\""),
            ("SORT l BY nosort ALPHA LIMIT 3 9", "1) \"\"\n2) \"-2\""),
            ("SORT l ASC STORE d", "(integer) 5"),
            ("LRANGE d 0 -1", "1) \"-2\"\n2) \"\"\n3) \"1.5\"\n4) \"3\"\n5) \"10\""),
            ("RPUSH t b A a \"b\\x00b\" \"b\\x00a\"", "(integer) 5"),
            ("SORT t", "(error) ERR One or more scores can't be converted into double"),
            ("SORT t ALPHA", "1) \"A\"\n2) \"a\"\n3) \"b\"\n4) \"b\\x00b\"\n5) \"b\\x00a\""),
            ("SORT t ALPHA DESC", "1) \"b\"\n2) \"b\\x00b\"\n3) \"b\\x00a\"\n4) \"a\"\n5) \"A\""),
            ("SORT t ALPHA STORE d", "(integer) 5"),
            ("LRANGE d 0 -1", "1) \"A\"\n2) \"a\"\n3) \"b\"\n4) \"b\\x00a\"\n5) \"b\\x00b\""),
            ("SORT nope", "(empty array)"),
            ("SORT nope STORE d", "(integer) 0"),
            ("EXISTS d", "(integer) 0"),
            ("SORT nope STORE d", "(integer) 0"),
            ("SET s x", "OK"),
            ("SORT s", "(error) WRONGTYPE Operation against a key holding the wrong kind of value"),
            ("SORT l LIMIT 1", "(error) ERR syntax error"),
            ("SORT l LIMIT x 1", "(error) ERR value is not an integer or out of range"),
            ("SORT l FOO", "(error) ERR syntax error"),
            ("SORT_RO l STORE d", "(error) ERR syntax error"),
            ("SORT_RO l DESC", "1) \"10\"\n2) \"3\"\n3) \"1.5\"\n4) \"\"\n5) \"-2\""),
            ("SORT l GET", "(error) ERR syntax error"),
        ]);
    }

    #[test]
    fn patterns_lead_to_weights_and_values() {
        Server::standalone().replies(&[
            ("RPUSH i a b c", "(integer) 3"),
            ("MSET wa 3 wb 1 {x}c no", "OK"),
            ("SORT i BY w*", "1) \"c\"\n2) \"b\"\n3) \"a\""),
            ("SORT i BY w* LIMIT 1 1 GET # GET w* GET none", "1) \"b\"\n2) \"1\"\n3) (nil)"),
            (&format!("RESTORE hb 0 {}", HASHES[0]), "OK"),
            (&format!("RESTORE hc 0 {}", HASHES[1]), "OK"),
            (&format!("RESTORE ha 0 {}", HASHES[2]), "OK"),
            ("SORT i BY h*->f DESC GET #", "1) \"b\"\n2) \"c\"\n3) \"a\""),
            ("SORT i BY h*->x->y GET h*->x->y", "1) (nil)\n2) (nil)\n3) \"1\""),
            ("SORT i BY {x}*", "(error) ERR One or more scores can't be converted into double"),
            ("SORT i BY {x}* ALPHA", "1) \"a\"\n2) \"b\"\n3) \"c\""),
            ("SORT i BY w* STORE d GET w*", "(integer) 3"),
            ("LRANGE d 0 -1", "1) \"\"\n2) \"1\"\n3) \"3\""),
            ("SORT i BY *-> ALPHA", "1) \"a\"\n2) \"b\"\n3) \"c\""),
        ]);
    }

    #[test]
    fn store_is_notified_and_propagated() {
        Server::master().emits(&[
            ("RPUSH l 2 1", "new l | rpush l"),
            ("SORT l STORE s", "new s | sortstore s"),
            ("SORT l STORE s", "sortstore s"),
            ("SORT nope STORE s", "del s"),
            ("SORT nope STORE s", ""),
            ("SET e v PXAT 1", "new e | set e | expire e"),
            ("SORT nope STORE e", "del e"),
            ("SET e v PXAT 1", "new e | set e | expire e"),
            ("SORT l STORE e", "expired e | new e | sortstore e"),
        ]);
    }
}
