//! The error type for operations on real clusters.

use std::fmt;

/// The result of an operation on real nodes that returns no value.
pub type LiveResult = Result<(), LiveError>;

/// An error from a real cluster. Programs match on its [kind](LiveError::kind); its message tells a
/// person what is wrong and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveError {
    kind: LiveErrorKind,
    message: String,
}

/// The cause of a [`LiveError`], as far as a caller can act on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LiveErrorKind {
    /// An argument or a step is wrong, whatever the target: it names no node, for example.
    Invalid,
    /// A safety rule forbids the operation, so it was not attempted.
    Refused,
    /// This target cannot do the operation. Another one may.
    Unsupported,
    /// The server rejects the credentials, or its ACL rules forbid a command.
    Denied,
    /// There is no connection to a node, or it broke.
    Unreachable,
    /// A reply or a condition did not come in time. The operation may still take effect.
    Timeout,
    /// The run was cancelled, usually by Ctrl-C.
    Interrupted,
    /// A server replied with an error, or with something that Redis does not send.
    Server,
    /// The cluster is not in the state that the operation needs: its nodes disagree, for example.
    ClusterState,
    /// The container engine is missing, or has failed a request.
    Engine,
    /// This machine lacks a program, a permission or a resource.
    Host,
    /// The error was made by [`LiveError::new`], outside this crate.
    Other,
}

impl LiveErrorKind {
    /// Returns the kind of an error reply of Redis, which begins with its code.
    pub(crate) fn of_reply(error: &str) -> LiveErrorKind {
        match error.split(' ').next() {
            Some("NOAUTH" | "WRONGPASS" | "NOPERM" | "DENIED") => LiveErrorKind::Denied,
            _ => LiveErrorKind::Server,
        }
    }
}

/// Defines a constructor for each kind.
macro_rules! constructors {
    ($($name:ident => $kind:ident),+ $(,)?) => {$(
        #[doc = concat!("Returns an error of the kind [`LiveErrorKind::", stringify!($kind), "`].")]
        pub fn $name(message: impl Into<String>) -> LiveError {
            LiveError::of(LiveErrorKind::$kind, message)
        }
    )+};
}

impl LiveError {
    constructors! {
        new => Other,
        invalid => Invalid,
        refused => Refused,
        unsupported => Unsupported,
        denied => Denied,
        unreachable => Unreachable,
        timeout => Timeout,
        interrupted => Interrupted,
        server => Server,
        cluster_state => ClusterState,
        engine => Engine,
        host => Host,
    }

    pub(crate) fn of(kind: LiveErrorKind, message: impl Into<String>) -> LiveError {
        LiveError { kind, message: message.into() }
    }

    pub fn kind(&self) -> LiveErrorKind {
        self.kind
    }

    /// Returns an error of the same kind with another message, which usually quotes this one.
    pub(crate) fn reworded(&self, message: impl Into<String>) -> LiveError {
        LiveError::of(self.kind, message)
    }
}

impl fmt::Display for LiveError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for LiveError {}

/// Returns a [`LiveError`] of a kind, with a formatted message: `bail!(Refused, "{why}")`.
macro_rules! bail {
    ($kind:ident, $($message:tt)+) => {
        return Err($crate::error::LiveError::of(
            $crate::error::LiveErrorKind::$kind,
            format!($($message)+),
        ))
    };
}

/// Like [`bail`], unless the condition holds.
macro_rules! ensure {
    ($condition:expr, $kind:ident, $($message:tt)+) => {
        if !$condition {
            $crate::error::bail!($kind, $($message)+);
        }
    };
}

pub(crate) use {bail, ensure};
