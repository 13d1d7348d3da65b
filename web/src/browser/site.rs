//! The kind of site that serves the page, which `page.js` writes on the root element.

use gloo::utils::document_element;

/// Whether the site has the built-in answers. A teacher's site and a class do not.
pub fn has_built_in_pages() -> bool {
    !is_in_class() && !document_element().has_attribute("data-course")
}

/// Whether the server of this page runs a class.
pub fn is_in_class() -> bool {
    document_element().has_attribute("data-class")
}
