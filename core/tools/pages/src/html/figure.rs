//! A figure: its picture for wide and narrow screens, its caption, its steps, and its text twin.

use hashslot_figure::{AuthorText, SequenceDrawing};
use hashslot_lab::reading::Collection;
use hashslot_lesson::format::Markdown;
use hashslot_stage::geometry::Size;
use maud::{Html, html};

use super::prose::phrase;
use super::transcript::transcript;
use super::{ROOT, frame};
use crate::figure::{Figure, Run, ShownMoment};
use crate::recording::Agreement;
use crate::{Article, File, Page, Recording, Site, plain_text};

/// The sizes at which the stage is laid out. A wide picture would be unreadable on a phone.
const WIDE: Size = Size { width: 1020.0, height: 590.0 };
const NARROW: Size = Size { width: 360.0, height: 560.0 };
const MOMENT: Size = Size { width: 900.0, height: 480.0 };
const NARROW_MOMENT: Size = Size { width: 360.0, height: 380.0 };

/// Renders figure `number` of the page of `article`, and a page with the figure alone. `run` is
/// that of the figure's source, and must not have passed its moment.
pub fn figure(
    site: &Site,
    article: &Article,
    (figure, number): (&Figure, usize),
    run: &mut Run,
) -> Option<(Html, File)> {
    let evidence = evidence(site, figure, run);
    let (drawing, words) = draw(site, figure, run)?;
    let picture = html! {
        .canvas {
            (drawing)
            @if let Some(text) = &figure.conclusion { .conclusion { (phrase(site, text)) } }
        }
    };
    let lab = lab_url(site, figure);
    let caption = |target: Option<&str>, last: &Html| {
        html! {
            figcaption {
                @if let Some(lab) = &lab {
                    a.button."try" href=(lab) target=[target] { (t!(site, "Try it yourself")) }
                }
                .caption { (phrase(site, &figure.caption)) }
                (last)
            }
        }
    };
    let alone = site.language().path(&article.id.file(&format!("figure-{number}.html")));
    let in_page = html! {
        figure id={ "figure." (number) } { (picture) (caption(None, &evidence)) }
        (transcript(site, &run.transcript_with_faults(figure.steps.clone())))
        @if number == 1 {
            p.notation {
                (t!(site, "A node is named by its port. A line with > is the command of a client. \
                    A step of the simulator is not for your shell: type it in the lab, after a $."))
            }
        }
        .figure-notes {
            details.twin {
                summary { (t!(site, "The picture in words")) }
                @for paragraph in &words { p { (paragraph) } }
            }
            (embedding(site, figure, &alone))
        }
    };
    let title = &site.translation().plain(&article.lesson.front.title);
    let path = site.path(Page::Article(article));
    let origin = html! { h1 { a href={ (ROOT) (path) } target="_blank" { (title) } } };
    let body = html! {
        body.read.alone { main { figure { (picture) (caption(Some("_blank"), &origin)) } } }
    };
    let head = html! { meta name="robots" content="noindex"; };
    Some((in_page, (alone, frame::document(site, title, &head, &body).into())))
}

/// Renders the picture of a named moment. The paragraph below it is its caption.
pub fn moment(site: &Site, moment: &ShownMoment) -> Option<Html> {
    let locale = site.translation();
    let (wide, narrow) = (moment.draw(MOMENT, locale)?, moment.draw(NARROW_MOMENT, locale)?);
    Some(html! {
        figure.moment {
            figcaption { .caption { (moment.side()?.render(locale)) } }
            .canvas {
                .wide { (Html::from_already_escaped(wide.svg.clone())) }
                .narrow { (Html::from_already_escaped(narrow.svg.clone())) }
            }
        }
    })
}

/// Returns the picture, and its description in paragraphs.
fn draw(site: &Site, figure: &Figure, run: &mut Run) -> Option<(Html, Vec<String>)> {
    if let Some(options) = &figure.sequence {
        let sequence = run.sequence(figure.steps.clone(), options).ok()?;
        let drawing =
            SequenceDrawing { sequence: &sequence, locale: site.translation(), texts: site };
        let title = plain_text::translated(site, &figure.caption.nodes);
        return Some((drawing.picture(&title), drawing.words()));
    }
    let (wide, narrow) =
        (run.draw(WIDE, site.translation())?, run.draw(NARROW, site.translation())?);
    let picture = html! {
        @if let Some(panel) = &wide.placement {
            (Html::from_already_escaped(panel.clone()))
        } @else {
            .wide { (Html::from_already_escaped(wide.svg.clone())) }
            .narrow { (Html::from_already_escaped(narrow.svg.clone())) }
        }
    };
    Some((picture, wide.text))
}

/// The URL that opens the figure's moment; `None` if the lab of this site lacks that lesson.
fn lab_url(site: &Site, figure: &Figure) -> Option<String> {
    let moment = figure.moment();
    let is_known =
        moment.page.collection == Collection::Lessons || site.article(&moment.page).is_some();
    is_known.then(|| format!("{ROOT}index.html#{}", moment.fragment()))
}

/// Plays up to the figure, and says whether real servers gave the same replies, or why they cannot.
fn evidence(site: &Site, figure: &Figure, run: &mut Run) -> Html {
    let done = run.play_to(figure.steps.end);
    let confirmation = Recording::stored(&figure.source.id).and_then(|recording| {
        let server = recording.server();
        Some(match recording.agreement(&figure.source.lesson, done, figure.steps.clone())? {
            Agreement::Silent => t!(site, "These steps also work on real {server}", server),
            Agreement::Equal => t!(site, "Real {server} gives the same replies", server),
            Agreement::Alike => {
                t!(
                    site,
                    "Real {server} gives the same replies, except for values that vary",
                    server
                )
            }
        })
    });
    html! {
        @if let Some(reason) = &figure.simulated {
            .evidence { b { (t!(site, "Only simulated.")) } " " (phrase(site, reason)) }
        } @else if let Some(confirmation) = confirmation {
            .evidence.confirmed { (confirmation) }
        }
    }
}

/// The link to the figure alone at `path`, and the code that embeds it if the site has a URL.
fn embedding(site: &Site, figure: &Figure, path: &str) -> Html {
    let code = site.options.url.as_ref().map(|url| {
        let title = plain_text::translated(site, &figure.caption.nodes);
        html! { iframe src={ (url) (path) } title=(title) width="100%" height="560" {} }
            .into_string()
    });
    html! {
        details.embed {
            summary { (t!(site, "Embed this picture")) }
            p {
                a href={ (ROOT) (path) } {
                    (t!(site, "The picture alone, for a frame in your page"))
                }
            }
            @if let Some(code) = code { p { code { (code) } } }
        }
    }
}

impl AuthorText for Site {
    fn html(&self, text: &Markdown) -> Html {
        phrase(self, text)
    }

    fn plain(&self, text: &Markdown) -> String {
        plain_text::translated(self, &text.nodes)
    }
}
