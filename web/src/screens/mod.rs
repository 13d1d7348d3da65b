//! The screens, one folder each. The style sheet of a screen has its name, in `web/static/css/`.
//!
//! A screen's modules are private. Other screens and the app use only what its `mod.rs` exports.

pub mod class;
pub mod doctor;
pub mod editor;
pub mod incident;
pub mod projector;
pub mod real;
pub mod sandbox;
pub mod served;
pub mod study;
pub mod unit;
