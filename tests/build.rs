//! Translates `released/rust-names.txt` into `rust_names.rs` in `OUT_DIR`: Rust that compiles only
//! while every name exists. None of it is called. `released/README.md` describes the list.

use std::path::Path;
use std::{env, fs, io};

const LIST: &str = "released/rust-names.txt";

fn main() -> io::Result<()> {
    // For `src/binary.rs`.
    let profile = env::var("PROFILE").expect("cargo sets PROFILE for build scripts");
    println!("cargo::rustc-env=HASHSLOT_PROFILE={profile}");

    println!("cargo::rerun-if-changed={LIST}");
    let list = fs::read_to_string(LIST)?;
    let mut lines = list.lines().filter(|line| !line.starts_with('#')).peekable();
    let mut rust = String::from("fn any<T>() -> T { unreachable!() }\n");
    while let Some(line) = lines.next() {
        let mut members = Vec::new();
        while let Some(line) = lines.next_if(|line| line.starts_with(' ')) {
            members.extend(kept(line).into_iter().map(statement));
        }
        rust.push_str(&item(&kept(line), &members.concat()));
    }
    let out = env::var_os("OUT_DIR").expect("cargo sets OUT_DIR for build scripts");
    fs::write(Path::new(&out).join("rust_names.rs"), rust)
}

/// The words of a line after its release; none if they are lost.
fn kept(line: &str) -> Vec<&str> {
    let words: Vec<&str> = line.split_whitespace().skip(1).collect();
    if words.first() == Some(&"(lost)") { Vec::new() } else { words }
}

/// Imports a path, and wraps the statements that name its members, in which it is called `T`.
fn item(words: &[&str], members: &str) -> String {
    let Some(typed) = words.first() else { return String::new() };
    let path = typed.split('<').next().unwrap_or(typed);
    let function = match words {
        _ if members.is_empty() => String::new(),
        [_, "trait"] => format!("fn members<T: {typed}>() {{\n{members}}}"),
        _ => format!("type T = {typed}; fn members(value: &T) {{\n{members}}}"),
    };
    format!("const _: () = {{ use {path} as _; {function} }};\n")
}

/// A statement that names a member of `T`.
fn statement(member: &str) -> String {
    if let Some(name) = member.strip_prefix("type:") {
        return format!("let _: T::{name};\n");
    }
    match member.split_once('.') {
        Some(("", field)) => format!("let _ = &raw const value.{field};\n"),
        Some((variant, "")) => format!("if let T::{variant} {{ .. }} = value {{}}\n"),
        Some((variant, field)) => {
            format!("if let T::{variant} {{ {field}: _, .. }} = value {{}}\n")
        }
        None => format!("let _ = T::{member};\n"),
    }
}
