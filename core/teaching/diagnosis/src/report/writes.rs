//! The answer of `$ writes`: the outcomes in the record of requests, as lines of English.

use hashslot_sim::World;
use hashslot_sim::requests::{ClientRecord, Counts, Identity, Loss, Refusal, Scope};
use hashslot_view::clients::refusal_label;
use hashslot_view::{Actor, Names};

use super::timed;
use crate::wording;

/// The maximum number of losses listed; the newest are kept.
const LOSSES_MAX: usize = 10;

/// Lists the totals of all clients. If a request has failed or a write is lost, the counts of each
/// affected client and the losses follow.
pub fn write_lines(world: &World) -> Vec<String> {
    let (record, names) = (world.requests(), Names::of(world));
    let Counts { acknowledged, lost, .. } = record.counts(Scope::All);
    let mut lines = vec![format!("{} acknowledged, {lost} lost", counted(acknowledged, "write"))];
    lines.extend(record.clients().filter_map(|client| client_line(client, &names)));
    let omitted = record.losses().count().saturating_sub(LOSSES_MAX);
    lines.extend((omitted > 0).then(|| format!("the last {LOSSES_MAX} losses:")));
    lines.extend(record.losses().skip(omitted).map(|loss| loss_line(loss, world, &names)));
    lines
}

fn client_line(client: &ClientRecord, names: &Names) -> Option<String> {
    let Counts { acknowledged, lost, unknown, done_twice, ref refusals, .. } = client.counts;
    if lost + unknown == 0 && refusals.is_empty() {
        return None;
    }
    let mut parts = vec![format!("{acknowledged} acknowledged, {lost} lost")];
    parts.extend((unknown > 0).then(|| format!("{unknown} executed without a reply")));
    parts.extend((done_twice > 0).then(|| format!("{done_twice} probably done twice")));
    if !refusals.is_empty() {
        let kind =
            |(&kind, count): (&Refusal, _)| format!("{}: {count}", refusal_label(kind).english());
        let kinds = refusals.iter().map(kind).collect::<Vec<_>>().join(", ");
        parts.push(format!("{} refused ({kinds})", counted(client.counts.refused(), "request")));
    }
    Some(format!("{}: {}", name(client, names), parts.join(", ")))
}

fn loss_line(loss: &Loss, world: &World, names: &Names) -> String {
    let about = if loss.is_exact { "" } else { "about " };
    let first = loss.examples.first().map(|write| wording::command(write.command, write.key));
    let more = if loss.writes > 1 { "such as " } else { "" };
    let text = format!(
        "{} lost {about}{}{} at {}. {}",
        name(world.requests().client(loss.client), names),
        counted(loss.writes, "write"),
        first.map_or_else(String::new, |command| format!(" ({more}{command})")),
        loss.node,
        wording::loss_reason(loss).english()
    );
    timed(loss.at.since(world.origin()), &text)
}

fn name(client: &ClientRecord, names: &Names) -> String {
    if let Identity::Simulated(actor, _) = client.identity
        && let Actor::Prompt(Some(port)) = names.typed(actor)
    {
        return format!("client of {port}");
    }
    client.name()
}

fn counted(count: u64, noun: &str) -> String {
    if count == 1 { format!("1 {noun}") } else { format!("{count} {noun}s") }
}
