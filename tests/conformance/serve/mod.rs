//! The served cluster while its clock runs.

mod clock;
mod page;
