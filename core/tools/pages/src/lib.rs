//! The static pages of a site: answers, errors, lessons to read, glossary and search index.
//!
//! Pages are plain HTML and SVG. Every picture and every reply on them comes from a run of the
//! simulator, which is played while the page is rendered.
//!
//! ```text
//! Article -> outline -> parts --+--> html/          (plays the run of each figure)
//!                               +--> search_index   (plays nothing)
//! ```
//!
//! | to change | see |
//! |---|---|
//! | the files of a site | `site.rs` |
//! | the parts of a lesson that a page shows or withholds | `outline.rs` |
//! | the `stage-figure` block, and the run behind a picture | `figure/` |
//! | the evidence that real Redis gives the same replies | `recording.rs` |
//! | the released texts that old links open | `versions.rs` |
//! | markup and wording | `html/` |

#![warn(missing_docs)]

/// Renders a message in the language of a site.
macro_rules! t {
    ($site:expr, $($message:tt)+) => {
        hashslot_message::message!($($message)+).render($site.translation())
    };
}

mod anchors;
mod article;
mod figure;
mod glossary;
mod html;
mod outline;
mod plain_text;
mod recording;
mod search_index;
mod site;
mod texts;
mod versions;

pub use article::Article;
pub use figure::live::{
    mistakes as live_figure_mistakes, recordable as recordable_positions,
    warnings as figure_warnings,
};
pub use figure::{Figure, mistakes as figure_mistakes, sight_warnings};
pub use glossary::texts as glossary_texts;
pub use html::{Navigation, cause_texts, translation_note};
pub use recording::Recording;
pub use site::{File, Options, Page, Site, Solutions};
pub use texts::{AnswerText, answer_texts};
