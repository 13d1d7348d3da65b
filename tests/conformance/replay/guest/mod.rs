//! A guest on a cluster that is in use: whatever is played, and however it ends, every acknowledged
//! value stays, and slots, roles and settings are as before.

mod application;
mod host;
mod interrupted;
mod lessons;
mod meanwhile;
mod page;
mod random;
mod secured;
