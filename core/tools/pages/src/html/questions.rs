//! The predictions, quizzes and tasks of a lesson, to read. An answer is folded, so that the reader
//! can think first.

use hashslot_lesson::format::{Markdown, Node, Predict, Quiz, Repairs};
use maud::{Html, html};

use super::prose::{blocks, phrase, pointing};
use super::transcript::commands;
use crate::Site;

/// The question of a prediction, followed by the `outcome` of its step, which the next text needs.
pub fn prediction(site: &Site, predict: &Predict, outcome: &Html) -> Html {
    card(site, &t!(site, "Predict"), &predict.ask, outcome)
}

pub fn quiz(site: &Site, quiz: &Quiz) -> Html {
    let rest = html! {
        ul { @for option in &quiz.options { li { (phrase(site, &option.text)) } } }
        details {
            summary { (t!(site, "Show the answer")) }
            @for option in quiz.options.iter().filter(|option| option.is_right) {
                .right { (phrase(site, &option.text)) }
                @if let Some(feedback) = &option.feedback { (blocks(site, &feedback.nodes)) }
            }
            (blocks(site, &quiz.explanation.nodes))
        }
    };
    card(site, &t!(site, "Question"), &quiz.question, &rest)
}

pub fn task(site: &Site, text: &Markdown, solution: &[String]) -> Html {
    let rest = html! {
        details { summary { (t!(site, "Show a solution")) } (commands(site, solution)) }
    };
    card(site, &t!(site, "Task"), text, &rest)
}

/// A task with repairs. Each unfolds to its results.
pub fn repairs(site: &Site, text: &Markdown, repairs: &Repairs) -> Html {
    let rest = html! {
        @for repair in &repairs.options {
            details {
                summary { (phrase(site, &repair.label)) }
                @for (fault, expected) in repairs.faults.iter().zip(&repair.expected) {
                    p {
                        b { (phrase(site, &fault.label)) " " }
                        @if expected.holds {
                            b { (t!(site, "\u{2713} holds")) }
                        } @else {
                            b { (t!(site, "\u{2717} fails")) }
                        }
                        br; (reason(site, &expected.reason))
                    }
                }
            }
        }
    };
    card(site, &t!(site, "Task"), text, &rest)
}

/// The question at which a page without solutions ends. `lab` is the URL of the lesson in the lab.
pub fn withheld(site: &Site, question: &Markdown, lab: &str) -> Html {
    let rest = html! {
        p {
            (t!(site, "The rest of this lesson would tell you the answer, so it is only in the \
                lab."))
        }
        p { a.button href=(lab) { (t!(site, "Play this lesson")) } }
    };
    card(site, &t!(site, "Your turn"), question, &rest)
}

fn card(site: &Site, label: &str, question: &Markdown, rest: &Html) -> Html {
    html! { .question { p.label { (label) } (blocks(site, &question.nodes)) (rest) } }
}

/// Renders the reason for a repair's result, which can point at the picture of the lab.
fn reason(site: &Site, text: &Markdown) -> Html {
    match &text.nodes[..] {
        [Node::Paragraph(parts)] => pointing(site, parts),
        _ => phrase(site, text),
    }
}
