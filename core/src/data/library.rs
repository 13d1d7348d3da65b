//! Libraries of functions, as a server keeps them beside its keys.
//!
//! The rule (Redis 7.0, `functions.c: rdbSaveFunctions, functionRestoreCommand`, `script.c:
//! scriptFlagsToCmdFlags`): they are part of the data. Replicas and snapshots have them, as the
//! text from which they were made. How we differ: they stand in the order of their names, in Redis
//! in that of a hash table.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use super::Flags;
use super::dump::{Reader, encode_string, is_sealed, seal};

/// What a script says that it may do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Abilities(u8);

impl Abilities {
    pub const NO_WRITES: Abilities = Abilities(1 << 0);
    pub const ALLOW_OOM: Abilities = Abilities(1 << 1);
    pub const ALLOW_STALE: Abilities = Abilities(1 << 2);
    pub const NO_CLUSTER: Abilities = Abilities(1 << 3);
    pub const ALLOW_CROSS_SLOT: Abilities = Abilities(1 << 4);

    pub const NAMES: [(Abilities, &'static str); 5] = [
        (Abilities::NO_WRITES, "no-writes"),
        (Abilities::ALLOW_OOM, "allow-oom"),
        (Abilities::ALLOW_STALE, "allow-stale"),
        (Abilities::NO_CLUSTER, "no-cluster"),
        (Abilities::ALLOW_CROSS_SLOT, "allow-cross-slot-keys"),
    ];

    pub fn has(self, other: Abilities) -> bool {
        self.0 & other.0 == other.0
    }

    pub fn with(self, other: Abilities) -> Abilities {
        Abilities(self.0 | other.0)
    }

    pub const fn bits(self) -> u8 {
        self.0
    }

    pub const fn from_bits(bits: u8) -> Abilities {
        Abilities(bits)
    }

    pub fn named(name: &[u8]) -> Option<Abilities> {
        let found = Abilities::NAMES.iter().find(|(_, known)| known.as_bytes() == name);
        found.map(|(ability, _)| *ability)
    }

    /// Their names.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        let all = Abilities::NAMES.into_iter();
        all.filter_map(move |(ability, name)| self.has(ability).then_some(name))
    }

    /// The flags of a command that runs a script of these abilities.
    pub fn of_command(self, command: Flags) -> Flags {
        let own = [
            (!self.has(Abilities::ALLOW_OOM) && !self.has(Abilities::NO_WRITES), Flags::DENYOOM),
            (!self.has(Abilities::NO_WRITES), Flags::WRITE),
            (self.has(Abilities::ALLOW_STALE), Flags::STALE),
        ];
        let replaced = Flags::DENYOOM.with(Flags::WRITE).with(Flags::STALE);
        let kept = command.without(replaced.with(Flags::MAY_REPLICATE));
        let said = own.iter().filter(|(is_said, _)| *is_said);
        said.fold(kept, |all, (_, flag)| all.with(*flag))
    }
}

/// A function that FCALL can call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Function {
    pub name: Bytes,
    pub description: Option<Bytes>,
    pub abilities: Abilities,
}

/// Functions that were loaded together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Library {
    pub name: Bytes,
    /// All of the text, its first line included.
    pub code: Bytes,
    pub functions: Vec<Function>,
}

/// All libraries of a server; no two have a function of the same name.
#[derive(Clone, Debug, Default)]
pub struct Libraries(Arc<BTreeMap<Bytes, Library>>);

impl Libraries {
    pub fn iter(&self) -> impl Iterator<Item = &Library> {
        self.0.values()
    }

    pub fn get(&self, name: &[u8]) -> Option<&Library> {
        self.0.get(&Bytes::copy_from_slice(name))
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// How many functions all of them have.
    pub fn functions_len(&self) -> usize {
        self.iter().map(|library| library.functions.len()).sum()
    }

    /// A function by its name, in any case, and the library that it is in.
    pub fn function(&self, name: &[u8]) -> Option<(&Library, &Function)> {
        self.iter().find_map(|library| {
            let is_named = |function: &&Function| function.name.eq_ignore_ascii_case(name);
            let found = library.functions.iter().find(is_named);
            found.map(|function| (library, function))
        })
    }

    /// Adds a library, in the place of the one of its name. The error is the name of a function
    /// that another library has.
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

    pub fn remove(&mut self, name: &[u8]) -> Option<Library> {
        Arc::make_mut(&mut self.0).remove(&Bytes::copy_from_slice(name))
    }

    /// What FUNCTION DUMP gives.
    pub fn payload(&self) -> Bytes {
        let mut bytes = Vec::new();
        self.save(&mut bytes);
        seal(bytes)
    }

    /// Writes them as they stand in a snapshot.
    pub(super) fn save(&self, bytes: &mut Vec<u8>) {
        for library in self.iter() {
            bytes.push(LIBRARY);
            encode_string(&library.code, bytes);
        }
    }
}

/// What stands before a library in a snapshot.
const LIBRARY: u8 = 245;
const FOOTER_BYTES: usize = 10;

/// The texts of the libraries in a payload; the error says what is wrong with it.
pub fn codes_of(payload: &[u8]) -> Result<Vec<Bytes>, &'static str> {
    if !is_sealed(payload) {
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
