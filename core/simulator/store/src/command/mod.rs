//! Command metadata (names, flags, keys, ACL categories) and the table of data commands.

mod category;
mod key_rule;
pub(crate) mod key_use;
pub(crate) mod spec;
mod table;

pub use category::Categories;
pub use key_rule::{BeginSearch, FindKeys, KeyRule};
pub use key_use::KeyUse;
pub use spec::c_text;
pub use spec::{Flags, Group, KeySpec, Spec, unknown_command, unknown_subcommand};
pub(super) use table::find_subcommand;
pub use table::{DataCommand, NEWER_COMMANDS, data_commands, find_data_command, subcommands};
