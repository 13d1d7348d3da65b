//! Resolution of a lesson's relative URLs: images and links to other lessons.
//!
//! A lesson is shared as a single text (in a link, or as a file dropped on the web app), without
//! the files next to it. A caller that can read those files therefore inlines images as `data:`
//! URLs and rewrites links to other lessons into URLs that the web app resolves.

use pulldown_cmark::{Event, Parser, Tag};

use super::markdown::{IMAGE_TYPES, extensions};

/// Returns `source` with its relative image URLs replaced by `data:` URLs. `read` maps a URL, as
/// written, to the image's MIME subtype (such as `png`) and its base64 content; `None` leaves the
/// URL unchanged.
pub fn with_pictures(
    source: &str,
    mut read: impl FnMut(&str) -> Option<(&'static str, String)>,
) -> String {
    let address = |tag: Tag| match tag {
        Tag::Image { dest_url, .. } => Some(dest_url.into_string()),
        _ => None,
    };
    rewrite_urls(source, address, |address| {
        read(address).map(|(kind, base64)| format!("data:image/{kind};base64,{base64}"))
    })
}

/// Returns `source` with each relative link target replaced by the result of `find`, unless that is
/// `None`.
pub fn with_links(source: &str, find: impl FnMut(&str) -> Option<String>) -> String {
    let address = |tag: Tag| match tag {
        Tag::Link { dest_url, .. } => Some(dest_url.into_string()),
        _ => None,
    };
    rewrite_urls(source, address, find)
}

/// Replaces each relative URL selected by `address_of` with the result of `find`, unless that is
/// `None`.
fn rewrite_urls(
    source: &str,
    address_of: fn(Tag) -> Option<String>,
    mut find: impl FnMut(&str) -> Option<String>,
) -> String {
    let mut whole = String::with_capacity(source.len());
    let mut copied = 0;
    for (event, place) in Parser::new_ext(source, extensions()).into_offset_iter() {
        let Event::Start(tag) = event else { continue };
        let Some(address) = address_of(tag) else { continue };
        // Skip reference-style links such as `![nodes][1]`, whose URL is outside this span.
        let Some(at) = source[place.clone()].rfind(&*address) else { continue };
        let begin = place.start + at;
        if address.is_empty() || address.contains(':') || begin < copied {
            continue;
        }
        let Some(found) = find(&address) else { continue };
        whole.push_str(&source[copied..begin]);
        whole.push_str(&found);
        copied = begin + address.len();
    }
    whole.push_str(&source[copied..]);
    whole
}

/// Returns the image MIME subtype for a file name, or `None` if lessons do not support that format.
pub fn kind_of_picture(name: &str) -> Option<&'static str> {
    let (_, ending) = name.rsplit_once('.')?;
    let kind = match &*ending.to_ascii_lowercase() {
        "jpg" => "jpeg",
        "svg" => "svg+xml",
        other => IMAGE_TYPES.iter().find(|kind| **kind == other)?,
    };
    Some(kind)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn found_images_are_inlined() {
        let source = "---\ntitle: a.png\n---\n![a.png](a.png) and ![b](<sub/b c.JPG> \"b\")\n\n\
            - [![x](a.png)](a.png)\n\n![no](lost.png) ![far](https://example.org/a.png)\n\n\
            ```lab\n> SET a ![a](a.png)\n```\n";
        let read = |name: &str| match name {
            "lost.png" => None,
            _ => kind_of_picture(name).map(|kind| (kind, "AAAA".to_owned())),
        };
        let png = "data:image/png;base64,AAAA";
        let expected = source
            .replacen("![a.png](a.png)", &format!("![a.png]({png})"), 1)
            .replacen("sub/b c.JPG", "data:image/jpeg;base64,AAAA", 1)
            .replacen("![x](a.png)", &format!("![x]({png})"), 1);
        assert_eq!(with_pictures(source, read), expected);
    }

    #[test]
    fn links_get_the_addresses_that_are_found() {
        let source =
            "[next](02-b.md#end \"b\"), [far](https://example.org/02-b.md), [lost](c.md)\n";
        let find = |to: &str| to.strip_suffix("#end").map(|file| format!("#file={file}"));
        let expected = source.replacen("02-b.md#end", "#file=02-b.md", 1);
        assert_eq!(with_links(source, find), expected);
    }
}
