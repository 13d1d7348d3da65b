//! What is known of commands: their names, flags, keys and categories, and the table of those that
//! are about keys.

mod category;
mod if_whole;
mod key_rule;
mod key_use;
mod lacking;
mod row;
mod spec;

pub use category::Categories;
pub use if_whole::IfWhole;
pub use key_rule::{Begin, Find, KeyRule};
pub use key_use::KeyUse;
pub use lacking::{IS_WHOLE, has_lacked, lacked};
pub(super) use row::row_of;
pub use row::{NEWER, Row, row, rows, subcommands};
pub(crate) use spec::c_text;
pub use spec::{Flags, Group, KeySpec, Spec, unknown_command, unknown_subcommand};
