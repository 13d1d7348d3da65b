//! The TCP listeners through which real clients reach the nodes, one per node.
//!
//! A node whose process has ended refuses connections, so its listener is closed, and reopened on
//! restart. A paused process accepts and stays silent, as in reality. A crashed machine should not
//! even accept, but a bound listener cannot ignore connections, so clients get a connection that
//! never replies.
//!
//! Each client must be given node addresses with a host that it can reach. The local address of its
//! socket is such a host.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::rc::Rc;
use std::time::Duration;

use hashslot_core::sim::network::paths::HostState;
use hashslot_core::sim::step::Port;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::task::{JoinHandle, spawn_local};
use tokio_rustls::TlsAcceptor;

use super::hub::Hub;
use super::limits::{BACKLOG, KEEPALIVE_SECONDS, TOO_MANY, peers_max};
use super::peer::{Buffer, Peer};
use super::transport::Wire;

/// The pause after a failed `accept`, which usually means that file descriptors are exhausted.
const REST: Duration = Duration::from_millis(50);

/// The state of a node's listener.
enum Door {
    Open(JoinHandle<()>),
    Shut,
    /// The listener should be open, but binding failed with this error.
    Lost(String),
}

/// The addresses and TLS settings of the node listeners.
#[derive(Clone)]
pub struct Whereabouts {
    /// The address that the listeners bind to.
    pub bind: IpAddr,
    /// The node address announced to all clients, if one was configured.
    pub announced: Option<IpAddr>,
    /// The TLS acceptor, if the nodes use TLS.
    pub tls: Option<TlsAcceptor>,
}

impl Whereabouts {
    /// Returns the host to announce to this client in node addresses; `None` if it is the nodes'
    /// own 127.0.0.1.
    fn host_for(&self, socket: &TcpStream) -> Option<IpAddr> {
        let reached = || Some(socket.local_addr().ok()?.ip().to_canonical());
        self.announced.or_else(reached).filter(|&host| host != Ipv4Addr::LOCALHOST)
    }
}

/// The listeners of all nodes.
pub struct Doors {
    place: Whereabouts,
    hub: Rc<RefCell<Hub>>,
    buffer: Buffer,
    doors: BTreeMap<u16, Door>,
}

impl Doors {
    /// Starts accepting on the already bound listeners of a new cluster.
    pub fn new(
        place: Whereabouts,
        hub: Rc<RefCell<Hub>>,
        buffer: Buffer,
        listeners: Vec<(Port, TcpListener)>,
    ) -> io::Result<Doors> {
        let mut doors = Doors { place, hub, buffer, doors: BTreeMap::new() };
        for (port, listener) in listeners {
            let door = doors.open(port, listener)?;
            doors.doors.insert(port.number(), door);
        }
        Ok(doors)
    }

    /// Opens and closes listeners to match the process state of each node.
    pub fn tend(&mut self) {
        let wanted = self.wanted();
        for (port, is_open) in wanted {
            let door = self.doors.get(&port.number()).unwrap_or(&Door::Shut);
            match (door, is_open) {
                (Door::Open(_), true) | (Door::Shut, false) => {}
                (Door::Open(task), false) => {
                    task.abort();
                    self.doors.insert(port.number(), Door::Shut);
                }
                (Door::Lost(_), false) => {
                    self.doors.insert(port.number(), Door::Shut);
                }
                (Door::Shut | Door::Lost(_), true) => {
                    let opened = listen(self.place.bind, port.number())
                        .and_then(|listener| self.open(port, listener))
                        .unwrap_or_else(|error| Door::Lost(error.to_string()));
                    self.doors.insert(port.number(), opened);
                }
            }
        }
    }

    /// Returns a message for each port that should be open but could not be bound.
    pub fn troubles(&self) -> Vec<String> {
        let lost = |(port, door): (&u16, &Door)| match door {
            Door::Lost(why) => Some(format!("port {port} cannot be opened again: {why}")),
            Door::Open(_) | Door::Shut => None,
        };
        self.doors.iter().filter_map(lost).collect()
    }

    fn wanted(&self) -> Vec<(Port, bool)> {
        let hub = self.hub.borrow();
        let world = hub.session().world();
        let paths = world.network().paths();
        let has_process = |actor| paths.host(actor).state != HostState::NoProcess;
        let wanted = world.servers().map(|(actor, port, _)| (port, has_process(actor)));
        let is_open = |port: Port| matches!(self.doors.get(&port.number()), Some(Door::Open(_)));
        wanted.filter(|&(port, wanted)| wanted != is_open(port)).collect()
    }

    fn open(&self, port: Port, listener: TcpListener) -> io::Result<Door> {
        let listener = tokio::net::TcpListener::from_std(listener)?;
        let (hub, buffer) = (self.hub.clone(), self.buffer.clone());
        Ok(Door::Open(spawn_local(accept(listener, (port, self.place.clone()), hub, buffer))))
    }
}

/// Binds a non-blocking listener. Accepted sockets inherit its keepalive setting.
pub fn listen(bind: IpAddr, port: u16) -> io::Result<TcpListener> {
    use socket2::{Domain, Protocol, Socket, TcpKeepalive, Type};
    let address = SocketAddr::new(bind, port);
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, Some(Protocol::TCP))?;
    #[cfg(unix)]
    socket.set_reuse_address(true)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    socket.set_tcp_keepalive(
        &TcpKeepalive::new().with_time(Duration::from_secs(KEEPALIVE_SECONDS)),
    )?;
    socket.listen(BACKLOG as i32)?;
    Ok(socket.into())
}

/// Accepts clients until the task is aborted.
async fn accept(
    listener: tokio::net::TcpListener,
    (port, place): (Port, Whereabouts),
    hub: Rc<RefCell<Hub>>,
    buffer: Buffer,
) {
    loop {
        match listener.accept().await {
            Ok((socket, _)) if hub.borrow().admitted() >= peers_max() => {
                hub.borrow_mut().count_refused();
                turn_away(socket).await;
            }
            Ok((socket, _)) => {
                // Best effort: without TCP_NODELAY, replies are only slower.
                let _ = socket.set_nodelay(true);
                let host = place.host_for(&socket);
                let wire = Wire::new(socket, place.tls.as_ref());
                spawn_local(Peer::new(wire, (port, host), hub.clone(), buffer.clone()));
            }
            Err(_) => tokio::time::sleep(REST).await,
        }
    }
}

async fn turn_away(mut socket: TcpStream) {
    // A new socket has buffer space for this; the client may already be gone.
    let _ = socket.write_all(TOO_MANY).await;
}
