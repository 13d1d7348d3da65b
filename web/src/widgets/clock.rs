//! Simulated time in figures. The timeline, the dock and the terminal count from the same origin.

use hashslot_base::SimDuration;
use yew::prelude::*;

use crate::lab::ViewState;

/// Formats a duration for display: `6.31 s`, or below 10 ms, `0.29 ms`.
pub fn format_time(span: SimDuration) -> String {
    match span.micros() {
        0 => "0 s".to_owned(),
        micros @ 1..1_000 => format!("0.{:02} ms", micros / 10),
        micros @ 1_000..10_000 => format!("{}.{} ms", micros / 1_000, micros % 1_000 / 100),
        micros => format!("{}.{:02} s", micros / 1_000_000, micros % 1_000_000 / 10_000),
    }
}

/// The zero of the clock on the screen: the last fault, or else the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Origin(Option<SimDuration>);

impl Origin {
    pub fn of(shown: &ViewState) -> Origin {
        Origin(shown.since_fault.as_ref().map(|(_, ago)| shown.elapsed.saturating_sub(*ago)))
    }

    /// The clock's reading at the time `elapsed` of the run.
    pub fn read(self, elapsed: SimDuration) -> String {
        match self.0 {
            None => format_time(elapsed),
            Some(fault) if elapsed < fault => {
                format!("\u{2212}{}", format_time(fault.saturating_sub(elapsed)))
            }
            Some(fault) => format!("+{}", format_time(elapsed.saturating_sub(fault))),
        }
    }
}

#[derive(Properties, PartialEq)]
pub struct Props {
    pub elapsed: SimDuration,
}

/// A time of the run, counted from the [`Origin`] in the context.
#[component]
pub fn Time(props: &Props) -> Html {
    let origin = use_context::<Origin>().unwrap_or_default();
    html! { <time>{ origin.read(props.elapsed) }</time> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_a_fault_all_times_count_from_it() {
        let origin = Origin(Some(SimDuration::from_secs(1)));
        let read = |millis| origin.read(SimDuration::from_millis(millis));
        assert_eq!([read(9_500), read(1_000), read(400)], ["+8.50 s", "+0 s", "\u{2212}0.60 s"]);
    }

    #[test]
    fn moments_are_said_as_finely_as_they_need() {
        let said = |micros| format_time(SimDuration::from_micros(micros));
        assert_eq!(said(0), "0 s");
        assert_eq!(said(289), "0.28 ms");
        assert_eq!(said(2_660), "2.6 ms");
        assert_eq!(said(32_302), "0.03 s");
        assert_eq!(said(6_319_108), "6.31 s");
    }
}
