//! Geo search areas: circles and boxes, and the geohash cells that cover them.
//!
//! The rule (Redis 7.0, `geohash_helper.c`): the earth is a sphere, and distances are great-circle
//! distances (the haversine formula). A box has its given width at each of its latitudes.
//!
//! A search scans the cell of its centre and the eight neighbours in a fixed order; members are
//! found in that order, and by score within a cell. The cell size follows from the search radius
//! (`geohashEstimateStepsByRadius, geohashCalculateAreasByShapeWGS84`):
//! 1. At the equator, a cell is more than twice and at most four times as wide as the radius.
//! 2. The size doubles beyond 66 degrees of latitude, and again beyond 80, where cells are narrow.
//! 3. It doubles once more if the nine cells do not cover the area.
//!
//! Neighbours that the area does not reach are skipped.

use std::f64::consts::PI;

use super::Point;
use super::geohash::{Bounds, Cell, STEPS_MAX};
use super::trig::{arcsine, cosine, sine};

const EARTH_RADIUS_M: f64 = 6_372_797.560856;
const RADIAN: f64 = PI / 180.0;

fn radians(degrees: f64) -> f64 {
    degrees * RADIAN
}

impl Point {
    /// Returns the great-circle distance to `other`, in metres.
    pub(super) fn distance_m(self, other: Point) -> f64 {
        let across = sine((radians(other.longitude) - radians(self.longitude)) / 2.0);
        if across == 0.0 {
            return self.height_m(other);
        }
        let (here, there) = (radians(self.latitude), radians(other.latitude));
        let along = sine((there - here) / 2.0);
        let square = along * along + cosine(here) * cosine(there) * across * across;
        2.0 * EARTH_RADIUS_M * arcsine(square.sqrt())
    }

    /// Returns the north-south distance to `other`, in metres.
    fn height_m(self, other: Point) -> f64 {
        EARTH_RADIUS_M * (radians(other.latitude) - radians(self.latitude)).abs()
    }
}

/// The shape of a search area, in the command's distance unit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Shape {
    Circle { radius: f64 },
    Box { width: f64, height: f64 },
}

/// The area of a geo search.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Area {
    pub centre: Point,
    pub shape: Shape,
    /// Metres per unit of `shape`.
    pub unit_m: f64,
}

/// The cells of a search in scan order, as (east, north) offsets from the centre's cell.
const CELLS: [(i32, i32); 9] =
    [(0, 0), (0, 1), (0, -1), (1, 0), (-1, 0), (1, 1), (-1, 1), (1, -1), (-1, -1)];

impl Area {
    /// Returns the distance of `point` from the centre in metres; `None` if it is outside the area.
    pub fn distance_m(&self, point: Point) -> Option<f64> {
        let is_within = match self.shape {
            Shape::Circle { radius } => {
                let metres = self.centre.distance_m(point);
                return (metres <= radius * self.unit_m).then_some(metres);
            }
            Shape::Box { width, height } => {
                let beside = Point { longitude: self.centre.longitude, ..point };
                point.height_m(self.centre) <= height * self.unit_m / 2.0
                    && point.distance_m(beside) <= width * self.unit_m / 2.0
            }
        };
        is_within.then(|| self.centre.distance_m(point))
    }

    /// Returns the geohash cells to scan, in order.
    pub fn cells(&self) -> Vec<Cell> {
        let steps = self.steps();
        let bounds = (steps > 1).then(|| self.bounds());
        let mut centre = Cell::around(self.centre, steps);
        if bounds.is_some_and(|bounds| !covers(centre, bounds)) {
            centre = Cell::around(self.centre, steps - 1);
        }
        let bounds = bounds.filter(|_| centre.steps() > 1);
        let is_reached = |&(east, north): &(i32, i32)| {
            bounds.is_none_or(|bounds| reaches(bounds, centre.bounds(), east, north))
        };
        let wanted = CELLS.into_iter().filter(is_reached);
        let mut cells: Vec<Cell> =
            wanted.map(|(east, north)| centre.neighbour(east, north)).collect();
        // With only two columns, the western neighbour is also the eastern one.
        cells.dedup();
        cells
    }

    /// Estimates the geohash precision, in bits per coordinate (`geohashEstimateStepsByRadius`).
    fn steps(&self) -> u32 {
        const HALF_EQUATOR_M: f64 = 20_037_726.37;
        let reach = match self.shape {
            Shape::Circle { radius } => radius,
            Shape::Box { width, height } => {
                (width / 2.0 * (width / 2.0) + height / 2.0 * (height / 2.0)).sqrt()
            }
        };
        let mut reach_m = reach * self.unit_m;
        if reach_m == 0.0 {
            return STEPS_MAX;
        }
        let mut doublings = 0;
        while reach_m < HALF_EQUATOR_M {
            reach_m *= 2.0;
            doublings += 1;
        }
        let is_beyond = |degrees: f64| self.centre.latitude.abs() > degrees;
        let larger = 1 + i32::from(is_beyond(66.0)) + i32::from(is_beyond(80.0));
        (doublings - larger).clamp(1, STEPS_MAX as i32) as u32
    }

    /// Returns the bounding box; valid only for an area that reaches at most an eighth of the way
    /// around the earth. The width is measured at the edge nearer to a pole.
    fn bounds(&self) -> Bounds {
        let (width, height) = match self.shape {
            Shape::Circle { radius } => (radius, radius),
            Shape::Box { width, height } => (width / 2.0, height / 2.0),
        };
        let [width, height] = [width, height].map(|length| self.unit_m * length / EARTH_RADIUS_M);
        let Point { longitude, latitude } = self.centre;
        let up = height / RADIAN;
        let widest = if latitude < 0.0 { latitude - up } else { latitude + up };
        let aside = width / cosine(radians(widest)) / RADIAN;
        Bounds {
            west: longitude - aside,
            east: longitude + aside,
            south: latitude - up,
            north: latitude + up,
        }
    }
}

/// Whether `cell` and its neighbours cover the bounding box `area`.
fn covers(cell: Cell, area: Bounds) -> bool {
    cell.neighbour(0, 1).bounds().north >= area.north
        && cell.neighbour(0, -1).bounds().south <= area.south
        && cell.neighbour(1, 0).bounds().east >= area.east
        && cell.neighbour(-1, 0).bounds().west <= area.west
}

/// Whether `area` extends beyond `cell` towards the neighbour at offset (`east`, `north`).
fn reaches(area: Bounds, cell: Bounds, east: i32, north: i32) -> bool {
    (north >= 0 || area.south <= cell.south)
        && (north <= 0 || area.north >= cell.north)
        && (east >= 0 || area.west <= cell.west)
        && (east <= 0 || area.east >= cell.east)
}
