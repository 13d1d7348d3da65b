//! Function libraries: loading them from source and merging restored ones.
//!
//! The rule (Redis 7.0, `functions.c: functionExtractLibMetaData, functionsCreateWithLibraryCtx,
//! libraryJoin`): the first line of a library gives its engine and name. Function names are unique
//! per server. On any error nothing changes.

use bytes::Bytes;
use hashslot_base::split_bytes;
use hashslot_store::{Libraries, Library, parse_function_dump};

use super::lua::{self, INVALID_NAME, is_valid_name};
use crate::server::config::identity::ServerIdentity;

/// The policy for a library whose name already exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::server) enum OnConflict {
    Reject,
    Replace,
}

/// Compiles and adds a library. Returns its name.
pub(in crate::server) fn load(
    libraries: &mut Libraries,
    code: &Bytes,
    taken: OnConflict,
    identity: &ServerIdentity,
) -> Result<Bytes, String> {
    let (name, text) = parse_metadata(code)?;
    if libraries.get(&name).is_some() && taken == OnConflict::Reject {
        return Err(format!("Library '{}' already exists", String::from_utf8_lossy(&name)));
    }
    let functions = lua::load(text, identity)?;
    if functions.is_empty() {
        return Err("No functions registered".to_owned());
    }
    let library = Library { name: name.clone(), code: code.clone(), functions };
    libraries.put(library).map_err(|taken| function_exists(&taken))?;
    Ok(name)
}

fn function_exists(name: &[u8]) -> String {
    format!("Function {} already exists", String::from_utf8_lossy(name))
}

/// Parses a library's shebang line. Returns the library name and the rest of the code.
pub(super) fn parse_metadata(code: &[u8]) -> Result<(Bytes, &[u8]), String> {
    const INVALID: &str = "Invalid library metadata";
    if !code.starts_with(b"#!") {
        return Err("Missing library metadata".to_owned());
    }
    let end = code.iter().position(|&byte| byte == b'\n').ok_or(INVALID)?;
    let (line, text) = code.split_at(end);
    let words = split_bytes(line).ok().filter(|words| !words.is_empty()).ok_or(INVALID)?;
    let mut name = None;
    for word in &words[1..] {
        let is_name = word.get(..5).is_some_and(|start| start.eq_ignore_ascii_case(b"name="));
        if !is_name {
            let word = String::from_utf8_lossy(word);
            return Err(format!("Invalid metadata value given: {word}"));
        }
        if name.replace(word.slice(5..)).is_some() {
            let error = "Invalid metadata value, name argument was given multiple times";
            return Err(error.to_owned());
        }
    }
    let name = name.ok_or("Library name was not given")?;
    if !is_valid_name(&name) {
        return Err(INVALID_NAME.to_owned());
    }
    if !words[0][2..].eq_ignore_ascii_case(b"lua") {
        let engine = String::from_utf8_lossy(&words[0][2..]);
        return Err(format!("Engine '{engine}' not found"));
    }
    Ok((name, text))
}

/// Merges the libraries of a FUNCTION DUMP payload into `libraries`, all or nothing.
pub(in crate::server) fn restore(
    libraries: &mut Libraries,
    payload: &[u8],
    taken: OnConflict,
    identity: &ServerIdentity,
) -> Result<(), String> {
    let mut found = Libraries::default();
    for code in parse_function_dump(payload)? {
        load(&mut found, &code, OnConflict::Reject, identity)?;
    }
    let mut joined = libraries.clone();
    for library in found.iter() {
        if joined.remove(&library.name).is_some() && taken == OnConflict::Reject {
            let name = String::from_utf8_lossy(&library.name);
            return Err(format!("Library {name} already exists"));
        }
    }
    for library in found.iter() {
        joined.put(library.clone()).map_err(|taken| function_exists(&taken))?;
    }
    *libraries = joined;
    Ok(())
}
