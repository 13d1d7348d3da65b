//! The caption of a level: one sentence on what is happening, directly below the cards.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_view::scene::{Candidacy, MessageKind};
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::shapes::{group, text};
use crate::failure::Detection;
use crate::geometry::Point;
use crate::markup::Element;
use crate::{Font, Sources, duration};

const LINE_HEIGHT: f64 = 1.25;

/// Draws the caption below the y coordinate `bottom`. Returns it with its own lower edge.
pub fn draw(sources: &Sources, bottom: f64) -> Option<(Element, f64)> {
    let (layout, measure) = (sources.layout, sources.measure);
    let band = layout.caption.filter(|_| sources.level.is_some())?;
    let is_exchange = sources.messages.iter().any(|sent| sent.kind == MessageKind::Command);
    let (subject, sentence) = match failover(sources).filter(|_| !is_exchange) {
        Some((port, sentence)) => (layout.area(port), sources.render(&sentence)),
        None => (None, sources.caption?.to_owned()),
    };
    let size = if layout.is_narrow() { 12.0 } else { (band.height() * 0.37).round() };
    let lines = measure.two_lines(Font::Bold, &sentence, size, band.width());
    let widths = lines.iter().map(|line| measure.width(Font::Bold, line, size));
    let half = widths.fold(0.0, f64::max) / 2.0;
    let x = subject.unwrap_or(band).x_at(0.5).min(band.right - half).max(band.left + half);
    let height = size * LINE_HEIGHT * lines.len() as f64;
    let top = (bottom + size).min(band.centre().y - height / 2.0);
    let line = |(index, line): (usize, &String)| {
        let y = top + size * LINE_HEIGHT * (index as f64 + 0.5);
        text(line, Font::Bold, size, Point::new(x, y), "middle")
    };
    let caption = group(&["stage-caption"]).children(lines.iter().enumerate().map(line));
    Some((caption.decorative(), top + height))
}

/// The next step of a failover that is under way or stuck, with the node that it is about.
pub fn failover(sources: &Sources) -> Option<(u16, Message)> {
    let candidates = || {
        sources.scene.nodes.iter().filter_map(|node| Some((node.port, node.opinions.candidacy?)))
    };
    let asking = candidates().find_map(|(port, candidacy)| {
        let Candidacy::Asking { votes, needed: needed @ 1.., .. } = candidacy else { return None };
        let node = Arg::Node(port);
        let sentence = match needed.saturating_sub(votes) {
            0 => message!("{node} has enough votes.", node),
            missing if votes == 0 => plural!(
                missing,
                "{node} asks the masters to vote. It needs {count} vote.",
                "{node} asks the masters to vote. It needs {count} votes.",
                node
            ),
            missing => plural!(
                missing,
                "{node} needs {count} more vote to take over.",
                "{node} needs {count} more votes to take over.",
                node
            ),
        };
        Some((port, sentence))
    });
    let waiting = || {
        let (port, _) =
            candidates().find(|(_, state)| matches!(state, Candidacy::Waiting { .. }))?;
        let node = Arg::Node(port);
        Some((port, message!("{node} is about to ask for votes.", node)))
    };
    let mut owners = sources.stage.ring.iter().filter_map(|arc| sources.node(arc.owner?));
    let silent = || owners.find_map(|owner| Some((owner.port, silence(sources, owner)?)));
    asking.or_else(waiting).or_else(silent)
}

fn live_voters(sources: &Sources) -> usize {
    let owners = sources.stage.nodes.iter().filter(|node| !node.slots.is_empty());
    owners.filter(|node| Detection::of(sources, node).is_none()).count()
}

fn silence(sources: &Sources, master: &NodeOnStage) -> Option<Message> {
    let node = Arg::Node(master.port);
    let can_take_over = |other: &NodeOnStage| {
        other.role == RoleOnStage::Replica { of: Some(master.port) }
            && other.truth != ProcessStatus::Gone
    };
    Some(match Detection::of(sources, master)? {
        Detection::Silent { timeout, .. } => {
            let time = duration(timeout);
            message!("{node} does not answer. The others give it {time}.", node, time)
        }
        Detection::Flagged { agree, masters, is_failed: false } if agree <= masters / 2 => plural!(
            agree,
            "{count} master says that {node} has failed. {needed} must agree.",
            "{count} masters say that {node} has failed. {needed} must agree.",
            node,
            needed = masters / 2 + 1
        ),
        Detection::Flagged { agree, masters, .. }
            if 2 * live_voters(sources).max(agree) <= masters =>
        {
            message!("{node} has failed. Too few masters with slots are left to vote.", node)
        }
        Detection::Flagged { .. } if sources.stage.nodes.iter().any(can_take_over) => {
            message!("Most masters say that {node} has failed.", node)
        }
        Detection::Flagged { .. } => {
            message!("{node} has failed, and no replica can take over.", node)
        }
    })
}
