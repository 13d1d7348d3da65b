//! The scripts, style sheets and pages of `web/static`, before they are linked.

use anyhow::Result;

use crate::intro;
use crate::lessons::Lessons;
use crate::root;
use crate::site::{Texts, read, read_folder};
use crate::translations::Translations;

/// Replaced by the tags of the translated languages.
const LANGUAGES_MARKER: &str = "LANGUAGES_OF_THE_SITE";
/// The parts of `lab.css`, in cascade order.
const LAB_STYLES: &[&str] = &[
    "tokens",
    "base",
    "layout",
    "column",
    "console",
    "exercise",
    "unit",
    "revisit",
    "note",
    "served",
    "stage",
    "experiment",
    "picture",
    "mesh",
    "timeline",
    "says",
    "dock",
    "terminal",
    "sheet",
    "sandbox",
    "level",
    "challenge",
    "workshop",
    "doctor",
    "real",
    "incident",
    "editor",
    "class",
    "course",
    "figure",
    "sequence",
    "projector",
    "front",
    "path",
    "phone",
    "print",
    "study",
    "placement",
    "site",
    "search",
    "language",
    "loading",
];
/// The parts of `read.css`, the style sheet of the static pages.
const READ_STYLES: &[&str] = &[
    "tokens",
    "picture",
    "mesh",
    "placement",
    "site",
    "search",
    "read",
    "note",
    "teachers",
    "figure",
    "sequence",
    "language",
    "loading",
];

/// Reads `web/static`, and adds the files that are put together from others.
pub fn assemble(lessons: &Lessons, translations: &Translations) -> Result<Texts> {
    let mut assets = read_folder(&root().join("web/static"))?;
    for text in assets.values_mut() {
        *text = text.replace(LANGUAGES_MARKER, &translations.tags.join(" "));
    }

    assets.insert("lab.css".into(), style_sheet(LAB_STYLES)?);
    assets.insert("read.css".into(), style_sheet(READ_STYLES)?);
    assets.insert("intros.json".into(), intros(lessons, &assets["stages.json"])?);
    // A lesson can borrow a figure of the front page.
    assets.insert("front.md".into(), read(&root().join("docs/lessons/front/front.md"))?);
    Ok(assets)
}

/// Joins the parts, without the lines that are only a comment.
fn style_sheet(parts: &[&str]) -> Result<String> {
    let part = |name: &&str| read(&root().join(format!("web/static/css/{name}.css")));
    let whole: String = parts.iter().map(part).collect::<Result<_>>()?;

    let is_comment = |line: &str| line.starts_with("/*") && line.find("*/") == Some(line.len() - 2);
    Ok(whole.split_inclusive('\n').filter(|line| !is_comment(line.trim())).collect())
}

/// `{"first": id, "picture": svg, "lessons": [[id, html], ...]}`. `first` is chapter 1,
/// and `picture` its stage from `stages.json`, or null.
fn intros(lessons: &Lessons, stages: &str) -> Result<String> {
    let all = lessons.levels().iter().chain(lessons.current());
    let intros: Vec<_> = all.map(|lesson| (&lesson.id, intro::render(&lesson.source))).collect();
    let first = lessons.current().iter().find(|lesson| lesson.location.starts_with("course/01-"));
    let first = first.map(|chapter| &chapter.id);
    let stages: serde_json::Value = serde_json::from_str(stages)?;
    let intros = serde_json::json!({
        "first": first, "picture": stages["first"], "lessons": intros,
    });
    Ok(intros.to_string())
}
