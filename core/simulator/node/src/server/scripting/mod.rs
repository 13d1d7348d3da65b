//! Server-side scripting: EVAL scripts and function libraries.

pub(super) mod busy;
pub(super) mod eval;
pub(super) mod fcall;
pub(super) mod functions;
mod lua;
mod random;
mod run;
mod shebang;
mod start;
mod store;

pub(super) use store::{DeniedCommands, Scripts};

use hashslot_store::{Flags, Group};

use crate::server::Server;
use crate::server::commands::Invocation;

/// Returns the effective flags of a command. If it runs a script with declared flags, those are
/// applied.
pub(super) fn effective_flags(server: &Server, call: &Invocation<'_>) -> Flags {
    let flags = call.spec.flags;
    let runs = call.spec.group == Group::Scripting && flags.contains(eval::SCRIPT_FLAGS);
    if runs { eval::command_flags(server, call, flags) } else { flags }
}
