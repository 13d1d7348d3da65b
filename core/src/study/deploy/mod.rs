//! Files that start a real cluster like a simulated one.
//!
//! Each kind starts the same empty nodes, and lets the same script form them (`founding`). Their
//! addresses stay the same, so the cluster survives a restart.

pub mod compose;
mod founding;
pub mod kubernetes;
mod plan;
pub mod script;
pub mod secrets;
pub mod shape;

pub use plan::Plan;

/// As many nodes as one network of Docker Compose has addresses for.
pub const NODES_MAX: usize = 200;

/// A text as a block of YAML, or as the body of a function.
fn indented(text: &str, columns: usize) -> String {
    let line = |line: &str| match line {
        "" => "\n".to_owned(),
        _ => format!("{:columns$}{line}\n", ""),
    };
    text.lines().map(line).collect()
}
