//! Full-text search over the pages of a site, ranked by BM25.
//!
//! The site generator writes [`Document`]s to a JSON file. The browser loads that file into an
//! [`Index`], so a search needs no server, and the same ranking can be tested natively.

#![warn(missing_docs)]

mod document;
mod excerpt;
mod field;
mod index;
mod query;
#[cfg(test)]
mod tests;
mod tokenizer;
mod words;

pub use document::{Document, Kind, Section};
pub use excerpt::Span;
pub use index::{Hit, Index};
