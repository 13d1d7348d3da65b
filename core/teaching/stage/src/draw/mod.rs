//! Turns the layout and the rows into [`Markup`](crate::Markup). `picture` has the paint order.
//!
//! A part with labels returns its lines and its labels separately, since all labels are painted
//! above the cards.

mod bar;
mod bubbles;
mod cables;
mod client_card;
mod client_overflow;
mod crowns;
pub(crate) mod deliveries;
mod hash_ring;
mod links;
pub(crate) mod messages;
mod moves;
mod network;
pub(crate) mod news;
mod node_card;
pub(crate) mod pen;
pub(crate) mod phases;
mod picture;
mod placement;
mod ring;
mod row;
pub mod shapes;
mod shop;
mod sides;
mod silences;
mod spotlight;
pub(crate) mod stream;
mod switches;
mod tiles;
mod walls;
mod zones;

pub use bar::dotted_slots;
pub use messages::visible_messages;
pub use node_card::NodeCard;
pub(crate) use node_card::role_name;
pub use picture::{Drawing, Picture};
pub use placement::placement_panel;
pub(crate) use shop::chart::draw as day_chart;
pub use shop::{Cargo, Lane};
pub use sides::Sides;
pub use spotlight::Unseen;
