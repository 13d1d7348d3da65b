//! The former names in [`crate::node`].
