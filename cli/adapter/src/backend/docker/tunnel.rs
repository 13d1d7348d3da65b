//! Forwards local ports to containers through the engine's API, with one `nc` per connection.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;
use std::{io, thread};

use bollard::models::ExecConfig;
use futures_util::StreamExt;
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Handle};
use tokio::sync::{Mutex, mpsc, oneshot};

use super::container::{self, Exec};
use super::engine::Docker;
use super::helper::Helper;
use crate::error::LiveError;

/// Reads an address, connects, and copies both ways until either side closes. Some builds of `nc`
/// would wait for both, so `dd` copies.
///
/// `nc -e` replaces stdin and stdout with the socket, so ours are kept as descriptors 8 and 9.
/// Lower ones are not safe: a BusyBox with `NC_110_COMPAT`, such as the official image, reserves 3
/// for its socket and 4 for its log (`networking/nc_bloaty.c`). POSIX shells stop at 9.
const RELAY: &str = "read -r ip port && exec nc $ip $port -e \
                     sh -c '{ dd bs=64k <&8; kill $$; } 9>&- & exec dd bs=64k >&9' \
                     8<&0 9>&1 2>/dev/null";
/// How many relays are started ahead, since each takes the engine a noticeable time.
const SPARE_RELAYS: usize = 8;

/// The helper container and the thread of a tunnel. Dropping it closes all its ports.
pub struct Tunnel {
    entrance: Entrance,
    _end: oneshot::Sender<()>,
    _helper: Helper,
}

/// Opens local ports into a [`Tunnel`].
#[derive(Clone)]
pub struct Entrance {
    runtime: Handle,
    relays: Arc<Mutex<mpsc::Receiver<Option<Exec>>>>,
}

impl Tunnel {
    /// Starts a tunnel that ends in the network namespace of the container `beside`.
    pub fn start(docker: &Docker, run: &str, beside: &str) -> Result<Tunnel, LiveError> {
        let helper = Helper::start_all(docker, run, &[beside])?.remove(0);
        let runtime = Builder::new_current_thread().enable_all().build().map_err(failure)?;
        let (spares, relays) = mpsc::channel(SPARE_RELAYS);
        runtime.spawn(start_relays(docker.api().clone(), helper.id().to_owned(), spares));
        let entrance =
            Entrance { runtime: runtime.handle().clone(), relays: Arc::new(Mutex::new(relays)) };
        let (end, ended) = oneshot::channel();
        let thread = thread::Builder::new().name("tunnel".to_owned());
        thread.spawn(move || runtime.block_on(ended)).map_err(failure)?;
        Ok(Tunnel { entrance, _end: end, _helper: helper })
    }

    pub fn entrance(&self) -> Entrance {
        self.entrance.clone()
    }
}

impl Entrance {
    /// Returns a new loopback address whose connections reach `to`.
    pub async fn open(&self, to: SocketAddrV4) -> Result<SocketAddrV4, LiveError> {
        // A listener belongs to the runtime that binds it.
        let bound = self.runtime.spawn(TcpListener::bind((Ipv4Addr::LOCALHOST, 0))).await;
        let listener = bound.map_err(io::Error::other).flatten().map_err(failure)?;
        let port = listener.local_addr().map_err(failure)?.port();
        let relays = Arc::clone(&self.relays);
        self.runtime.spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                if let Some(relay) = relays.lock().await.recv().await.flatten() {
                    tokio::spawn(forward(client, relay, to));
                }
            }
        });
        Ok(SocketAddrV4::new(Ipv4Addr::LOCALHOST, port))
    }
}

/// Keeps `spares` full. A relay that does not start costs one connection.
async fn start_relays(api: bollard::Docker, helper: String, spares: mpsc::Sender<Option<Exec>>) {
    let cmd = Some(["sh", "-c", RELAY].map(str::to_owned).to_vec());
    let config = ExecConfig { cmd, ..ExecConfig::default() };
    while let Ok(room) = spares.reserve().await {
        room.send(container::exec(&api, &helper, config.clone()).await.ok());
    }
}

async fn forward(mut client: TcpStream, mut relay: Exec, to: SocketAddrV4) -> io::Result<()> {
    client.set_nodelay(true)?;
    relay.input.write_all(format!("{} {}\n", to.ip(), to.port()).as_bytes()).await?;
    let (mut requests, mut replies) = client.split();
    let back = async {
        while let Some(Ok(chunk)) = relay.output.next().await {
            replies.write_all(chunk.as_ref()).await?;
        }
        Ok(())
    };
    tokio::select! {
        sent = tokio::io::copy(&mut requests, &mut relay.input) => sent.map(drop),
        received = back => received,
    }
}

fn failure(error: io::Error) -> LiveError {
    LiveError::host(format!(
        "hashslot cannot open a tunnel to the containers ({error}): run it on the engine's machine"
    ))
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::process::{self, Command, Stdio};
    use std::{env, fs};

    use super::RELAY;

    /// Stands in for `nc IP PORT -e PROGRAM...` with `NC_110_COMPAT`: it overwrites descriptors 3
    /// and 4. Its socket is a FIFO, which acts as a server that echoes.
    const NC: &str = r#"shift 3; exec 3<>"$FIFO" 4>/dev/null; exec "$@" <&3 >&3 3>&-"#;

    #[test]
    fn the_relay_works_with_an_nc_that_takes_the_low_descriptors() {
        let fifo = env::temp_dir().join(format!("hashslot-relay-{}", process::id()));
        assert!(Command::new("mkfifo").arg(&fifo).status().unwrap().success());
        let script = RELAY.replace("exec nc", r#"exec sh -c "$NC" nc"#);
        let mut shell = Command::new("sh");
        shell.args(["-c", &script]).env("NC", NC).env("FIFO", &fifo);
        let mut relay = shell.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();

        relay.stdin.as_mut().unwrap().write_all(b"192.0.2.1 7000\nPING\n").unwrap();
        let mut echo = String::new();
        BufReader::new(relay.stdout.take().unwrap()).read_line(&mut echo).unwrap();

        // Waiting closes its stdin, which must end it.
        relay.wait().unwrap();
        fs::remove_file(fifo).unwrap();
        assert_eq!(echo, "PING\n");
    }
}
