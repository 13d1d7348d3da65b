//! Draws the nodes' container network (as in Docker): its frame, published ports and client areas.

use hashslot_message::{Arg, Message, message};
use hashslot_view::scene::Location;

use super::shapes::{decorative, group, path, pill, rect, text};
use crate::geometry::{Point, Rect};
use crate::layout::labels::{Labels, Pill};
use crate::layout::routes;
use crate::markup::{Element, Markup};
use crate::{Font, Layout, Sources, hue_class};

const CLIENT_WIDTH_MAX: f64 = 200.0;

/// The areas for the cards of clients inside the container network. The areas lie between the shard
/// columns, clear of the lines from published ports to masters.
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

/// Draws the container network. Returns its frame with the lines from published ports to nodes, and
/// separately the port labels.
pub fn frame(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Markup, Markup) {
    let Some(area) = layout.network else { return Default::default() };
    let published =
        || sources.scene.locations.iter().filter(|location| location.published.is_some());
    let way = |location: &Location| {
        let spot = *layout.spots.get(&location.port)?;
        Some(path(&["way", hue_class(spot.hue)], routes::from_port(layout, area, spot).path()))
    };
    let ports: Vec<Element> =
        published().filter_map(|location| port(sources, location, layout, labels)).collect();
    labels.reserve(Rect { bottom: area.top + 1.0, ..area });

    let (metrics, size) = (layout.metrics, layout.metrics.font);
    let left = area.left + metrics.padding + 4.0;
    let mut title = |title: Message, y: f64| {
        let title = sources.render(&title);
        let width = sources.measure.width(Font::Bold, &title, size);
        let found = labels.place((width, size), [Point::new(left + width / 2.0, y)])?;
        Some(text(&title, Font::Bold, size, Point::new(found.left, y), "caption"))
    };
    let titles = [
        title(message!("outside"), layout.clients.top + metrics.header / 2.0),
        title(message!("container network"), area.bottom - metrics.network_title_height() / 2.0),
    ];
    let frame = group(&["network"])
        .decorative()
        .child(rect("wall", area, metrics.padding + 5.0))
        .children(published().filter_map(way))
        .children(titles.into_iter().flatten());
    (frame.into(), decorative(ports))
}

/// Draws the label of a published port on the top edge of the container network's frame.
fn port(
    sources: &Sources,
    location: &Location,
    layout: &Layout,
    labels: &mut Labels,
) -> Option<Element> {
    let ((ip, number), spot) = location.published.zip(layout.spots.get(&location.port))?;
    let (font, height) = (layout.metrics.font, layout.metrics.font + 10.0);
    let width = |text: &str| sources.measure.width(Font::Mono, text, font);
    // Leave room beside the label for the cross that marks a failed connection.
    let room = spot.area.width() * 0.8 - 2.0 * height;
    let short = message!("port {number}", number = Arg::Number(number.into()));
    let wordings = [format!("{ip}:{number}"), sources.render(&short)];
    let fitting = wordings.into_iter().find(|text| width(text) <= room);
    let text = fitting.unwrap_or_else(|| format!(":{number}"));
    let centre = Point::new(routes::port_x(layout, *spot), layout.network?.top);
    let area = labels.place((width(&text) + height * 0.8, height), [centre])?;
    let label = pill(&Pill { text, area, font });
    Some(group(&["published", "tone-own", hue_class(spot.hue)]).child(label))
}
