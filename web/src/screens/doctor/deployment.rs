//! The parts of a report about a deployment: the four answers, and a repair as a diff.

use std::slice;

use hashslot_report::{Answer, Change, Text, Unread, Verdict};
use yew::prelude::*;

use super::finding::{quotes, sentence};
use crate::browser::locale::{render, t};

/// Renders the answers of the trials.
pub fn answers(answers: &[Answer<Text>]) -> Html {
    let item = |(index, answer): (usize, &Answer<Text>)| {
        let is_repeated = index > 0 && answers[index - 1].text == answer.text;
        let (name, icon) = match answer.verdict {
            Verdict::Yes => ("yes", "M7 12.5l3.5 3.5 6.5-7.5"),
            Verdict::Partly => ("partly", "M12 7v6m0 4v.1"),
            Verdict::No => ("no", "M8 8l8 8m0-8l-8 8"),
            Verdict::Unknown => ("unknown", "M9.3 9.5a2.7 2.7 0 1 1 4 2.4q-1.3.7-1.3 1.6m0 3.5v.1"),
        };
        html! {
            <li data-answer={name}>
                <svg viewBox="0 0 24 24" aria-hidden="true"><path d={icon} /></svg>
                <strong>{ render(&answer.trial.question()) }</strong>
                <b>{ render(&answer.verdict.label()) }</b>
                if !is_repeated { <p>{ sentence(&answer.text) }</p> }
            </li>
        }
    };
    html! { <ol id="trials">{ for answers.iter().enumerate().map(item) }</ol> }
}

/// Renders the files and constructs that were not read.
pub fn unread(all: &[Unread<Text>]) -> Html {
    let item = |unread: &Unread<Text>| {
        html! {
            <>
                <p>{ sentence(&unread.text) }</p>
                { for unread.quote.iter().map(|quote| quotes(slice::from_ref(quote))) }
            </>
        }
    };
    html! {
        if !all.is_empty() {
            <section id="unread"><h3>{ t!("Not read") }</h3>{ for all.iter().map(item) }</section>
        }
    }
}

/// Renders a diff for each file. Line numbers and signs are not part of a selection.
pub fn changes(changes: &[Change]) -> Html {
    let file = |hunks: &[Change]| {
        let name = Some(hunks[0].file.clone()).filter(|name| !name.is_empty());
        let name = name.unwrap_or_else(|| t!("In your text"));
        let passage = |hunks: &[Change]| html! { <div>{ for hunks.iter().map(hunk) }</div> };
        html! {
            <figure class="file-change">
                <figcaption>{ &name }</figcaption>
                <div tabindex="0" role="group" aria-label={name.clone()}>
                    { for hunks.chunk_by(Change::adjoins).map(passage) }
                </div>
            </figure>
        }
    };
    changes.chunk_by(|one, other| one.file == other.file).map(file).collect()
}

fn hunk(change: &Change) -> Html {
    let Change { line, context, removed, added, .. } = change;
    html! {
        <>
            { for context.iter().zip(line - context.len()..).map(|(text, number)| html! {
                <span data-line={number.to_string()}>{ text }</span>
            }) }
            { for removed.iter().zip(*line..).map(|(text, number)| html! {
                <del data-line={number.to_string()}>{ marked(text, added) }</del>
            }) }
            { for added.iter().map(|text| html! { <ins>{ marked(text, removed) }</ins> }) }
        </>
    }
}

/// Marks the words in which `line` differs from the line of `others` that begins most like it.
fn marked(line: &str, others: &[String]) -> Html {
    let words: Vec<&str> = line.split_inclusive(' ').collect();
    let is_equal = |(own, other): &(&&str, &str)| own.trim_end() == other.trim_end();
    let shared = |other: &String| {
        let start = words.iter().zip(other.split(' ')).take_while(is_equal).count();
        let end = words[start..].iter().rev().zip(other.rsplit(' ')).take_while(is_equal).count();
        (start, words.len() - end)
    };
    match others.iter().map(shared).max() {
        Some((start, end)) if start < end && !words[..start].concat().trim().is_empty() => html! {
            <>
                { words[..start].concat() }
                <mark>{ words[start..end].concat() }</mark>
                { words[end..].concat() }
            </>
        },
        _ => html! { { line.to_owned() } },
    }
}
