//! Encodes snapshots and replication messages as bytes for replicas and tools that are not
//! simulated nodes.

use bytes::{Bytes, BytesMut};
use hashslot_base::ConnId;
use hashslot_store::{Aux, Keyspace};

use super::replconf::{RdbFilter, RdbFraming, ReplConf};
use crate::io::Packet;
use crate::io::repl_message::{ReplId, ReplMessage};
use crate::server::Server;

impl Server {
    /// Sends a replication message to a replica: typed for a simulated node, encoded for a RESP
    /// client.
    pub(super) fn send_to_replica(&mut self, conn: ConnId, message: ReplMessage) {
        let conf = self.client(conn).map(|client| client.replconf);
        let Some(conf) = conf else { return self.out.send(conn, Packet::Replication(message)) };
        let bytes = match &message {
            ReplMessage::Snapshot { keyspace, .. } => self.snapshot_bytes(conf, keyspace),
            other => conf.encode(other),
        };
        if !bytes.is_empty() {
            self.out.send(conn, Packet::Client(bytes));
        }
    }

    fn snapshot_bytes(&mut self, conf: ReplConf, keyspace: &Keyspace) -> Bytes {
        let mark = ReplId::random(&mut self.rng).to_string();
        let aux = self.snapshot_aux();
        let file = match conf.filter {
            RdbFilter::All => hashslot_store::rdb_file(keyspace, &aux),
            RdbFilter::Functions => {
                let mut functions = Keyspace::new();
                *functions.libraries_mut() = keyspace.libraries().clone();
                hashslot_store::rdb_file(&functions, &aux)
            }
            RdbFilter::Nothing => hashslot_store::rdb_file(&Keyspace::new(), &aux),
        };
        frame(&file, conf.framing, &mark)
    }

    /// Returns the auxiliary fields of an RDB file (`rdb.c: rdbSaveInfoAuxFields`).
    fn snapshot_aux(&self) -> Vec<Aux> {
        vec![
            ("redis-ver", self.profile().speech.redis_version.to_owned()),
            ("redis-bits", "64".to_owned()),
            ("ctime", self.now.seconds().to_string()),
            ("used-mem", "1048576".to_owned()),
            ("repl-stream-db", "0".to_owned()),
            ("repl-id", self.replication.replid.to_string()),
            ("repl-offset", self.replication.offset.to_string()),
            ("aof-base", "0".to_owned()),
        ]
    }
}

/// Frames an RDB file with a length prefix or an EOF mark.
fn frame(file: &[u8], framing: RdbFraming, mark: &str) -> Bytes {
    let mut bytes = BytesMut::new();
    match framing {
        RdbFraming::LengthPrefix => {
            bytes.extend_from_slice(format!("${}\r\n", file.len()).as_bytes());
            bytes.extend_from_slice(file);
        }
        RdbFraming::EofMark => {
            bytes.extend_from_slice(format!("$EOF:{mark}\r\n").as_bytes());
            bytes.extend_from_slice(file);
            bytes.extend_from_slice(mark.as_bytes());
        }
    }
    bytes.freeze()
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn a_tool_gets_what_it_asks_for() {
        for (content, has_functions, has_keys) in
            [(None, true, true), (Some("functions"), true, false), (Some("\"\""), false, false)]
        {
            let mut server = TestServer::start_standalone();
            let (tool, client) = (server.connect(), server.connect());
            let library = "#!lua name=l\\nredis.register_function('f', function() end)";
            server.send(client, &format!("FUNCTION LOAD \"{library}\""));
            server.send(client, "SET hello world");
            if let Some(content) = content {
                server.send(tool, &format!("REPLCONF rdb-filter-only {content}"));
            }
            let file = server.send(tool, "SYNC");
            assert!(file.contains("REDIS0010"), "{file}");
            assert_eq!(file.contains("#!lua name=l"), has_functions, "{content:?}");
            assert_eq!(file.contains("hello"), has_keys, "{content:?}");
        }
    }
}
