//! A blocking RESP connection to a real server, with or without TLS.

use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use hashslot_core::store::{Reply, decode_reply, encode_command};
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConfig, ClientConnection, Stream};

/// A blocking client connection to a real server.
pub struct Connection {
    stream: TcpStream,
    tls: Option<Box<ClientConnection>>,
    buffer: BytesMut,
    /// The raw bytes received so far for the reply being read.
    raw: BytesMut,
}

/// A decoded reply and its raw bytes.
#[derive(Clone, Debug, PartialEq)]
pub struct RawReply {
    pub reply: Reply,
    pub bytes: Bytes,
}

impl Connection {
    /// Connects to a server. `timeout` limits the connect and each later read and write.
    pub fn open(to: impl Into<SocketAddr>, timeout: Duration) -> io::Result<Connection> {
        let stream = TcpStream::connect_timeout(&to.into(), timeout)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(timeout))?;
        stream.set_write_timeout(Some(timeout))?;
        Ok(Connection { stream, tls: None, buffer: BytesMut::new(), raw: BytesMut::new() })
    }

    /// Performs the TLS handshake on a new connection. `name` is the server name for SNI.
    pub fn start_tls(&mut self, config: Arc<ClientConfig>, name: &str) -> io::Result<()> {
        let name = ServerName::try_from(name.to_owned()).map_err(io::Error::other)?;
        let mut tls = ClientConnection::new(config, name).map_err(io::Error::other)?;
        while tls.is_handshaking() {
            if tls.complete_io(&mut self.stream)? == (0, 0) {
                return Err(io::ErrorKind::TimedOut.into());
            }
        }
        self.tls = Some(Box::new(tls));
        Ok(())
    }

    /// Sends a command and waits for its reply.
    pub fn call(&mut self, args: &[Bytes]) -> io::Result<RawReply> {
        match &mut self.tls {
            Some(tls) => {
                Stream::new(&mut **tls, &mut self.stream).write_all(&encode_command(args))?
            }
            None => self.stream.write_all(&encode_command(args))?,
        }
        self.read()
    }

    /// Sends a command given as strings and returns its decoded reply.
    pub fn send(&mut self, words: &[&str]) -> io::Result<Reply> {
        let args: Vec<Bytes> =
            words.iter().map(|word| Bytes::copy_from_slice(word.as_bytes())).collect();
        Ok(self.call(&args)?.reply)
    }

    /// Waits for the next reply or push message.
    pub fn read(&mut self) -> io::Result<RawReply> {
        loop {
            if let Some(reply) = decode_reply(&mut self.buffer).map_err(io::Error::other)? {
                let used = self.raw.len() - self.buffer.len();
                return Ok(RawReply { reply, bytes: self.raw.split_to(used).freeze() });
            }
            let mut chunk = [0; 16 * 1024];
            let read = match &mut self.tls {
                Some(tls) => Stream::new(&mut **tls, &mut self.stream).read(&mut chunk)?,
                None => self.stream.read(&mut chunk)?,
            };
            if read == 0 {
                return Err(io::ErrorKind::ConnectionAborted.into());
            }
            self.buffer.extend_from_slice(&chunk[..read]);
            self.raw.extend_from_slice(&chunk[..read]);
        }
    }
}
