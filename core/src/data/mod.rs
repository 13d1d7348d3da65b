//! The data layer of a single Redis server: the keyspace, the data types and their commands, RESP
//! and RDB.
//!
//! Each command is a table entry defined next to its handler. [`execute`] looks it up, checks the
//! arity and runs it on a [`Keyspace`]. The resulting [`Outcome`] is plain data: the reply, the
//! commands to propagate, and the modified keys. This layer knows nothing of slot ownership or
//! migration.

mod bitmap;
mod blocking;
mod command;
mod context;
mod dataset;
mod dialect;
mod double;
mod dump;
mod execute;
mod expire;
mod geo;
mod glob;
mod hash;
mod hyperloglog;
mod keys;
mod keyspace;
mod library;
mod list;
mod notify;
mod number;
mod object;
mod outcome;
mod print;
mod rename;
mod reply;
mod resp;
mod scan;
mod sequence;
mod server;
mod set;
mod sha1;
mod sizes;
mod sort;
mod stream;
mod string;
#[cfg(test)]
mod test_server;
mod value;
mod zset;

#[allow(deprecated)]
#[doc(hidden)]
pub use crate::compat::{
    removed::{IS_WHOLE, IfWhole, has_lacked, lacked},
    replaced::empty_payload,
};
pub(crate) use command::c_text;
pub use command::{
    Begin, Categories, Find, Flags, Group, KeyRule, KeySpec, KeyUse, NEWER, Row, Spec, row, rows,
    subcommands, unknown_command, unknown_subcommand,
};
pub use context::{Context, DATABASES, Integers, Role, Seen, Sight};
pub use dataset::{dataset_digest, lengths_line, object_line, value_digest};
pub use dialect::Dialect;
pub use dump::rdb::{Aux, rdb_file};
pub use dump::{is_sealed, seal};
pub use execute::{active_expire, counted, execute};
pub use glob::glob_matches;
pub use hash::times::dated_fields;
pub use keyspace::used::Uses;
pub use keyspace::weight::{Weighs, Weight};
pub use keyspace::{Expiry, Keyspace};
pub use library::{Abilities, Function, Libraries, Library, codes_of};
pub use notify::{Classes, KeyEvent};
pub use number::{
    format_digits, format_double, int_argument, integer_argument, parse_integer, shortest_double,
};
pub use object::{TIE_TO_SLOT, random_key};
pub use outcome::{Args, Outcome, Waits, in_transaction};
pub use print::{PrintForm, print_reply};
pub use reply::Reply;
pub use resp::call::{
    CallReader, Limits, Peer, call_len, decode_call, each_piece, encode_call, push_call,
};
pub use resp::{Protocol, ProtocolError, decode_reply, encode_array_head, encode_reply};
pub use sha1::sha1_hex;
pub use sizes::Sizes;
pub use value::Value;
