//! The former module `data`; see [`crate::store`].

pub use hashslot_store::compat::{IS_WHOLE, IfWhole, empty_payload, has_lacked, lacked};
pub use hashslot_store::{
    AccessTracking as Uses, Args, Aux, BeginSearch as Begin, Categories, Context, DATABASES,
    Dialect, EventClasses as Classes, Expiry, FindKeys as Find, Flags, Function, Group,
    IntegerSharing as Integers, KeyAccess as Sight, KeyEvent, KeyRule, KeySpec, KeyUse, Keyspace,
    Libraries, Library, Limits, MemoryAccounting as Weighs, NEWER_COMMANDS as NEWER, Outcome, Peer,
    PrintForm, Protocol, ProtocolError, Reply, Role, SLOT_LINK_BYTES as TIE_TO_SLOT,
    ScriptFlags as Abilities, Spec, Value, active_expire, append_footer as seal,
    command_len as call_len, data_commands as rows, dataset_digest, debug_object as object_line,
    debug_sdslen as lengths_line, decode_command as decode_call, decode_reply, encode_array_head,
    encode_command as encode_call, encode_reply, execute, field_expiries as dated_fields,
    find_data_command as row, for_each_chunk as each_piece, format_digits, format_double,
    glob_matches, has_valid_footer as is_sealed, in_transaction, int_argument, integer_argument,
    keyspace_lookups as counted, parse_function_dump as codes_of, parse_integer, print_reply,
    push_command as push_call, random_key, rdb_file, sha1_hex, shortest_double, subcommands,
    unknown_command, unknown_subcommand, value_digest,
};

#[deprecated(note = "renamed to `CommandReader`")]
pub type CallReader = hashslot_store::CommandReader;
#[deprecated(note = "renamed to `DataCommand`")]
pub type Row = hashslot_store::DataCommand;
#[deprecated(note = "renamed to `LookupStats`")]
pub type Seen = hashslot_store::LookupStats;
#[deprecated(note = "renamed to `EncodingLimits`")]
pub type Sizes = hashslot_store::EncodingLimits;
#[deprecated(note = "renamed to `BlockRequest`")]
pub type Waits = hashslot_store::BlockRequest;
#[deprecated(note = "renamed to `MemoryUsage`")]
pub type Weight = hashslot_store::MemoryUsage;
