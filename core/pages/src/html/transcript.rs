//! Steps and their output, as a console.

use hashslot_lab::decoded_text;
use maud::{Markup, html};

/// Renders each step with the lines that it printed; nothing if there is no step.
pub fn transcript(steps: &[(String, Vec<String>)]) -> Markup {
    html! {
        @if !steps.is_empty() {
            pre.console {
                @for (step, output) in steps {
                    b { (step) "\n" }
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

/// Renders lines to type, without output.
pub fn commands(lines: &[String]) -> Markup {
    transcript(&lines.iter().map(|line| (line.clone(), Vec::new())).collect::<Vec<_>>())
}
