//! Option parsing for GEOSEARCH and GEORADIUS.
//!
//! The rule (Redis 7.0, `geo.c: georadiusGeneric`): options come in any order, and the last of a
//! kind wins; but only one kind of centre and one kind of shape may be given. Each option is
//! validated as it is parsed, and conflicts are checked afterwards. If the key is missing, an
//! unknown FROMMEMBER is not an error.

use bytes::Bytes;

use super::area::{Area, Shape};
use super::{Point, metres_in, parse_number};
use crate::Reply;
use crate::number::integer_argument;
use crate::types::zset::Zset;

/// The syntax of a geo search command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Grammar {
    /// GEORADIUS and GEORADIUSBYMEMBER: positional centre and radius, with STORE and STOREDIST.
    Radius,
    /// The `_RO` variants: positional centre and radius, without STORE.
    RadiusReadOnly,
    /// GEOSEARCH: the centre and shape are given as options.
    Search,
    /// GEOSEARCHSTORE: the options of GEOSEARCH, and the result is stored.
    SearchStore,
}

impl Grammar {
    fn is_geosearch(self) -> bool {
        matches!(self, Grammar::Search | Grammar::SearchStore)
    }
}

/// The centre of a search.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Centre {
    /// FROMMEMBER: the member's position; `None` if the key does not exist.
    Member(Option<Point>),
    Coordinates(Point),
}

/// The sort order by distance: ASC or DESC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    Nearest,
    Farthest,
}

/// The score stored for each result: its geohash, or its distance (STOREDIST).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StoredScore {
    Score,
    Distance,
}

/// The WITHDIST, WITHHASH and WITHCOORD options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct WithFlags {
    pub distance: bool,
    pub hash: bool,
    pub coordinates: bool,
}

/// The COUNT option.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Count {
    All,
    /// `COUNT n`: the first `n` of all matches, after sorting.
    First(usize),
    /// `COUNT n ANY`: the first `n` matches found.
    Any(usize),
}

/// A fully parsed and validated geo search.
pub(super) struct Search {
    /// The search area; `None` if the centre is a member of a missing key.
    pub area: Option<Area>,
    pub order: Option<Order>,
    pub count: Count,
    pub with: WithFlags,
    pub target: Option<(Bytes, StoredScore)>,
}

/// The options parsed so far.
pub(super) struct Options<'a> {
    grammar: Grammar,
    source: Option<&'a Zset>,
    centre: Option<Centre>,
    shape: Option<(Shape, f64)>,
    order: Option<Order>,
    count: Option<usize>,
    any: bool,
    with: WithFlags,
    target: Option<Bytes>,
    stored_score: StoredScore,
}

impl<'a> Options<'a> {
    pub fn new(grammar: Grammar, source: Option<&'a Zset>) -> Options<'a> {
        Options {
            grammar,
            source,
            centre: None,
            shape: None,
            order: None,
            count: None,
            any: false,
            with: WithFlags::default(),
            target: None,
            stored_score: StoredScore::Score,
        }
    }

    /// Whether the source key exists.
    pub fn has_source(&self) -> bool {
        self.source.is_some()
    }

    /// Parses the centre from coordinates.
    pub fn centre_at(&mut self, longitude: &[u8], latitude: &[u8]) -> Result<(), Reply> {
        self.centre = Some(Centre::Coordinates(Point::parse(longitude, latitude)?));
        Ok(())
    }

    /// Sets the centre to the position of `member`; fails if the key exists without it.
    pub fn centre_at_member(&mut self, member: &[u8]) -> Result<(), Reply> {
        let no_place = || Reply::error("ERR could not decode requested zset member");
        let place = |source: &Zset| source.score(member).map(Point::of_score).ok_or_else(no_place);
        self.centre = Some(Centre::Member(self.source.map(place).transpose()?));
        Ok(())
    }

    /// Parses a circular shape.
    pub fn within_radius(&mut self, radius: &[u8], unit: &[u8]) -> Result<(), Reply> {
        let radius = parse_number(radius, "need numeric radius")?;
        if radius < 0.0 {
            return Err(Reply::error("ERR radius cannot be negative"));
        }
        self.shape = Some((Shape::Circle { radius }, metres_in(unit)?));
        Ok(())
    }

    fn within_box(&mut self, width: &[u8], height: &[u8], unit: &[u8]) -> Result<(), Reply> {
        let width = parse_number(width, "need numeric width")?;
        let height = parse_number(height, "need numeric height")?;
        if width < 0.0 || height < 0.0 {
            return Err(Reply::error("ERR height or width cannot be negative"));
        }
        self.shape = Some((Shape::Box { width, height }, metres_in(unit)?));
        Ok(())
    }

    /// Sets the destination key.
    pub fn store(&mut self, target: &Bytes) {
        self.target = Some(target.clone());
    }

    /// Parses all remaining options.
    pub fn parse(&mut self, mut args: &[Bytes]) -> Result<(), Reply> {
        while let [word, rest @ ..] = args {
            let word = word.to_ascii_uppercase();
            let used = match self.take_flag(&word) {
                Some(()) => 0,
                None => self.take_values(&word, rest)?,
            };
            args = &rest[used..];
        }
        Ok(())
    }

    /// Parses an option without arguments; `None` if `word` is not one.
    fn take_flag(&mut self, word: &[u8]) -> Option<()> {
        match word {
            b"WITHDIST" => self.with.distance = true,
            b"WITHHASH" => self.with.hash = true,
            b"WITHCOORD" => self.with.coordinates = true,
            b"ANY" => self.any = true,
            b"ASC" => self.order = Some(Order::Nearest),
            b"DESC" => self.order = Some(Order::Farthest),
            b"STOREDIST" if self.grammar == Grammar::SearchStore => {
                self.stored_score = StoredScore::Distance
            }
            _ => return None,
        }
        Some(())
    }

    /// Parses an option with arguments; returns how many it consumed.
    fn take_values(&mut self, word: &[u8], rest: &[Bytes]) -> Result<usize, Reply> {
        match (word, rest) {
            (b"COUNT", [count, ..]) => self.count = Some(parse_count(count)?),
            _ if self.grammar.is_geosearch() => return self.take_area(word, rest),
            (b"STORE", [key, ..]) if self.grammar == Grammar::Radius => {
                (self.target, self.stored_score) = (Some(key.clone()), StoredScore::Score);
            }
            (b"STOREDIST", [key, ..]) if self.grammar == Grammar::Radius => {
                (self.target, self.stored_score) = (Some(key.clone()), StoredScore::Distance);
            }
            _ => return Err(Reply::syntax_error()),
        }
        Ok(1)
    }

    /// Parses a centre or shape option; returns how many arguments it consumed.
    fn take_area(&mut self, word: &[u8], rest: &[Bytes]) -> Result<usize, Reply> {
        let (centre, shape) = (self.centre, self.shape.map(|(shape, _)| shape));
        match (word, rest) {
            (b"FROMMEMBER", [member, ..]) if !matches!(centre, Some(Centre::Coordinates(_))) => {
                self.centre_at_member(member).map(|()| 1)
            }
            (b"FROMLONLAT", [longitude, latitude, ..])
                if !matches!(centre, Some(Centre::Member(_))) =>
            {
                self.centre_at(longitude, latitude).map(|()| 2)
            }
            (b"BYRADIUS", [radius, unit, ..]) if !matches!(shape, Some(Shape::Box { .. })) => {
                self.within_radius(radius, unit).map(|()| 2)
            }
            (b"BYBOX", [width, height, unit, ..])
                if !matches!(shape, Some(Shape::Circle { .. })) =>
            {
                self.within_box(width, height, unit).map(|()| 3)
            }
            _ => Err(Reply::syntax_error()),
        }
    }

    /// Checks for conflicting or missing options. `command` is the name as typed, for error
    /// messages.
    pub fn finish(self, command: &[u8]) -> Result<Search, Reply> {
        let name = String::from_utf8_lossy(command);
        let is_geosearch = self.grammar.is_geosearch();
        if self.target.is_some() && self.with != WithFlags::default() {
            let what = if is_geosearch { "GEOSEARCHSTORE" } else { "STORE option in GEORADIUS" };
            return Err(Reply::error(format!(
                "ERR {what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options"
            )));
        }
        if is_geosearch && self.centre.is_none() {
            return Err(Reply::error(format!(
                "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for {name}"
            )));
        }
        if is_geosearch && self.shape.is_none() {
            return Err(Reply::error(format!(
                "ERR exactly one of BYRADIUS and BYBOX can be specified for {name}"
            )));
        }
        let count = match (self.count, self.any) {
            (None, true) => {
                return Err(Reply::error("ERR the ANY argument requires COUNT argument"));
            }
            (None, false) => Count::All,
            (Some(count), true) => Count::Any(count),
            (Some(count), false) => Count::First(count),
        };
        // COUNT without ANY implies ASC.
        let usual = matches!(count, Count::First(_)).then_some(Order::Nearest);
        let centre = self.centre.and_then(|centre| match centre {
            Centre::Member(place) => place,
            Centre::Coordinates(place) => Some(place),
        });
        let area =
            centre.zip(self.shape).map(|(centre, (shape, unit_m))| Area { centre, shape, unit_m });
        let target = self.target.map(|key| (key, self.stored_score));
        Ok(Search { area, order: self.order.or(usual), count, with: self.with, target })
    }
}

fn parse_count(text: &[u8]) -> Result<usize, Reply> {
    match integer_argument(text)? {
        ..=0 => Err(Reply::error("ERR COUNT must be > 0")),
        count => Ok(usize::try_from(count).unwrap_or(usize::MAX)),
    }
}
