//! Backpressure for external clients: input that no node has consumed yet.
//!
//! An external client can send without limit to a paused node, over a cut path, or within a command
//! that never completes. The owner of the real sockets queries this backlog and stops reading in
//! time.

use hashslot_base::ConnId;
use hashslot_node::{Input, Packet};

use crate::World;
use crate::actor::Process;
use crate::network::pipe::{Payload, Segment};

/// The unconsumed input of one external connection, in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InputBacklog {
    /// Bytes in flight, or buffered for a paused or busy process.
    pub under_way: u64,
    /// Bytes in the node's query buffer that do not yet form a complete command.
    pub unused: u64,
}

impl World {
    /// Returns the bytes sent on an external connection that the node has not consumed.
    pub fn input_backlog(&self, conn: ConnId) -> InputBacklog {
        let ends = self.external_actor().and_then(|outside| self.network.ends_of(outside, conn));
        let Some((near, far)) = ends else { return InputBacklog::default() };
        let sent: u64 = self.network.in_flight(near).map(client_bytes).sum();
        let Some(server) = self.server(far.actor) else {
            return InputBacklog { under_way: sent, unused: 0 };
        };
        let inbox = match &server.process {
            Process::Paused { missed } => Some(&missed.inbox),
            Process::Busy(busy) => Some(&busy.missed.inbox),
            Process::Running => None,
            Process::Ended => return InputBacklog { under_way: sent, unused: 0 },
        };
        let size = |input: &Input| match input {
            Input::Received { conn, packet: Packet::Client(bytes) } if *conn == far.conn => {
                bytes.len() as u64
            }
            _ => 0,
        };
        let waiting: u64 = inbox.into_iter().flatten().map(|waiting| size(&waiting.input)).sum();
        InputBacklog {
            under_way: sent + waiting,
            unused: server.node.unused_input(far.conn) as u64,
        }
    }
}

fn client_bytes(segment: &Segment) -> u64 {
    match &segment.load {
        Payload::Packet(Packet::Client(bytes)) => bytes.len() as u64,
        Payload::Packet(Packet::Bus(_) | Packet::Replication(_)) | Payload::Fin => 0,
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::step::{Party, PathDirection, Port, Step};
    use crate::{ExternalInput, Session, Setup};

    fn port(number: u16) -> Port {
        Port::new(number).unwrap()
    }

    fn connected(number: u16) -> Session {
        let mut session = Session::new(Setup::default());
        let (conn, to) = (ConnId(0), port(number));
        session.apply_external(session.now(), ExternalInput::Open { conn, to, host: None });
        session
    }

    fn send(session: &mut Session, text: &'static str) -> InputBacklog {
        let bytes = Bytes::from_static(text.as_bytes());
        session.apply_external(session.now(), ExternalInput::Send { conn: ConnId(0), bytes });
        session.world().input_backlog(ConnId(0))
    }

    #[test]
    fn only_an_incomplete_command_stays_buffered() {
        let mut session = connected(7000);
        assert_eq!(send(&mut session, "PING\r\n"), InputBacklog::default());
        assert_eq!(send(&mut session, "PI"), InputBacklog { under_way: 0, unused: 2 });
    }

    #[test]
    fn input_to_a_paused_process_is_in_flight() {
        let mut session = connected(7000);
        session.apply(&Step::Pause(port(7000)));
        send(&mut session, "PING\r\n");
        assert_eq!(send(&mut session, "PING\r\n"), InputBacklog { under_way: 12, unused: 0 });
        session.apply(&Step::Resume(port(7000)));
        assert_eq!(session.world().input_backlog(ConnId(0)), InputBacklog::default());
    }

    #[test]
    fn input_over_a_cut_path_is_in_flight() {
        let mut session = connected(7000);
        let (from, to) = (Party::Outside, Party::Node(port(7000)));
        session.apply(&Step::Cut { from, to, way: PathDirection::BothWays });
        assert_eq!(send(&mut session, "PING\r\n"), InputBacklog { under_way: 6, unused: 0 });
    }
}
