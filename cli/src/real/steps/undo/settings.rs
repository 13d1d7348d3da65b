//! Restores the settings of a lent cluster.

use hashslot_core::sim::step::Port;

use super::{Change, Undo};
use crate::real::error::{LiveError, LiveResult};
use crate::real::observe::query::{NodeQuery, Settings};

impl<Q: NodeQuery> Undo<'_, Q> {
    /// Restores the settings, and returns those that it has left. In a cluster that is in use
    /// again, it leaves what the owner may have set since, and what could start an eviction.
    pub(super) fn restore_settings(&mut self, is_unused: bool) -> Result<Vec<String>, LiveError> {
        let mut left = Vec::new();
        for change in self.changes {
            let Change::Settings(node, original) = change else { continue };
            let is_ours = |name| {
                self.changes.iter().any(|change| match change {
                    Change::Configured(of, names) => of == node && names.contains(name),
                    _ => false,
                })
            };
            let may_evict = |name: &str, value: &str| {
                name.starts_with("maxmemory") && !matches!(value, "0" | "noeviction")
            };
            let safe = original
                .iter()
                .filter(|(name, value)| is_unused || is_ours(*name) && !may_evict(name, value));
            let safe = safe.map(|(name, value)| (name.clone(), value.clone())).collect();
            self.nodes.poll(self.timeout, |nodes| apply_settings(nodes, *node, &safe))?;
            let others = differing(self.nodes, *node, original)?.into_iter();
            left.extend(others.map(|(name, value)| format!("{name} of {node} was {value:?}")));
        }
        Ok(left)
    }
}

/// Sets those of the `wanted` settings that a node has otherwise.
pub fn apply_settings(nodes: &mut impl NodeQuery, node: Port, wanted: &Settings) -> LiveResult {
    // In reverse, so that maxmemory-policy is restored before maxmemory.
    for (name, value) in differing(nodes, node, wanted)?.iter().rev() {
        nodes.send(node, &["CONFIG", "SET", name, value])?;
    }
    Ok(())
}

fn differing(
    nodes: &mut impl NodeQuery,
    node: Port,
    wanted: &Settings,
) -> Result<Settings, LiveError> {
    let (current, mut wanted) = (nodes.settings(node, "*")?, wanted.clone());
    // `replicaof` only reports the role, and a name with `slave` is an alias.
    wanted.retain(|name, value| {
        current.get(name) != Some(value) && name != "replicaof" && !name.contains("slave")
    });
    Ok(wanted)
}
