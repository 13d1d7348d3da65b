//! Backpressure for external clients: input that no node has consumed yet.
//!
//! An external client can send without limit to a paused node, over a cut path, or within a command
//! that never completes. The owner of the real sockets queries this backlog and stops reading in
//! time.

use hashslot_base::ConnId;
use hashslot_node::{Input, Packet};

use crate::World;
use crate::actor::Process;
use crate::network::pipe::{Load, Segment};

/// The unconsumed input of one external connection, in bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Held {
    /// Bytes in flight, or buffered for a paused or busy process.
    pub under_way: u64,
    /// Bytes in the node's query buffer that do not yet form a complete command.
    pub unused: u64,
}

impl World {
    /// Returns the bytes sent on an external connection that the node has not consumed.
    pub fn held_of_outside(&self, conn: ConnId) -> Held {
        let ends = self.outside().and_then(|outside| self.network.ends_of(outside, conn));
        let Some((near, far)) = ends else { return Held::default() };
        let sent: u64 = self.network.under_way(near).map(size_of).sum();
        let Some(server) = self.server(far.actor) else {
            return Held { under_way: sent, unused: 0 };
        };
        let inbox = match &server.process {
            Process::Paused { missed } => Some(&missed.inbox),
            Process::Busy(busy) => Some(&busy.missed.inbox),
            Process::Running => None,
            Process::Ended => return Held { under_way: sent, unused: 0 },
        };
        let size = |input: &Input| match input {
            Input::Received { conn, packet: Packet::Client(bytes) } if *conn == far.conn => {
                bytes.len() as u64
            }
            _ => 0,
        };
        let waiting: u64 = inbox.into_iter().flatten().map(|waiting| size(&waiting.input)).sum();
        Held { under_way: sent + waiting, unused: server.node.unused_input(far.conn) as u64 }
    }
}

fn size_of(segment: &Segment) -> u64 {
    match &segment.load {
        Load::Packet(Packet::Client(bytes)) => bytes.len() as u64,
        Load::Packet(Packet::Bus(_) | Packet::Replication(_)) | Load::Fin => 0,
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::step::{Party, Port, Step, Way};
    use crate::{Outside, Session, Setup};

    fn port(number: u16) -> Port {
        Port::new(number).unwrap()
    }

    fn connected(number: u16) -> Session {
        let mut session = Session::new(Setup::default());
        let (conn, to) = (ConnId(0), port(number));
        session.outside(session.now(), Outside::Open { conn, to, host: None });
        session
    }

    fn send(session: &mut Session, text: &'static str) -> Held {
        let bytes = Bytes::from_static(text.as_bytes());
        session.outside(session.now(), Outside::Send { conn: ConnId(0), bytes });
        session.world().held_of_outside(ConnId(0))
    }

    #[test]
    fn a_whole_call_is_used_and_a_part_of_one_is_held_by_the_node() {
        let mut session = connected(7000);
        assert_eq!(send(&mut session, "PING\r\n"), Held::default());
        assert_eq!(send(&mut session, "PI"), Held { under_way: 0, unused: 2 });
    }

    #[test]
    fn what_a_process_that_stands_still_was_sent_is_under_way() {
        let mut session = connected(7000);
        session.apply(&Step::Pause(port(7000)));
        send(&mut session, "PING\r\n");
        assert_eq!(send(&mut session, "PING\r\n"), Held { under_way: 12, unused: 0 });
        session.apply(&Step::Resume(port(7000)));
        assert_eq!(session.world().held_of_outside(ConnId(0)), Held::default());
    }

    #[test]
    fn what_a_cut_swallows_is_under_way() {
        let mut session = connected(7000);
        let (from, to) = (Party::Outside, Party::Node(port(7000)));
        session.apply(&Step::Cut { from, to, way: Way::BothWays });
        assert_eq!(send(&mut session, "PING\r\n"), Held { under_way: 6, unused: 0 });
    }
}
