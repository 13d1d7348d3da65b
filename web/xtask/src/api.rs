//! Adds the names that the libraries export to `tests/released/rust-names.txt`: modules, items,
//! fields, variants and methods. `tests/released/README.md` describes the list.
//!
//! The input is rustdoc's JSON, whose format is unstable; this reads that of Rust 1.100.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

use crate::{cargo, execute, root};

/// The crates whose paths are listed, and the crates whose items they re-export.
const CRATES: [&str; 2] = ["hashslot_core", "hashslot"];
const LAYERS: [&str; 14] = [
    "base",
    "store",
    "node",
    "sim",
    "message",
    "view",
    "diagnosis",
    "lesson",
    "lab",
    "analysis",
    "report",
    "doctor",
    "host",
    "adapter",
];
const HEAD: &str = "\
# Every released Rust name, after the release that first had it. README.md describes the format.
";
const COLUMNS_MAX: usize = 100;

/// Adds each exported name that the list lacks, as a name of `release`. Removes none.
pub fn update(release: &str) -> Result<()> {
    ensure!(
        release.len() >= 7 && release.bytes().all(|byte| byte.is_ascii_hexdigit()),
        "`{release}` is not the hash of a commit"
    );
    let crates = document()?;
    let mut exports = Vec::new();
    for name in CRATES {
        let reader = Reader { crates: &crates, json: &crates[name], is_hidden: false };
        let module = reader.get(&reader.json["root"]).context("the crate has no root")?;
        reader.item(module, name, &mut exports)?;
    }
    let file = root().join("tests/released/rust-names.txt");
    let mut names = NameList::parse(&fs::read_to_string(&file)?)?;
    names.add(release, &exports);
    Ok(fs::write(file, names.format())?)
}

/// Runs rustdoc, and returns the JSON of each crate.
fn document() -> Result<BTreeMap<String, Value>> {
    let target = root().join("target/api");
    execute(
        cargo()
            .args(["doc", "--quiet", "--no-deps", "--lib", "-p", "hashslot-core", "-p", "hashslot"])
            .args(LAYERS.map(|layer| format!("--package=hashslot-{layer}")))
            .current_dir(root())
            .env("CARGO_TARGET_DIR", &target)
            .env("RUSTC_BOOTSTRAP", "1")
            .env("RUSTDOCFLAGS", "-Zunstable-options --output-format json --document-hidden-items"),
    )?;
    let mut crates = BTreeMap::new();
    let layers = LAYERS.map(|layer| format!("hashslot_{layer}"));
    for name in CRATES.map(String::from).into_iter().chain(layers) {
        let json = fs::read(target.join(format!("doc/{name}.json")))?;
        crates.insert(name, serde_json::from_slice::<Value>(&json)?);
    }
    Ok(crates)
}

/// The released names, by path.
struct NameList(BTreeMap<String, Entry>);

#[derive(Default)]
struct Entry {
    /// The release, and `(lost)` if the path is gone.
    origin: String,
    /// The generic arguments after the path, or the word `trait`.
    suffix: String,
    /// The members, by the release that first had them; the lost ones apart.
    members: Vec<(String, BTreeSet<String>)>,
}

impl NameList {
    fn parse(text: &str) -> Result<NameList> {
        let mut entries: Vec<(String, Entry)> = Vec::new();
        for line in text.lines().filter(|line| !line.starts_with('#')) {
            let (release, rest) = line.trim().split_once(' ').context("a line has no name")?;
            let (origin, rest) = match rest.strip_prefix("(lost) ") {
                Some(rest) => (format!("{release} (lost)"), rest),
                None => (release.to_owned(), rest),
            };
            if line.starts_with(' ') {
                let (_, entry) = entries.last_mut().context("the first member has no path")?;
                entry.members_of(&origin).extend(rest.split(' ').map(String::from));
            } else {
                let (path, suffix) = rest.split_at(rest.find(['<', ' ']).unwrap_or(rest.len()));
                let entry = Entry { origin, suffix: suffix.to_owned(), members: Vec::new() };
                entries.push((path.to_owned(), entry));
            }
        }
        Ok(NameList(entries.into_iter().collect()))
    }

    /// Adds the new paths and members. A type may have several paths: its members are listed under
    /// one of them, a visible one if there is any.
    fn add(&mut self, release: &str, exports: &[Export]) {
        let mut listed = BTreeSet::new();
        for export in exports {
            let new = || Entry { origin: release.to_owned(), ..Entry::default() };
            let entry = self.0.entry(export.path.clone()).or_insert_with(new);
            let kept = entry.members.iter().filter(|(origin, _)| !origin.ends_with("(lost)"));
            let members = kept.flat_map(|(_, members)| members);
            listed.extend(members.map(|member| (&export.definition, name_of(member))));
        }
        let mut exports: Vec<&Export> = exports.iter().collect();
        exports.sort_by_key(|export| export.is_hidden);
        for export in exports {
            let entry = self.0.get_mut(&export.path).expect("every path was added");
            for member in &export.members {
                if listed.insert((&export.definition, name_of(member))) {
                    // Listed arguments may have been corrected by hand.
                    if entry.suffix.is_empty() {
                        entry.suffix.clone_from(&export.suffix);
                    }
                    entry.members_of(release).insert(member.clone());
                }
            }
        }
    }

    fn format(&self) -> String {
        let mut lines = Vec::new();
        for (path, entry) in &self.0 {
            lines.push(format!("{} {path}{}", entry.origin, entry.suffix));
            for (origin, members) in &entry.members {
                let first = lines.len();
                for member in members {
                    match lines[first..].last_mut() {
                        Some(line) if line.len() + member.len() < COLUMNS_MAX => {
                            line.push_str(&format!(" {member}"));
                        }
                        _ => lines.push(format!("  {origin} {member}")),
                    }
                }
            }
        }
        format!("{HEAD}{}\n", lines.join("\n"))
    }
}

impl Entry {
    fn members_of(&mut self, origin: &str) -> &mut BTreeSet<String> {
        let found = self.members.iter().position(|(known, _)| known == origin);
        let index = found.unwrap_or_else(|| {
            self.members.push((origin.to_owned(), BTreeSet::new()));
            self.members.len() - 1
        });
        &mut self.members[index].1
    }
}

/// A member without the arguments with which it is called.
fn name_of(member: &str) -> String {
    member.split(['(', '<']).next().unwrap_or(member).trim_end_matches(':').to_owned()
}

/// A path that is exported today.
#[derive(Default)]
struct Export {
    path: String,
    /// As in [`Entry`].
    suffix: String,
    /// The source location of the type, which is the same for all its paths and aliases.
    definition: String,
    members: Vec<String>,
    /// Whether the docs hide the path, as they do with former names.
    is_hidden: bool,
}

/// Collects the exports from rustdoc's JSON.
#[derive(Clone, Copy)]
struct Reader<'a> {
    crates: &'a BTreeMap<String, Value>,
    /// The crate whose items are being read.
    json: &'a Value,
    /// Whether the path so far has a hidden item.
    is_hidden: bool,
}

impl<'a> Reader<'a> {
    fn get(&self, id: &Value) -> Option<&'a Value> {
        self.json["index"].get(id.to_string())
    }

    /// Finds the target of an import, with the reader for the crate that defines it.
    fn resolve(&self, id: &Value) -> Option<(Reader<'a>, &'a Value)> {
        if let Some(item) = self.get(id) {
            return Some((*self, item));
        }
        let wanted = self.json["paths"].get(id.to_string())?;
        let json = self.crates.get(wanted["path"][0].as_str()?)?;
        let is_same =
            |known: &Value| known["path"] == wanted["path"] && known["kind"] == wanted["kind"];
        let (id, _) = json["paths"].as_object()?.iter().find(|(_, known)| is_same(known))?;
        Some((Reader { json, ..*self }, json["index"].get(id)?))
    }

    fn all(&self, ids: &Value) -> Vec<&'a Value> {
        list(ids).iter().filter_map(|id| self.get(id)).collect()
    }

    /// The reader for the paths through `item`.
    fn through(&self, item: &Value) -> Reader<'a> {
        let is_hidden = self.is_hidden || item["attrs"].to_string().contains("doc(hidden)");
        Reader { is_hidden, ..*self }
    }

    fn item(&self, item: &'a Value, path: &str, exports: &mut Vec<Export>) -> Result<()> {
        let (what, inner) = kind(item);
        let aliased = self.resolve(&inner["type"]["resolved_path"]["id"]);
        let target = aliased.filter(|_| what == "type_alias").map_or(item, |(_, target)| target);
        exports.push(Export {
            path: path.to_owned(),
            suffix: match what {
                "trait" => " trait".to_owned(),
                _ => arguments(inner, &lifetimes(inner)),
            },
            definition: target["span"].to_string(),
            members: match what {
                "struct" | "enum" | "trait" => self.members(inner).context(path.to_owned())?,
                _ => Vec::new(),
            },
            is_hidden: self.through(item).is_hidden,
        });
        if what == "module" { self.through(item).module(inner, path, exports) } else { Ok(()) }
    }

    fn module(&self, module: &Value, path: &str, exports: &mut Vec<Export>) -> Result<()> {
        for child in self.all(&module["items"]) {
            match kind(child) {
                ("use", import) if import["is_glob"] == true => {
                    let found = self.through(child).resolve(&import["id"]);
                    let (reader, target) = found.context("unknown glob")?;
                    reader.module(kind(target).1, path, exports)?;
                }
                ("use", import) => {
                    let path = format!("{path}::{}", name(import));
                    match self.through(child).resolve(&import["id"]) {
                        Some((reader, target)) => reader.item(target, &path, exports)?,
                        None => exports.push(Export { path, ..Export::default() }),
                    }
                }
                ("impl", _) => {}
                _ => self.item(child, &format!("{path}::{}", name(child)), exports)?,
            }
        }
        Ok(())
    }

    /// The members of a type or trait, as the list writes them.
    fn members(&self, inner: &Value) -> Result<Vec<String>> {
        let mut members: Vec<_> = self.fields(inner).map(|field| format!(".{field}")).collect();
        for variant in self.all(&inner["variants"]) {
            let (name, inner) = (name(variant), kind(variant).1);
            if inner["kind"]["struct"].is_null() {
                members.push(name.to_owned());
            } else if self.fields(inner).next().is_none() {
                members.push(format!("{name}."));
            } else {
                members.extend(self.fields(inner).map(|field| format!("{name}.{field}")));
            }
        }
        let impls = self.all(&inner["impls"]).into_iter().map(|block| kind(block).1);
        let inherent = impls.filter(|block| block["trait"].is_null()).map(|block| &block["items"]);
        let items = inherent.chain([&inner["items"]]).flat_map(|ids| self.all(ids));
        // `serde(remote = "Self")` generates these two, which are not offered to users.
        for member in items.filter(|item| !["serialize", "deserialize"].contains(&name(item))) {
            members.push(associated(member).context(name(member).to_owned())?);
        }
        Ok(members)
    }

    /// The public fields of a struct or variant.
    fn fields(&self, inner: &Value) -> impl Iterator<Item = &'a str> + use<'a> {
        let kind = &inner["kind"];
        let ids = [&kind["tuple"], &kind["plain"]["fields"], &kind["struct"]["fields"]];
        ids.map(|ids| self.all(ids)).into_iter().flatten().map(name)
    }
}

/// An associated item, as the list writes it. A generic function has to be called, so that its type
/// parameters can be inferred.
fn associated(member: &Value) -> Result<String> {
    let (name, (what, inner)) = (name(member), kind(member));
    if what == "assoc_type" {
        return Ok(format!("type:{name}"));
    }
    let named = format!("{name}{}", arguments(inner, &[]).replacen('<', "::<", 1));
    let parameters = list(&inner["generics"]["params"]);
    if !parameters.iter().any(|param| param["kind"]["type"]["is_synthetic"] == true) {
        return Ok(named);
    }
    let inputs = list(&inner["sig"]["inputs"]).iter().map(|input| argument(&input[1]));
    Ok(format!("{named}({})", inputs.collect::<Result<Vec<_>>>()?.join(",")))
}

/// An expression of a parameter's type, without spaces.
fn argument(parameter: &Value) -> Result<String> {
    let borrowed = &parameter["borrowed_ref"]["type"];
    if !borrowed["impl_trait"].is_null() {
        return Ok(format!("&mut({})", argument(borrowed)?));
    }
    if !borrowed["slice"]["impl_trait"].is_null() {
        return Ok(format!("&[{}]", argument(&borrowed["slice"])?));
    }
    let bound = &parameter["impl_trait"][0]["trait_bound"]["trait"];
    let Some(path) = bound["path"].as_str() else { return Ok("any()".to_owned()) };
    Ok(match path {
        "Fn" | "FnMut" | "FnOnce" => {
            let count = list(&bound["args"]["parenthesized"]["inputs"]).len();
            format!("|{}|any()", vec!["_"; count].join(","))
        }
        "Into" if bound.to_string().contains("SocketAddr") => {
            "any::<std::net::SocketAddr>()".into()
        }
        "Into" if bound.to_string().contains("Option") => "None".into(),
        "AsRef" | "Into" | "ToString" | "fmt::Display" => "\"\"".into(),
        "IntoIterator" => "[]".into(),
        "Stage" => "any::<hashslot::real::Cluster>()".into(),
        other => bail!("add an argument of type `impl {other}` to web/xtask/src/api.rs"),
    })
}

/// `'static` for each lifetime parameter.
fn lifetimes(inner: &Value) -> Vec<&'static str> {
    let parameters = list(&inner["generics"]["params"]).iter();
    parameters.filter(|param| !param["kind"]["lifetime"].is_null()).map(|_| "'static").collect()
}

/// Generic arguments in angle brackets: these lifetimes, and `u8` for each named type parameter.
fn arguments(inner: &Value, lifetimes: &[&str]) -> String {
    let parameters = list(&inner["generics"]["params"]).iter();
    let types =
        parameters.filter(|param| param["kind"]["type"]["is_synthetic"] == false).map(|_| "u8");
    let all: Vec<&str> = lifetimes.iter().copied().chain(types).collect();
    if all.is_empty() { String::new() } else { format!("<{}>", all.join(",")) }
}

/// The kind of an item, such as `struct`, and its details.
fn kind(item: &Value) -> (&str, &Value) {
    let entry = item["inner"].as_object().and_then(|inner| inner.iter().next());
    entry.map_or(("", &Value::Null), |(kind, details)| (kind, details))
}

fn name(item: &Value) -> &str {
    item["name"].as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn export(path: &str, members: &[&str], is_hidden: bool) -> Export {
        let members = members.iter().map(|member| member.to_string()).collect();
        Export { path: path.to_owned(), members, is_hidden, ..Export::default() }
    }

    #[test]
    fn a_release_adds_each_new_name_once_and_removes_none() {
        let old = "aaaaaaa a::Gone\naaaaaaa a::Old\n  aaaaaaa .x new(\"\")\n  aaaaaaa (lost) .y\n";
        let mut names = NameList::parse(old).expect("the list is well-formed");
        let members = [".x", ".z", "new(any())"];
        let exports = [export("a::Old", &members, true), export("a::Renamed", &members, false)];
        names.add("bbbbbbb", &exports);
        let expected = format!("{HEAD}{old}bbbbbbb a::Renamed\n  bbbbbbb .z\n");
        assert_eq!(names.format(), expected);
        names.add("ccccccc", &exports);
        assert_eq!(names.format(), expected);
    }
}
