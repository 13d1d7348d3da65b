//! Sentences on a node's state, shared by the diagnosis of simulated nodes and `hashslot doctor`.

use hashslot_message::{Sentence, ToArg, sentence};

/// Says that `node` answers CLUSTERDOWN.
pub fn cluster_down(node: impl ToArg) -> Sentence {
    sentence!("status-clusterdown", "{node} answers CLUSTERDOWN.", node)
}

/// Says that `node` answers LOADING.
pub fn loading(node: impl ToArg) -> Sentence {
    sentence!("status-loading", "{node} answers LOADING.", node)
}

/// Says that a running command blocks `node`.
pub fn blocked(node: impl ToArg) -> Sentence {
    sentence!("status-blocked", "{node} is blocked by a command.", node)
}
