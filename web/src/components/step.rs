//! A script line on the page. A step that only the simulator knows is marked as such, so that
//! nobody takes `kill 7001` for a shell command.

use hashslot_core::sim::step::{Line, Step};
use yew::prelude::*;

use crate::locale::t;

/// Whether a script line is neither a Redis command nor a use of redis-cli.
pub fn is_simulated(line: &str) -> bool {
    Line::parse(line).is_ok_and(|line| match line {
        Line::Step(step) => !matches!(
            *step.without_address(),
            Step::Command { .. } | Step::RedisCli(_) | Step::Answer(_)
        ),
        Line::Ask(_) => true,
    })
}

/// The value of `data-simulated`. The style sheet shows it, so it is not copied with the line.
pub fn badge(is_simulated: bool) -> Option<String> {
    is_simulated.then(|| t!("simulator"))
}

/// Renders a script line within a sentence.
pub fn step_line(line: &str) -> Html {
    html! { <code data-simulated={badge(is_simulated(line))}>{ line }</code> }
}

/// Renders a script line as a row of a console.
pub fn step_row(line: &str) -> Html {
    html! { <code class="prompt" data-simulated={badge(is_simulated(line))}>{ line }</code> }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lines_that_no_real_terminal_takes_are_marked() {
        for line in ["$ kill 7001", "$ run 1s", "$ log 7000"] {
            assert!(is_simulated(line), "{line}");
        }
        for line in ["7001> CLUSTER FAILOVER", "> GET kill", "$ redis-cli -p 7000 PING"] {
            assert!(!is_simulated(line), "{line}");
        }
    }
}
