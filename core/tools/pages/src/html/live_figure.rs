//! A live figure: a still picture with its controls, which `web/static/figure.js` brings to life.

use hashslot_figure::{FigurePlayer, LiveFigure, Width};
use maud::{Html, html};

use super::{ROOT, frame};
use crate::figure::live::confirmed;
use crate::{Article, File, Site};

/// A figure in the language of a site, drawn at its initial position.
pub struct Rendered<'a> {
    site: &'a Site,
    figure: LiveFigure,
    /// The path of the page that has the figure alone.
    path: String,
    panel: Html,
    evidence: Html,
}

/// The path of the page that has `figure` alone.
pub fn path(site: &Site, article: &Article, figure: &LiveFigure) -> String {
    site.language().path(&article.id.file(&format!("figure-{}.html", figure.name)))
}

impl<'a> Rendered<'a> {
    /// Returns `None` if the figure does not play, which `hashslot test` reports.
    pub fn of(site: &'a Site, article: &Article, english: &LiveFigure) -> Option<Rendered<'a>> {
        let mut figure = english.clone();
        for text in figure.texts_mut() {
            *text = site.translation().plain(text);
        }

        let mut player = FigurePlayer::new(figure.clone()).ok()?;
        let wide = player.frame(Width::Wide, site.translation()).ok()?;
        let narrow = player.frame(Width::Narrow, site.translation()).ok()?;
        let panel =
            Html::from_already_escaped(figure.panel(Some([&wide, &narrow]), site.translation()));

        let evidence = html! {
            @for (position, server) in confirmed(&figure) {
                span.live-confirmed data-position=(position.join("|"))
                    hidden[position != figure.initial_position()] {
                    (t!(site, "Real {server} gives the same replies", server))
                }
            }
        };
        let path = path(site, article, &figure);
        Some(Rendered { site, figure, path, panel, evidence })
    }

    /// The figure within a page.
    pub fn in_page(&self) -> Html {
        let site = self.site;
        self.with_links(&html! {
            details.live-embed {
                summary { (t!(site, "Embed")) }
                a href={ (ROOT) (self.path) } {
                    (t!(site, "The picture alone, for a frame in your page"))
                }
                code {}
            }
        })
    }

    /// The page with the figure alone. It links to the page at `origin`, which has `title`.
    pub fn alone(&self, origin: &str, title: &str) -> File {
        let link = html! { h1 { a href={ (ROOT) (origin) } target="_blank" { (title) } } };
        let head = html! {
            meta name="robots" content="noindex";
            script type="module" src={ (ROOT) (self.site.options.manifest.url("figure.js")) } {}
        };
        let body = html! { body.read.alone { main { (self.with_links(&link)) } } };
        (self.path.clone(), frame::document(self.site, title, &head, &body).into())
    }

    fn with_links(&self, last: &Html) -> Html {
        let definition = serde_json::to_string(&self.figure).expect("a figure is plain data");
        html! {
            figure.live-figure id={ "figure." (self.figure.name) } aria-label=(self.figure.caption)
                data-figure=(definition) {
                (self.panel)
                .live-links {
                    button.live-sandbox type="button" { (t!(self.site, "Open in the sandbox")) }
                    (self.evidence)
                    (last)
                }
            }
        }
    }
}
