//! The text alternative of the picture, for screen readers and static pages.

use hashslot_message::{Arg, Message, ToArg, join_sentences, message, plural};
use hashslot_view::scene::things::CableState;
use hashslot_view::scene::{self, KeyFocus, Location, Party};
use hashslot_view::{Fault, NodeOnStage, ProcessStatus, RoleOnStage, SlotArc};

use crate::Sources;
use crate::belief_words::Words;
use crate::draw::{deliveries, messages, news, phases, stream};
use crate::observed::{Contact, ObservedNode};
use crate::rows::{LinkState, RenderedRow, clients};

/// The maximum number of slot ranges, machines, published ports or cut paths that are described.
const LISTED_MAX: usize = 12;

/// Returns the screen reader text for the diagram, except its cards, which have their own.
pub fn of_stage(sources: &Sources) -> String {
    let (stage, scene) = (sources.stage, sources.scene);
    if let Some(caption) =
        sources.cover.filter(|_| sources.has_curtain()).and_then(|it| it.caption(None))
    {
        return sources.render(&caption);
    }

    let count = stage.nodes.len();
    let mut sentences = vec![match stage.seen_by.map(Arg::Node) {
        Some(viewer) => plural!(
            count,
            "{count} node, as {viewer} sees it.",
            "{count} nodes, as {viewer} sees them.",
            viewer
        ),
        None if sources.observed.is_some() && sources.known.is_none() => {
            plural!(count, "{count} real node.", "{count} real nodes.")
        }
        None => plural!(count, "{count} node.", "{count} nodes."),
    }];
    sentences.extend(sources.news.into_iter().flat_map(|it| news::sentences(it.mesh)));
    sentences.extend(sources.visible_ring().iter().take(LISTED_MAX).map(owner));
    sentences.extend(scene.focus.iter().map(key));
    sentences.extend(messages::drawn(sources).iter().map(|sent| arrow(sources, sent)));
    sentences.extend(deliveries::shown(sources).map(|delivery| {
        let (from, to) = (Arg::Node(delivery.from), Arg::Node(delivery.to));
        let label = deliveries::wordings(sources, delivery.content).remove(0);
        message!("{from} to {to}: {label}.", from, to, label)
    }));
    sentences.extend(stream::sentences(sources));
    sentences.extend(phases::sentences(sources));
    sentences.extend(scene.locations.iter().take(LISTED_MAX).filter_map(machine));
    sentences.extend(scene.locations.iter().take(LISTED_MAX).filter_map(published_port));
    let cuts = stage.faults.iter().filter(|fault| fault.is_cut && stage.seen_by.is_none());
    sentences.extend(cuts.take(LISTED_MAX).map(cut));
    paragraph(sources, sentences)
}

/// Returns the screen reader text for a node, including the `rows` that do not fit on its card.
/// `name` is the node's display name in the lesson.
pub fn of_node(
    sources: &Sources,
    node: &NodeOnStage,
    name: Option<&str>,
    rows: &[RenderedRow],
) -> String {
    let port = Arg::Node(node.port);
    let observed = sources.observed_node(node.port);
    let called = match name.or(observed.and_then(ObservedNode::distinct_alias)) {
        Some(name) => Arg::Message(Box::new(message!("{node} ({name})", node = port, name))),
        None => port,
    };
    let known = sources.known_node(node.port);
    let lead = match observed {
        _ if known.is_some_and(|known| known.role.is_none()) => {
            vec![message!("{name}.", name = called)]
        }
        Some(_) if known.is_some() => vec![node_state(called, None, node.role)],
        Some(node) => observed_state(sources, called, node),
        None => vec![node_state(called, sources.truth_of(node), node.role)],
    };
    let sentences = lead.into_iter().chain(rows.iter().map(row));
    paragraph(sources, sentences.chain(things(sources, node)))
}

/// What the picture shows beside the card of `node`: its cable, its crown and its bubble.
fn things(sources: &Sources, node: &NodeOnStage) -> Vec<Message> {
    let things = &sources.scene.things;
    let standing = news::Standing::of(sources, node.port);
    let mut sentences = Vec::from_iter(standing.map(|it| message!("{name}.", name = it.words)));

    let cable = things.cable_of(node.port).filter(|_| !LinkState::is_covered(sources, node));
    sentences.extend(cable.and_then(|cable| match cable.state {
        CableState::Whole => None,
        CableState::Slow => Some(message!("Its link is slow.")),
        CableState::Cut => Some(message!("Its link is cut.")),
        CableState::Down if cable.is_login_refused => Some(message!("Its login is refused.")),
        CableState::Down => Some(message!("Its link is down.")),
        CableState::Syncing => Some(message!("Its link is busy with a full copy.")),
    }));

    let rival =
        things.crown_of(node.port).filter(|crown| crown.has_rival && !node.slots.is_empty());
    sentences.extend(rival.map(|crown| {
        message!("It is one of two masters of its keys, with epoch {epoch}.", epoch = crown.epoch)
    }));

    // In a ring, the belief is a row.
    let belief = sources
        .belief_of(node.port)
        .filter(|_| !sources.layout.is_ring)
        .map(|it| Words::of(it, sources.scene.designs));
    let way = sources.way().filter(|way| way.asked == node.port).map(Words::of_way);
    sentences.extend(belief.or(way).map(|Words { head, detail, .. }| match detail {
        Some(next) => message!("It says: {one}, {next}.", one = head, next),
        None => message!("It says: {words}.", words = head),
    }));
    sentences
}

/// The role of a real node, whether it answers, and the label of its replication link.
fn observed_state(sources: &Sources, called: Arg, node: &ObservedNode) -> Vec<Message> {
    let truth = (node.contact == Contact::Answers).then_some(ProcessStatus::Running);
    let contact = node.contact.note().map(|[long, _]| long);
    let link = LinkState::observed(sources, node).filter(|_| sources.has_link_labels());
    let notes = contact.into_iter().chain(link.map(|link| link.label));
    let notes = notes.map(|name| message!("{name}.", name));
    [node_state(called, truth, node.role)].into_iter().chain(notes).collect()
}

/// Describes a client by the `title` and the `note` of its header, and by all its `rows`.
pub fn of_client(sources: &Sources, title: &str, note: &str, rows: &[RenderedRow]) -> String {
    let lead = match note.is_empty() {
        true => message!("{name}.", name = title),
        false => message!("{client}, {note}.", client = title, note),
    };
    paragraph(sources, [lead].into_iter().chain(rows.iter().map(row)))
}

fn paragraph(sources: &Sources, sentences: impl IntoIterator<Item = Message>) -> String {
    join_sentences(sentences.into_iter().map(|sentence| sources.render(&sentence)))
}

fn row(RenderedRow { name, value, .. }: &RenderedRow) -> Message {
    if value.is_empty() {
        message!("{name}.", name)
    } else {
        message!("{name} {value}.", name, value)
    }
}

fn node_state(node: Arg, truth: Option<ProcessStatus>, role: RoleOnStage) -> Message {
    use ProcessStatus::{Gone, Paused, Running};
    match role {
        RoleOnStage::Master => match truth {
            Some(Running) => message!("{node} is running, a master.", node),
            Some(Paused) => message!("{node} is paused, a master.", node),
            Some(Gone) => message!("The process of {node} is stopped; it was a master.", node),
            None => message!("{node}, believed to be a master.", node),
        },
        RoleOnStage::Replica { of: Some(master) } => {
            let master = Arg::Node(master);
            match truth {
                Some(Running) => {
                    message!("{node} is running, a replica of {master}.", node, master)
                }
                Some(Paused) => message!("{node} is paused, a replica of {master}.", node, master),
                Some(Gone) => message!(
                    "The process of {node} is stopped; it was a replica of {master}.",
                    node,
                    master
                ),
                None => message!("{node}, believed to be a replica of {master}.", node, master),
            }
        }
        RoleOnStage::Replica { of: None } => match truth {
            Some(Running) => message!("{node} is running, a replica.", node),
            Some(Paused) => message!("{node} is paused, a replica.", node),
            Some(Gone) => message!("The process of {node} is stopped; it was a replica.", node),
            None => message!("{node}, believed to be a replica.", node),
        },
        RoleOnStage::Sentinel => match truth {
            Some(Running) => message!("{node} is running, a Sentinel.", node),
            Some(Paused) => message!("{node} is paused, a Sentinel.", node),
            Some(Gone) => message!("The process of {node} is stopped; it was a Sentinel.", node),
            None => message!("{node}, believed to be a Sentinel.", node),
        },
    }
}

fn owner(arc: &SlotArc) -> Message {
    let slots = Arg::verbatim(arc.slots);
    match arc.owner.map(Arg::Node) {
        Some(owner) => message!("Slots {slots} belong to {owner}.", slots, owner),
        None => message!("Slots {slots} have no owner.", slots),
    }
}

fn key(key: &KeyFocus) -> Message {
    message!("{key} is in slot {slot}.", key = key.name, slot = key.slot)
}

fn arrow(sources: &Sources, sent: &scene::Message) -> Message {
    let [from, to] = [&sent.from, &sent.to].map(|party| match party {
        Party::Node(port) => Arg::Node(*port),
        Party::Client(name) => {
            let card = sources.scene.clients.iter().find(|client| client.name == *name);
            card.map_or_else(|| Arg::verbatim(name), |card| clients::title(sources, card).to_arg())
        }
    });
    message!("{from} to {to}: {label}.", from, to, label = sent.label)
}

fn machine(location: &Location) -> Option<Message> {
    let (node, machine) = (Arg::Node(location.port), location.machine.as_ref()?);
    Some(match &location.zone {
        Some(zone) => message!("{node} runs on {machine}, in zone {zone}.", node, machine, zone),
        None => message!("{node} runs on {machine}.", node, machine),
    })
}

fn published_port(location: &Location) -> Option<Message> {
    let (ip, port) = location.published?;
    let (address, node) = (format!("{ip}:{port}"), Arg::Node(location.port));
    Some(message!("From outside the container network, {address} leads to {node}.", address, node))
}

fn cut(fault: &Fault) -> Message {
    let (from, to) = (Arg::Node(fault.from), Arg::Node(fault.to));
    message!("The path from {from} to {to} is cut.", from, to)
}
