//! The stage: a bar of slots, shards as columns of cards, clients, and the messages between them.
//!
//! This crate lays out and draws one instant of a run, without a browser. The result is [`Markup`],
//! which the page turns into DOM nodes and [`Markup::serialize`] turns into text. Colours and fonts
//! come from the page's style sheets, by class.
//!
//! ```text
//! Snapshot -> LayoutPlan -> Layout --+
//!                                    +--> Picture -> Drawing -> Markup
//! Snapshot -> Sources -> rows -------+
//! ```
//!
//! [`Figure::of`] does all of these steps for a static page.
//!
//! | to change | see |
//! |---|---|
//! | the place of a card, an arrow or a label | `layout/` |
//! | the rows of a card, and their words | `rows/`, one file for each layer |
//! | elements, classes and the words of other labels | `draw/` |
//! | keys, cables, walls, crowns and votes | `draw/`, one file for each thing |
//! | what a node says in its bubble | `belief_words.rs` |
//! | the shop's card, chart and lanes | `draw/shop/` |
//! | the rows that a moment marks | `rows/changes.rs` |
//! | a failover's phases, and the replication stream | `draw/phases.rs`, `draw/stream.rs` |
//! | the ring, which replaces the columns | `layout/ring.rs`, `rows/ring.rs`, `draw/ring.rs` |
//! | the spread of news around a ring | `draw/news/` |
//! | the chart of a live figure | `comparison.rs` |
//! | the picture of a real cluster | `observed/`, `rows/observed.rs` |
//! | the picture of an open incident | `known.rs`, `rows/known.rs` |
//! | the text alternative, for screen readers | `description.rs` |
//! | the parts that an open prediction hides | `cover.rs` |

#![warn(missing_docs)]

mod belief_words;
pub mod comparison;
mod cover;
mod description;
mod draw;
mod failover_sentence;
mod failure;
mod figure;
pub mod geometry;
mod known;
mod layout;
mod links;
pub mod markup;
pub mod observed;
mod rows;
mod sources;
#[cfg(test)]
mod tests;
mod text;
mod units;

pub use cover::Cover;
pub use draw::{
    Cargo, Drawing, Lane, NodeCard, Picture, Sides, Unseen, dotted_slots, placement_panel, shapes,
    visible_messages,
};
pub use failover_sentence::failover_sentence;
pub use figure::Figure;
pub use known::KnownCluster;
pub use layout::{
    Columns, FailureDomain, Layout, LayoutPlan, LessonNeeds, Placement, StageSetup, hue_class,
};
pub(crate) use layout::{Density, Metrics};
pub use links::LinkTarget;
pub use markup::Markup;
pub use rows::flag_name;
pub use sources::{Invitation, News, RealNode, Snapshot, Sources, TaskOverlay};
pub use text::{EstimatedWidths, Font, TextMeasure};
pub use units::duration;
