//! Draws the crown of each master, and the votes that are on their way to a candidate.

use hashslot_message::message;
use hashslot_node::Health;
use hashslot_view::ProcessStatus;
use hashslot_view::scene::things::Crown;

use super::shapes::{decorative, flying, group, path, text, token, translation};
use crate::geometry::{Point, Rect};
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::markup::{Attribute, Element, Markup};
use crate::{Density, Font, Layout, Sources};

/// A crown of [`SIZE`], relative to the middle of its base.
const OUTLINE: &str = "M-10 0l-3-14 7 6 6-10 6 10 7-6-3 14z";
const SIZE: (f64, f64) = (26.0, 18.0);

const TOKEN_RADIUS: f64 = 12.0;

/// Draws the crowns. That of a shard's owner keeps its element, so a failover carries it over.
pub fn draw(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Markup {
    let crowns = sources.scene.things.crowns.iter().filter(|_| layout.density == Density::Cards);
    let mut carried = Vec::new();

    let crown = |crown: &Crown| {
        let card = layout.area(crown.port)?;
        let switch_room = if sources.switches.contains(&crown.port) { 40.0 } else { 0.0 };

        // The top left of a card may have the name of its machine, or the tip of a request.
        let x = match layout.shop {
            _ if layout.has_zones && sources.switches.contains(&crown.port) => card.right - 34.0,
            _ if layout.has_zones => card.right - 20.0,
            // The cables of a ring arrive on the inner side.
            _ if layout.is_ring && card.x_at(0.5) > layout.size.width * 0.55 => {
                card.right.min(layout.size.width - SIZE.0) + 6.0 - switch_room
            }
            _ if layout.is_ring => card.left.max(SIZE.0) - 6.0,
            Some(_) => card.left + 17.0,
            None => card.x_at(0.11) + 17.0,
        };
        let base = Point::new(x, card.top + 2.0);
        labels.reserve(Rect::around(base.plus(0.0, -SIZE.1 / 2.0), SIZE.0, SIZE.1));

        let shard = sources.scene.shards.iter().find(|(port, _)| *port == crown.port)?.1;
        let key = match crown.is_outdated || carried.contains(&shard) {
            true => format!("claim of {}", crown.port),
            false => {
                carried.push(shard);
                format!("shard {shard}")
            }
        };

        // A crown is grey if its node has stopped, or has been replaced and sells nothing.
        let node = sources.node(crown.port)?;
        let has_given_up =
            crown.is_outdated && node.health == Health::Fail && sources.cover.is_none();
        let is_idle = node.truth == ProcessStatus::Gone || has_given_up;
        let element = group(&["crown", if is_idle { "idle" } else { "" }])
            .keyed(key)
            .with(Attribute::Transform, translation(base))
            .with(Attribute::DataFrom, crown.port.to_string())
            .child(path(&[], OUTLINE.to_owned()));
        Some(element.child(epoch(sources, crown, base, labels)))
    };
    decorative(crowns.filter_map(crown))
}

/// The config epoch beside a crown at `base`. It matters only between two claims.
fn epoch(sources: &Sources, crown: &Crown, base: Point, labels: &mut Labels) -> Option<Markup> {
    let has_room = !sources.layout.has_zones && !sources.layout.is_ring;
    if !crown.has_rival || sources.stage.ring.is_empty() || !has_room {
        return None;
    }

    let epoch = sources.shown_epoch(crown.epoch)?;
    let (words, size) = (sources.render(&message!("epoch {epoch}", epoch)), labels.font);
    let width = sources.measure.width(Font::Bold, &words, size);
    let place = base.plus(SIZE.0 / 2.0 + 3.0 + width / 2.0, -size / 2.0 - 6.0);
    let centre = labels.place((width, size + 2.0), [place])?.centre();
    Some(text(&words, Font::Bold, size, centre.plus(-base.x, -base.y), "middle"))
}

/// Draws each vote that was cast and has not arrived. The candidate's card has the others.
pub fn tokens(sources: &Sources, layout: &Layout, labels: &mut Labels) -> Markup {
    let elections = sources.scene.things.elections.iter().filter(|_| sources.cover.is_none());
    let mut tokens: Vec<Element> = Vec::new();

    for election in elections.filter(|_| layout.density == Density::Cards && !layout.is_ring) {
        // A winner counts no further votes, so they would seem to be on their way for ever.
        if election.tokens.iter().filter(|vote| vote.has_arrived).count() as u64 >= election.needed
        {
            continue;
        }

        for vote in election.tokens.iter().filter(|vote| !vote.has_arrived) {
            let ends = layout.spots.get(&vote.voter).zip(layout.spots.get(&election.candidate));
            let Some((&from, &to)) = ends else { continue };

            let route = routes::between(layout, from, to);
            let places = [0.5, 0.4, 0.6, 0.3, 0.7].map(|part| route.at(part));
            let Some(area) = labels.place((2.0 * TOKEN_RADIUS, 2.0 * TOKEN_RADIUS), places) else {
                continue;
            };

            let key = format!("{} {} {}", vote.voter, election.candidate, election.epoch);
            let epoch = sources.shown_epoch(election.epoch).filter(|_| !sources.is_plain());
            let coin = token(Point::default(), TOKEN_RADIUS, epoch);
            tokens.push(flying(key, (route.at(0.0), area.centre()), coin));
        }
    }
    decorative(tokens)
}
