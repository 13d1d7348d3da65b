//! Steps and their output, as a console.

use hashslot_lab::decoded_text;
use maud::{Html, html};

use crate::Site;

/// The programs that a step with `$` runs as a shell would.
const PROGRAMS: [&str; 2] = ["redis-cli", "valkey-cli"];

/// Renders each step with the lines that it printed; nothing if there is no step.
pub fn transcript(site: &Site, steps: &[(String, Vec<String>)]) -> Html {
    html! {
        @if !steps.is_empty() {
            pre.console {
                @for (step, output) in steps {
                    @if let Some(action) = simulator_action(step) {
                        i.simulator { span { (t!(site, "simulator")) } " " (action) "\n" }
                    } @else {
                        b { (step) "\n" }
                    }
                    @for line in output {
                        samp.error[line.starts_with("(error)")] {
                            (line)
                            @if let Some(text) = decoded_text(line) { span data-decoded=(text) {} }
                            "\n"
                        }
                    }
                }
            }
        }
    }
}

/// The words of a step that only the simulator understands. In a shell, `kill 7001` would signal
/// the process with this id.
fn simulator_action(step: &str) -> Option<&str> {
    step.strip_prefix("$ ").filter(|action| !PROGRAMS.iter().any(|name| action.starts_with(name)))
}

/// Renders lines to type, without output.
pub fn commands(site: &Site, lines: &[String]) -> Html {
    transcript(site, &lines.iter().map(|line| (line.clone(), Vec::new())).collect::<Vec<_>>())
}
