//! Draws the phases of a failover as a bar, to scale.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, Message, message};
use hashslot_view::scene::{Failover, Phase};

use super::shapes::{group, rect, text};
use crate::geometry::{Point, Rect};
use crate::markup::{Attribute, Element, Markup};
use crate::{Font, Sources};

/// The least width of a phase, so that the vote is visible although it takes a millisecond.
const PHASE_WIDTH_MIN: f64 = 4.0;

/// A phase with its words.
struct Part {
    phase: Phase,
    length: SimDuration,
    name: Message,
    time: String,
}

fn shown<'a>(sources: &Sources<'a>) -> Option<&'a Failover> {
    sources.scene.failover.as_ref().filter(|_| sources.layout.phases.is_some())
}

pub fn draw(sources: &Sources) -> Option<(Element, Rect)> {
    let (failover, band) = (shown(sources)?, sources.layout.phases?);
    let size = if sources.is_narrow() { 11.0 } else { 12.5 };
    let bar = Rect { bottom: band.bottom - size - 7.0, ..band };
    let parts = parts(failover);

    // The scale is that of a slow failover, so that the bar grows without being drawn anew.
    let usual = SimDuration::from_millis(2 * sources.stage.node_timeout_ms + 1_200);
    let span =
        if failover.successor.is_some() { failover.total() } else { usual.max(failover.total()) };
    let room = bar.width() - PHASE_WIDTH_MIN * parts.len() as f64;
    let scale = room / span.micros().max(1) as f64;

    let mut left = bar.left;
    let mut element = group(&["phases"]).decorative().child(rect("rail", bar, 5.0));
    let mut unnamed = Vec::new();
    for part in &parts {
        let right = left + PHASE_WIDTH_MIN + part.length.micros() as f64 * scale;
        let area = Rect { left, right: right - 1.5, ..bar };
        let named = sources.render(&message!("{name}: {time}", name = part.name, time = part.time));
        let wordings = [named.as_str(), &part.time, ""];
        let label = sources.measure.choose(Font::Bold, &wordings, size, area.width() - 6.0);
        element = element.child(
            group(&["phase", class(part.phase)])
                .with(Attribute::DataWhat, &named)
                .child(rect("level", area, 3.0))
                .child(text(&label, Font::Bold, size, area.centre(), "middle")),
        );

        unnamed.extend((label != named).then_some(named));
        left = right;
    }

    let line = Rect { top: bar.bottom + 4.0, ..band };
    Some((element.children(legend(sources, failover, &unnamed, line, left, size)), band))
}

/// The line below the bar: the fault, the last phases that had no room for their names, and the
/// total.
fn legend(
    sources: &Sources,
    failover: &Failover,
    unnamed: &[String],
    line: Rect,
    end: f64,
    size: f64,
) -> [Markup; 2] {
    let total = seconds(tenths(failover.total()));
    let sum = match failover.successor.map(Arg::Node) {
        Some(node) => message!("{node} is master after {total}", node, total),
        None => message!("{total} in all", total),
    };
    let sum = sources.render(&sum);
    let (fault, y) = (sources.render(&fault(failover)), line.centre().y);
    let fault_end = line.left + sources.measure.width(Font::Sans, &fault, size) + 2.0 * size;

    // The total follows the end of the bar, and the fault gives way to it only on a phone.
    let wording =
        |first: usize| [&unnamed[first..], std::slice::from_ref(&sum)].concat().join(" \u{b7} ");
    let wordings: Vec<String> = (0..=unnamed.len()).map(wording).collect();
    let wordings: Vec<&str> = wordings.iter().map(String::as_str).collect();
    let room = line.right - if sources.is_narrow() { line.left } else { fault_end };
    let last = sources.measure.choose(Font::Bold, &wordings, size, room);
    let width = sources.measure.width(Font::Bold, &last, size);
    let right = end.max(fault_end + width).min(line.right);
    let fault = if right - width + 0.5 >= fault_end { fault.as_str() } else { "" };
    [
        text(fault, Font::Sans, size, Point::new(line.left, y), "faint"),
        text(&last, Font::Bold, size, Point::new(right, y), "end"),
    ]
}

/// The sentences of the text alternative.
pub fn sentences(sources: &Sources) -> Vec<Message> {
    let Some(failover) = shown(sources) else { return Vec::new() };
    let times = parts(failover).into_iter();
    let times = times.map(|part| message!("{name}: {time}", name = part.name, time = part.time));
    vec![message!("{fault}. So far: {phases}.", fault = fault(failover), phases = Arg::list(times))]
}

fn fault(failover: &Failover) -> Message {
    let node = Arg::Node(failover.master);
    match failover.has_stopped {
        true => message!("{node} stops", node),
        false => message!("{node} is cut off", node),
    }
}

/// The phases with their times. Their ends are rounded, not their lengths, so that the times on the
/// bar add up to the total.
fn parts(failover: &Failover) -> Vec<Part> {
    let mut began = SimDuration::ZERO;
    let part = |&(phase, length): &(Phase, SimDuration)| {
        let shown = tenths(began + length) - tenths(began);
        began = began + length;
        let time = match (shown, length.micros()) {
            (0, micros @ 1..50_000) => format!("{} ms", micros.div_ceil(1_000)),
            _ => seconds(shown),
        };
        Part { phase, length, name: name(phase), time }
    };
    let mut parts: Vec<Part> = failover.phases.iter().map(part).collect();

    // A phase that has only just begun would hide that the one before has ended.
    let has_just_begun = |last: &mut Part| failover.successor.is_none() && tenths(last.length) == 0;
    parts.pop_if(has_just_begun);
    parts
}

fn tenths(span: SimDuration) -> u64 {
    (span.micros() + 50_000) / 100_000
}

fn seconds(tenths: u64) -> String {
    format!("{}.{} s", tenths / 10, tenths % 10)
}

fn name(phase: Phase) -> Message {
    match phase {
        Phase::Unnoticed => message!("until a ping"),
        Phase::Timeout => message!("node timeout"),
        Phase::Agreement => message!("finding a majority"),
        Phase::Delay => message!("replica waits"),
        Phase::Election => message!("election"),
        Phase::NoReplica => message!("no replica"),
    }
}

fn class(phase: Phase) -> &'static str {
    match phase {
        Phase::Unnoticed => "tone-plain",
        Phase::Timeout => "tone-warn",
        Phase::Agreement => "tone-bad",
        Phase::Delay => "tone-accent",
        Phase::Election => "tone-good",
        Phase::NoReplica => "tone-text",
    }
}
