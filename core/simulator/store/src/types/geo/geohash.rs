//! Geohashes: a position on the earth as one integer.
//!
//! A sorted set has one order but a position has two coordinates, and nearby positions should be
//! close in the set. A geohash bisects the longitude and the latitude range alternately and records
//! the half that holds the position. Positions with a common prefix are in the same cell.
//!
//! The rule (Redis 7.0, `geohash.c`): 26 steps per coordinate give 52 bits, which a double holds
//! exactly. A hash decodes to the centre of its cell. The grid ends at 85.05112878 degrees north
//! and south. A position exactly on the eastern or northern edge gets a cell outside the grid.

use std::ops::Range;

use super::Point;

/// The maximum geohash precision, in bits per coordinate.
pub(super) const STEPS_MAX: u32 = 26;

/// The range of a coordinate, in degrees.
#[derive(Clone, Copy, Debug)]
struct CoordRange {
    min: f64,
    max: f64,
}

const LONGITUDES: CoordRange = CoordRange { min: -180.0, max: 180.0 };
const LATITUDES: CoordRange = CoordRange { min: -85.05112878, max: 85.05112878 };
/// The latitude range of standard geohash strings, as GEOHASH returns them.
const ALL_LATITUDES: CoordRange = CoordRange { min: -90.0, max: 90.0 };

impl CoordRange {
    fn contains(self, degrees: f64) -> bool {
        (self.min..=self.max).contains(&degrees)
    }

    /// Returns the index of the cell that holds `degrees`, out of `2^steps` cells.
    fn cell_index(self, degrees: f64, steps: u32) -> u32 {
        let share = (degrees - self.min) / (self.max - self.min);
        (share * (1_u64 << steps) as f64) as u32
    }

    /// Returns the lower edge of the cell at an index, in degrees.
    fn edge(self, index: u32, steps: u32) -> f64 {
        let share = f64::from(index) / (1_u64 << steps) as f64;
        self.min + share * (self.max - self.min)
    }

    fn middle(self, index: u32) -> f64 {
        let next = index.wrapping_add(1);
        let edges = self.edge(index, STEPS_MAX) + self.edge(next, STEPS_MAX);
        (edges / 2.0).clamp(self.min, self.max)
    }
}

/// A bounding box, in degrees.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bounds {
    pub west: f64,
    pub east: f64,
    pub south: f64,
    pub north: f64,
}

/// A geohash cell at a precision of `steps` bits per coordinate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Cell {
    column: u32,
    row: u32,
    steps: u32,
}

impl Cell {
    /// Returns the cell that contains `point`.
    pub fn around(point: Point, steps: u32) -> Cell {
        let column = LONGITUDES.cell_index(point.longitude, steps);
        Cell { column, row: LATITUDES.cell_index(point.latitude, steps), steps }
    }

    /// The precision, in bits per coordinate.
    pub fn steps(self) -> u32 {
        self.steps
    }

    /// Returns the cell `east` columns and `north` rows away, wrapping around the grid.
    pub fn neighbour(self, east: i32, north: i32) -> Cell {
        let moved = |index: u32, by: i32| match by {
            0 => index,
            _ => index.wrapping_add_signed(by) & ((1 << self.steps) - 1),
        };
        Cell { column: moved(self.column, east), row: moved(self.row, north), ..self }
    }

    pub fn bounds(self) -> Bounds {
        let Cell { column, row, steps } = self;
        Bounds {
            west: LONGITUDES.edge(column, steps),
            east: LONGITUDES.edge(column + 1, steps),
            south: LATITUDES.edge(row, steps),
            north: LATITUDES.edge(row + 1, steps),
        }
    }

    /// The cell's geohash: the interleaved bits of its column and row.
    fn bits(self) -> u64 {
        interleave(self.column) << 1 | interleave(self.row)
    }

    /// The range of sorted set scores that fall in the cell.
    pub fn scores(self) -> Range<f64> {
        let aligned = |bits: u64| (bits << (2 * (STEPS_MAX - self.steps))) as f64;
        aligned(self.bits())..aligned(self.bits() + 1)
    }
}

impl Point {
    pub(super) fn is_in_grid(self) -> bool {
        LONGITUDES.contains(self.longitude) && LATITUDES.contains(self.latitude)
    }

    /// The 52-bit geohash of the point, which is its sorted set score.
    pub(super) fn hash(self) -> u64 {
        Cell::around(self, STEPS_MAX).bits()
    }

    /// Decodes a sorted set score into a point.
    pub(super) fn of_score(score: f64) -> Point {
        let bits = bits_of_score(score);
        let longitude = LONGITUDES.middle(deinterleave(bits >> 1));
        Point { longitude, latitude: LATITUDES.middle(deinterleave(bits)) }
    }

    /// Returns the standard base32 geohash string (`geo.c: geohashCommand`), five bits per
    /// character. Only two bits remain for the eleventh, which is always `0`.
    pub(super) fn geohash_string(self) -> String {
        const ALPHABET: &[u8; 32] = b"0123456789bcdefghjkmnpqrstuvwxyz";
        let row = ALL_LATITUDES.cell_index(self.latitude, STEPS_MAX);
        let bits = Cell { row, ..Cell::around(self, STEPS_MAX) }.bits();
        let letter = |at: u32| char::from(ALPHABET[(bits >> (47 - 5 * at)) as usize % 32]);
        (0..10).map(letter).chain(['0']).collect()
    }
}

/// Converts a score to geohash bits. A sorted set may hold scores that are not geohashes: a
/// negative one wraps around from 2^64 and one that is too large becomes zero, as on x86.
fn bits_of_score(score: f64) -> u64 {
    const TOO_GREAT: f64 = 18_446_744_073_709_551_616.0;
    match score {
        ..0.0 => score as i64 as u64,
        TOO_GREAT.. => 0,
        _ => score as u64,
    }
}

/// The masks for each round of bit interleaving, from 32-bit halves down to single bits.
const MASKS: [u64; 6] = [
    0x0000_0000_ffff_ffff,
    0x0000_ffff_0000_ffff,
    0x00ff_00ff_00ff_00ff,
    0x0f0f_0f0f_0f0f_0f0f,
    0x3333_3333_3333_3333,
    0x5555_5555_5555_5555,
];

/// Interleaves the bits of `number` with zeros, moving bit `i` to bit `2i`.
fn interleave(number: u32) -> u64 {
    let draw_apart = |bits: u64, at: usize| (bits | bits << (32 >> at)) & MASKS[at];
    (1..MASKS.len()).fold(number.into(), draw_apart)
}

/// Extracts the even-numbered bits; the inverse of `spread`.
fn deinterleave(bits: u64) -> u32 {
    let push_together = |bits: u64, at: usize| (bits | bits >> (32 >> at)) & MASKS[at - 1];
    (1..MASKS.len()).rev().fold(bits & MASKS[5], push_together) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_one_number_and_back() {
        for (longitude, latitude, hash, letters) in [
            (13.361389, 38.115556, 3_479_099_956_230_698, "sqc8b49rny0"),
            (15.087269, 37.502669, 3_479_447_370_796_909, "sqdtr74hyu0"),
        ] {
            let point = Point { longitude, latitude };
            assert_eq!(point.hash(), hash);
            let middle = Point::of_score(hash as f64);
            assert_eq!(middle.hash(), hash);
            assert_eq!(middle.geohash_string(), letters);
        }
    }

    #[test]
    fn bits_are_spread_and_gathered() {
        for number in [0, 1, 2, 0x8000_0001, 0xdead_beef, u32::MAX] {
            assert_eq!(deinterleave(interleave(number)), number);
            assert_eq!(deinterleave(interleave(number) << 1 | interleave(!number)), !number);
        }
        assert_eq!(interleave(0b1011), 0b100_0101);
    }

    #[test]
    fn the_world_is_round_from_west_to_east() {
        let corner = Cell { column: 0, row: 3, steps: 2 };
        assert_eq!(corner.neighbour(-1, 1), Cell { column: 3, row: 0, steps: 2 });
    }
}
