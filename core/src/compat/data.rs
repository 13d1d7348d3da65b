//! The former module `data`; see [`crate::store`].

pub use hashslot_store::compat::{IS_WHOLE, IfWhole, empty_payload, has_lacked, lacked};
pub use hashslot_store::{
    Abilities, Args, Aux, Begin, CallReader, Categories, Classes, Context, DATABASES, Dialect,
    Expiry, Find, Flags, Function, Group, Integers, KeyEvent, KeyRule, KeySpec, KeyUse, Keyspace,
    Libraries, Library, Limits, NEWER, Outcome, Peer, PrintForm, Protocol, ProtocolError, Reply,
    Role, Row, Seen, Sight, Sizes, Spec, TIE_TO_SLOT, Uses, Value, Waits, Weighs, Weight,
    active_expire, call_len, codes_of, counted, dataset_digest, dated_fields, decode_call,
    decode_reply, each_piece, encode_array_head, encode_call, encode_reply, execute, format_digits,
    format_double, glob_matches, in_transaction, int_argument, integer_argument, is_sealed,
    lengths_line, object_line, parse_integer, print_reply, push_call, random_key, rdb_file, row,
    rows, seal, sha1_hex, shortest_double, subcommands, unknown_command, unknown_subcommand,
    value_digest,
};
