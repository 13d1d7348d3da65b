//! The placement layer: an HTML panel over the picture, with one card for each sharding scheme
//! (modulo hashing, consistent hashing, hash slots).

use hashslot_base::SLOT_COUNT;
use hashslot_lesson::format::Stage as LessonStage;
use hashslot_message::{Arg, Locale, Message, Piece, join_sentences, message, plural};
use hashslot_view::Stage;
use hashslot_view::scene::{DETAILED_NODES_MAX, HashRing, KeyPlacement, PlacedKey};

use super::hash_ring;
use crate::markup::{Attribute, Element, Markup};
use crate::rows::Tone;
use crate::units::slot_count;
use crate::{Columns, Snapshot, hue_class};

/// The contents of the card of one sharding scheme.
struct Rule<'a> {
    id: &'static str,
    name: Message,
    summary: Message,
    keys: &'a [PlacedKey],
    headline: (Message, Tone),
    sentences: Vec<Message>,
}

/// Each master's port with its colour class.
struct Servers(Vec<(u16, &'static str)>);

/// Draws the placement panel. `founding` is the initial cluster, and `has_virtual_nodes` the state
/// of [`Markup::VirtualNodesSwitch`].
pub fn placement_panel(
    snapshot: &Snapshot,
    founding: &LessonStage,
    has_virtual_nodes: bool,
    locale: &dyn Locale,
) -> Markup {
    let panel = Element::new("div").classes(&["placement"]);
    let line = |tag, class, text: Message| element(tag, class).child(text.render(locale));
    let Some(placement) = &snapshot.scene.placement else {
        let text = message!(
            "This layer shows where keys live. It needs a cluster with 1 to {keys_max} keys and at \
             most {nodes_max} nodes, and the view \"reality\".",
            keys_max = KeyPlacement::KEYS_MAX,
            nodes_max = DETAILED_NODES_MAX
        );
        return panel.child(line("p", "legend", text)).into();
    };
    let servers = Servers::of(snapshot, founding, placement);
    let shown = if has_virtual_nodes { &placement.virtual_ring } else { &placement.ring };
    let circle = hash_ring::draw(shown, |port| servers.class(port), locale);
    let switch = Element::new("label")
        .child(Markup::VirtualNodesSwitch(has_virtual_nodes))
        .child(virtual_nodes_label(locale));
    panel
        .with(Attribute::Role, "group")
        .with(Attribute::AriaLabel, message!("Three rules that place keys").render(locale))
        .child(line("p", "legend", legend(placement)))
        .child(card(&modulo(placement), &servers, None, locale))
        .child(
            card(&ring(placement, has_virtual_nodes), &servers, Some(switch), locale).child(circle),
        )
        .child(card(&slots(placement, snapshot.stage), &servers, None, locale))
        .into()
}

impl Servers {
    /// Assigns the colours. A master without slots gets the colour it will have once it owns slots.
    fn of(snapshot: &Snapshot, founding: &LessonStage, placement: &KeyPlacement) -> Servers {
        let columns = Columns::of(snapshot, founding);
        let replicas = founding.masters.saturating_mul(founding.replicas);
        let server = |(index, &port): (usize, &u16)| {
            let future = match snapshot.is_sandbox {
                true => index as u16,
                false => port.saturating_sub(snapshot.first_port).saturating_sub(replicas),
            };
            (port, hue_class(columns.hue(port).or(Some(future))))
        };
        Servers(placement.masters.iter().enumerate().map(server).collect())
    }

    fn class(&self, port: u16) -> &'static str {
        self.0.iter().find(|(known, _)| *known == port).map_or("", |&(_, class)| class)
    }
}

fn legend(placement: &KeyPlacement) -> Message {
    match placement.newest.map(Arg::Node) {
        Some(node) => plural!(
            placement.slots.len(),
            "{count} key, three rules. Outlined keys move when {node} joins.",
            "{count} keys, three rules. Outlined keys move when {node} joins.",
            node
        ),
        None => plural!(
            placement.slots.len(),
            "{count} key, three rules. Each dot is a key, in the colour of its server.",
            "{count} keys, three rules. Each dot is a key, in the colour of its server."
        ),
    }
}

fn modulo(placement: &KeyPlacement) -> Rule<'_> {
    let (keys, servers) = (&placement.modulo, placement.masters.len());
    let sentence = match placement.newest {
        Some(newest) => plural!(
            count_on(keys, newest),
            "Now it divides by {servers}, so {node} gets {count} key, and the old servers swap \
             {swapped} more.",
            "Now it divides by {servers}, so {node} gets {count} keys, and the old servers swap \
             {swapped} more.",
            servers,
            node = Arg::Node(newest),
            swapped = keys.iter().filter(|key| key.has_moved && key.master != newest).count()
        ),
        None => message!(
            "Turn the key into a number, its hash. Divide by {servers}: the remainder picks the \
             server.",
            servers
        ),
    };
    Rule {
        id: "modulo",
        name: message!("Modulo"),
        summary: message!("hash % number of servers"),
        keys,
        headline: headline(placement, keys),
        sentences: vec![sentence],
    }
}

fn ring(placement: &KeyPlacement, has_virtual_nodes: bool) -> Rule<'_> {
    let HashRing { keys, shares, .. } =
        if has_virtual_nodes { &placement.virtual_ring } else { &placement.ring };
    let mut sentences = vec![match (has_virtual_nodes, placement.newest.map(Arg::Node)) {
        (true, _) => message!("Many pieces (virtual nodes) even it out."),
        (false, Some(node)) => message!("Only {node} gets keys. Its share is random.", node),
        (false, None) => message!("Each server owns one piece of a circle."),
    }];
    let most = shares.iter().max_by_key(|(_, share)| share);
    let least = shares.iter().min_by_key(|(_, share)| share);
    if let Some((&(large, most), &(small, least))) = most.zip(least).filter(|_| most != least) {
        sentences.push(message!(
            "{large} owns {most}\u{a0}% of the circle, and {small} owns {least}\u{a0}%.",
            large = Arg::Node(large),
            most,
            small = Arg::Node(small),
            least
        ));
    }
    Rule {
        id: "ring",
        name: message!("Ring"),
        summary: message!("consistent hashing: the next server on a circle"),
        keys,
        headline: headline(placement, keys),
        sentences,
    }
}

fn slots<'a>(placement: &'a KeyPlacement, stage: &Stage) -> Rule<'a> {
    let keys = &placement.slots;
    let owned = |port: u16| {
        slot_count(stage.ring.iter().filter(|arc| arc.owner == Some(port)).map(|arc| &arc.slots))
    };
    let mut headline = headline(placement, keys);
    let sentence = match placement.newest.map(|port| (Arg::Node(port), owned(port))) {
        Some((node, 0)) => {
            if !keys.iter().any(|key| key.has_moved) {
                headline.0 = message!("no key moves, until you say so");
            }
            message!("{node} has no slots yet. You decide which slots it gets, and when.", node)
        }
        Some((node, count)) => plural!(
            count,
            "{node} has {count} slot now. A key moves only with its slot.",
            "{node} has {count} slots now. A key moves only with its slot.",
            node
        ),
        None => message!(
            "Each key is in one of {slots} slots. Redis Cluster uses this rule.",
            slots = u32::from(SLOT_COUNT)
        ),
    };
    Rule {
        id: "slots",
        name: message!("Hash slots"),
        summary: message!("a table says who owns each slot"),
        keys,
        headline,
        sentences: vec![sentence],
    }
}

/// A card's headline: how many keys move or, if no master was added, the keys per server.
fn headline(placement: &KeyPlacement, keys: &[PlacedKey]) -> (Message, Tone) {
    if placement.newest.is_none() {
        let counts = || placement.masters.iter().map(|&port| count_on(keys, port));
        let (least, most) = (counts().min().unwrap_or(0), counts().max().unwrap_or(0));
        let text = match least == most {
            true => plural!(most, "{count} key on each server", "{count} keys on each server"),
            false => plural!(
                most,
                "{least} to {count} key on each server",
                "{least} to {count} keys on each server",
                least
            ),
        };
        return (text, Tone::Plain);
    }
    let moved = keys.iter().filter(|key| key.has_moved).count();
    let text = match moved {
        0 => message!("no key moves"),
        _ => plural!(moved, "{count} key moves", "{count} keys move"),
    };
    (text, if moved * 2 > keys.len() { Tone::Bad } else { Tone::Good })
}

fn count_on(keys: &[PlacedKey], port: u16) -> usize {
    keys.iter().filter(|key| key.master == port).count()
}

fn element(tag: &'static str, class: &str) -> Element {
    Element::new(tag).classes(&[class])
}

fn card(rule: &Rule, servers: &Servers, control: Option<Element>, locale: &dyn Locale) -> Element {
    let describe = |placed: &PlacedKey| {
        let (key, node) = (&placed.name, Arg::Node(placed.master));
        match placed.has_moved {
            true => message!("{key} moves to {node}.", key, node).render(locale),
            false => message!("{key} is on {node}.", key, node).render(locale),
        }
    };
    let dot = |key: &PlacedKey| {
        let classes = [servers.class(key.master), if key.has_moved { "moved" } else { "" }];
        Element::new("span").classes(&classes).with(Attribute::Title, describe(key))
    };
    let count = |&(port, class): &(u16, &str)| {
        element("li", class).child(key_count(port, count_on(rule.keys, port), locale))
    };
    let (headline, tone) = &rule.headline;
    let heading = element("p", "heading")
        .child(Element::new("b").child(rule.name.render(locale)))
        .child(element("span", "detail").child(rule.summary.render(locale)))
        .child(element("strong", tone.class()).child(headline.render(locale)));
    let dots = element("div", "dots")
        .with(Attribute::Role, "img")
        .with(Attribute::AriaLabel, join_sentences(rule.keys.iter().map(describe)))
        .children(rule.keys.iter().map(dot));
    let counts = Element::new("ul").children(servers.0.iter().map(count));
    let sentences = rule.sentences.iter().map(|sentence| sentence.render(locale));
    element("div", "rule")
        .with(Attribute::DataRule, rule.id)
        .with(Attribute::Role, "group")
        .with(Attribute::AriaLabel, rule.name.render(locale))
        .child(heading)
        .child(dots)
        .child(element("div", "counts").child(counts).child(control))
        .child(element("p", "sentence").child(join_sentences(sentences)))
}

/// Renders the label of the switch. A narrow stage shows only the count.
fn virtual_nodes_label(locale: &dyn Locale) -> Element {
    let pieces = plural!(KeyPlacement::VIRTUAL_NODES, "{count} piece", "{count} pieces");
    let part = |piece| match piece {
        Piece::Arg(_, count) => Markup::Text(count.render(locale)),
        Piece::Text(text) => element("span", "detail").child(text).into(),
    };
    let label = message!("{pieces} for each server", pieces);
    Element::new("span").children(label.pieces(locale).into_iter().map(part))
}

/// Renders a label such as `7000: 3 keys`. The text after the number gets the CSS class `detail`,
/// which is hidden on a narrow stage.
fn key_count(port: u16, count: usize, locale: &dyn Locale) -> Markup {
    let label =
        plural!(count, "{node}: {count} key", "{node}: {count} keys", node = Arg::Node(port));
    let mut is_detail = false;
    let part = |piece| match piece {
        Piece::Arg(_, node @ Arg::Node(_)) => Element::new("b").child(node.render(locale)).into(),
        Piece::Arg(_, number) => {
            is_detail = true;
            Markup::Text(number.render(locale))
        }
        Piece::Text(text) if is_detail => element("span", "detail").child(text).into(),
        Piece::Text(text) => Markup::Text(text),
    };
    label.pieces(locale).into_iter().map(part).collect()
}
