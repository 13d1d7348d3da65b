//! The rows about addresses: a node's own, the one that it announces, and wrong ones in its table.

use hashslot_core::view::scene::{NodeScene, Reach, WrongAddress};
use hashslot_core::view::{NodeOnStage, ProcessStatus};

use super::{Sources, counted};
use crate::components::stage::rows::{Row, Tone};

/// The address of a node, unless it is the one that its port implies. Replies name it, so it is
/// shown with any layer.
pub fn own(sources: &Sources, node: &NodeOnStage) -> Option<Row> {
    // The copy of a real node shows the real address instead.
    let is_copy = sources.aliases.node(node.port).is_some();
    let location = sources.scene.location(node.port).filter(|_| !is_copy)?;
    sources.truth_of(node)?;
    if let Some((old, new)) = location.moved {
        let row = Row::pair(5, format!("was {old}, now"), new.to_string());
        return Some(
            row.or(if sources.is_narrow { "\u{2192}" } else { "new address" }).toned(Tone::Own),
        );
    }
    let address = &location.address;
    let is_usual = *address == format!("127.0.0.1:{}", node.port);
    let shown = address.strip_suffix(":6379").filter(|_| sources.is_narrow).unwrap_or(address);
    let rank = if sources.has_network { 3 } else { 9 };
    (!is_usual).then(|| Row::pair(rank, "address", shown).or(" "))
}

/// The address that a node announces. The default is named only if there is an outer network.
pub fn announced(sources: &Sources, scene: &NodeScene) -> Vec<Row> {
    let access = &scene.access;
    let is_shown = sources.has_network && sources.cover.is_none();
    let Some(address) = &access.announces else {
        let value = if sources.is_narrow { "inner IP" } else { "its inner address" };
        let is_needed = sources.scene.clients.iter().any(|client| {
            let own = sources.scene.location(scene.port).map(|location| &location.address);
            client.is_outside && client.unreachable.as_ref() == own
        });
        let tone = if is_needed { Tone::Warn } else { Tone::Plain };
        let row = Row::pair(3, "announces", value).or("says").toned(tone);
        return Vec::from_iter(is_shown.then_some(row));
    };
    let (tone, warning) = match access.reach {
        Reach::Published if is_shown => (Tone::Good, None),
        Reach::Nobody if is_shown => {
            (Tone::Bad, Some(Row::tag(3, Tone::Bad, "nobody can reach it there").or("unreachable")))
        }
        _ => (Tone::Warn, None),
    };
    // A narrow card would cut off the address; the port is the less important part.
    let host = address.split(':').next().filter(|_| sources.is_narrow && sources.has_network);
    let row = Row::pair(3, "announces", host.unwrap_or(address)).or("as").toned(tone);
    [row].into_iter().chain(warning).collect()
}

/// The peers that a node looks for at a wrong address. They would answer a prediction.
pub fn wrong(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Option<Row> {
    if sources.cover.is_some() || node.truth == ProcessStatus::Gone {
        return None;
    }
    let all = &scene.wrong_addresses[..];
    let is_old = all.iter().all(|wrong| wrong.is_old || wrong.address.is_none());
    let which = if is_old { "old" } else { "wrong" };
    let text = match all {
        [] => return None,
        [WrongAddress { peer, address: None, .. }] => format!("has lost the address of {peer}"),
        [WrongAddress { peer, .. }] if is_old => format!("has the old address of {peer}"),
        [WrongAddress { peer, .. }] => format!("has a wrong address of {peer}"),
        [one, other] => format!("has {which} addresses: {}, {}", one.peer, other.peer),
        _ => format!("has {which} addresses of {}", counted(all.len() as u64, "node")),
    };
    let which = if is_old { "old" } else { "bad" };
    let short = match all {
        [one] if one.address.is_none() => format!("{}: no IP", one.peer),
        [one] => format!("{}: {which} IP", one.peer),
        _ => format!("{} {which} IPs", all.len()),
    };
    Some(Row::tag(3, Tone::Warn, text).or(short))
}
