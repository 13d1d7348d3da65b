//! The parts that all pages share: the head and the footer.

use maud::{DOCTYPE, Html, html};

use super::{Navigation, ROOT, translation_note};
use crate::{Page, Site};

/// The Content-Security-Policy of a page. The search is a wasm module.
const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; \
    img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'";

/// Renders a whole page around the contents of its `main` element.
pub fn page(site: &Site, page: Page, title: &str, description: &str, main: &Html) -> String {
    let navigation = Navigation {
        translation: site.translation(),
        is_built_in: site.is_built_in(),
        has_answers: site.has_answers(),
        page: Some(page),
    };
    let head = html! {
        meta name="description" content=(description);
        (Html::from_already_escaped(site.social_tags(&site.path(page), title, description)))
        @if page.is_translated() {
            (Html::from_already_escaped(site.alternate_links(&page.path())))
        }
        script type="module" src={ (ROOT) (site.options.manifest.url("read.js")) } {}
    };
    let body = html! {
        body.read {
            (Html::from_already_escaped(navigation.render()))
            main { (Html::from_already_escaped(translation_note(site.translation()))) (main) }
            footer {
                p {
                    (t!(site, "Pictures and replies come from hashslot, a Redis Cluster \
                        simulator."))
                }
                a href={ (ROOT) (site.path(Page::Glossary)) } { (t!(site, "Glossary")) }
                @if let Some(url) = &site.options.report_url {
                    a href=(url) rel="noopener" { (t!(site, "Report a mistake")) }
                }
            }
        }
    };
    document(site, title, &head, &body)
}

/// Renders an HTML document with the style sheet of the pages.
pub fn document(site: &Site, title: &str, head: &Html, body: &Html) -> String {
    let manifest = &site.options.manifest;
    let document = html! {
        (DOCTYPE)
        html lang=(site.language().tag) data-build=(manifest.build()) {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(POLICY);
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) " \u{b7} " (site.name()) }
                link rel="icon" href={ (ROOT) (manifest.url("favicon.svg")) } type="image/svg+xml";
                link rel="stylesheet" href={ (ROOT) (manifest.url("read.css")) };
                script defer src={ (ROOT) (manifest.url("old_browser.js")) } {}
                (head)
            }
            (body)
        }
    };
    document.into_string()
}
