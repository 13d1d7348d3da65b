//! The page of the glossary.

use hashslot_lesson::format::Inline;
use maud::html;

use super::{frame, prose};
use crate::glossary::topics;
use crate::{Page, Site};

pub fn glossary(site: &Site) -> String {
    let title = t!(site, "Glossary of Redis Cluster");
    let about = t!(site, "The words of Redis Cluster and of these lessons, in plain English.");
    // Some terms link to the reference, which is not on the site.
    let is_on_site =
        |part: &Inline| matches!(part, Inline::Link { to, .. } if prose::href(site, to).is_some());
    let main = html! {
        h1 { (title) }
        p.lead { (about) }
        @for topic in topics() {
            (prose::heading(site, 2, &topic.anchor, &prose::plain(site, &topic.title)))
            dl.terms {
                @for term in &topic.terms {
                    dt id=(term.anchor) {
                        a href={ "#" (term.anchor) } { (prose::plain(site, &term.word)) }
                    }
                    dd {
                        (prose::paragraph(site, &term.meaning))
                        @if term.more.iter().any(is_on_site) {
                            " " (prose::paragraph(site, &term.more))
                        }
                    }
                }
            }
        }
    };
    frame::page(site, Page::Glossary, &title, &about, &main)
}
