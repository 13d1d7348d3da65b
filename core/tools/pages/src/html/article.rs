//! The page of an answer, an error or a lesson.

use std::collections::BTreeMap;
use std::ops::Range;

use hashslot_figure::LiveFigure;
use hashslot_lesson::format::{Block, Node};
use maud::{Html, html};

use super::causes::causes;
use super::figure::{figure, moment};
use super::live_figure::{self, Rendered};
use super::transcript::transcript;
use super::{ROOT, frame, prose, questions};
use crate::anchors::successors;
use crate::figure::{Figure, MomentRun, Run};
use crate::outline::{Part, outline};
use crate::{Article, File, Page, Site};

/// Renders the page, each of its figures alone, and the text that the lab opens from them.
pub fn article(site: &Site, article: &Article) -> Vec<File> {
    let Article { id, lesson } = article;
    let front = &lesson.front;
    let parts = outline(article, site.options.solutions);
    let released = article.released();
    let released: Vec<_> =
        released.iter().map(|old| outline(old, site.options.solutions)).collect();
    let aliases =
        released.iter().flat_map(|old| successors(&anchors(old), &anchors(&parts))).collect();
    let mut writer = Writer {
        site,
        article,
        run: Run::new(lesson),
        moments: MomentRun::new(lesson),
        has_moments: lesson.blocks.iter().any(Block::revisits),
        figures: Vec::new(),
        live_figures: Vec::new(),
        aliases,
    };
    let groups: Vec<_> = parts.split_inclusive(|part| writer.is_own_figure(part)).collect();
    let is_answer = id.collection.has_answers();
    let main = html! {
        article.answer[is_answer] lang=[&front.lang] {
            h1 { (prose::plain(site, &front.title)) }
            @if let Some(unit) = id.successor() {
                p.successor {
                    (t!(site, "This lesson has left the course. Its place has gone to:"))
                    " " a href={ (ROOT) "index.html#lesson=" (unit.id) } {
                        (prose::plain(site, &unit.describe().title))
                    }
                }
            }
            @if !is_answer {
                p.lead { (prose::plain(site, &front.about)) }
                p.play {
                    a.button href=(lab_url(article)) { (t!(site, "Play this lesson")) }
                    (t!(site, "{minutes} min", minutes = front.minutes))
                }
            }
            @for group in groups { (writer.up_to_figure(group)) }
        }
    };
    let [title, about] = [&front.title, &front.about].map(|text| site.translation().plain(text));
    let page = Page::Article(article);
    let mut files = vec![(site.path(page), frame::page(site, page, &title, &about, &main).into())];
    // The lab has the texts of lessons already, and translates the English text itself.
    if is_answer && !site.language().is_translated() {
        files.extend(article.text_files());
    }
    released.iter().for_each(|old| writer.keep_figures(old));
    files.extend(writer.figures);
    files.extend(writer.live_figures);
    files
}

fn anchors(parts: &[Part]) -> Vec<String> {
    let anchor = |part: &Part| match part {
        Part::Heading { anchor, .. } => Some(anchor.clone()),
        _ => None,
    };
    parts.iter().filter_map(anchor).collect()
}

/// The URL that opens a lesson in the lab, at the learner's own place.
fn lab_url(article: &Article) -> String {
    format!("{ROOT}index.html#{}", article.id.lab_fragment())
}

struct Writer<'a> {
    site: &'a Site,
    article: &'a Article,
    /// The run of the article's own lesson.
    run: Run<'a>,
    moments: MomentRun<'a>,
    has_moments: bool,
    /// The pages of the figures so far.
    figures: Vec<File>,
    /// The pages of the live figures, which have names instead of numbers.
    live_figures: Vec<File>,
    /// The released anchors that are gone, each with the anchor of the heading in its place.
    aliases: BTreeMap<String, String>,
}

impl Writer<'_> {
    fn is_own_figure(&self, part: &Part) -> bool {
        matches!(part, Part::Figure(figure) if figure.source.id == self.article.id)
    }

    /// Renders parts of which at most the last is a figure of the own run. Their steps are played
    /// in one request, since each response copies the output of all earlier steps.
    fn up_to_figure(&mut self, parts: &[Part]) -> Html {
        let last_step = parts.iter().filter_map(|part| match part {
            Part::Steps(_, steps) | Part::Prediction(_, steps) => Some(steps.end),
            _ => None,
        });
        if let Some(count) = last_step.max() {
            self.run.play_to(count);
        }
        html! { @for part in parts { (self.part(part)) } }
    }

    fn part(&mut self, part: &Part) -> Html {
        let site = self.site;
        let console = |steps: &Range<usize>| transcript(site, &self.run.transcript(steps.clone()));
        match part {
            Part::Heading { level, anchor, inlines } => html! {
                @for (alias, _) in self.aliases.iter().filter(|(_, target)| *target == anchor) {
                    span id=(alias) {}
                }
                (prose::heading(site, *level, anchor, &prose::paragraph(site, inlines)))
            },
            Part::Prose(Node::Paragraph(parts)) if self.has_moments => {
                html! { p { (prose::pointing(site, parts)) } }
            }
            Part::Prose(node) => prose::block(site, node),
            Part::Causes(errors) => causes(site, errors),
            Part::Steps(lab, steps) if lab.is_setup() => {
                html! { details.setup { summary { (t!(site, "Set-up")) } (console(steps)) } }
            }
            Part::Steps(_, steps) => console(steps),
            Part::Prediction(predict, steps) => {
                questions::prediction(site, predict, &console(steps))
            }
            Part::Quiz(quiz) => questions::quiz(site, quiz),
            Part::Task(text, solution) => questions::task(site, text, solution),
            Part::Repairs(text, repairs) => questions::repairs(site, text, repairs),
            Part::Moment(block) => {
                self.moments.play_to(*block).and_then(|it| moment(site, &it)).unwrap_or_default()
            }
            Part::Withheld(question) => questions::withheld(site, question, &lab_url(self.article)),
            Part::Live(figure) => self.live_figure(figure).unwrap_or_default(),
            Part::Figure(shown) => self.figure(shown).unwrap_or_default(),
        }
    }

    /// Adds the pages of a released version's surplus figures, which other sites may embed.
    fn keep_figures(&mut self, released: &[Part]) {
        let figures = released.iter().filter_map(|part| match part {
            Part::Figure(figure) => Some(figure),
            _ => None,
        });
        for (old, number) in figures.zip(1..).skip(self.figures.len()) {
            let run = &mut Run::new(&old.source.lesson);
            let rendered = figure(self.site, self.article, (old, number), run);
            self.figures.extend(rendered.map(|(_, file)| file));
        }

        for part in released {
            let Part::Live(old) = part else { continue };
            let path = live_figure::path(self.site, self.article, old);
            if self.live_figures.iter().all(|(known, _)| *known != path) {
                self.live_figure(old);
            }
        }
    }

    fn live_figure(&mut self, figure: &LiveFigure) -> Option<Html> {
        let rendered = Rendered::of(self.site, self.article, figure)?;
        let title = self.site.translation().plain(&self.article.lesson.front.title);
        self.live_figures
            .push(rendered.alone(&self.site.path(Page::Article(self.article)), &title));
        Some(rendered.in_page())
    }

    fn figure(&mut self, shown: &Figure) -> Option<Html> {
        let (site, article, numbered) = (self.site, self.article, (shown, self.figures.len() + 1));
        let (markup, file) = match shown.source.id == article.id {
            true => figure(site, article, numbered, &mut self.run)?,
            false => figure(site, article, numbered, &mut Run::new(&shown.source.lesson))?,
        };
        self.figures.push(file);
        Some(markup)
    }
}
