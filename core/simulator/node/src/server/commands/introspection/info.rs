//! The reply of COMMAND INFO.
//!
//! The rule (Redis 7.0, `server.c: addReplyCommandInfo, addReplyCommandKeySpecs`): name, arity,
//! flags, first key, last key, key step, ACL categories, tips, key specs, subcommands. A key spec
//! gives the start of the search (an index or a keyword) and the last key, relative to the start
//! or, if negative, to the end.

use hashslot_store::{BeginSearch, FindKeys, KeyRule, KeyUse, Reply, Spec};

use super::subcommands;
use crate::server::mode::Mode;

/// Returns the COMMAND INFO entry of a command.
pub(super) fn entry(mode: &dyn Mode, spec: &'static Spec) -> Reply {
    let below: Vec<Reply> =
        subcommands(mode, spec).into_iter().map(|spec| entry(mode, spec)).collect();
    let categories = spec.all_categories();
    let category = |name: &str| Reply::Simple(format!("@{name}").into());
    Reply::Array(vec![
        Reply::bulk(spec.name),
        Reply::Integer(i64::from(spec.arity)),
        Reply::Set(spec.flags.names().map(Reply::simple).collect()),
        Reply::Integer(i64::from(spec.keys.first)),
        Reply::Integer(i64::from(spec.keys.last)),
        Reply::Integer(i64::from(spec.keys.step)),
        Reply::Set(categories.names().map(category).collect()),
        Reply::Set(spec.tips.iter().map(|&tip| Reply::bulk(tip)).collect()),
        Reply::Set(key_specs(spec)),
        if below.is_empty() { Reply::Set(below) } else { Reply::Array(below) },
    ])
}

/// Returns a command's key specs: one for all keys, or one per key.
fn key_specs(spec: &Spec) -> Vec<Reply> {
    let (first, last, step) = (spec.keys.first, spec.keys.last, spec.keys.step);
    let span = if last < 0 { last } else { last - first };
    match spec.uses {
        [] => spec.rules.iter().map(key_rule).collect(),
        [all] => vec![key_spec(all, begin_at_index(first), range(span, step, 0))],
        each => {
            let places = each.iter().zip(first..);
            let single =
                |(key_use, index)| key_spec(key_use, begin_at_index(index), range(0, 1, 0));
            places.map(single).collect()
        }
    }
}

fn key_rule(rule: &KeyRule) -> Reply {
    let unknown = || method("unknown", Vec::new());
    let begin = match rule.begin {
        BeginSearch::At(index) => begin_at_index(index),
        BeginSearch::After(word, from) => begin_at_keyword(word, from),
        BeginSearch::Unknown => unknown(),
    };
    let find = match rule.find {
        FindKeys::Range { last, step, limit } => range(last, step, limit),
        FindKeys::Counted { count_at, first, step } => {
            let places = [("keynumidx", count_at), ("firstkey", first), ("keystep", step)];
            method("keynum", places.map(|(name, index)| number(name, index)).into())
        }
        FindKeys::Unknown => unknown(),
    };
    key_spec(&rule.does, begin, find)
}

fn key_spec(key_use: &KeyUse, begin: Reply, find: Reply) -> Reply {
    let flags = key_use.flags.iter().map(|&flag| Reply::simple(flag)).collect();
    let mut pairs = Vec::new();
    if let Some(note) = key_use.note {
        pairs.push((Reply::bulk("notes"), Reply::bulk(note)));
    }
    pairs.push((Reply::bulk("flags"), Reply::Set(flags)));
    pairs.push((Reply::bulk("begin_search"), begin));
    pairs.push((Reply::bulk("find_keys"), find));
    Reply::Map(pairs)
}

fn method(kind: &'static str, details: Vec<(Reply, Reply)>) -> Reply {
    Reply::Map(vec![
        (Reply::bulk("type"), Reply::bulk(kind)),
        (Reply::bulk("spec"), Reply::Map(details)),
    ])
}

fn number(name: &'static str, value: i32) -> (Reply, Reply) {
    (Reply::bulk(name), Reply::Integer(i64::from(value)))
}

fn begin_at_index(index: i32) -> Reply {
    method("index", vec![number("index", index)])
}

fn begin_at_keyword(word: &'static str, from: i32) -> Reply {
    let word = (Reply::bulk("keyword"), Reply::bulk(word));
    method("keyword", vec![word, number("startfrom", from)])
}

fn range(last: i32, step: i32, limit: i32) -> Reply {
    method("range", vec![number("lastkey", last), number("keystep", step), number("limit", limit)])
}
