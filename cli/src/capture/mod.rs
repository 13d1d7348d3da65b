//! `hashslot capture HOST:PORT`: a lesson that begins with the cluster of a real node.
//!
//! One node is asked, and only for what it knows: the others need not be in reach.

mod lesson;

use std::io::Write;
use std::path::PathBuf;

use clap::{Parser, ValueHint};
use hashslot::live::{Endpoint, Login, Row, Topology};
use hashslot_core::lesson::Stage;
use hashslot_core::study::deploy::shape::{Known, Shape, seats};
use hashslot_core::words::{NodeId, Span};

use crate::failure::Failure;
use crate::file::{self, Mode};
use crate::line::{Line, Tls};
use crate::release::Release;
use crate::terminal::harmless;
use crate::{errln, output};
use lesson::{Moving, Named, TIMEOUT_UNKNOWN, write};

const EXAMPLES: &str = "\
Examples:
  hashslot capture 10.0.0.5:7000 --out my-cluster.md    write the lesson
  hashslot serve my-cluster.md                          open it in the browser
  hashslot capture 10.0.0.5:7000 --tls --cacert ca.crt --password-file secret

Your cluster is not changed. The lesson has its nodes and slots, but none of its keys.

Environment:
  HASHSLOT_USER      the user to log in as
  HASHSLOT_PASSWORD  the password

Exit codes:
  0  the lesson is written
  1  the file could not be written
  2  the node could not be asked, the file exists already, or the command line could not be
     understood";

/// What a node waits for others if it does not say.
const NODE_TIMEOUT: Span = Span::from_secs(15);

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES)]
pub struct CaptureArgs {
    /// A node of the cluster
    #[arg(value_name = "HOST:PORT", value_hint = ValueHint::Hostname)]
    node: String,
    /// The file to write; it must not exist yet [default: the terminal]
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    out: Option<PathBuf>,
    /// The file whose first line is the password
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    password_file: Option<PathBuf>,
    #[command(flatten)]
    tls: Tls,
}

pub fn run(args: &CaptureArgs) -> Result<(), Failure> {
    let unable = |trouble: hashslot::live::Trouble| Failure::usage(trouble.to_string());
    let place = Endpoint::parse(&args.node).filter(|endpoint| !endpoint.host.is_empty());
    let place = place.ok_or_else(|| {
        let node = harmless(&args.node);
        Failure::usage(format!("{node} is not the address of a node: write HOST:PORT"))
    })?;
    let login = Login::find(args.password_file.as_deref()).map_err(unable)?;
    let mut line = Line::open(&place, login.as_ref(), &args.tls).map_err(unable)?;
    let table = line.text(&["CLUSTER", "NODES"]).map_err(unable)?;
    let release = Release::read(&line.text(&["INFO", "server"]).map_err(unable)?);
    // Not every user may read settings.
    let timeout = line.list(&["CONFIG", "GET", "cluster-node-timeout"]).ok();
    let timeout = timeout.and_then(|pair| pair.get(1)?.parse().ok()).map(Span::from_millis);
    let view = Topology::parse(&table).filter(|view| !view.rows.is_empty()).ok_or_else(|| {
        Failure::usage(format!("{} has no table of nodes: name a node of a cluster", line.address))
    })?;
    let text = lesson_of(&view, &release, timeout)?;
    if timeout.is_none() {
        errln!("{TIMEOUT_UNKNOWN}");
    }
    let Some(path) = &args.out else {
        output::stdout().write_all(text.as_bytes())?;
        return Ok(());
    };
    let shown = harmless(&path.display().to_string());
    file::write(path, text.as_bytes(), Mode::New)?;
    errln!("wrote  {shown}\n\nOpen it in the browser:  hashslot serve {shown}");
    Ok(())
}

/// The text of the lesson. Nodes that are just joining, or are forgotten, are left out.
fn lesson_of(view: &Topology, release: &Release, timeout: Option<Span>) -> Result<String, Failure> {
    let rows: Vec<&Row> = view.rows.iter().filter(|row| !row.has("handshake")).collect();
    if rows.len() > Stage::NODES_MAX as usize {
        return Err(Failure::usage(format!(
            "this cluster has {} nodes, and a lesson at most {}",
            rows.len(),
            Stage::NODES_MAX
        )));
    }
    let known: Vec<Known> = rows
        .iter()
        .map(|row| Known {
            id: row.id,
            master: row.master,
            slots: row.slots.clone(),
            has_failed: row.has("fail"),
        })
        .collect();
    let places = seats(&known);
    let seat_of = |id: NodeId| places.iter().position(|seat| known[seat.known].id == id);
    let named = Named {
        release: release.to_string(),
        has_timeout: timeout.is_some(),
        addresses: places.iter().map(|seat| place_of(rows[seat.known])).collect(),
        moving: view
            .myself()
            .into_iter()
            .flat_map(|row| {
                row.moving.iter().filter_map(|text| Moving::read(text, row.id, seat_of))
            })
            .collect(),
    };
    write(&Shape::new(release.nearest(), timeout.unwrap_or(NODE_TIMEOUT), &known), &named)
}

/// Where clients find a node.
fn place_of(row: &Row) -> String {
    match Endpoint::parse(&row.address) {
        Some(known) if !known.hostname.is_empty() => format!("{}:{}", known.hostname, known.port),
        Some(known) => format!("{}:{}", known.host, known.port),
        None => row.address.clone(),
    }
}
