//! A script line on the page. A step that only the simulator knows is marked as such, so that
//! nobody takes `kill 7001` for a shell command.

use hashslot_base::SimDuration;
use hashslot_lab::PlayedLine;
use hashslot_lesson::readable::{Format, fault_sentence, wait_sentence, workload_sentence};
use hashslot_message::{Arg, Message, message};
use hashslot_sim::step::{ClientKind, Line, Step};
use hashslot_view::{EventCategory, EventDescription};
use yew::prelude::*;

use crate::browser::locale::{node_names, render, t};
use crate::widgets::prose::mention;

/// Whether a script line is neither a Redis command nor a use of redis-cli.
pub fn is_simulated(line: &str) -> bool {
    Line::parse(line).is_ok_and(|line| match line {
        Line::Step(Step::RedisCli(call)) => call.is_simulator_only(),
        Line::Step(step) => {
            !matches!(*step.without_address(), Step::Command { .. } | Step::Answer(_))
        }
        Line::Ask(_) => true,
        Line::Shell(_) => false,
    })
}

/// The value of `data-simulated`. The style sheet shows it, so it is not copied with the line.
pub fn badge(is_simulated: bool) -> Option<String> {
    is_simulated.then(|| t!("simulator"))
}

/// The sentence for a step of the user, with the names that the cards show.
fn own_step(line: &str) -> Message {
    let sentence = Step::parse(line).ok().and_then(|step| in_words(&step, None));
    sentence.unwrap_or_else(|| message!("You: {text}", text = node_names().in_step(line)))
}

/// The caption for a step of the user. The lists of events keep a fault as the line to type.
pub fn step_caption(line: &str) -> Message {
    let fault = Step::parse(line).ok().and_then(|step| fault_sentence(&step));
    fault.unwrap_or_else(|| own_step(line))
}

/// The sentence for a step that only arranges the scene, and so is no command to learn.
fn in_words(step: &Step, took: Option<SimDuration>) -> Option<Message> {
    let Step::Client { name, kind, via } = step else {
        return wait_sentence(step, took).or_else(|| workload_sentence(step));
    };

    let (name, node) = (name.as_str(), Arg::Node(via.number()));
    Some(match kind {
        ClientKind::Aware => {
            message!("{name} connects to {node}, with a client that knows clusters.", name, node)
        }
        ClientKind::Follow => {
            message!("{name} connects to {node}, with a client that follows redirects.", name, node)
        }
        ClientKind::Plain => {
            message!("{name} connects to {node}, with a plain client.", name, node)
        }
    })
}

/// The text of an event. A step has its nodes in plain text, so the locale cannot name them.
pub fn event_text(event: &EventDescription) -> String {
    match &event.category {
        EventCategory::Step(line) if !node_names().is_empty() => render(&own_step(line)),
        _ => render(event.sentence.message()),
    }
}

/// Renders a script line within a sentence.
pub fn step_line(line: &str) -> Html {
    html! { <code data-simulated={badge(is_simulated(line))}>{ line }</code> }
}

/// Renders a script line as a row of a console.
pub fn step_row(line: &str) -> Html {
    html! { <code class="prompt" data-simulated={badge(is_simulated(line))}>{ line }</code> }
}

/// Renders a step of a lesson as a row of a console. A wait is a sentence, which says what it
/// `took` once it is over.
pub fn lesson_row(step: &Step, took: Option<SimDuration>) -> Html {
    match in_words(step, took) {
        Some(sentence) => html! {
            <p class="wait" title={step.to_string()}>{ mention::message(&sentence) }</p>
        },
        None => step_row(&step.to_string()),
    }
}

/// The format of what a script line prints.
pub fn format_of(line: &str) -> Format {
    Line::parse(line).map(|line| Format::of(&line)).unwrap_or_default()
}

/// A stored line with its output, for the terminal.
pub fn played(line: &str, printed: &[String]) -> PlayedLine {
    PlayedLine { text: line.to_owned(), printed: printed.to_vec(), format: format_of(line) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_step_of_the_sandbox_is_said_in_words() {
        let said = own_step("$ workload 50/s keys 100").english();
        assert_eq!(said, "Customers arrive, with 50 requests per second.");
    }

    #[test]
    fn the_caption_says_a_fault_in_words_and_keeps_a_command() {
        assert_eq!(step_caption("$ heal").english(), "You repair the network.");
        assert_eq!(step_caption("$ kill 7001").english(), "You stop 7001.");
        assert_eq!(step_caption("> GET foo").english(), "You: > GET foo");
    }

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
