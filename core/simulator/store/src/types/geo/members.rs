//! GEOADD, GEODIST, GEOHASH and GEOPOS.
//!
//! The rule (Redis 7.0, `geo.c: geoaddCommand, geodistCommand, geohashCommand, geoposCommand`):
//! GEOADD converts coordinates to scores and continues as ZADD, which is also what it propagates.
//! The others reply with null for each missing member.

use bytes::Bytes;

use super::{GEO, Point, distance, metres_in};
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_GROW;
use crate::types::zset::Zset;
use crate::{
    DataCommand, Dialect, EncodingLimits, EventClasses, Flags, KeyUse, Outcome, Reply, Spec,
};

const READ: Spec = Spec { flags: Flags::READONLY, uses: &[KeyUse::READS], ..GEO };
const EACH: Spec = Spec { arity: -2, usage: "key member [member ...]", ..READ };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "geoadd",
            arity: -5,
            flags: WRITE_GROW,
            usage: "key [NX|XX] [CH] longitude latitude member [longitude latitude member ...]",
            summary: "Add or update members of a geospatial index",
            uses: &[KeyUse::ADJUSTS],
            ..GEO
        },
        run: geoadd,
    },
    DataCommand {
        spec: Spec {
            name: "geodist",
            arity: -4,
            usage: "key member1 member2 [M|KM|FT|MI]",
            summary: "Get the distance between two geospatial members",
            ..READ
        },
        run: geodist,
    },
    DataCommand {
        spec: Spec { name: "geohash", summary: "Get the geohash strings of members", ..EACH },
        run: |call| {
            reply_per_member(call, Reply::Null, |point, _| Reply::bulk(point.geohash_string()))
        },
    },
    DataCommand {
        spec: Spec { name: "geopos", summary: "Get the longitude and latitude of members", ..EACH },
        run: |call| reply_per_member(call, Reply::NullArray, Point::reply),
    },
];

/// The NX or XX option of GEOADD.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Condition {
    Always,
    IfMissing,
    IfPresent,
}

/// The count that GEOADD returns: added members, or with CH also updated ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ReplyCount {
    Added,
    Changed,
}

/// Parses the leading options of GEOADD; also returns their number.
fn parse_options(words: &[Bytes]) -> Result<(Condition, ReplyCount, usize), Reply> {
    let (mut condition, mut answer) = (Condition::Always, ReplyCount::Added);
    let mut count = 0;
    for word in words {
        condition = match (word.to_ascii_uppercase().as_slice(), condition) {
            (b"NX", Condition::IfPresent) | (b"XX", Condition::IfMissing) => {
                return Err(Reply::syntax_error());
            }
            (b"NX", _) => Condition::IfMissing,
            (b"XX", _) => Condition::IfPresent,
            (b"CH", _) => {
                answer = ReplyCount::Changed;
                condition
            }
            _ => break,
        };
        count += 1;
    }
    Ok((condition, answer, count))
}

fn geoadd(call: &mut Call) -> CommandResult {
    let (key, words) = (&call.args[1], &call.args[2..]);
    let (condition, answer, options) = parse_options(words)?;
    let places = words[options..].chunks(3).map(|place| match place {
        [longitude, latitude, member] => Ok((member, Point::parse(longitude, latitude)?.hash())),
        _ => Err(Reply::syntax_error()),
    });
    if words.len() == options || (words.len() - options) % 3 != 0 {
        return Err(Reply::syntax_error());
    }
    let places: Vec<(&Bytes, u64)> = places.collect::<Result<_, Reply>>()?;
    let sizes = call.context.sizes;
    let [added, moved] =
        call.modify_or_create(key, |zset| Ok(put_all(zset, &places, condition, &sizes)))?;
    let reply = Reply::Integer(match answer {
        ReplyCount::Added => added,
        ReplyCount::Changed => added + moved,
    });
    if added + moved == 0 {
        return Ok(reply.into());
    }
    call.notify(EventClasses::ZSET, "zadd", key);
    let scored =
        places.iter().flat_map(|(member, hash)| [hash.to_string().into(), (*member).clone()]);
    let head = [Bytes::from_static(b"zadd"), key.clone()].into_iter();
    let told = head.chain(words[..options].iter().cloned()).chain(scored).collect::<Vec<Bytes>>();
    Ok(Outcome::changed(reply, key, told))
}

/// Sets the members' scores; returns the numbers of added and of updated members.
fn put_all(
    zset: &mut Zset,
    places: &[(&Bytes, u64)],
    condition: Condition,
    sizes: &EncodingLimits,
) -> [i64; 2] {
    let (mut added, mut moved) = (0, 0);
    for &(member, hash) in places {
        let score = hash as f64;
        match (zset.score(member), condition) {
            (Some(_), Condition::IfMissing) | (None, Condition::IfPresent) => continue,
            (Some(before), _) if before == score => continue,
            (Some(_), _) => moved += 1,
            (None, _) => added += 1,
        }
        zset.set(member, score, sizes);
    }
    [added, moved]
}

fn geodist(call: &mut Call) -> CommandResult {
    let metres = match &call.args[4..] {
        [] => 1.0,
        [unit] => metres_in(unit)?,
        _ => return Err(Reply::syntax_error()),
    };
    let (one, other) = (&call.args[2], &call.args[3]);
    let Some(zset) = call.get::<Zset>(&call.args[1])? else {
        return Ok(Reply::Null.into());
    };
    let [one, other] = [one, other].map(|member| zset.score(member).map(Point::of_score));
    let length = one.zip(other).map(|(one, other)| distance(one.distance_m(other) / metres));
    Ok(length.unwrap_or(Reply::Null).into())
}

/// Replies with an array holding a function of each named member's position, or `missing`.
fn reply_per_member(
    call: &mut Call,
    missing: Reply,
    told: fn(Point, &Dialect) -> Reply,
) -> CommandResult {
    let (members, dialect) = (&call.args[2..], call.context.dialect());
    let zset = call.get::<Zset>(&call.args[1])?;
    let reply = |member: &Bytes| {
        let score = zset.and_then(|zset| zset.score(member));
        score.map_or_else(|| missing.clone(), |score| told(Point::of_score(score), dialect))
    };
    Ok(Reply::Array(members.iter().map(reply).collect()).into())
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    const SYNTAX: &str = "(error) ERR syntax error";

    #[test]
    fn positions_match_the_real_server() {
        Server::master().replies(&[
            ("GEOADD s 13.361389 38.115556 Palermo 15.087269 37.502669 Catania", "(integer) 2"),
            ("GEOADD s CH 13.361389 38.115556 Palermo 15 37 Catania", "(integer) 1"),
            ("GEOADD s NX 1 1 Palermo 12.758489 38.788135 edge1", "(integer) 1"),
            ("GEOADD s XX CH 15.087269 37.502669 Catania 1 1 new", "(integer) 1"),
            (
                "GEOPOS s Palermo nope",
                "1) 1) (double) 13.36138933897018433\n   2) (double) 38.11555639549629859\n\
                 2) (nil)",
            ),
            ("GEOHASH s Palermo nope", "1) \"sqc8b49rny0\"\n2) (nil)"),
            ("GEODIST s Palermo Catania", "\"166274.1516\""),
            ("GEODIST s Palermo Catania KM", "\"166.2742\""),
            ("GEODIST s Palermo Catania mi", "\"103.3182\""),
            ("GEODIST s Palermo Catania ft", "\"545518.8700\""),
            ("GEODIST s Palermo Palermo", "\"0.0000\""),
            ("GEODIST s Palermo nope", "(nil)"),
            ("GEODIST nope a b", "(nil)"),
            ("GEOPOS nope a", "1) (nil)"),
            ("GEOHASH nope", "(empty array)"),
        ]);
    }

    #[test]
    fn places_fail_as_on_the_real_server() {
        Server::master().replies(&[
            ("GEOADD s NX XX 1 1 a", SYNTAX),
            ("GEOADD s CH NX CH", SYNTAX),
            ("GEOADD s 1 1 a 2 2", SYNTAX),
            ("GEOADD s 1 x a", "(error) ERR value is not a valid float"),
            (
                "GEOADD s 181 -86 a",
                "(error) ERR invalid longitude,latitude pair 181.000000,-86.000000",
            ),
            ("EXISTS s", "(integer) 0"),
            ("GEODIST s a b yd", "(error) ERR unsupported unit provided. please use M, KM, FT, MI"),
            ("GEODIST s a b m m", SYNTAX),
        ]);
    }

    #[test]
    fn geoadd_propagates_as_zadd() {
        Server::master().propagates(&[
            ("geoadd s XX 1 1 a", ""),
            ("geoadd s ch NX 13.361389 38.115556 a", "zadd s ch NX 3479099956230698 a"),
            ("geoadd s 13.361389 38.115556 a", ""),
            ("geoadd s 180 85.05112878 a", "zadd s 13510798882111488 a"),
        ]);
    }
}
