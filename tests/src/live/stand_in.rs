//! A stand-in for a laptop with Docker Desktop.
//!
//! Commands run as a user without root, in a network namespace that has only a loopback interface.
//! A thread of the test relays the engine's socket and its published ports into it. As with Docker
//! Desktop, a published port accepts a connection before it knows whether the container does.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{self, Read};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::os::unix::fs::chown;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

use bollard::query_parameters::EventsOptionsBuilder;
use futures_util::StreamExt;
use tempfile::TempDir;
use tokio::io::{AsyncRead, AsyncWrite, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream, UnixListener, UnixStream};
use tokio::runtime::Builder;
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

use super::engine::{self, HELPER_IMAGE, HELPER_VAR};
use crate::binary;
use crate::report::skip;
use crate::user::is_root;

const NOBODY: u32 = 65_534;
const SOCKET: &str = "docker.sock";
/// An address that exists only in the namespace.
const REMOTE: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(192, 0, 2, 1), 2375);

/// The stand-in's access to the engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Engine {
    /// Its socket and its published ports.
    Desktop,
    /// Only its socket, as if forwarded by ssh or mounted into a container.
    Forwarded,
    /// Only a `tcp://` address that is not on loopback.
    Remote,
    Missing,
}

/// The namespace, the home folder and the relays. They end on drop.
pub struct StandIn {
    /// Keeps the namespace until its stdin closes.
    holder: Child,
    home: TempDir,
    engine: Engine,
    _end: oneshot::Sender<()>,
}

impl StandIn {
    /// Starts a stand-in with [`Engine::Desktop`]. Returns `None` and reports a skip if it cannot.
    pub fn start() -> Option<StandIn> {
        StandIn::with(Engine::Desktop)
    }

    pub fn with(engine: Engine) -> Option<StandIn> {
        if !cfg!(target_os = "linux") || !is_root() {
            skip("the stand-in for a laptop needs root on Linux");
            return None;
        }
        if engine != Engine::Missing {
            engine::docker()?;
        }
        let home = tempfile::tempdir().expect("a home folder");
        chown(&home, Some(NOBODY), Some(NOBODY)).expect("root may give it away");
        // The checkout may be closed to other users.
        let copy = home.path().join("hashslot");
        let linked = fs::hard_link(binary(), &copy);
        linked.or_else(|_| fs::copy(binary(), &copy).map(drop)).expect("a copy of the binary");
        let (end, ended) = oneshot::channel();
        let stand_in = StandIn { holder: hold_namespace(), home, engine, _end: end };
        let runtime = Builder::new_current_thread().enable_all().build().expect("a runtime");
        runtime.block_on(stand_in.start_relays()).expect("the relays listen");
        thread::spawn(move || runtime.block_on(ended));
        Some(stand_in)
    }

    /// The user's home, working and temporary folder.
    pub fn home(&self) -> &Path {
        self.home.path()
    }

    pub fn hashslot(&self) -> Command {
        self.command(self.home().join("hashslot"))
    }

    /// Returns a command that runs `program` as the user. The child has the program's PID.
    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let host = match self.engine {
            Engine::Remote => format!("tcp://{REMOTE}"),
            _ => format!("unix://{}", self.home().join(SOCKET).display()),
        };
        let mut command = self.as_root("setpriv");
        command.args([format!("--reuid={NOBODY}"), format!("--regid={NOBODY}")]);
        command.arg("--clear-groups").arg(program).current_dir(self.home()).env_clear();
        command.env("PATH", "/usr/local/bin:/usr/bin:/bin");
        command.env("HOME", self.home()).env("TMPDIR", self.home());
        command.env("DOCKER_HOST", host).env(HELPER_VAR, HELPER_IMAGE);
        command
    }

    /// Returns a command that runs `program` as root in the namespace.
    pub fn as_root(&self, program: &str) -> Command {
        let mut command = Command::new("nsenter");
        command.arg(format!("--net={}", self.namespace().display())).arg(program);
        command
    }

    fn namespace(&self) -> PathBuf {
        format!("/proc/{}/ns/net", self.holder.id()).into()
    }

    async fn start_relays(&self) -> io::Result<()> {
        match self.engine {
            Engine::Missing => {}
            Engine::Remote => {
                let listener = listen_in(&self.namespace(), REMOTE)?;
                tokio::spawn(async move {
                    while let Ok((near, _)) = listener.accept().await {
                        near.set_nodelay(true).expect("it is a TCP socket");
                        tokio::spawn(relay_to_engine(near));
                    }
                });
            }
            Engine::Desktop | Engine::Forwarded => {
                let listener = UnixListener::bind(self.home().join(SOCKET))?;
                chown(self.home().join(SOCKET), Some(NOBODY), Some(NOBODY))?;
                tokio::spawn(async move {
                    while let Ok((near, _)) = listener.accept().await {
                        tokio::spawn(relay_to_engine(near));
                    }
                });
            }
        }
        if self.engine == Engine::Desktop {
            let api = engine::connect().await;
            let mut ports =
                PublishedPorts { api, namespace: self.namespace(), relays: BTreeMap::new() };
            ports.update().await;
            tokio::spawn(ports.follow());
        }
        Ok(())
    }
}

impl Drop for StandIn {
    fn drop(&mut self) {
        // Waiting closes its stdin.
        let _ = self.holder.wait();
    }
}

/// Starts a process in a new network namespace, whose ephemeral ports are above the published ones.
fn hold_namespace() -> Child {
    let script = format!(
        "ip link set lo up; ip address add {} dev lo\n\
         echo 61000 65535 >/proc/sys/net/ipv4/ip_local_port_range; echo; read -r end",
        REMOTE.ip()
    );
    let mut unshare = Command::new("unshare");
    unshare.args(["--net", "sh", "-ec", &script]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut holder = unshare.spawn().expect("unshare is there");
    let ready = holder.stdout.as_mut().expect("it is piped").read_exact(&mut [0]);
    ready.expect("root can set up a network namespace");
    holder
}

/// The relays of the ports that the engine publishes now.
struct PublishedPorts {
    api: bollard::Docker,
    namespace: PathBuf,
    relays: BTreeMap<u16, JoinHandle<()>>,
}

impl PublishedPorts {
    async fn follow(mut self) {
        let filters = HashMap::from([("event", vec!["start", "die"])]);
        let options = EventsOptionsBuilder::default().filters(&filters).build();
        let mut events = self.api.events(Some(options)).boxed();
        // The list of containers can lag behind an event.
        let lag = Duration::from_secs(1);
        while !matches!(tokio::time::timeout(lag, events.next()).await, Ok(None)) {
            self.update().await;
        }
    }

    async fn update(&mut self) {
        let Ok(containers) = self.api.list_containers(None).await else { return };
        let ports = containers.into_iter().filter_map(|container| container.ports).flatten();
        let ports: BTreeSet<u16> = ports.filter_map(|port| port.public_port).collect();
        for (_, relay) in self.relays.iter().filter(|(port, _)| !ports.contains(port)) {
            relay.abort();
        }
        self.relays.retain(|port, _| ports.contains(port));
        for port in &ports - &self.relays.keys().copied().collect() {
            let addr = SocketAddrV4::new(Ipv4Addr::LOCALHOST, port);
            let Ok(listener) = listen_in(&self.namespace, addr) else { continue };
            let relay = tokio::spawn(async move {
                while let Ok((near, _)) = listener.accept().await {
                    tokio::spawn(relay_to_port(near, addr));
                }
            });
            self.relays.insert(port, relay);
        }
    }
}

async fn relay_to_port(mut near: TcpStream, addr: SocketAddrV4) -> io::Result<()> {
    let mut far = TcpStream::connect(addr).await?;
    near.set_nodelay(true).and(far.set_nodelay(true))?;
    copy_bidirectional(&mut near, &mut far).await.map(drop)
}

async fn relay_to_engine(mut near: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
    let mut far = UnixStream::connect(engine::socket()).await?;
    copy_bidirectional(&mut near, &mut far).await.map(drop)
}

/// Listens in another network namespace, which only a temporary thread enters.
fn listen_in(namespace: &Path, addr: SocketAddrV4) -> io::Result<TcpListener> {
    let namespace = File::open(namespace)?;
    let bind = move || enter(&namespace).and_then(|()| std::net::TcpListener::bind(addr));
    let listener = thread::spawn(bind).join().expect("it does not panic")?;
    listener.set_nonblocking(true)?;
    TcpListener::from_std(listener)
}

#[cfg(target_os = "linux")]
fn enter(namespace: &File) -> io::Result<()> {
    Ok(rustix::thread::move_into_link_name_space(std::os::fd::AsFd::as_fd(namespace), None)?)
}

#[cfg(not(target_os = "linux"))]
fn enter(_: &File) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}
