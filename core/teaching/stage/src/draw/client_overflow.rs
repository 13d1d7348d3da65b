//! Folds the real clients for which the stage has no room into one card.

use std::cmp::Reverse;

use hashslot_message::{message, plural};
use hashslot_sim::step::Party;
use hashslot_view::clients::ClientReport;
use hashslot_view::scene::{ClientCard, ClientRole};

/// Removes real clients from `cards` until they and their shared card fit into `room`, and returns
/// that card. The choice does not depend on who sent the last command, so cards do not flicker.
pub fn fold(cards: &mut Vec<&ClientCard>, room: usize) -> Option<ClientCard> {
    let mut real: Vec<&ClientReport> = cards.iter().filter_map(|&card| card.real()).collect();
    if real.len() <= room {
        return None;
    }
    real.sort_by_key(|report| {
        let urgency = u8::from(report.needs_attention()) + u8::from(report.is_active);
        Reverse((urgency, report.is_named, report.id))
    });
    let folded = real.split_off(room.saturating_sub(1));
    cards.retain(|card| card.real().is_none_or(|own| real.iter().any(|kept| kept.id == own.id)));
    let name = match real.is_empty() {
        true => message!("your clients"),
        false => plural!(folded.len(), "{count} more", "{count} more"),
    };
    let mut sum = ClientReport { name, ..ClientReport::default() };
    folded.into_iter().for_each(|report| add(&mut sum, report));
    Some(ClientCard {
        name: Party::OUTSIDE.to_owned(),
        role: ClientRole::Outside,
        last_call: usize::MAX,
        report: Some(sum),
        ..ClientCard::default()
    })
}

/// Adds the parts of `report` that a card shows.
fn add(sum: &mut ClientReport, report: &ClientReport) {
    sum.connections += report.connections;
    sum.served += report.served;
    sum.lost += report.lost;
    for (reason, count) in &report.refusals {
        match sum.refusals.iter_mut().find(|(known, _)| known == reason) {
            Some((_, total)) => *total += count,
            None => sum.refusals.push((reason.clone(), *count)),
        }
    }
    for finding in &report.findings {
        if sum.findings.iter().all(|known| known.kind != finding.kind) {
            sum.findings.push(finding.clone());
        }
    }
}
