//! Draws the keys of a node as a grid of tiles. Each state is one path, so a frame changes few
//! elements.
//!
//! Every key is one tile, and tiles shrink until the fullest node of the shard has room for all.
//! So piles can be compared by eye, and a key has the same cell on a master and on its replica.

use std::iter::repeat_n;

use hashslot_view::scene::things::{NodeTiles, Pointed, Tile, TileState};

use super::shapes::{disc, group, path, rect, square, strokes_of_x, text};
use crate::geometry::{Point, Rect, px};
use crate::markup::{Element, Markup};
use crate::{Font, Sources, hue_class};

/// The distance between tiles that show the numbers of their keys.
const NUMBERED_PITCH: f64 = 22.0;

/// The distances between tiles that have their own shapes and marks, largest first.
const LARGE_PITCHES: [f64; 3] = [20.0, 16.0, 13.0];

/// The distances between small tiles, with the class that dashes a line into such tiles.
const SMALL_PITCHES: [(f64, &str); 7] = [
    (10.0, "pitch-10"),
    (8.0, "pitch-8"),
    (7.0, "pitch-7"),
    (6.0, "pitch-6"),
    (5.0, "pitch-5"),
    (4.0, "pitch-4"),
    (3.0, "pitch-3"),
];

/// The least distance between the tiles of a shard while the text points at some of them.
const LIT_PITCH_MIN: f64 = 5.0;

/// The rows of text for which a grid always leaves room, so that its tiles keep their size when a
/// row comes or goes.
const SPARE_ROWS: usize = 2;

/// The tiles that fit on one card, relative to its top left corner.
#[derive(Clone, Debug, PartialEq)]
pub struct TileGrid {
    pitch: f64,
    runs: Vec<Run>,
}

/// Neighbours in one row that look alike. A large tile is a run of its own.
#[derive(Clone, Debug, PartialEq)]
struct Run {
    /// The centre of the first tile.
    centre: Point,
    count: usize,
    state: TileState,
    /// The colour class of the server that the shop asks, if that is another one.
    hue: &'static str,
    label: String,
    is_followed: bool,
    /// Whether the text points at it.
    is_lit: bool,
}

impl TileGrid {
    /// Arranges the tiles in `area`, below which the card has `text_rows`. Returns `None` if the
    /// area has no room for a row of tiles.
    pub fn of(
        sources: &Sources,
        tiles: &NodeTiles,
        area: Rect,
        text_rows: usize,
    ) -> Option<TileGrid> {
        let followed = sources.way().map(|way| way.key.as_str());
        let is_numbered = followed.is_some() && fits_with_numbers(tiles, area);
        let pitch =
            if is_numbered { NUMBERED_PITCH } else { pitch(sources, tiles.port, area, text_rows) };

        let (columns, rows) = grid(area, pitch);
        if columns == 0 || area.height() < LARGE_PITCHES[2] {
            return None;
        }

        let left = area.left + (area.width() - pitch * columns as f64) / 2.0;
        let mut runs: Vec<Run> = Vec::new();
        for (index, (state, key)) in visible(tiles, columns, rows).enumerate() {
            let (column, row) = (index % columns, index / columns);
            let can_join = column > 0 && small_class(pitch).is_some();
            if let Some(run) = runs.last_mut().filter(|run| can_join && run.state == state) {
                run.count += 1;
                continue;
            }

            runs.push(Run {
                centre: Point::new(
                    left + pitch * (column as f64 + 0.5),
                    area.top + pitch * (row as f64 + 0.5),
                ),
                count: 1,
                state,
                hue: match state {
                    TileState::Misplaced(asked) => hue_class(sources.layout.hue(asked)),
                    _ => "",
                },
                label: key.filter(|_| is_numbered).map(number_of).unwrap_or_default(),
                is_followed: key.is_some() && key == followed && small_class(pitch).is_none(),
                is_lit: sources.pointed.contains(&Pointed::Tiles(tiles.port, state)),
            });
        }
        Some(TileGrid { pitch, runs })
    }

    /// The distance between the tiles, if the text points at some of them.
    pub fn lit_pitch(&self) -> Option<f64> {
        self.runs.iter().any(|run| run.is_lit).then_some(self.pitch)
    }

    pub fn draw(&self) -> Element {
        let mut kinds: Vec<Vec<&Run>> = Vec::new();
        for run in &self.runs {
            match kinds.iter_mut().find(|kind| kind[0].state == run.state) {
                Some(kind) => kind.push(run),
                None => kinds.push(vec![run]),
            }
        }
        let shapes = kinds.iter().map(|runs| group(&[runs[0].hue]).child(self.draw_kind(runs)));

        let side = self.pitch - 3.0;
        let label = |run: &Run| text(&run.label, Font::Bold, 11.0, run.centre, "middle number");
        let ring =
            |run: &Run| rect("followed", Rect::around(run.centre, side, side).grown(2.0), 6.0);
        group(&["tiles"])
            .child(self.halo())
            .child(shapes.collect::<Markup>())
            .child(
                self.runs.iter().filter(|it| !it.label.is_empty()).map(label).collect::<Markup>(),
            )
            .child(self.runs.iter().find(|run| run.is_followed).map(ring))
    }

    /// Lights the tiles that the text points at. They may be yellow themselves, so it has an edge.
    fn halo(&self) -> Markup {
        let layer = |(class, reach): (&'static str, f64)| {
            self.runs.iter().filter(|run| run.is_lit).map(move |run| {
                let first = Rect::around(run.centre, self.pitch, self.pitch);
                let right = first.left + self.pitch * run.count as f64;
                rect(class, Rect { right, ..first }.grown(reach), reach)
            })
        };
        [("halo-edge", 4.5), ("halo", 3.0)].into_iter().flat_map(layer).collect()
    }

    /// Draws runs of one state. Small tiles are dashed lines, which cost no more than their rows.
    fn draw_kind(&self, runs: &[&Run]) -> Element {
        let Some(class) = small_class(self.pitch) else {
            let centres: Vec<Point> = runs.iter().map(|run| run.centre).collect();
            return draw_tiles(runs[0].state, &centres, self.pitch - 3.0, runs[0].label.is_empty());
        };

        let line = |run: &&Run| {
            let (left, y) = (px(run.centre.x - self.pitch / 2.0), px(run.centre.y));
            format!("M{left} {y}h{}", px(self.pitch * run.count as f64 - 0.5))
        };
        let lines = path(&["dashes", class], runs.iter().map(line).collect());
        group(&["tile", state_class(runs[0].state)]).child(lines)
    }
}

fn state_class(state: TileState) -> &'static str {
    match state {
        TileState::Held => "held",
        TileState::Uncopied => "uncopied",
        TileState::Unconfirmed => "unsure",
        TileState::Misplaced(_) => "misplaced",
        TileState::Lost => "gone-for-good",
    }
}

/// Draws tiles of one state. Their shapes and marks tell the states apart, without their colours.
pub fn draw_tiles(state: TileState, centres: &[Point], side: f64, is_marked: bool) -> Element {
    // The stroke that rounds the corners adds two pixels on each side.
    let body = |&centre: &Point| match state {
        TileState::Misplaced(_) => disc(centre, side / 2.0 - 2.0),
        _ => square(centre, side - 4.0),
    };
    let mark = |&centre: &Point| match state {
        TileState::Uncopied => {
            let (x, top) = (px(centre.x), px(centre.y - side * 0.27));
            format!("M{x} {top}v{}m0 {}v0.1", px(side * 0.28), px(side * 0.26))
        }
        TileState::Lost => strokes_of_x(centre, side * 0.4),
        _ => String::new(),
    };

    let marks: String = centres.iter().filter(|_| is_marked).map(mark).collect();
    group(&["tile", state_class(state)])
        .child(path(&["body"], centres.iter().map(body).collect()))
        .child((!marks.is_empty()).then(|| path(&["mark"], marks)))
}

fn small_class(pitch: f64) -> Option<&'static str> {
    SMALL_PITCHES.iter().find(|(small, _)| *small == pitch).map(|&(_, class)| class)
}

/// The columns and rows of tiles that fit in `area`.
fn grid(area: Rect, pitch: f64) -> (usize, usize) {
    ((area.width() / pitch) as usize, (area.height() / pitch) as usize)
}

fn tile_count(tiles: &NodeTiles) -> usize {
    (tiles.older + tiles.older_lost) as usize + tiles.held.len() + tiles.lost.len()
}

/// The largest pitch at which the fullest node of the shard of `port` would fit on this card.
fn pitch(sources: &Sources, port: u16, area: Rect, text_rows: usize) -> f64 {
    let shard = |port| sources.scene.shards.iter().find(|it| it.0 == port).map(|it| it.1);
    let members = sources.scene.things.tiles.iter().filter(|it| shard(it.port) == shard(port));
    let most = members.map(tile_count).max().unwrap_or_default();

    let spare = SPARE_ROWS.saturating_sub(text_rows) as f64 * sources.layout.metrics.pitch;
    let height = (area.height() - spare).max(area.height() / 2.0);

    let fits = |pitch: &f64| {
        let (columns, rows) = grid(Rect { bottom: area.top + height, ..area }, *pitch);
        columns * rows >= most.max(1)
    };
    let mut pitches = LARGE_PITCHES.into_iter().chain(SMALL_PITCHES.map(|(pitch, _)| pitch));
    let pitch = pitches.find(fits).unwrap_or(SMALL_PITCHES[SMALL_PITCHES.len() - 1].0);

    // Tiles that the text points at are among the newest, so the oldest give way to them.
    let is_lit = |it: &Pointed| matches!(*it, Pointed::Tiles(lit, _) if shard(lit) == shard(port));
    if sources.pointed.iter().any(is_lit) { pitch.max(LIT_PITCH_MIN) } else { pitch }
}

fn fits_with_numbers(tiles: &NodeTiles, area: Rect) -> bool {
    let (columns, rows) = grid(area, NUMBERED_PITCH);
    tiles.older == 0 && tile_count(tiles) <= columns * rows
}

/// The number at the end of a key, such as `7` of `cart:7`; empty unless it fits on a tile.
fn number_of(key: &str) -> String {
    let digits = &key[key.trim_end_matches(|letter: char| letter.is_ascii_digit()).len()..];
    if digits.len() <= 2 { digits.to_owned() } else { String::new() }
}

/// The state of each tile of a grid, and its key if the scene names it. A grid that is too small
/// even so drops its oldest rows.
fn visible(
    tiles: &NodeTiles,
    columns: usize,
    rows: usize,
) -> impl Iterator<Item = (TileState, Option<&str>)> {
    fn named(tile: &Tile) -> (TileState, Option<&str>) {
        (tile.state, Some(&tile.key))
    }

    let named_uncopied = tiles.held.iter().filter(|tile| tile.state == TileState::Uncopied).count();
    let older = tiles.older as usize;
    let older_uncopied = (tiles.uncopied as usize).saturating_sub(named_uncopied).min(older);
    let dropped_rows = tile_count(tiles).div_ceil(columns).saturating_sub(rows);

    repeat_n((TileState::Held, None), older - older_uncopied)
        .chain(repeat_n((TileState::Uncopied, None), older_uncopied))
        .chain(tiles.held.iter().map(named))
        .chain(repeat_n((TileState::Lost, None), tiles.older_lost as usize))
        .chain(tiles.lost.iter().map(named))
        .skip(dropped_rows * columns)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The tiles of a grid of 4 by 3, as letters. The scene names only the last two of each kind.
    fn shown(held: u64, uncopied: u64, lost: u64) -> String {
        let named = |state, count: u64| vec![Tile { key: String::new(), state }; count as usize];
        let tiles = NodeTiles {
            port: 7000,
            older: held + uncopied - uncopied.min(2),
            held: named(TileState::Uncopied, uncopied.min(2)),
            older_lost: lost - lost.min(2),
            lost: named(TileState::Lost, lost.min(2)),
            uncopied,
            has_hot_key: false,
            remainder: None,
        };
        let letter = |(state, _)| match state {
            TileState::Uncopied => '!',
            TileState::Lost => 'x',
            _ => '.',
        };
        visible(&tiles, 4, 3).map(letter).collect()
    }

    #[test]
    fn every_key_is_a_tile_and_a_lost_order_has_the_cell_in_which_it_waited() {
        assert_eq!(shown(5, 6, 0), ".....!!!!!!");
        assert_eq!(shown(5, 0, 6), ".....xxxxxx");
    }

    #[test]
    fn a_full_grid_drops_its_oldest_rows() {
        assert_eq!(shown(100_001, 6, 0), ".....!!!!!!");
    }
}
