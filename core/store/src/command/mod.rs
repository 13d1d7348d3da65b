//! Command metadata (names, flags, keys, ACL categories) and the table of data commands.

mod category;
mod key_rule;
mod key_use;
mod spec;
mod table;

pub use category::Categories;
pub use key_rule::{Begin, Find, KeyRule};
pub use key_use::KeyUse;
pub use spec::c_text;
pub use spec::{Flags, Group, KeySpec, Spec, unknown_command, unknown_subcommand};
pub(super) use table::row_of;
pub use table::{NEWER, Row, row, rows, subcommands};
