//! The coloured copy of the text that lies behind the text area, with line numbers and mistakes.

use hashslot_lesson::format::Diagnostic;
use hashslot_sim::step::Line;
use yew::prelude::*;

/// The part of a lesson that a line is in.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    Start,
    FrontMatter,
    Prose,
    Note,
    Block,
}

/// Returns the classes of a line, and the part that the next line is in.
fn classify(part: Part, line: &str) -> (&'static str, Part) {
    let is_fence = line.starts_with("```") || line.starts_with("~~~");
    let is_note = part == Part::Note || part == Part::Prose && line.starts_with("<!--");
    match part {
        Part::Start if line.trim_end() == "---" => ("in-block quiet", Part::FrontMatter),
        Part::FrontMatter if line.trim_end() == "---" => ("in-block quiet", Part::Prose),
        Part::FrontMatter => ("in-block", part),
        _ if is_note => ("quiet", if line.contains("-->") { Part::Prose } else { Part::Note }),
        Part::Block if is_fence => ("in-block quiet", Part::Prose),
        Part::Block if Line::has_prompt(line) => ("in-block is-step", part),
        Part::Block
            if line.starts_with(['(', '['])
                && line.get(2..3).is_some_and(|it| ")]".contains(it)) =>
        {
            ("in-block is-option", part)
        }
        Part::Block => ("in-block", part),
        _ if is_fence => ("in-block quiet", Part::Block),
        _ if line.starts_with('#') => ("is-heading", Part::Prose),
        _ if line.is_empty() => ("", part),
        _ => ("", Part::Prose),
    }
}

/// Renders one element for each line. `marker` is the line after which a recording will go.
pub fn lines(text: &str, mistakes: &[Diagnostic], marker: Option<usize>) -> Html {
    let mut part = Part::Start;
    let render = |(index, line): (usize, &str)| {
        let (class, next) = classify(part, line);
        part = next;
        // While the author types, a mistake may be of an older text.
        let mistake = mistakes.iter().find(|it| it.line == index + 1 && it.text == line);
        let class = classes!(
            class,
            mistake.map(|_| "has-mistake"),
            (marker == Some(index + 1)).then_some("goes-here")
        );
        let content = mistake.map_or_else(|| html! { { line } }, |it| underlined(line, it));
        html! { <div {class}>{ content }</div> }
    };
    text.split('\n').enumerate().map(render).collect()
}

fn underlined(line: &str, mistake: &Diagnostic) -> Html {
    let byte_at = |column: usize| line.char_indices().nth(column).map_or(line.len(), |(at, _)| at);
    let (start, end) = (byte_at(mistake.column - 1), byte_at(mistake.column - 1 + mistake.length));
    html! { <>{ &line[..start] }<mark>{ &line[start..end] }</mark>{ &line[end..] }</> }
}
