//! GEOSEARCH, GEORADIUS and their variants: the members within an area.
//!
//! The rule (Redis 7.0, `geo.c: georadiusGeneric, geoGetPointsInRange`): members are returned in
//! the order in which the cells are scanned, unless they are sorted by distance. COUNT alone
//! returns the nearest; with ANY the search stops once it has enough. A stored result overwrites
//! the destination; an empty one deletes it.

use bytes::Bytes;

use super::area::Area;
use super::options::{Count, Grammar, Options, Order, Search, StoredScore, WithFlags};
use super::partial_sort::partial_sort;
use super::{GEO, Point, distance};
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_GROW;
use crate::types::zset::Zset;
use crate::value::Collection;
use crate::{
    DataCommand, Dialect, EventClasses, Flags, KeyRule, KeySpec, KeyUse, Outcome, Reply, Spec,
};

/// The defaults for the specs of read-only searches.
const READ: Spec = Spec { flags: Flags::READONLY, uses: &[KeyUse::READS], ..GEO };
/// The defaults for the specs of searches with a STORE option. The lookup of the source counts as a
/// read.
const READ_OR_STORE: Spec =
    Spec { flags: WRITE_GROW.with(Flags::MOVABLE_KEYS).with(Flags::GIVES_OLD), ..GEO };

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "geosearch",
            arity: -7,
            usage: "key <FROMMEMBER member|FROMLONLAT longitude latitude> \
                    <BYRADIUS radius unit|BYBOX width height unit> [ASC|DESC] \
                    [COUNT count [ANY]] [WITHCOORD] [WITHDIST] [WITHHASH]",
            summary: "Find geospatial members within a radius or box",
            since: "6.2.0",
            ..READ
        },
        run: |call| search(call, 1, Grammar::Search, |_, _| Ok(2)),
    },
    DataCommand {
        spec: Spec {
            name: "geosearchstore",
            arity: -8,
            flags: WRITE_GROW.with(Flags::GIVES_OLD),
            keys: KeySpec::new(1, 2, 1),
            usage: "destination source <FROMMEMBER member|FROMLONLAT longitude latitude> \
                    <BYRADIUS radius unit|BYBOX width height unit> [ASC|DESC] \
                    [COUNT count [ANY]] [STOREDIST]",
            summary: "Store the geospatial members within a radius or box",
            since: "6.2.0",
            uses: &[KeyUse::REPLACES, KeyUse::READS],
            ..GEO
        },
        run: |call| {
            search(call, 2, Grammar::SearchStore, |args, options| {
                options.store(&args[1]);
                Ok(3)
            })
        },
    },
    DataCommand {
        spec: Spec {
            name: "georadius",
            arity: -6,
            usage: "key longitude latitude radius M|KM|FT|MI [WITHCOORD] [WITHDIST] [WITHHASH] \
                    [COUNT count [ANY]] [ASC|DESC] [STORE key] [STOREDIST key]",
            summary: "Find members within a radius of a point",
            rules: &[
                KeyRule::at(1, KeyUse::READS),
                KeyRule::after("STORE", 6, KeyUse::REPLACES),
                KeyRule::after("STOREDIST", 6, KeyUse::REPLACES),
            ],
            ..READ_OR_STORE
        },
        run: |call| search(call, 1, Grammar::Radius, around_point),
    },
    DataCommand {
        spec: Spec {
            name: "georadius_ro",
            arity: -6,
            usage: "key longitude latitude radius M|KM|FT|MI [WITHCOORD] [WITHDIST] [WITHHASH] \
                    [COUNT count [ANY]] [ASC|DESC]",
            summary: "Find members within a radius of a point (read-only)",
            since: "3.2.10",
            ..READ
        },
        run: |call| search(call, 1, Grammar::RadiusReadOnly, around_point),
    },
    DataCommand {
        spec: Spec {
            name: "georadiusbymember",
            arity: -5,
            usage: "key member radius M|KM|FT|MI [WITHCOORD] [WITHDIST] [WITHHASH] \
                    [COUNT count [ANY]] [ASC|DESC] [STORE key] [STOREDIST key]",
            summary: "Find members within a radius of another member",
            rules: &[
                KeyRule::at(1, KeyUse::READS),
                KeyRule::after("STORE", 5, KeyUse::REPLACES),
                KeyRule::after("STOREDIST", 5, KeyUse::REPLACES),
            ],
            ..READ_OR_STORE
        },
        run: |call| search(call, 1, Grammar::Radius, around_member),
    },
    DataCommand {
        spec: Spec {
            name: "georadiusbymember_ro",
            arity: -5,
            usage: "key member radius M|KM|FT|MI [WITHCOORD] [WITHDIST] [WITHHASH] \
                    [COUNT count [ANY]] [ASC|DESC]",
            summary: "Find members within a radius of another member (read-only)",
            since: "3.2.10",
            ..READ
        },
        run: |call| search(call, 1, Grammar::RadiusReadOnly, around_member),
    },
];

/// A parser for a command's positional arguments; returns the index of the first option.
type ParsePositional = fn(&[Bytes], &mut Options) -> Result<usize, Reply>;

fn around_point(args: &[Bytes], options: &mut Options) -> Result<usize, Reply> {
    options.centre_at(&args[2], &args[3])?;
    options.within_radius(&args[4], &args[5])?;
    Ok(6)
}

fn around_member(args: &[Bytes], options: &mut Options) -> Result<usize, Reply> {
    // The radius is not even parsed if the key is missing.
    if options.has_source() {
        options.centre_at_member(&args[2])?;
        options.within_radius(&args[3], &args[4])?;
    }
    Ok(5)
}

fn search(
    call: &mut Call,
    source_at: usize,
    grammar: Grammar,
    head: ParsePositional,
) -> CommandResult {
    let args = call.args;
    let source = call.get::<Zset>(&args[source_at])?.cloned();
    let mut options = Options::new(grammar, source.as_ref());
    let begin = head(args, &mut options)?;
    options.parse(&args[begin..])?;
    let search = options.finish(&args[0])?;
    let found = match (&source, search.area) {
        (Some(source), Some(area)) => find(source, area, &search),
        _ => Vec::new(),
    };
    let unit_m = search.area.map_or(1.0, |area| area.unit_m);
    if let Some((target, stored_score)) = &search.target {
        return Ok(store(call, target, found, *stored_score, unit_m));
    }
    let dialect = call.context.dialect();
    let replies = found.into_iter().map(|found| found.reply(search.with, unit_m, dialect));
    Ok(Reply::Array(replies.collect()).into())
}

/// A member within the search area.
struct Match {
    member: Bytes,
    score: f64,
    point: Point,
    distance_m: f64,
}

impl Match {
    fn reply(self, with: WithFlags, unit_m: f64, dialect: &Dialect) -> Reply {
        let member = Reply::Bulk(self.member);
        if with == WithFlags::default() {
            return member;
        }
        let mut parts = vec![member];
        parts.extend(with.distance.then(|| distance(self.distance_m / unit_m)));
        parts.extend(with.hash.then_some(Reply::Integer(self.score as i64)));
        parts.extend(with.coordinates.then(|| self.point.reply(dialect)));
        Reply::Array(parts)
    }
}

/// Returns the matches, sorted and truncated as `search` requests.
fn find(source: &Zset, area: Area, search: &Search) -> Vec<Match> {
    let most = match search.count {
        Count::Any(count) => count,
        Count::All | Count::First(_) => usize::MAX,
    };
    let mut found: Vec<Match> = all_within(source, &area).take(most).collect();
    let wanted = match search.count {
        Count::First(count) => count,
        Count::All | Count::Any(_) => usize::MAX,
    };
    match search.order {
        None => {}
        Some(Order::Nearest) => {
            partial_sort(&mut found, wanted, |a, b| a.distance_m.total_cmp(&b.distance_m));
        }
        Some(Order::Farthest) => {
            partial_sort(&mut found, wanted, |a, b| b.distance_m.total_cmp(&a.distance_m));
        }
    }
    found.truncate(wanted);
    found
}

/// Iterates over the members within `area`, cell by cell.
fn all_within(source: &Zset, area: &Area) -> impl Iterator<Item = Match> {
    area.cells().into_iter().flat_map(move |cell| {
        let scores = cell.scores();
        let first = source.count_while(|one| one.score < scores.start);
        let in_cell =
            source.range(first..source.len()).take_while(move |one| one.score < scores.end);
        in_cell.filter_map(|one| {
            let point = Point::of_score(one.score);
            let distance_m = area.distance_m(point)?;
            Some(Match { member: one.member.clone(), score: one.score, point, distance_m })
        })
    })
}

/// Overwrites `target` with the matches, or deletes it if there are none.
fn store(
    call: &mut Call,
    target: &Bytes,
    found: Vec<Match>,
    stored_score: StoredScore,
    unit_m: f64,
) -> Outcome {
    let reply = Reply::Integer(found.len() as i64);
    if found.is_empty() {
        if call.remove(target).is_none() {
            return reply.into();
        }
        call.notify(EventClasses::GENERIC, "del", target);
        return call.changed(reply, vec![target.clone()]);
    }
    let mut stored = Zset::default();
    for one in found {
        let score = match stored_score {
            StoredScore::Score => one.score,
            StoredScore::Distance => one.distance_m / unit_m,
        };
        stored.set(&one.member, score, &call.context.sizes);
    }
    // Apply lazy expiry to the destination.
    call.exists(target);
    call.store(target, stored.into_value());
    let is_geosearch = call.args[0].eq_ignore_ascii_case(b"geosearchstore");
    let event = if is_geosearch { "geosearchstore" } else { "georadiusstore" };
    call.notify(EventClasses::ZSET, event, target);
    call.changed(reply, vec![target.clone()])
}

#[cfg(test)]
mod tests {
    use hashslot_base::{Time, split_bytes};

    use super::*;
    use crate::test_server::Server;
    use crate::{Context, Keyspace, Role, execute};

    const PLACES: &str = "GEOADD s 13.361389 38.115556 Palermo 15.087269 37.502669 Catania \
                          12.758489 38.788135 edge";

    #[test]
    fn places_are_found_as_by_the_real_server() {
        Server::master().replies(&[
            (PLACES, "(integer) 3"),
            ("GEOSEARCH s FROMLONLAT 15 37 BYRADIUS 200 km", "1) \"Palermo\"\n2) \"Catania\""),
            (
                "GEOSEARCH s FROMLONLAT 15 37 BYBOX 400 400 km WITHCOORD WITHDIST WITHHASH COUNT 1",
                "1) 1) \"Catania\"\n   2) \"56.4413\"\n   3) (integer) 3479447370796909\n   \
                 4) 1) (double) 15.08726745843887329\n      2) (double) 37.50266842333162032",
            ),
            ("GEOSEARCH s FROMMEMBER edge BYRADIUS 200 km COUNT 1", "1) \"edge\""),
            ("GEORADIUSBYMEMBER s Palermo 200 km COUNT 2 ANY DESC", "1) \"edge\"\n2) \"Palermo\""),
            (
                "GEORADIUS s 15 37 200 km WITHDIST ASC",
                "1) 1) \"Catania\"\n   2) \"56.4413\"\n2) 1) \"Palermo\"\n   2) \"190.4424\"",
            ),
            ("GEOSEARCHSTORE t s FROMLONLAT 15 37 BYRADIUS 200 km", "(integer) 2"),
            ("GEOPOS t edge", "1) (nil)"),
            ("GEORADIUS s 15 37 1 m STORE t", "(integer) 0"),
            ("EXISTS t", "(integer) 0"),
        ]);
    }

    #[test]
    fn a_stored_distance_has_all_digits() {
        let (mut keyspace, mut context) = (Keyspace::new(), context());
        for line in [PLACES, "GEORADIUS s 15 37 200 km STOREDIST t"] {
            execute(&mut keyspace, &mut context, &split_bytes(line.as_bytes()).unwrap());
        }
        let stored = Zset::of(keyspace.get_stored(b"t").unwrap()).unwrap();
        assert_eq!(stored.score(b"Catania"), Some(56.441_257_870_158_2));
        assert_eq!(stored.score(b"Palermo"), Some(190.44242984775784));
    }

    #[test]
    fn searches_fail_as_on_the_real_server() {
        let syntax = "(error) ERR syntax error";
        let one_of =
            |what| format!("(error) ERR exactly one of {what} can be specified for GeoSearch");
        let not_compatible = |what| {
            format!(
                "(error) ERR {what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options"
            )
        };
        Server::master().replies(&[
            (PLACES, "(integer) 3"),
            ("GEORADIUS_RO s 15 37 200 km STORE t", syntax),
            ("GEORADIUS s 15 37 200 km STORE", syntax),
            (
                "GEORADIUS s 15 37 200 km WITHDIST STORE t",
                &not_compatible("STORE option in GEORADIUS"),
            ),
            (
                "GEOSEARCHSTORE t s FROMLONLAT 15 37 BYRADIUS 200 km WITHDIST",
                &not_compatible("GEOSEARCHSTORE"),
            ),
            ("GeoSearch s BYRADIUS 1 km ASC ASC ASC", &one_of("FROMMEMBER or FROMLONLAT")),
            ("GeoSearch s FROMLONLAT 15 37 ASC ASC ASC", &one_of("BYRADIUS and BYBOX")),
            ("GEOSEARCH s FROMLONLAT 15 37 FROMMEMBER Palermo BYRADIUS 1 km", syntax),
            (
                "GEOSEARCH s FROMLONLAT 15 37 BYRADIUS 1 km ANY",
                "(error) ERR the ANY argument requires COUNT argument",
            ),
            ("GEOSEARCH s FROMLONLAT 15 37 BYRADIUS 1 km COUNT 0", "(error) ERR COUNT must be > 0"),
            (
                "GEOSEARCH s FROMLONLAT 15 37 BYRADIUS -1 yd",
                "(error) ERR radius cannot be negative",
            ),
            (
                "GEOSEARCH s FROMLONLAT 15 37 BYBOX 1 -1 yd",
                "(error) ERR height or width cannot be negative",
            ),
            (
                "GEOSEARCH s FROMMEMBER nope BYRADIUS 1 km",
                "(error) ERR could not decode requested zset member",
            ),
            ("GEOSEARCH nope FROMMEMBER nope BYRADIUS 1 km", "(empty array)"),
            ("GEORADIUSBYMEMBER nope a x y", "(empty array)"),
        ]);
    }

    fn context() -> Context {
        Context::new(Time::from_millis(1_000_000_000), Role::Master)
    }

    #[test]
    fn a_stored_result_emits_an_event() {
        let (mut keyspace, mut context) = (Keyspace::new(), context());
        context.listened = EventClasses::ZSET.with(EventClasses::GENERIC).with(EventClasses::NEW);
        for (line, events, is_told) in [
            (PLACES, "new s, zadd s", true),
            ("GEORADIUS s 15 37 200 km", "", false),
            ("GEORADIUS s 15 37 200 km STORE t", "new t, georadiusstore t", true),
            ("GEOSEARCHSTORE t s FROMLONLAT 15 37 BYRADIUS 200 km", "geosearchstore t", true),
            ("GEORADIUSBYMEMBER nope a 1 km STORE t", "del t", true),
            ("GEORADIUSBYMEMBER nope a 1 km STORE t", "", false),
        ] {
            let args = split_bytes(line.as_bytes()).unwrap();
            let outcome = execute(&mut keyspace, &mut context, &args);
            let happened: Vec<String> = std::mem::take(&mut context.events)
                .iter()
                .map(|event| format!("{} {}", event.name, String::from_utf8_lossy(&event.key)))
                .collect();
            assert_eq!(happened.join(", "), events, "{line}");
            assert_eq!(!outcome.propagate.is_empty(), is_told, "{line}");
            assert_eq!(outcome.touched.len(), usize::from(is_told), "{line}");
        }
    }
}
