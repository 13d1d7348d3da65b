//! Lays out and draws the space-time diagram: one line for each event that passes the filters.

use std::sync::Arc;

use hashslot_analysis::diagram::{CausalOrder, Diagram, DiagramFilter, DiagramRow, Topic};
use hashslot_base::SimDuration;
use hashslot_message::ToArg;
use yew::prelude::*;

use crate::browser::locale::{self, render, t};

/// The heights of the lane header and of a line, in pixels.
pub const HEAD: usize = 28;
pub const ROW: usize = 24;
/// The widths of the time column and of the text column, in pixels.
const TIMES: usize = 78;
const WORDS: usize = 640;

pub struct Chart {
    diagram: Arc<Diagram>,
    /// The index in the diagram of the row on each line.
    places: Vec<u32>,
    /// The lanes that have visible events, in order.
    lanes: Vec<u16>,
    lane_width: usize,
}

impl Chart {
    pub fn new(diagram: Arc<Diagram>, filter: &DiagramFilter, lane_width: usize) -> Chart {
        let places = filter.rows_in(locale::current(), &diagram);
        let mut is_used = vec![false; diagram.lanes().len()];
        for &place in &places {
            is_used[usize::from(diagram.rows()[place as usize].lane)] = true;
        }
        let lanes =
            (0..).zip(is_used).filter_map(|(lane, is_used)| is_used.then_some(lane)).collect();
        Chart { diagram, places, lanes, lane_width }
    }

    pub fn diagram(&self) -> &Diagram {
        &self.diagram
    }

    /// The number of lines.
    pub fn len(&self) -> usize {
        self.places.len()
    }

    pub fn place(&self, line: usize) -> Option<u32> {
        self.places.get(line).copied()
    }

    /// The line of the row with index `place`, or of the next visible row.
    pub fn line_of(&self, place: u32) -> usize {
        self.places.partition_point(|&other| other < place)
    }

    /// The first line at or after a time.
    pub fn line_at(&self, elapsed: SimDuration) -> usize {
        self.places.partition_point(|&place| self.row(place).elapsed < elapsed)
    }

    /// Draws `count` lines starting at `first`. `orders` gives each row's causal order relative to
    /// the selected one.
    pub fn draw(&self, first: usize, count: usize, orders: Option<&[CausalOrder]>) -> Html {
        let (width, height) = (self.words_x() + WORDS, HEAD + count * ROW);
        let rails: String =
            self.lanes.iter().map(|&lane| format!("M{} 0V{height}", self.x(lane))).collect();
        let names = self.lanes.iter().map(|&lane| {
            html! {
                <text class="heading" x={self.x(lane).to_string()} y="18" text-anchor="middle">
                    { self.diagram.actors()[usize::from(lane)].to_arg().render(locale::current()) }
                </text>
            }
        });
        let end = self.len().min(first + count);
        let lines = (first..end).map(|line| {
            self.line(line, (first, end), orders.map(|all| all[self.places[line] as usize]))
        });
        html! {
            <svg id="diagram" width={width.to_string()} height={height.to_string()}>
                <path class="grid" d={rails} />
                <g>{ for lines }</g>
                <rect class="ground" width="100%" height={HEAD.to_string()} />
                { for names }
                if self.places.is_empty() {
                    <text x="12" y="48">{ t!("No events. Run a step, or filter less.") }</text>
                }
            </svg>
        }
    }

    fn line(&self, line: usize, (first, end): (usize, usize), order: Option<CausalOrder>) -> Html {
        const DOT: &str = "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0";
        let row = self.row(self.places[line]);
        let (class, sign) = match order {
            None => ("", DOT),
            Some(CausalOrder::Before) => ("before", "m0 -6l6 10h-12z"),
            Some(CausalOrder::Chosen) => ("chosen", "m-6 -6h12v12h-12z"),
            Some(CausalOrder::After) => ("after", "m0 6l6 -10h-12z"),
            Some(CausalOrder::Concurrent) => ("concurrent", DOT),
        };
        let here = (self.x(row.lane) as f64, 0.0);
        // An arrow is drawn with its receive event, or with its send event if the former is out of
        // view.
        let way = row.partner.and_then(|other| {
            let its_line = self.line_of(other);
            let there =
                (self.x(self.row(other).lane) as f64, (its_line as f64 - line as f64) * ROW as f64);
            if its_line < line {
                Some(arrow(there, here))
            } else {
                (its_line >= end).then(|| arrow(here, there))
            }
        });
        let class = classes!("event", class, (row.topic == Topic::Hazard).then_some("hazard"));
        let sentence = render(self.diagram.message(row));
        let micros = row.elapsed.micros();
        let time = format!("{}.{:04} s", micros / 1_000_000, micros % 1_000_000 / 100);
        let transform = format!("translate(0 {})", HEAD + (line - first) * ROW + ROW / 2);
        html! {
            <g {class} {transform}>
                <rect y="-12" width="100%" height="24" />
                <text class="time" x={TIMES.to_string()} y="4" text-anchor="end">{ time }</text>
                <path class="way" d={way} />
                <path class="spot" d={format!("M{} 0{sign}", here.0)} />
                <text x={self.words_x().to_string()} y="4">{ sentence }</text>
            </g>
        }
    }

    fn row(&self, place: u32) -> &DiagramRow {
        &self.diagram.rows()[place as usize]
    }

    fn x(&self, lane: u16) -> usize {
        TIMES
            + self.lanes.partition_point(|&other| other < lane) * self.lane_width
            + self.lane_width / 2
    }

    fn words_x(&self) -> usize {
        TIMES + self.lanes.len() * self.lane_width
    }
}

/// The SVG path of an arrow that ends just before `to`.
fn arrow(from: (f64, f64), to: (f64, f64)) -> String {
    let length = (to.0 - from.0).hypot(to.1 - from.1);
    let (dx, dy) = ((to.0 - from.0) / length, (to.1 - from.1) / length);
    let near = |back: f64, aside: f64| {
        format!("{:.0} {:.0}", to.0 - back * dx - aside * dy, to.1 - back * dy + aside * dx)
    };
    let tip = near(6.0, 0.0);
    format!("M{} {}L{tip}M{}L{tip}L{}", from.0, from.1, near(13.0, 3.5), near(13.0, -3.5))
}
