//! Function libraries (FUNCTION LOAD), stored with the keyspace.
//!
//! The rule (Redis 7.0, `functions.c: rdbSaveFunctions, functionRestoreCommand`, `script.c:
//! scriptFlagsToCmdFlags`): libraries are part of the dataset. They are replicated and saved in
//! snapshots as source code. How we differ: they are ordered by name, not as in Redis's hash table.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use crate::Flags;
use crate::rdb::{Reader, append_footer, encode_string, has_valid_footer};

/// The flags that a script or function declares, such as `no-writes`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScriptFlags(u8);

impl ScriptFlags {
    /// `no-writes`: the script only reads.
    pub const NO_WRITES: ScriptFlags = ScriptFlags(1 << 0);
    /// `allow-oom`: may run when the server is out of memory.
    pub const ALLOW_OOM: ScriptFlags = ScriptFlags(1 << 1);
    /// `allow-stale`: may run on a replica with stale data.
    pub const ALLOW_STALE: ScriptFlags = ScriptFlags(1 << 2);
    /// `no-cluster`: must not run in cluster mode.
    pub const NO_CLUSTER: ScriptFlags = ScriptFlags(1 << 3);
    /// `allow-cross-slot-keys`: may access keys in several slots.
    pub const ALLOW_CROSS_SLOT: ScriptFlags = ScriptFlags(1 << 4);

    /// Every flag with its name.
    pub const NAMES: [(ScriptFlags, &'static str); 5] = [
        (ScriptFlags::NO_WRITES, "no-writes"),
        (ScriptFlags::ALLOW_OOM, "allow-oom"),
        (ScriptFlags::ALLOW_STALE, "allow-stale"),
        (ScriptFlags::NO_CLUSTER, "no-cluster"),
        (ScriptFlags::ALLOW_CROSS_SLOT, "allow-cross-slot-keys"),
    ];

    /// Whether all flags in `other` are set.
    pub fn has(self, other: ScriptFlags) -> bool {
        self.0 & other.0 == other.0
    }

    /// Returns the union of `self` and `other`.
    pub fn with(self, other: ScriptFlags) -> ScriptFlags {
        ScriptFlags(self.0 | other.0)
    }

    /// The raw bits.
    pub const fn bits(self) -> u8 {
        self.0
    }

    /// Creates flags from raw bits.
    pub const fn from_bits(bits: u8) -> ScriptFlags {
        ScriptFlags(bits)
    }

    /// Looks up a flag by its exact name.
    pub fn named(name: &[u8]) -> Option<ScriptFlags> {
        let found = ScriptFlags::NAMES.iter().find(|(_, known)| known.as_bytes() == name);
        found.map(|(script_flag, _)| *script_flag)
    }

    /// The names of the set flags.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        let all = ScriptFlags::NAMES.into_iter();
        all.filter_map(move |(script_flag, name)| self.has(script_flag).then_some(name))
    }

    /// Returns the effective flags of a command that runs a script with these flags
    /// (`scriptFlagsToCmdFlags`).
    pub fn command_flags(self, command: Flags) -> Flags {
        let own = [
            (
                !self.has(ScriptFlags::ALLOW_OOM) && !self.has(ScriptFlags::NO_WRITES),
                Flags::DENYOOM,
            ),
            (!self.has(ScriptFlags::NO_WRITES), Flags::WRITE),
            (self.has(ScriptFlags::ALLOW_STALE), Flags::STALE),
        ];
        let replaced = Flags::DENYOOM.with(Flags::WRITE).with(Flags::STALE);
        let kept = command.without(replaced.with(Flags::MAY_REPLICATE));
        let applied = own.iter().filter(|(applies, _)| *applies);
        applied.fold(kept, |all, (_, flag)| all.with(*flag))
    }
}

/// A function that FCALL can call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Function {
    /// The name passed to FCALL.
    pub name: Bytes,
    /// The description given at registration.
    pub description: Option<Bytes>,
    /// The flags given at registration.
    pub abilities: ScriptFlags,
}

/// A library: the functions loaded by one FUNCTION LOAD.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Library {
    /// The name from the shebang line.
    pub name: Bytes,
    /// The source code, including the shebang line.
    pub code: Bytes,
    /// The functions that the library registers.
    pub functions: Vec<Function>,
}

/// All function libraries of a server; function names are unique across them.
#[derive(Clone, Debug, Default)]
pub struct Libraries(Arc<BTreeMap<Bytes, Library>>);

impl Libraries {
    /// Iterates over the libraries, sorted by name.
    pub fn iter(&self) -> impl Iterator<Item = &Library> {
        self.0.values()
    }

    /// Looks up a library by name.
    pub fn get(&self, name: &[u8]) -> Option<&Library> {
        self.0.get(&Bytes::copy_from_slice(name))
    }

    /// The number of libraries.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether no library is loaded.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The number of functions in all libraries.
    pub fn functions_len(&self) -> usize {
        self.iter().map(|library| library.functions.len()).sum()
    }

    /// Looks up a function by name, ignoring case; returns it with its library.
    pub fn function(&self, name: &[u8]) -> Option<(&Library, &Function)> {
        self.iter().find_map(|library| {
            let is_named = |function: &&Function| function.name.eq_ignore_ascii_case(name);
            let found = library.functions.iter().find(is_named);
            found.map(|function| (library, function))
        })
    }

    /// Adds a library, replacing any of the same name. Fails with the name of a function that
    /// another library already defines.
    pub fn put(&mut self, library: Library) -> Result<(), Bytes> {
        let is_taken = |function: &&Function| {
            self.function(&function.name).is_some_and(|(other, _)| other.name != library.name)
        };
        if let Some(taken) = library.functions.iter().find(is_taken) {
            return Err(taken.name.clone());
        }
        Arc::make_mut(&mut self.0).insert(library.name.clone(), library);
        Ok(())
    }

    /// Removes and returns the library called `name`.
    pub fn remove(&mut self, name: &[u8]) -> Option<Library> {
        Arc::make_mut(&mut self.0).remove(&Bytes::copy_from_slice(name))
    }

    /// Serializes the libraries as a FUNCTION DUMP payload.
    pub fn payload(&self) -> Bytes {
        let mut bytes = Vec::new();
        self.save(&mut bytes);
        append_footer(bytes)
    }

    /// Appends the libraries in RDB format.
    pub(super) fn save(&self, bytes: &mut Vec<u8>) {
        for library in self.iter() {
            bytes.push(LIBRARY);
            encode_string(&library.code, bytes);
        }
    }
}

/// The RDB opcode that precedes a library.
const LIBRARY: u8 = 245;
const FOOTER_BYTES: usize = 10;

/// Extracts the source code of each library from a FUNCTION DUMP payload; the error is Redis's
/// message.
pub fn parse_function_dump(payload: &[u8]) -> Result<Vec<Bytes>, &'static str> {
    if !has_valid_footer(payload) {
        return Err("DUMP payload version or checksum are wrong");
    }
    let (mut rest, mut codes) = (&payload[..payload.len() - FOOTER_BYTES], Vec::new());
    while let [kind, body @ ..] = rest {
        if *kind != LIBRARY {
            return Err("given type is not a function");
        }
        let mut reader = Reader::new(body);
        let failed = "failed loading the given functions payload";
        codes.push(reader.string().ok_or(failed)?);
        rest = reader.rest();
    }
    Ok(codes)
}
