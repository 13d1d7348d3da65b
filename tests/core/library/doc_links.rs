//! The links of the manual lead to files, headings and Rust items that exist.

use std::fs;
use std::path::{Path, PathBuf};

use hashslot_core_tests::root;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

struct Link {
    text: String,
    file: PathBuf,
    anchor: Option<String>,
}

/// Rust code on a page, with the file that was last linked above it.
struct Excerpt {
    code: String,
    file: PathBuf,
}

#[derive(Default)]
struct Page {
    anchors: Vec<String>,
    /// The links that stay inside the repository.
    links: Vec<Link>,
    excerpts: Vec<Excerpt>,
}

impl Page {
    fn read(path: &Path) -> Page {
        let markdown = fs::read_to_string(path).unwrap();
        let mut page = Page::default();
        let mut events = Parser::new_ext(&markdown, Options::ENABLE_TABLES);
        while let Some(event) = events.next() {
            let Event::Start(tag) = event else { continue };
            match &tag {
                Tag::Heading { .. } => {
                    page.anchors.push(anchor(&text_until(tag.to_end(), &mut events)));
                }
                Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. } => {
                    let text = text_until(tag.to_end(), &mut events);
                    page.links.extend(Link::resolve(path, dest_url, text));
                }
                Tag::CodeBlock(CodeBlockKind::Fenced(language)) if &**language == "rust" => {
                    let code = text_until(tag.to_end(), &mut events);
                    let file = page.links.last().map(|link| link.file.clone());
                    page.excerpts.push(Excerpt { code, file: file.unwrap_or_default() });
                }
                _ => {}
            }
        }
        page
    }
}

impl Link {
    fn resolve(page: &Path, url: &str, text: String) -> Option<Link> {
        if url.contains(':') {
            return None;
        }
        let mut parts = url.split('#');
        let file = match parts.next()? {
            "" => page.to_owned(),
            relative => page.with_file_name(relative),
        };
        Some(Link { text, file, anchor: parts.next().map(str::to_owned) })
    }

    /// The Rust item that the text names: `step` for `` `World::step` ``.
    fn item(&self) -> Option<&str> {
        let path = self.text.strip_prefix('`')?.strip_suffix('`')?;
        let name = path.rsplit("::").next()?;
        (self.file.extension()? == "rs" && name.chars().all(is_word)).then_some(name)
    }
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

fn text_until(end: TagEnd, events: &mut Parser<'_>) -> String {
    let mut text = String::new();
    for event in events.take_while(|event| *event != Event::End(end)) {
        match event {
            Event::Text(part) => text.push_str(&part),
            Event::Code(code) => text.push_str(&format!("`{code}`")),
            _ => {}
        }
    }
    text
}

/// The anchor that GitHub gives a heading.
fn anchor(heading: &str) -> String {
    heading.to_lowercase().replace(' ', "-").replace(|c| !is_word(c) && c != '-', "")
}

fn defines(source: &str, item: &str) -> bool {
    const KEYWORDS: [&str; 7] = ["fn", "struct", "enum", "trait", "const", "static", "type"];
    let words: Vec<&str> = source.split(|c| !is_word(c)).collect();
    words.windows(2).any(|pair| KEYWORDS.contains(&pair[0]) && pair[1] == item)
}

fn manual() -> Vec<PathBuf> {
    let folders = [
        "",
        "core/simulator",
        "core/teaching",
        "core/tools",
        "docs",
        "docs/guides",
        "docs/lessons",
        "tests",
        "tests/released",
    ];
    let is_listed =
        |path: &PathBuf| folders.iter().any(|it| path.parent() == Some(&root().join(it)));
    let paths = hashslot_core_tests::tracked::files().into_iter().filter(is_listed);
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

/// Says what is wrong with a link, if anything.
fn problem(link: &Link) -> Option<String> {
    let file = link.file.display();
    if !link.file.exists() {
        return Some(format!("{file} does not exist"));
    }
    if let Some(anchor) = &link.anchor
        && !Page::read(&link.file).anchors.contains(anchor)
    {
        return Some(format!("{file} has no heading #{anchor}"));
    }
    if let Some(item) = link.item()
        && !defines(&fs::read_to_string(&link.file).unwrap(), item)
    {
        return Some(format!("{file} does not define `{item}`"));
    }
    None
}

#[test]
fn every_link_of_the_manual_is_alive() {
    let mut problems = Vec::new();
    for path in manual() {
        for problem in Page::read(&path).links.iter().filter_map(problem) {
            problems.push(format!("{}: {problem}", path.display()));
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

#[test]
fn a_missing_file_heading_or_item_is_noticed() {
    let readme = root().join("README.md");
    for (text, url, is_alive) in [
        ("limits", "#limits", true),
        ("limits", "#limit", false),
        ("a page", "docs/nothing.md", false),
        ("`Node`", "core/simulator/node/src/lib.rs", true),
        ("`Node::nothing`", "core/simulator/node/src/lib.rs", false),
    ] {
        let link = Link::resolve(&readme, url, text.to_owned()).unwrap();
        assert_eq!(problem(&link).is_none(), is_alive, "[{text}]({url})");
    }
}

#[test]
fn the_tour_quotes_the_current_code() {
    let tour = Page::read(&root().join("docs/tour.md"));
    assert!(tour.links.iter().filter_map(Link::item).count() > 20);
    assert!(!tour.excerpts.is_empty());

    for Excerpt { code, file } in tour.excerpts {
        let source = fs::read_to_string(&file).unwrap();
        for line in code.lines().map(str::trim).filter(|line| *line != "// ...") {
            assert!(source.contains(line), "{} lacks the line `{line}`", file.display());
        }
    }
}
