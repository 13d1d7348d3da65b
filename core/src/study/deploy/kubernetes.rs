//! Resources for Kubernetes.
//!
//! A pod gets another address whenever it starts, and a cluster whose nodes all have moved does not
//! find together. So each node has a Service of its own, whose address stays, and announces that.

use super::founding::Founding;
use super::indented;
use super::plan::Plan;

const RESOURCES: &str = include_str!("kubernetes.yaml");
/// The Service of one node.
const PLACE: &str = include_str!("kubernetes_place.yaml");

/// Where pods find the secrets.
const SECRETS: &str = "/secrets";

pub fn write(plan: &Plan) -> String {
    let count = plan.shape.nodes.len();
    let founding = Founding {
        plan,
        places: (0..count).map(|index| format!("hashslot-node-{index}:6379")).collect(),
        address: |host| format!("\"$(getent hosts {host} | cut -d ' ' -f 1)\""),
        secrets: SECRETS,
    };
    let places = (0..count).map(|index| PLACE.replace("INDEX", &index.to_string()));
    // Certificates name the nodes, for nobody knows their addresses yet.
    let [announced, mounted, given] = match plan.secrets {
        None => [""; 3],
        Some(_) => [
            "\\\n        --cluster-announce-hostname \"$own\" \
             --cluster-preferred-endpoint-type hostname",
            "            - { name: secrets, mountPath: /secrets }\n",
            "        - { name: secrets, secret: { secretName: hashslot } }\n",
        ],
    };
    let reach = plan.reach(" -c", SECRETS);
    let reach = if plan.secrets.is_some() { format!("sh -c '{reach}'") } else { reach };
    let resources = plan
        .fill(RESOURCES, SECRETS)
        .replace("REACH", &reach)
        .replace("COUNT", &count.to_string())
        .replace("PLACES\n", &places.collect::<String>())
        .replace("MOUNTED\n", mounted)
        .replace("GIVEN\n", given)
        .replace(" ANNOUNCED", &format!(" {announced}"))
        .replace("BIND", "$(hostname -i) 127.0.0.1")
        .replace("PORT", "6379")
        .replace("FORM\n", &indented(&founding.script(), 4));
    // Nothing is looked for in a key.
    plan.name_image(&resources).replace("SECRET\n", &secret(plan))
}

/// The names of the nodes for their clients.
pub fn names(count: usize) -> Vec<String> {
    let own = (0..count).map(|index| format!("hashslot-node-{index}"));
    ["localhost", "127.0.0.1"].map(str::to_owned).into_iter().chain(own).collect()
}

fn secret(plan: &Plan) -> String {
    let Some(secrets) = &plan.secrets else { return String::new() };
    let files = secrets.files().map(|(name, text)| format!("  {name}: |\n{}", indented(text, 4)));
    format!(
        "apiVersion: v1\nkind: Secret\nmetadata: {{ name: hashslot }}\nstringData:\n{}---\n",
        files.collect::<String>()
    )
}
