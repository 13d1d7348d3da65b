//! Reads real nodes: connections, addresses and IDs, tables and logs.

pub(crate) mod address;
pub(crate) mod address_translator;
pub(crate) mod admin;
pub(crate) mod condition;
pub(crate) mod connection;
pub(crate) mod endpoint;
pub(crate) mod exports;
pub(crate) mod log;
pub(crate) mod name_map;
pub(crate) mod sentinel_view;
pub(crate) mod topology;
