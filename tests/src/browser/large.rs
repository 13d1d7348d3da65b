//! A lesson with a 300-node cluster, which takes seconds to form in the browser.

pub const LARGE_NODES: usize = 300;
pub const LARGE_TITLE: &str = "Three hundred nodes";
pub const LARGE: &str = "---\nformat: 1\nredis: \"7.0\"\ntitle: Three hundred nodes\n\
    about: A large cluster.\nminutes: 1\nmisconception: \"None.\"\n\
    cluster: { masters: 150, replicas: 1 }\n---\n\nA large cluster.\n";
