//! The former names in [`crate::lab`].

pub use hashslot_lab::compat::Outgrown;
