//! Loads the golden scripts.

use std::fs;

use crate::files::entries;

/// The seeds of the recorded runs with external clients.
pub const OUTSIDE_SEEDS: [u64; 3] = [1, 2, 3];

/// The name and source of a golden script or a recorded run.
pub struct ScriptFile {
    /// The relative path, `<concern>/<claim>.txt`.
    pub name: String,
    pub source: String,
}

/// All golden scripts, sorted by name.
pub fn scripts() -> Vec<ScriptFile> {
    let folder = crate::root().join("tests/data/scripts");
    let mut found = Vec::new();
    for concern in entries(&folder) {
        for path in entries(concern) {
            let parts = path.strip_prefix(&folder).expect("it lies there").iter();
            let name: Vec<&str> =
                parts.map(|part| part.to_str().expect("names are ASCII")).collect();
            let source = fs::read_to_string(&path).expect("it is a text");
            found.push(ScriptFile { name: name.join("/"), source });
        }
    }
    found.sort_by(|one, other| one.name.cmp(&other.name));
    found
}

/// All golden scripts, plus three recorded runs with external clients.
pub fn runs() -> Vec<ScriptFile> {
    let outside = |seed: u64| ScriptFile {
        name: format!("outside, seed {seed}"),
        source: crate::external_clients::recorded(seed),
    };
    scripts().into_iter().chain(OUTSIDE_SEEDS.map(outside)).collect()
}

/// Maps `work` over the items with one thread per CPU, keeping their order.
pub fn par_map<Item: Sync, Given: Send>(
    items: &[Item],
    work: impl Fn(&Item) -> Given + Sync,
) -> Vec<Given> {
    crate::seeds::play(items.len() as u64, |index| work(&items[index as usize]))
}
