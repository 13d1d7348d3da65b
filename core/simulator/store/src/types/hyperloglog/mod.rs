//! HyperLogLog: approximate counting of distinct elements in at most 12 KB.
//!
//! An exact distinct count must store every element. A HyperLogLog hashes each element and keeps
//! only the longest runs of zero bits seen: a hash with ten zeros in a row suggests about a
//! thousand elements.
//!
//! The rule (Redis 7.0, `hyperloglog.c: pfaddCommand, pfcountCommand, pfmergeCommand`): a
//! HyperLogLog is a string, which GET and SET handle like any other. PFADD replies 1 if a register
//! changed or the key is new. PFCOUNT of one key caches its result in the string, and is therefore
//! propagated; of several keys, it estimates their union. PFMERGE stores the union in the first
//! key, including that key's old content.

pub(crate) mod debug;
mod dense;
mod element;
mod estimate;
mod sparse;
mod stored;

use bytes::Bytes;

use crate::execute::{Call, CommandResult};
use crate::types::string::{WRITE_GROW, WRITE_GROW_FAST};
use crate::{
    BeginSearch, DataCommand, EventClasses, FindKeys, Flags, Group, KeyRule, KeySpec, KeyUse,
    Reply, Spec,
};
use element::{REGISTERS, RegisterRank};
use estimate::Histogram;
use stored::{HllEncoding, HllView};

const HYPERLOGLOG: Spec =
    Spec { keys: KeySpec::ONE, since: "2.8.9", group: Group::HyperLogLog, ..Spec::BLANK };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "pfadd",
            arity: -2,
            flags: WRITE_GROW_FAST,
            usage: "key [element ...]",
            summary: "Add elements to a HyperLogLog",
            uses: &[KeyUse::GROWS],
            ..HYPERLOGLOG
        },
        run: pfadd,
    },
    DataCommand {
        spec: Spec {
            name: "pfcount",
            arity: -2,
            flags: Flags::READONLY.with(Flags::MAY_REPLICATE),
            keys: KeySpec::ALL,
            usage: "key [key ...]",
            summary: "Estimate the cardinality of the union of HyperLogLogs",
            uses: &[KeyUse::ESTIMATES],
            ..HYPERLOGLOG
        },
        run: pfcount,
    },
    DataCommand {
        spec: Spec {
            name: "pfmerge",
            arity: -2,
            flags: WRITE_GROW.with(Flags::READS_OTHERS),
            keys: KeySpec::ALL,
            usage: "destination [source ...]",
            summary: "Merge HyperLogLogs into a destination key",
            rules: &[
                KeyRule::at(1, KeyUse::CHANGES_AND_GROWS),
                KeyRule {
                    does: KeyUse::READS,
                    begin: BeginSearch::At(2),
                    find: FindKeys::Range { last: -1, step: 1, limit: 0 },
                },
            ],
            ..HYPERLOGLOG
        },
        run: pfmerge,
    },
];

/// Returns the HyperLogLog at `key`; an error if the value is not one.
fn look_up<'a>(call: &'a mut Call, key: &[u8]) -> Result<Option<HllView<'a>>, Reply> {
    call.get_string(key)?.map(|text| HllView::read(text)).transpose()
}

/// PFADD. On a corrupt value, elements added before the corruption is detected remain, as in Redis.
fn pfadd(call: &mut Call) -> CommandResult {
    let (key, elements, sizes) = (&call.args[1], &call.args[2..], call.context.sizes);
    let is_new = look_up(call, key)?.is_none();
    let changed = call.modify_string(key, |text| -> Result<bool, Reply> {
        if is_new {
            *text = stored::empty();
        }
        let mut changed = is_new;
        for element in elements {
            changed |= stored::raise(text, RegisterRank::of(element), &sizes)?;
        }
        Ok(changed)
    })??;
    if !changed {
        return Ok(Reply::Integer(0).into());
    }
    call.notify(EventClasses::STRING, "pfadd", key);
    Ok(call.changed(Reply::Integer(1), vec![key.clone()]))
}

fn pfcount(call: &mut Call) -> CommandResult {
    let [_, key] = &call.args[..] else {
        let (ranks, _) = merged(call, &call.args[1..])?;
        let histogram = Histogram::of(ranks.into_iter().map(|rank| (rank, 1)));
        return Ok(Reply::Integer(histogram.estimate()).into());
    };
    let Some(stored) = look_up(call, key)? else {
        return Ok(Reply::Integer(0).into());
    };
    if let Some(last) = stored.cached_estimate() {
        return Ok(Reply::Integer(last).into());
    }
    let estimate = stored.estimate()?;
    call.modify_string(key, |text| stored::cache_estimate(text, estimate))?;
    Ok(call.changed(Reply::Integer(estimate), vec![key.clone()]))
}

fn pfmerge(call: &mut Call) -> CommandResult {
    let (key, sizes) = (&call.args[1], call.context.sizes);
    let (ranks, form) = merged(call, &call.args[1..])?;
    call.modify_string(key, |text| -> Result<(), Reply> {
        if text.is_empty() {
            *text = stored::empty();
        }
        if form == HllEncoding::Dense {
            stored::make_dense(text)?;
        }
        for (register, rank) in ranks.into_iter().enumerate().filter(|(_, rank)| *rank > 0) {
            stored::raise(text, RegisterRank { register, rank }, &sizes)?;
        }
        stored::invalidate_cache(text);
        Ok(())
    })??;
    call.notify(EventClasses::STRING, "pfadd", key);
    Ok(call.changed(Reply::ok(), vec![key.clone()]))
}

/// Returns the per-register maximum over `keys`, and the sparse encoding if all of them are sparse.
fn merged(call: &mut Call, keys: &[Bytes]) -> Result<(Vec<u8>, HllEncoding), Reply> {
    let (mut highest, mut form) = (vec![0; REGISTERS], HllEncoding::Sparse);
    for key in keys {
        let Some(stored) = look_up(call, key)? else { continue };
        if stored.form == HllEncoding::Dense {
            form = HllEncoding::Dense;
        }
        let ranks = stored.ranks()?;
        highest.iter_mut().zip(ranks).for_each(|(highest, rank)| *highest = rank.max(*highest));
    }
    Ok((highest, form))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_server::Server;

    /// Returns the CRC64 in the key's DUMP payload.
    fn checksum(server: &mut Server, key: &str) -> u64 {
        let Reply::Bulk(dump) = server.run(&format!("DUMP {key}")).reply else {
            panic!("{key} is there")
        };
        u64::from_be_bytes(*dump.last_chunk().unwrap())
    }

    fn add(server: &mut Server, key: &str, numbers: std::ops::RangeInclusive<u32>) {
        let numbers: Vec<String> = numbers.map(|number| number.to_string()).collect();
        server.run(&format!("PFADD {key} {}", numbers.join(" ")));
    }

    /// The expected estimates and bytes come from a real server.
    #[test]
    fn a_string_grows_as_on_the_real_server() {
        let (mut server, mut added) = (Server::master(), 0);
        for (all, estimate, len, expected) in [
            (1, 1, 21, 0xda37_d69c_ab48_7e92),
            (10, 10, 47, 0x2ab0_dfce_2021_a445),
            (100, 100, 287, 0xf53c_340a_18b9_650b),
            (1_000, 1_001, 1_922, 0x54fd_fcfa_90f2_7971),
            (1_500, 1_512, 2_766, 0xa53f_294b_75a4_d82f),
            (5_000, 4_985, 12_304, 0xd53c_af6a_b582_0337),
            (100_000, 99_562, 12_304, 0x8c93_5668_b631_2f68),
        ] {
            add(&mut server, "k", added + 1..=all);
            added = all;
            assert_eq!(server.run("PFCOUNT k").reply, Reply::Integer(estimate));
            assert_eq!(server.run("STRLEN k").reply, Reply::Integer(len));
            assert_eq!(checksum(&mut server, "k"), expected, "{all}");
        }
        add(&mut server, "a", 1..=300);
        add(&mut server, "b", 200..=700);
        server.replies(&[
            ("PFCOUNT a b", "(integer) 706"),
            ("PFMERGE m a b", "OK"),
            ("PFDEBUG ENCODING m", "sparse"),
        ]);
        assert_eq!(checksum(&mut server, "m"), 0x5611_4c6c_c4a8_90d7);
        server.replies(&[("PFCOUNT m", "(integer) 706")]);
        assert_eq!(checksum(&mut server, "m"), 0xafb0_f27e_0512_825e);
        server.replies(&[("PFMERGE m k", "OK"), ("PFCOUNT m", "(integer) 99562")]);
        assert_eq!(checksum(&mut server, "m"), 0x8c93_5668_b631_2f68);
    }

    #[test]
    fn what_is_none_is_refused_as_on_the_real_server() {
        let invalid = "(error) WRONGTYPE Key is not a valid HyperLogLog string value.";
        let corrupted = "(error) INVALIDOBJ Corrupted HLL object detected";
        let all_full =
            format!("SET full \"HYLL{}\\x80{}\"", "\\x00".repeat(11), "\\xff".repeat(12_288));
        let mut server = Server::master();
        server.replies(&[
            ("PFCOUNT k", "(integer) 0"),
            ("PFADD k", "(integer) 1"),
            ("PFADD k", "(integer) 0"),
            ("GET k", r#""HYLL\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x80\x7f\xff""#),
            ("SET s text", "OK"),
            ("PFADD s a", invalid),
            ("PFCOUNT k s", invalid),
            ("PFMERGE s", invalid),
            (r#"SET bad "HYLL\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x80\x10""#, "OK"),
            ("PFADD bad a", corrupted),
            ("PFCOUNT bad", corrupted),
            ("PFCOUNT bad k", corrupted),
            ("PFMERGE k bad", corrupted),
            ("PFDEBUG GETREG bad", corrupted),
            (&all_full, "OK"),
            ("PFCOUNT full", "(integer) -9223372036854775808"),
        ]);
    }

    #[test]
    fn pfcount_propagates_when_it_caches() {
        Server::master().propagates(&[
            ("pfadd k a b", "pfadd k a b"),
            ("pfadd k a", ""),
            ("pfcount k", "pfcount k"),
            ("pfcount k", ""),
            ("pfcount k k", ""),
            ("pfmerge m k", "pfmerge m k"),
            ("pfdebug decode k", ""),
            ("pfdebug todense k", "pfdebug todense k"),
            ("pfdebug getreg k", ""),
        ]);
    }
}
