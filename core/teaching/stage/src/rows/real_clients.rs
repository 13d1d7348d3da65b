//! The header and the rows of a real client's card.

use hashslot_message::{Message, message, plural};
use hashslot_view::clients::ClientReport;

use super::{Row, Tone, verbatim};

/// The number of connections, as `[long form, short form]`.
pub fn note(connections: u32) -> [Message; 2] {
    [plural!(connections, "{count} connection", "{count} connections"), verbatim("")]
}

/// The counts of requests, followed by mistakes, losses and the reasons of refusals.
pub fn rows(report: &ClientReport) -> Vec<Row> {
    let (served, refused) = (report.served, report.refused());
    let mut rows = vec![match refused {
        0 => Row::plain(2, message!("{served} served", served)),
        _ => Row::plain(2, message!("{served} served, {refused} refused", served, refused))
            .or(message!("{refused} refused", refused)),
    }];
    for (index, finding) in report.findings.iter().enumerate() {
        let (tone, short) = match finding.is_certain {
            true => (Tone::Bad, message!("mistake")),
            false => (Tone::Warn, message!("mistake?")),
        };
        rows.push(Row::tag(if index == 0 { 0 } else { 3 }, tone, finding.title.clone()).or(short));
    }
    rows.extend(lost(report.lost));
    let refusal = |(reason, count): &(Message, u64)| {
        Row::pair(4, reason.clone(), verbatim(count)).toned(Tone::Warn)
    };
    rows.extend(report.refusals.iter().map(refusal));
    rows
}

/// The row for `count` lost writes, if there are any.
pub fn lost(count: u64) -> Option<Row> {
    let row = Row::tag(1, Tone::Bad, plural!(count, "{count} write lost", "{count} writes lost"));
    (count > 0).then(|| row.or(message!("{count} lost", count)))
}
