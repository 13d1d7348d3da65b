//! Chooses the event to explain when time has passed since the last one.
//!
//! The last notable event of a failover is a late failure report, which nobody wonders about.

use hashslot_node::Fact;
use hashslot_sim::trace::Trace;

use super::{full_chain, health_subject};
use crate::lookback::{Lookback, fact_of};
use crate::names::Names;

/// Finds the promotion of which the event at `position` is only an echo: the event follows from
/// it, or is late news about the master that it has replaced.
pub fn takeover_behind(trace: &Trace, names: &Names, position: usize) -> Option<usize> {
    let event = trace.get(position)?;
    let fact = fact_of(event)?;
    let is_promotion =
        |at: &usize| matches!(trace.get(*at).and_then(fact_of), Some(Fact::BecameMaster { .. }));
    let silent = match fact {
        Fact::PeerRoleChanged { master: None, .. }
        | Fact::SlotsMoved { .. }
        | Fact::StateChanged { .. }
        | Fact::BecameMaster { .. } => {
            let mut chain = full_chain(trace, names, position).into_iter();
            return chain.find(|link| is_promotion(&link.position)).map(|link| link.position);
        }
        Fact::ReportAdded { peer, .. } => *peer,
        Fact::PfailCleared { .. } | Fact::FailCleared { .. } => return None,
        _ => health_subject(fact)?,
    };

    // The old master may have come back and failed again, which is a story of its own.
    let back = Lookback { trace, names, position, owner: event.id.owner };
    let promotion = back.last(
        |event| matches!(fact_of(event), Some(Fact::BecameMaster { of, .. }) if *of == silent),
    );
    promotion.filter(|_| promotion > back.demotion_of(silent))
}
