//! Lights the cards and cables that the text points at, with a halo behind them, and finds the
//! pointed things that cannot be seen. The other things draw their own halos.

use hashslot_view::scene::things::{CardPart, Pointed};

use super::shapes::{group, path, rect};
use super::{NodeCard, cables};
use crate::geometry::Rect;
use crate::layout::LABELLED_MIN;
use crate::layout::labels::Labels;
use crate::{Layout, Markup, Sources};

/// The reach of a halo beyond its card.
const HALO: f64 = 7.0;
/// The least length of a cable, and the least distance between tiles, that can be made out.
const CABLE_MIN: f64 = 10.0;
const PITCH_MIN: f64 = 4.0;

/// The reason why a reader cannot see a thing that the text points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unseen {
    /// It is not drawn.
    Absent,
    /// A part of it lies outside the stage.
    Clipped,
    /// It is drawn too small.
    TooSmall,
}

pub fn draw(sources: &Sources, layout: &Layout) -> Markup {
    let halo = |thing: &Pointed| -> Option<Markup> {
        match *thing {
            Pointed::Node(port) => Some(rect("halo", layout.area(port)?.grown(HALO), 15.0)),
            Pointed::Shop => Some(rect("halo", layout.shop?.grown(HALO), 17.0)),
            Pointed::Cable(from, to) => {
                Some(path(&["halo-line"], cables::route(layout, from, to)?.path()).into())
            }
            Pointed::Tiles(..) | Pointed::Bubble(_) | Pointed::Part(..) | Pointed::Delivery(..) => {
                None
            }
        }
    };

    let halos: Vec<Markup> = sources.pointed.iter().filter_map(halo).collect();
    (!halos.is_empty()).then(|| group(&["spotlight"]).decorative().children(halos)).into()
}

/// The pointed things that a picture with these `cards` and `labels` does not show well.
pub fn unseen(
    sources: &Sources,
    layout: &Layout,
    cards: &[NodeCard],
    labels: &Labels,
) -> Vec<(Pointed, Unseen)> {
    let card = |port: u16| cards.iter().find(|card| card.port == port);
    let part =
        |port: u16, part: CardPart| Some((card(port).filter(|it| it.shows(part))?.area, true));

    // The area of a thing, and whether it is large enough.
    let sight = |thing: Pointed| match thing {
        Pointed::Node(port) => card(port).map(|it| (it.area, it.area.width() >= LABELLED_MIN)),
        Pointed::Shop => layout.shop.map(|area| (area, true)),
        Pointed::Cable(from, to) => {
            let route = cables::route(layout, from, to)?;
            Some((Rect::around(route.at(0.5), 2.0, 2.0), route.length() >= CABLE_MIN))
        }
        Pointed::Tiles(port, _) => {
            Some((card(port)?.area, card(port)?.lit_tile_size()? >= PITCH_MIN))
        }
        Pointed::Part(port, which) => part(port, which),
        Pointed::Bubble(port) if layout.is_ring => part(port, CardPart::Belief),
        Pointed::Bubble(_) | Pointed::Delivery(..) => {
            labels.lit.iter().find(|(lit, _)| *lit == thing).map(|&(_, area)| (area, true))
        }
    };

    let flaw = |&thing: &Pointed| match sight(thing) {
        None => Some((thing, Unseen::Absent)),
        Some((area, _)) if !area.is_inside(Rect::of(layout.size)) => Some((thing, Unseen::Clipped)),
        Some((_, is_large)) => (!is_large).then_some((thing, Unseen::TooSmall)),
    };
    sources.pointed.iter().filter_map(flaw).collect()
}
