//! Reads real nodes: connections, addresses and IDs, tables and logs.

pub(crate) mod address;
pub(crate) mod address_translator;
pub(crate) mod admin;
pub(crate) mod condition;
pub(crate) mod connection;
pub(crate) mod dialer;
pub(crate) mod endpoint;
pub(crate) mod exports;
pub(crate) mod keys;
pub(crate) mod log;
pub(crate) mod login;
pub(crate) mod name_map;
pub(crate) mod query;
pub(crate) mod sentinel_view;
pub(crate) mod topology;
pub(crate) mod translator;
pub(crate) mod views;

pub use address::Address;
pub use connection::{Connection, RawReply};
pub use dialer::{ConnectOptions, Dialer};
pub use endpoint::{Endpoint, look_up};
pub use log::{LogLine, Stamp};
pub use login::Login;
pub use name_map::NameMap;
pub use topology::{NodeEntry, Topology};
