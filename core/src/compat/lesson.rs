//! The former names in [`crate::lesson`].
