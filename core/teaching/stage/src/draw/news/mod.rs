//! One piece of news on its way around a ring: the messages that carry it, a curve that counts who
//! has it, and one opened message. An element with `data-message` opens that message.

mod curve;
mod message_card;
mod standing;
mod ways;

use super::pen::Pen;
use crate::layout::labels::Labels;
use crate::{Layout, Markup, News, Sources};
pub use curve::sentences;
pub use standing::Standing;

/// Returns what lies below the nodes, and separately the notes and panels above them.
pub fn draw(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Option<(Markup, Markup)> {
    let (News { mesh, is_message_chosen, span }, panels) = sources.news.zip(layout.news)?;
    let pen = Pen { locale: sources.locale, measure: sources.measure };
    let network = ways::Network { mesh, layout, area: panels.network };

    let card = (is_message_chosen || !panels.is_overlay).then_some(panels.message);
    let above = Markup::List(vec![
        network.notes(pen, labels),
        network.subject_label(pen).into(),
        curve::draw(pen, mesh, panels.curve, span),
        card.map(|area| message_card::draw(pen, mesh, area)).into(),
        message_card::next_button(pen, mesh, card, panels.network).into(),
    ]);
    Some((network.messages(), above))
}
