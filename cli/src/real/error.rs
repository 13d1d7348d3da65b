//! The error type for operations on real clusters.

use std::fmt;

/// An error from a real cluster: a message that states the problem and its remedy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveError(String);

impl LiveError {
    pub fn new(sentence: impl Into<String>) -> LiveError {
        LiveError(sentence.into())
    }
}

impl fmt::Display for LiveError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for LiveError {}

/// Returns a [`LiveError`] with a formatted message.
macro_rules! bail {
    ($($message:tt)+) => {
        return Err($crate::real::LiveError::new(format!($($message)+)))
    };
}

/// Returns a [`LiveError`] with a formatted message, unless the condition holds.
macro_rules! ensure {
    ($condition:expr, $($message:tt)+) => {
        if !$condition {
            $crate::real::error::bail!($($message)+);
        }
    };
}

pub(crate) use {bail, ensure};
