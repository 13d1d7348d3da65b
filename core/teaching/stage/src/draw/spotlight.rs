//! Lights the cards and cables that the text points at, with a halo behind them. Tiles and bubbles
//! draw their own.

use hashslot_view::scene::things::Pointed;

use super::cables;
use super::shapes::{group, path, rect};
use crate::{Layout, Markup, Sources};

/// The reach of a halo beyond its card.
const HALO: f64 = 7.0;

pub fn draw(sources: &Sources, layout: &Layout) -> Markup {
    let halo = |thing: &Pointed| -> Option<Markup> {
        match *thing {
            Pointed::Node(port) => Some(rect("halo", layout.area(port)?.grown(HALO), 15.0)),
            Pointed::Shop => Some(rect("halo", layout.shop?.grown(HALO), 17.0)),
            Pointed::Cable(from, to) => {
                Some(path(&["halo-line"], cables::route(layout, from, to)?.path()).into())
            }
            Pointed::Tiles(..) | Pointed::Bubble(_) => None,
        }
    };

    let halos: Vec<Markup> = sources.pointed.iter().filter_map(halo).collect();
    (!halos.is_empty()).then(|| group(&["spotlight"]).decorative().children(halos)).into()
}
