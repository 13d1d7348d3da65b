//! The inner network on the stage: its frame, the published ports in it, and its clients' places.

use hashslot_core::view::scene::{Location, Scene};
use yew::prelude::*;

use super::columns::hue_class;
use super::geometry::{Point, Rect};
use super::labels::{Labels, rect, text};
use super::layout::{Layout, Metrics};
use super::routes;
use super::text::Font;

const CLIENT_WIDTH_MAX: f64 = 200.0;

/// The height of the frame's title, below the lowest card.
pub fn title_height(metrics: Metrics) -> f64 {
    metrics.pitch
}

/// Whether the run has an outer network.
pub fn exists(scene: &Scene) -> bool {
    scene.locations.iter().any(|location| location.published.is_some())
        || scene.clients.iter().any(|client| client.is_outside)
}

/// The areas for the clients of the inner network: between the columns, so that they leave the
/// ways from the ports to the masters free.
pub fn client_areas(layout: &Layout) -> Vec<Rect> {
    let band = layout.inner_clients;
    let tops = layout.spots.values().filter(|spot| spot.row == 0);
    let mut columns: Vec<f64> = tops.map(|spot| spot.area.x_at(0.5)).collect();
    columns.sort_by(f64::total_cmp);
    if columns.len() < 2 || columns[1] - columns[0] < CLIENT_WIDTH_MAX / 2.0 {
        columns = vec![band.left, band.x_at(0.5)];
    }
    let between = |pair: &[f64]| {
        let centre = Point::new(f64::midpoint(pair[0], pair[1]).round(), band.centre().y);
        Rect::around(centre, (pair[1] - pair[0] - 20.0).min(CLIENT_WIDTH_MAX), band.height())
    };
    columns.windows(2).map(between).collect()
}

/// Draws the frame. Returns it with the ways to the nodes, and the labels of the ports separately.
pub fn frame(scene: &Scene, layout: &Layout, labels: &mut Labels) -> (Html, Html) {
    let Some(area) = layout.network else { return Default::default() };
    let published = || scene.locations.iter().filter(|location| location.published.is_some());
    let way = |location: &Location| {
        let spot = *layout.spots.get(&location.port)?;
        let d = routes::from_port(layout, area, spot).path();
        Some(html! { <path class={classes!("way", hue_class(spot.hue))} {d} /> })
    };
    let ports: Vec<Html> =
        published().filter_map(|location| port(location, layout, area, labels)).collect();
    labels.reserve(Rect { bottom: area.top + 1.0, ..area });

    let size = layout.metrics.font;
    let left = area.left + layout.metrics.padding + 4.0;
    let mut title = |words: &str, y: f64| {
        let width = Font::Bold.width(words, size);
        let found = labels.place((width, size), [Point::new(left + width / 2.0, y)])?;
        Some(text(words, Font::Bold, size, Point::new(found.left, y), "caption"))
    };
    let titles = [
        title("outside", layout.clients.top + layout.metrics.header / 2.0),
        title("container network", area.bottom - title_height(layout.metrics) / 2.0),
    ];
    let frame = html! {
        <g class="network" aria-hidden="true">
            { rect("wall", area, layout.metrics.padding + 5.0) }
            { for published().filter_map(way) }
            { for titles.into_iter().flatten() }
        </g>
    };
    (frame, html! { <g aria-hidden="true">{ for ports }</g> })
}

/// The label of a published port, on the upper edge of the frame.
fn port(location: &Location, layout: &Layout, frame: Rect, labels: &mut Labels) -> Option<Html> {
    let ((ip, number), spot) = location.published.zip(layout.spots.get(&location.port))?;
    let (size, height) = (layout.metrics.font, layout.metrics.font + 10.0);
    // A blocked connection ends beside the label.
    let room = spot.area.width() * 0.8 - 2.0 * height;
    let wordings = [format!("{ip}:{number}"), format!("port {number}")];
    let fitting = wordings.into_iter().find(|words| Font::Mono.width(words, size) <= room);
    let words = fitting.unwrap_or_else(|| format!(":{number}"));
    let width = Font::Mono.width(&words, size) + height * 0.8;
    let centre = Point::new(routes::port_x(layout, *spot), frame.top);
    let area = labels.place((width, height), [centre])?;
    Some(html! {
        <g class={classes!("published", "tone-own", hue_class(spot.hue))}>
            <g class="pill">
                { rect("", area, height / 2.0) }
                { text(&words, Font::Mono, size, area.centre(), "middle") }
            </g>
        </g>
    })
}
