//! `hashslot class`: the server of a live class.
//!
//! ```text
//! page <=WebSocket=> connection --request--> hub --> room    decides
//!                    connection <--reply---- hub --> folder  journal and handed-in files
//! ```
//!
//! The simulations run in the browsers. The protocol is in [`hashslot_core::lab::class`].

mod connection;
mod folder;
mod hub;
mod invitation;
mod journal;
mod overview;
mod room;
mod routes;
mod syllabus;
mod voters;

use std::ffi::OsString;
use std::io;
use std::net::{IpAddr, Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};

use clap::{Parser, ValueHint};
use hashslot_core::lab::class::Invitation;
use hashslot_core::view::counted;

use crate::failure::Failure;
use crate::file::shown;
use crate::serve::http::Guard;
use crate::serve::{self, listen, shutdown};
use crate::{errln, web_assets};
use folder::ClassFolder;
use hub::Hub;
use journal::{Identity, Record};
use room::Room;
pub use syllabus::Syllabus;
pub use voters::{Voter, read as read_voters};

const EXAMPLES: &str = "\
Examples:
  hashslot class a-master-dies      try it on this computer, with a built-in lesson
  hashslot class a-master-dies --bind 0.0.0.0
                                    for the phones and laptops in this network
  hashslot class my-lessons --bind 0.0.0.0 --out monday
                                    your own lessons; keep the class in the folder monday
  hashslot results monday           afterwards: what the students have handed in

Your view opens in the browser, with a QR code for the projector. The same command continues the
class after a stop or a crash. For another group of students, name another folder with --out.
This is no tool for exams: every student's browser has the lesson, and so its answers.

Exit codes:
  0  ended by Ctrl-C
  1  it cannot serve, or cannot write to the folder; the reason is on standard error
  2  the command line could not be understood, or a lesson is missing or has mistakes";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES)]
pub struct ClassArgs {
    /// A built-in lesson, a lesson of your own, or a folder of lessons
    #[arg(value_name = "LESSON|FOLDER", value_hint = ValueHint::AnyPath)]
    lessons: OsString,
    /// The folder that keeps the class [default: class- and the name of the lesson or folder]
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    out: Option<PathBuf>,
    /// The address to listen on; 0.0.0.0 lets other machines join
    #[arg(long, value_name = "ADDRESS", default_value_t = IpAddr::V4(Ipv4Addr::LOCALHOST))]
    bind: IpAddr,
    /// The port [default: the one that the class began with, or 7878, or the next free one]
    #[arg(long)]
    port: Option<u16>,
    /// A hostname of this machine, which the projector shows in place of its address
    #[arg(long, value_name = "NAME")]
    allow_host: Option<String>,
    /// Do not open your view in the browser; print its secret link
    #[arg(long)]
    no_open: bool,
}

/// Serves a class until Ctrl-C, or until its journal cannot be written.
pub fn run(args: &ClassArgs) -> Result<(), Failure> {
    let syllabus = Syllabus::read(&args.lessons)?;
    if web_assets::FILES.is_empty() {
        errln!("warning: {}", web_assets::NO_PAGE);
    }
    let path = args.out.clone().unwrap_or_else(|| format!("class-{}", syllabus.name).into());
    let (mut folder, records) = ClassFolder::open(&path)?;
    let known = records.first().and_then(Record::identity).cloned();
    serve::resp::limits::raise_descriptors(1);
    let listener = listen_for(args, known.as_ref())?;
    let address = listener.local_addr()?;
    let identity = match &known {
        Some(identity) => identity.clone(),
        None => begin_class(&mut folder, address.port())?,
    };
    let invitation = invitation::new(address, args.allow_host.as_deref(), &identity.code)?;
    let room = Room::restore(syllabus.clone(), identity.clone(), records, &folder);
    let lines = greeting(&invitation, &path, known.map(|_| room.students.len()));
    let link = format!("http://{}/?teach={}", serve::reachable(address), identity.secret);
    let (hub, failed) = Hub::start(room, folder, invitation);
    let guard = Guard::new(args.allow_host.iter().cloned().collect(), None);
    let router = routes::router(syllabus, identity.id, hub, guard);
    shutdown::run_until_signal(async {
        let lines = [lines, vec![open_view(args, &link)]].concat();
        serve::print_addresses(&lines).map_err(|failure| io::Error::other(failure.to_string()))?;
        tokio::select! {
            ended = serve::serve_http(listener, router) => ended,
            why = failed => Err(why.unwrap_or_else(io::Error::other)),
        }
    })
}

/// Prefers the port that the class began with, because open pages reconnect to it.
fn listen_for(args: &ClassArgs, known: Option<&Identity>) -> Result<TcpListener, Failure> {
    let Some(port) = known.map(|it| it.port).filter(|_| args.port.is_none()) else {
        return listen::open(args.bind, args.port, None);
    };
    listen::open(args.bind, Some(port), None).or_else(|_| {
        errln!("note: port {port} is not free, so students who have joined cannot come back");
        listen::open(args.bind, None, None)
    })
}

fn begin_class(folder: &mut ClassFolder, port: u16) -> Result<Identity, Failure> {
    let identity = Identity::random(port)
        .map_err(|error| Failure::new(format!("the system gives no random numbers: {error}")))?;
    let first = [Record::Class(identity.clone())];
    folder.append(&first).map_err(|error| Failure::new(error.to_string()))?;
    Ok(identity)
}

/// The startup message. `students` is the size of a class that continues.
fn greeting(invitation: &Invitation, folder: &Path, students: Option<usize>) -> Vec<String> {
    let (Invitation { address, code, .. }, folder) = (invitation, shown(folder));
    let reach = match invitation.is_loopback {
        true => "Only this computer can join. For other machines, add --bind 0.0.0.0",
        false => "Other machines of this network can join. The connection is not encrypted",
    };
    let kept = match students {
        None => format!("A new class is kept in {folder}"),
        Some(count) => format!(
            "The class in {folder} continues, with {}. For a new class, add --out FOLDER",
            counted(count as u64, "student")
        ),
    };
    vec![
        format!("Students open http://{address}/ and type the code {code}  (Ctrl-C ends it)"),
        reach.to_owned(),
        kept,
    ]
}

/// Opens the teacher's view, and returns the line that says so. The line has the secret only if
/// nothing was opened, because the terminal may be on the projector.
fn open_view(args: &ClassArgs, link: &str) -> String {
    match !args.no_open && open::that_detached(link).is_ok() {
        true => "Your view opens in the browser. If it does not, add --no-open".to_owned(),
        false => format!("Your view is at {link}  (keep this link from the students)"),
    }
}
