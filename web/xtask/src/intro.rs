//! Renders the first paragraphs of a lesson, which the web app shows while the wasm module loads.

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};

/// HTML of the title and the paragraphs up to the first other block. Links become plain text, and
/// raw HTML ends the intro.
pub fn render(lesson: &str) -> String {
    let options = Options::ENABLE_YAML_STYLE_METADATA_BLOCKS | Options::ENABLE_TABLES;
    let mut events = Parser::new_ext(lesson, options);
    events.find(|event| matches!(event, Event::End(TagEnd::MetadataBlock(_))));
    let is_link = |event: &Event<'_>| {
        matches!(event, Event::Start(Tag::Link { .. }) | Event::End(TagEnd::Link))
    };
    let mut rendered = String::new();
    html::push_html(&mut rendered, events.filter(|event| !is_link(event)).map_while(intro_event));
    rendered
}

/// Maps a Markdown event to the form that the web app renders; `None` ends the intro.
fn intro_event(event: Event<'_>) -> Option<Event<'_>> {
    match event {
        Event::Start(Tag::Heading { level: HeadingLevel::H1, .. }) => {
            Some(Event::Html("<h2>".into()))
        }
        Event::End(TagEnd::Heading(_)) => Some(Event::Html("</h2>".into())),
        Event::Start(Tag::Paragraph | Tag::Emphasis | Tag::Strong)
        | Event::End(_)
        | Event::Text(_)
        | Event::Code(_)
        | Event::SoftBreak => Some(event),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_intro_is_the_text_before_the_first_block_of_steps() {
        let lesson = "---\na: b\n---\n# T\n\nSee [`a<b`](x.md).\n\n```lab\n$ heal\n```\nLater.";
        assert_eq!(render(lesson), "<h2>T</h2>\n<p>See <code>a&lt;b</code>.</p>\n");
    }

    #[test]
    fn raw_html_is_never_copied() {
        assert_eq!(render("---\na: b\n---\n\n<script>x</script>\n"), "");
    }
}
