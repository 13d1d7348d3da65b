//! The former names in [`crate::view`].
