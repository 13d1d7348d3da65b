//! Reads a real Sentinel's view of a server or of another Sentinel.

use hashslot_core::sim::condition::Opinion;
use hashslot_core::sim::step::Port;
use hashslot_core::store::Reply;

use super::condition::ClusterProbe;

/// Returns the flags that Sentinel `by` reports for node `of`, or `None` if it does not know that
/// node.
pub fn flags(probe: &mut impl ClusterProbe, by: Port, of: Port) -> Option<String> {
    let mut list = |words: &[&str]| match probe.reply(by, words)? {
        Reply::Array(instances) => Some(instances),
        _ => None,
    };
    let find = |instances: &[Reply]| {
        field(instances.iter().find(|one| field(one, "port") == Some(of.to_string()))?, "flags")
    };
    let masters = list(&["SENTINEL", "MASTERS"])?;
    find(&masters).or_else(|| {
        masters.iter().filter_map(|master| field(master, "name")).find_map(|name| {
            let mut kinds = ["REPLICAS", "SENTINELS"].into_iter();
            kinds.find_map(|kind| find(&list(&["SENTINEL", kind, &name])?))
        })
    })
}

pub fn sees(flags: &str, what: Opinion) -> bool {
    let has = |flag| flags.split(',').any(|known| known == flag);
    match what {
        Opinion::Ok => !has("s_down"),
        Opinion::Sdown => has("s_down"),
        Opinion::Odown => has("o_down"),
        Opinion::Master => has("master"),
        Opinion::Replica => has("slave"),
        Opinion::Pfail | Opinion::Fail => false,
    }
}

fn field(instance: &Reply, name: &str) -> Option<String> {
    let Reply::Array(parts) = instance else { return None };
    parts.chunks(2).find_map(|pair| match pair {
        [Reply::Bulk(known), Reply::Bulk(value)] if known == name => {
            Some(String::from_utf8_lossy(value).into_owned())
        }
        _ => None,
    })
}
