//! The second arrangement of the stage: the nodes around their bus links, a curve that counts who
//! has the news, and one opened message. No slots lie on the circle, which is no hash ring.

mod curve;
mod message_card;
mod moment;
mod network;

use hashslot_base::SimDuration;
use hashslot_message::{Locale, join_sentences};
use hashslot_view::mesh::Mesh;
use hashslot_view::scene::Scene;

use crate::draw::pen::Pen;
use crate::geometry::{Rect, Size};
use crate::{Drawing, Markup, TextMeasure};

const MARGIN: f64 = 12.0;
const PANEL_WIDTH: f64 = 320.0;
const CURVE_HEIGHT: f64 = 130.0;
const CARD_HEIGHT: f64 = 210.0;
/// The least size at which the panels stand beside the nodes.
const SIDE_BY_SIDE: Size = Size { width: 640.0, height: 360.0 };

/// The inputs of a picture of the mesh.
pub struct MeshPicture<'a> {
    /// The cluster bus at the drawn instant.
    pub mesh: &'a Mesh,
    /// The scene at the same instant, if its moment is to be drawn.
    pub scene: Option<&'a Scene>,
    /// The size of the stage.
    pub size: Size,
    /// Whether this is the lab's stage, where a toolbar needs room and nodes have a menu.
    pub is_in_lab: bool,
    /// Whether the user has opened the message. A small stage shows it only then, over the nodes.
    pub is_message_chosen: bool,
    /// The least time that the curve covers. Equal spans make two runs comparable.
    pub span: SimDuration,
}

struct Areas {
    network: Rect,
    curve: Rect,
    card: Option<Rect>,
}

impl MeshPicture<'_> {
    /// Draws the picture. An element with `data-message` opens that message.
    pub fn draw(&self, locale: &dyn Locale, measure: &dyn TextMeasure) -> Drawing {
        let pen = Pen { locale, measure };
        let areas = self.areas();
        let sentences = curve::sentences(self.mesh).into_iter();
        Drawing {
            class: "picture mesh",
            view_box: format!("0 0 {} {}", self.size.width, self.size.height),
            description: join_sentences(sentences.map(|sentence| sentence.render(locale))),
            content: Markup::List(vec![
                network::draw(pen, self.mesh, self.scene, areas.network, self.is_in_lab),
                curve::draw(pen, self.mesh, areas.curve, self.span),
                areas.card.map(|area| message_card::draw(pen, self.mesh, area)).into(),
                message_card::next_button(pen, self.mesh, areas.card, areas.network).into(),
            ]),
            vertical_extent: (0.0, self.size.height),
        }
    }

    fn areas(&self) -> Areas {
        const TOOLBAR_HEIGHT: f64 = 32.0;
        let whole = Rect::of(self.size).grown(-MARGIN);

        if self.size.width >= SIDE_BY_SIDE.width && self.size.height >= SIDE_BY_SIDE.height {
            let top = whole.top + if self.is_in_lab { TOOLBAR_HEIGHT } else { 0.0 };
            let side = Rect { left: whole.right - PANEL_WIDTH, top, ..whole };
            let side = Rect::around(side.centre(), PANEL_WIDTH, side.height().min(520.0));
            let curve = Rect { bottom: side.top + side.height() * 0.42, ..side };
            return Areas {
                network: Rect { right: side.left - MARGIN, top, ..whole },
                curve,
                card: Some(Rect { top: curve.bottom + MARGIN, ..side }),
            };
        }

        let is_tall = whole.height() >= 3.0 * CURVE_HEIGHT;
        let height = if is_tall { CURVE_HEIGHT } else { curve::HEADLINE_HEIGHT };
        let curve = Rect { top: whole.bottom - height, ..whole };
        let card = Rect { top: whole.top.max(whole.bottom - CARD_HEIGHT), ..whole };
        Areas {
            network: Rect { bottom: curve.top, ..whole },
            curve,
            card: self.is_message_chosen.then_some(card),
        }
    }
}
