//! Tests of the lab's request/response protocol, without a browser.

mod authoring;
mod clients;
mod event_filter;
mod faults;
mod goals;
mod hostile;
mod lessons;
mod levels;
pub mod links;
mod own_writes;
mod sandbox;
