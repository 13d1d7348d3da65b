//! Searches random faults for the shortest run in which two masters serve the same slot.

use hashslot_core::{ClusterSpec, Error, Property, SimDuration, Version, search};

fn main() -> Result<(), Error> {
    let cluster = ClusterSpec {
        masters: 3,
        replicas: 1,
        node_timeout: SimDuration::from_secs(2),
        version: Version::Redis7,
        broken_rule: None,
    };
    match search(cluster, Property::TwoMasters, 64)? {
        Some(finding) => println!("seed {}:\n{}", finding.seed, finding.steps.join("\n")),
        None => println!("not found in 64 seeds"),
    }
    Ok(())
}
