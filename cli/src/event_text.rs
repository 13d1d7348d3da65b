//! Notable trace events as text: the terminal's counterpart of the web app's visualization.

use hashslot_core::base::SimDuration;
use hashslot_core::sim::event::{Event, EventKind};
use hashslot_core::sim::session::Session;
use hashslot_core::sim::trace::Trace;
use hashslot_core::view::{self, EventDescription, Names};

/// Returns the notable events from trace position `from` to the present. Steps and client output
/// are omitted, since they are printed separately.
pub fn since(session: &Session, from: usize) -> Vec<EventDescription> {
    let trace = session.trace();
    between(session, trace, from, session.position())
}

/// Returns the notable events of a trace between two positions.
pub fn between(session: &Session, trace: &Trace, from: usize, to: usize) -> Vec<EventDescription> {
    let names = Names::of(session.world());
    let origin = session.world().origin();
    let told = |position| {
        let event = trace.get(position)?;
        let is_told = view::is_notable(event) && !is_printed_anyway(event);
        is_told.then(|| view::describe_event(trace, position, origin, &names))?
    };
    (from.max(trace.start())..to).filter_map(told).collect()
}

fn is_printed_anyway(event: &Event) -> bool {
    matches!(event.kind, EventKind::Step(_) | EventKind::Refused(_) | EventKind::Client(_))
}

/// Formats an elapsed time, as in `+6.310 s`.
pub fn clock(elapsed: SimDuration) -> String {
    let micros = elapsed.micros();
    format!("+{}.{:03} s", micros / 1_000_000, micros / 1_000 % 1_000)
}

/// Formats an event with its time, as in `+6.310 s  7000 marks 7001 PFAIL: ...`.
pub fn line(told: &EventDescription) -> String {
    format!("{}  {}", clock(told.elapsed), told.text)
}
