//! The shop's stacked bar chart. Each outcome is one path, so a frame changes few elements.

use hashslot_view::shop::Chart;

use crate::draw::shapes::{group, path};
use crate::geometry::{Rect, px};
use crate::markup::{Attribute, Element};

/// The classes of a bar's parts, from the bottom.
const PARTS: [&str; 4] = ["bars-sold", "bars-unconfirmed", "bars-lost", "bars-turned-away"];
/// The least height of a part, so that a single refusal is visible.
const PART_MIN: f64 = 3.0;

pub fn draw(chart: &Chart, area: Rect) -> Element {
    let pitch = area.width() / chart.length.max(1) as f64;
    let width = px(if pitch < 4.0 { pitch + 0.1 } else { pitch * 0.78 });
    let outline = |index: usize, bottom: f64, height: f64| {
        let (x, y, height) = (px(area.left + pitch * index as f64), px(bottom), px(height));
        format!("M{x} {y}v-{height}h{width}v{height}z")
    };
    let tallest = chart.bars.iter().map(|bar| bar.all()).max().unwrap_or(0).max(1);
    let scale = (area.height() - PART_MIN) / tallest as f64;
    let mut outlines: [String; 4] = Default::default();
    for (index, bar) in chart.bars.iter().enumerate() {
        let mut bottom = area.bottom;
        let counts = [bar.sold, bar.unconfirmed, bar.lost, bar.turned_away];
        for (part, count) in outlines.iter_mut().zip(counts).filter(|(_, count)| *count > 0) {
            let height = (count as f64 * scale).max(PART_MIN);
            part.push_str(&outline(index, bottom, height));
            bottom -= height;
        }
    }
    let baseline = (0..chart.length as usize).map(|index| outline(index, area.bottom, PART_MIN));
    let target = (!chart.bars.is_empty()).then(|| {
        Element::new("rect")
            .classes(&["shop-chart"])
            .with(Attribute::X, px(area.left))
            .with(Attribute::Y, px(area.top - 5.0))
            .with(Attribute::Width, px(area.width()))
            .with(Attribute::Height, px(area.height() + 10.0))
            .with(Attribute::DataFrom, chart.from.micros().to_string())
            .with(Attribute::DataTo, (chart.from + chart.step * chart.length).micros().to_string())
    });
    group(&[])
        .child(path(&["bars-empty"], baseline.collect()))
        .children(PARTS.into_iter().zip(outlines).map(|(class, outline)| path(&[class], outline)))
        .child(target)
}
