//! Generates `docs/COMMANDS.md`, the list of all Redis commands, from the command tables.
//!
//! The differences are listed here by hand. A test checks the command list against a real server.

use std::collections::BTreeMap;

use hashslot_core::node::specs;
use hashslot_core::store::Spec;

/// Commands that are implemented but can differ from the real server, each with the difference.
pub const DIFFERENT: &[(&str, &str)] = &[
    ("debug", "the subcommands that look into the memory of the process are missing"),
    ("memory|malloc-stats", "the reply is that of a server without the allocator jemalloc"),
    ("script|debug", "there is no debugger"),
];

/// Commands that the simulator does not implement, as (name, group, reason).
pub const ABSENT: &[(&str, &str, &str)] = &[];

const HEAD: &str = "\
# Commands

Every command of Redis 7.0.15, and what you can expect of it on a simulated node of a cluster.
*Works* means: the reply is the same as on the real server, except for things that Redis leaves
open, such as the order of the members of a set. What holds for all commands, and what is different
without a cluster, is on the page [Fidelity](FIDELITY.md).

";

/// Generates the contents of `docs/COMMANDS.md`.
pub fn page() -> String {
    let mut groups: BTreeMap<&str, BTreeMap<String, String>> = BTreeMap::new();
    let mut add = |group, name: &str, cells: String| {
        groups.entry(group).or_default().insert(name.replace('|', " "), cells);
    };
    for spec in specs() {
        let different = DIFFERENT.iter().find(|(name, _)| *name == spec.name);
        let state = different.map_or("works", |(_, how)| how);
        add(spec.group.name(), spec.name, format!("{} | {state}", summary(spec)));
    }
    for (name, group, why) in ABSENT {
        add(group, name, format!("| **missing:** {why}"));
    }
    let all: usize = groups.values().map(BTreeMap::len).sum();
    let work = all - DIFFERENT.len() - ABSENT.len();
    let mut page = format!(
        "{HEAD}**{work} of {all} commands work**, subcommands included. {} differ in something, \
         and {} are missing.\n",
        DIFFERENT.len(),
        ABSENT.len()
    );
    for (group, commands) in groups {
        page += &format!(
            "\n## {}\n\n| command | what it does | state |\n|---|---|---|\n",
            title(group)
        );
        for (name, cells) in commands {
            page += &format!("| {} | {cells} |\n", name.to_ascii_uppercase());
        }
    }
    page
}

fn summary(spec: &Spec) -> String {
    spec.summary.trim_end_matches('.').replace('|', "\\|")
}

fn title(group: &str) -> String {
    let words = group.replace('-', " ");
    words[..1].to_ascii_uppercase() + &words[1..]
}
