//! The data layer of a single Redis server: the keyspace, the data types and their commands, RESP
//! and RDB.
//!
//! Each command is a table entry defined next to its handler. [`execute`] looks it up, checks the
//! arity and runs it on a [`Keyspace`]. The resulting [`Outcome`] is plain data: the reply, the
//! commands to propagate, and the modified keys. This layer knows nothing of slot ownership or
//! migration.

mod blocking;
mod command;
#[doc(hidden)]
pub mod compat;
mod context;
mod debug;
mod dialect;
mod double;
mod execute;
mod expire;
mod function_library;
mod glob;
mod keys;
mod keyspace;
mod notify;
mod number;
mod object;
mod outcome;
mod print;
mod rdb;
mod rename;
mod reply;
mod resp;
mod scan;
mod server_commands;
mod sha1;
mod sizes;
mod sort;
#[cfg(test)]
mod test_server;
mod types;
mod value;

pub use self::sha1::sha1_hex;
pub use command::{
    Begin, Categories, Find, Flags, Group, KeyRule, KeySpec, KeyUse, NEWER, Row, Spec, c_text, row,
    rows, subcommands, unknown_command, unknown_subcommand,
};
pub use context::{Context, DATABASES, Integers, Role, Seen, Sight};
pub use debug::{dataset_digest, lengths_line, object_line, value_digest};
pub use dialect::Dialect;
pub use execute::{counted, execute};
pub use expire::active_expire;
pub use function_library::{Abilities, Function, Libraries, Library, codes_of};
pub use glob::glob_matches;
pub use keyspace::access::Uses;
pub use keyspace::memory::{Weighs, Weight};
pub use keyspace::{Expiry, Keyspace};
pub use notify::{Classes, KeyEvent};
pub use number::{
    format_digits, format_double, int_argument, integer_argument, parse_integer, shortest_double,
};
pub use object::{TIE_TO_SLOT, random_key};
pub use outcome::{Args, Outcome, Waits, in_transaction};
pub use print::{PrintForm, print_reply};
pub use rdb::file::{Aux, rdb_file};
pub use rdb::{is_sealed, seal};
pub use reply::Reply;
pub use resp::command::{
    CallReader, Limits, Peer, call_len, decode_call, each_piece, encode_call, push_call,
};
pub use resp::{Protocol, ProtocolError, decode_reply, encode_array_head, encode_reply};
pub use sizes::Sizes;
pub use types::hash::ttl::dated_fields;
pub use value::Value;
