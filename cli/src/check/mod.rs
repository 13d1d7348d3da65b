//! `hashslot check HOST:PORT`: which items of the security checklist are open on a cluster.
//!
//! It asks every node, and only reads settings. What a firewall does cannot be seen from there.
//!
//! | file | concern |
//! |---|---|
//! | `items` | the checklist, as lesson 22 has it, and when an item is open |
//! | `node` | what a node says of its settings and users |

mod items;
mod node;

use std::io::Write;
use std::path::PathBuf;

use clap::{Parser, ValueHint};
use hashslot::live::{Endpoint, Login, Topology};
use serde::Serialize;

use crate::failure::Failure;
use crate::line::{Line, Tls};
use crate::output;
use crate::terminal::{Ink, Terminal, harmless};
use items::ITEMS;
use node::Node;

const EXAMPLES: &str = "\
Examples:
  hashslot check 10.0.0.5:7000
  HASHSLOT_USER=admin HASHSLOT_PASSWORD=... hashslot check 10.0.0.5:7000
  hashslot check 10.0.0.5:7000 --tls --cacert ca.crt --password-file secret
  hashslot check 127.0.0.1:7000 --json       for programs

Lesson 22 explains the items: `hashslot run 22`

Environment:
  HASHSLOT_USER      the user to log in as; it must be allowed to read settings and users
  HASHSLOT_PASSWORD  the password

Exit codes:
  0  nothing is open
  1  something is open
  2  a node could not be asked, or the command line could not be understood";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES)]
pub struct CheckArgs {
    /// A node; the others of its cluster are asked, too
    #[arg(value_name = "HOST:PORT", value_hint = ValueHint::Hostname)]
    node: String,
    /// The file whose first line is the password
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    password_file: Option<PathBuf>,
    #[command(flatten)]
    tls: Tls,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

/// An item of the checklist, and where it is open.
#[derive(Debug, Serialize)]
struct Found {
    item: usize,
    title: &'static str,
    open: Vec<Open>,
    remedy: &'static str,
}

#[derive(Debug, Serialize)]
struct Open {
    node: String,
    why: String,
}

#[derive(Debug, Serialize)]
struct Report {
    nodes: Vec<String>,
    items: Vec<Found>,
}

pub fn run(args: &CheckArgs) -> Result<(), Failure> {
    let login = Login::find(args.password_file.as_deref()).map_err(unable)?;
    let nodes = ask_all(args, login.as_ref())?;
    let found = ITEMS.iter().enumerate().map(|(index, item)| {
        let open = nodes
            .iter()
            .filter_map(|node| Some(Open { node: node.address.clone(), why: (item.open)(node)? }));
        Found { item: index + 1, title: item.title, open: open.collect(), remedy: item.remedy }
    });
    let items = found.collect();
    let report = Report { nodes: nodes.iter().map(|node| node.address.clone()).collect(), items };
    if args.json {
        writeln!(output::stdout(), "{}", serde_json::to_string(&report)?)?;
    } else {
        report.show(&Terminal::stdout())?;
    }
    if report.open().next().is_some() { Err(Failure::Shown) } else { Ok(()) }
}

fn unable(trouble: impl ToString) -> Failure {
    Failure::Usage(trouble.to_string())
}

/// What all nodes of the cluster say; or the one, if it is in none.
fn ask_all(args: &CheckArgs, login: Option<&Login>) -> Result<Vec<Node>, Failure> {
    let place = |text: &str| {
        let endpoint = Endpoint::parse(text).filter(|endpoint| !endpoint.host.is_empty());
        endpoint
            .ok_or_else(|| unable(format!("{text} is not the address of a node: write HOST:PORT")))
    };
    let first = place(&args.node)?;
    let open = |endpoint: &Endpoint| Line::open(endpoint, login, &args.tls).map_err(unable);
    let mut line = open(&first)?;
    let asked = Node::ask(&mut line).map_err(unable)?;
    if !asked.is_on("cluster-enabled") {
        return Ok(vec![asked]);
    }
    let table = line.text(&["CLUSTER", "NODES"]).map_err(unable)?;
    let rows = Topology::parse(&table).map_or(Vec::new(), |topology| topology.rows);
    let mut nodes = vec![asked];
    for row in rows.iter().filter(|row| !row.flags.contains("myself")) {
        let mut endpoint =
            place(&row.address).or_else(|error| match Endpoint::parse(&row.address) {
                Some(known) => Ok(Endpoint { host: first.host.clone(), ..known }),
                None => Err(error),
            })?;
        endpoint.bus_port = None;
        nodes.push(Node::ask(&mut open(&endpoint)?).map_err(unable)?);
    }
    nodes.sort_by(|one, other| one.address.cmp(&other.address));
    Ok(nodes)
}

impl Report {
    fn open(&self) -> impl Iterator<Item = &Found> {
        self.items.iter().filter(|found| !found.open.is_empty())
    }

    fn show(&self, terminal: &Terminal) -> std::io::Result<()> {
        let (all, open) = (self.items.len(), self.open().count());
        let nodes = match self.nodes.len() {
            1 => "1 node".to_owned(),
            count => format!("{count} nodes"),
        };
        let ink = if open == 0 { Ink::Good } else { Ink::Bad };
        let verdict = terminal.paint(ink, &format!("{open} of {all} items are open"));
        writeln!(output::stdout(), "{verdict} on {nodes}.")?;
        for found in self.open() {
            writeln!(
                output::stdout(),
                "\n{:2}  {}",
                found.item,
                terminal.paint(Ink::Strong, found.title)
            )?;
            for (why, nodes) in found.reasons() {
                let place = if nodes.len() == self.nodes.len() {
                    "all nodes".to_owned()
                } else {
                    nodes.join(", ")
                };
                writeln!(output::stdout(), "    open: {} ({place})", harmless(why))?;
            }
            writeln!(output::stdout(), "    remedy: {}", found.remedy)?;
        }
        if open < all {
            writeln!(output::stdout(), "\nThe firewall cannot be seen from here. Check it, too.")?;
        }
        Ok(())
    }
}

impl Found {
    /// Why it is open, each reason with its nodes.
    fn reasons(&self) -> Vec<(&str, Vec<&str>)> {
        let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
        for open in &self.open {
            match reasons.iter_mut().find(|(why, _)| *why == open.why) {
                Some((_, nodes)) => nodes.push(&open.node),
                None => reasons.push((&open.why, vec![&open.node])),
            }
        }
        reasons
    }
}
