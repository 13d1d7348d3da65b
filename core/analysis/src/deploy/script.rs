//! Export of a cluster as a shell script that starts the nodes as local processes.

use super::bootstrap::{self, Founding};
use super::indented;
use super::plan::Plan;

const SCRIPT: &str = include_str!("script.sh");

/// The shell expression for the secrets directory, which is next to the script.
const SECRETS: &str = "\"$secrets\"";
const HERE: &str = "secrets=\"$(cd \"$(dirname \"$0\")\" && pwd)/secrets\"
REDISCLI_AUTH=\"$(cat \"$secrets/admin.password\")\"
export REDISCLI_AUTH
";

/// Renders the shell script for a plan.
pub fn write(plan: &Plan) -> String {
    let ports: Vec<String> = plan.ports().map(|port| port.to_string()).collect();
    let places = ports.iter().map(|port| format!("127.0.0.1:{port}")).collect();
    let founding = Founding { plan, places, resolve: bootstrap::IDENTITY, secrets: SECRETS };
    let reach = plan.reach(&format!(" -c -p {}", ports[0]), "secrets");
    plan.fill(SCRIPT, SECRETS)
        .replace("REACH", &reach)
        .replace("HERE\n", if plan.secrets.is_some() { HERE } else { "" })
        .replace("PORTS", &ports.join(" "))
        .replace("BIND", "127.0.0.1")
        .replace(" PORT ", " \"$port\" ")
        .replace("FORM\n", &indented(&founding.script(), 4))
}
