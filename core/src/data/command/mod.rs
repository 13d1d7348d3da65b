//! Command metadata (names, flags, keys, ACL categories) and the table of data commands.

mod category;
mod key_rule;
mod key_use;
mod row;
mod spec;

pub use category::Categories;
pub use key_rule::{Begin, Find, KeyRule};
pub use key_use::KeyUse;
pub(super) use row::row_of;
pub use row::{NEWER, Row, row, rows, subcommands};
pub(crate) use spec::c_text;
pub use spec::{Flags, Group, KeySpec, Spec, unknown_command, unknown_subcommand};
