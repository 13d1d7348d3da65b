//! External clients of a session. Their actions are recorded in the script of the first branch, the
//! only one they take part in.

use hashslot_base::Time;

use super::Session;
use crate::{ExternalInput, ExternalOutput};

impl Session {
    /// Runs the first branch forward to `at`, applies an external client's action, and dispatches
    /// everything due at that time. Time never moves back.
    pub fn apply_external(&mut self, at: Time, input: ExternalInput) {
        self.listen();
        self.branches[0].apply_external(at, input);
        self.finish_recording();
    }

    /// Switches to the first branch and runs it forward to `at`, if that is after its end.
    pub fn pass_to(&mut self, at: Time) {
        self.listen();
        if at > self.ends_at() {
            self.branches[0].run_until(at);
            self.finish_recording();
        }
    }

    /// Returns the output for external clients since the last call, in order.
    pub fn take_external_output(&mut self) -> Vec<ExternalOutput> {
        let mut output = Vec::new();
        self.drain_external_output(&mut output);
        output
    }

    /// Appends the pending output for external clients to `output`, so that its allocation can be
    /// reused.
    pub fn drain_external_output(&mut self, output: &mut Vec<ExternalOutput>) {
        self.branches[0].end.world.drain_outbox(output);
    }

    /// The current number of external connections.
    pub fn external_connections(&self) -> usize {
        self.branches[0].end.world.external_connections()
    }

    fn listen(&mut self) {
        self.switch(0);
        self.branches[0].end.world.open_outbox();
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use hashslot_base::{ConnId, SimDuration};
    use hashslot_node::Config;

    use super::*;
    use crate::session::{Budget, RunRecorder};
    use crate::step::{Port, Step};
    use crate::{Level, Setup};

    /// A session driven as an external client would drive it.
    struct Harness {
        session: Session,
        conns: u32,
    }

    impl Harness {
        fn new() -> Harness {
            Harness::with(Budget::default())
        }

        fn with(budget: Budget) -> Harness {
            let config = Config { node_timeout_ms: 2_000, ..Config::default() };
            let setup = Setup { config, ..Setup::default() };
            Harness { session: Session::with(setup, Level::Facts, budget), conns: 0 }
        }

        /// Returns a time slightly after the present.
        fn later(&self) -> Time {
            self.session.now() + SimDuration::from_micros(137)
        }

        fn open(&mut self, port: u16) -> ConnId {
            self.open_by(port, None)
        }

        /// Opens a connection that reaches the node through the address `host`.
        fn open_by(&mut self, port: u16, host: Option<&str>) -> ConnId {
            let conn = ConnId(self.conns);
            self.conns += 1;
            let (to, host) = (Port::new(port).unwrap(), host.map(|host| host.parse().unwrap()));
            self.session.apply_external(self.later(), ExternalInput::Open { conn, to, host });
            conn
        }

        fn send(&mut self, conn: ConnId, line: &str) -> String {
            let bytes = Bytes::from(format!("{line}\r\n"));
            self.session.apply_external(self.later(), ExternalInput::Send { conn, bytes });
            self.output()
        }

        fn close(&mut self, conn: ConnId) {
            self.session.apply_external(self.later(), ExternalInput::Close { conn });
        }

        fn apply(&mut self, line: &str) {
            self.session.apply(&Step::parse(line).unwrap());
        }

        /// Drains the external output and formats it as one string.
        fn output(&mut self) -> String {
            let tell = |output: ExternalOutput| match output {
                ExternalOutput::Up { conn } => format!("up {}", conn.0),
                ExternalOutput::Refused { conn } => format!("refused {}", conn.0),
                ExternalOutput::Received { bytes, .. } => {
                    String::from_utf8_lossy(&bytes).into_owned()
                }
                ExternalOutput::Closed { conn } => format!("closed {}", conn.0),
            };
            self.session.take_external_output().into_iter().map(tell).collect::<Vec<_>>().join("|")
        }

        /// Runs a scenario with every kind of script entry.
        fn play(&mut self) {
            let one = self.open(7000);
            let other = self.open(7001);
            for number in 0..40 {
                self.send(one, &format!("SET key:{number} \"v {number}\""));
                self.send(other, &format!("GET key:{number}"));
            }
            self.session.pass_to(self.session.now() + SimDuration::from_secs(1));
            self.apply("7000> SET user:1 alice");
            self.apply("$ kill 7001");
            self.output();
            let third = self.open(7001);
            self.session.pass_to(self.session.now() + SimDuration::from_millis(2_500));
            let fourth = self.open(7004);
            self.apply("$ run until 7004 is master within 20s");
            self.send(fourth, "GET user:1");
            self.close(third);
            self.close(one);
            self.session.pass_to(self.session.now() + SimDuration::from_secs(2));
        }
    }

    #[test]
    fn an_answer_is_there_in_no_time() {
        let mut program = Harness::new();
        let conn = program.open(7000);
        assert_eq!(program.output(), "up 0");
        let before = program.later();
        assert_eq!(program.send(conn, "PING"), "+PONG\r\n");
        assert_eq!(program.session.now(), before);
        assert!(program.send(conn, "GET foo").starts_with("-MOVED 12182 127.0.0.1:7002"));
        assert_eq!(program.session.external_connections(), 1);
        assert_eq!(program.send(conn, "QUIT"), "+OK\r\n|closed 0");
        assert_eq!(program.session.external_connections(), 0);
        assert_eq!(program.send(conn, "PING"), "");
    }

    #[test]
    fn a_program_is_told_of_nodes_by_the_host_that_it_has_reached() {
        let mut program = Harness::new();
        for host in ["192.168.1.5", "127.0.0.2", "::1", "2001:db8::5"] {
            let conn = program.open_by(7000, Some(host));
            program.output();
            let moved = format!("-MOVED 12182 {host}:7002\r\n");
            assert_eq!(program.send(conn, "GET foo"), moved);
            for line in ["CLUSTER NODES", "CLUSTER SLOTS", "CLUSTER SHARDS", "ROLE"] {
                let said = program.send(conn, line);
                assert!(said.contains(host) && !said.contains("127.0.0.1"), "{line}: {said}");
            }
            assert_eq!(program.send(conn, &format!("CLUSTER MEET {host} 7001")), "+OK\r\n");
        }
        let own = program.open(7000);
        program.output();
        assert_eq!(program.send(own, "GET foo"), "-MOVED 12182 127.0.0.1:7002\r\n");
        assert!(
            program.send(own, "CLUSTER MEET ::1 7001").starts_with("-ERR Invalid node address")
        );
        program.session.pass_to(program.session.now() + SimDuration::from_secs(1));
        let text = program.session.save().unwrap();
        assert!(text.contains(" 0 7000 192.168.1.5\n"), "{text}");
        assert_eq!(Session::load(&text).unwrap().digest(), program.session.digest());
    }

    #[test]
    fn what_is_done_to_a_node_is_felt_outside() {
        let mut program = Harness::new();
        let conns = [7000, 7001, 7002].map(|port| program.open(port));
        program.output();
        program.apply("$ kill 7000");
        program.apply("$ crash 7001");
        program.apply("$ pause 7002");
        program.session.pass_to(program.later());
        assert_eq!(program.output(), "closed 0");
        for conn in &conns[1..] {
            assert_eq!(program.send(*conn, "PING"), "");
        }
        let again = [7000, 7001, 7002].map(|port| program.open(port));
        assert_eq!(program.output(), "refused 3|up 5");
        assert_eq!(program.send(again[2], "PING"), "");
        program.apply("$ resume 7002");
        program.session.pass_to(program.later());
        assert_eq!(program.output(), "+PONG\r\n|+PONG\r\n");
    }

    #[test]
    fn the_way_from_outside_can_be_cut_and_slow() {
        let mut program = Harness::new();
        let conn = program.open(7000);
        program.output();
        program.apply("$ slow outside 7000 30ms");
        assert_eq!(program.send(conn, "PING"), "");
        program.session.pass_to(program.session.now() + SimDuration::from_millis(60));
        assert_eq!(program.output(), "+PONG\r\n");
        program.apply("$ cut outside <-> 7000");
        assert_eq!(program.send(conn, "PING"), "");
        program.session.pass_to(program.session.now() + SimDuration::from_millis(250));
        assert_eq!(program.output(), "");
        program.apply("$ heal outside <-> 7000");
        program.session.pass_to(program.session.now() + SimDuration::from_secs(1));
        assert_eq!(program.output(), "+PONG\r\n");
        program.apply("$ partition 7000 | 7001 7002");
        assert_eq!(program.send(conn, "PING"), "+PONG\r\n");
    }

    #[test]
    fn a_run_with_programs_is_a_run_like_any_other() {
        let mut program = Harness::new();
        program.play();
        let mut session = program.session;
        let (end, digest) = (session.ends_at(), session.digest());
        let text = session.save().unwrap();
        for want in ["\nopen ", "\nsend ", "\nclose ", "\n$ kill 7001\n"] {
            assert!(text.contains(want), "{want}\n{text}");
        }
        let loaded = Session::load(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        assert_eq!((loaded.digest(), loaded.save().unwrap()), (digest, text));
        let begin = session.world().origin();
        let length = end.since(begin).micros();
        for part in [7, 3, 9, 1, 5] {
            session.seek(begin + SimDuration::from_micros(length / 10 * part));
            assert!(session.take_external_output().is_empty(), "the past is heard once");
        }
        session.fork("the same again");
        session.run_for(end.since(session.now()));
        assert_eq!(session.take_external_output(), []);
        session.seek(begin);
        session.seek(session.ends_at());
        session.switch(0);
        assert_eq!(session.digest(), digest);
    }

    #[test]
    fn a_branch_in_the_midst_of_calls_has_the_calls_before_it() {
        let mut program = Harness::new();
        let conn = program.open(7002);
        let mut seen = Vec::new();
        for number in 0..20 {
            program.send(conn, &format!("SET foo {number}"));
            seen.push((program.session.now(), program.session.digest()));
        }
        let mut session = program.session;
        for (at, digest) in seen.into_iter().rev() {
            session.switch(0);
            session.seek(at + SimDuration::from_micros(5));
            session.fork("another way");
            session.seek(session.world().origin());
            session.seek(at);
            assert_eq!(session.digest(), digest);
            let saved = session.save().unwrap();
            assert!(Session::load(&saved).is_ok(), "{saved}");
        }
    }

    #[test]
    fn a_recorder_writes_what_is_saved() {
        let mut program = Harness::new();
        let mut text = String::new();
        let mut scribe = RunRecorder::new(&program.session, &mut text);
        let conn = program.open(7000);
        for _ in 0..30 {
            scribe.catch_up(&program.session, &mut text).unwrap();
            program.send(conn, "INCR counter");
            program.session.pass_to(program.later());
        }
        program.apply("$ kill 7001");
        program.session.pass_to(program.later());
        scribe.finish(&program.session, &mut text).unwrap();
        assert_eq!(text, program.session.save().unwrap());
    }

    #[test]
    fn a_long_script_forgets_its_beginning() {
        let budget = Budget { script_bytes: 1 << 20, ..Budget::default() };
        let mut program = Harness::with(budget);
        let conn = program.open(7000);
        for number in 0..30_000 {
            program.send(conn, &format!("SET key:{number} {number}"));
        }
        let mut session = program.session;
        let dropped = session.dropped();
        assert!(dropped.entries > 10_000, "{dropped:?}");
        assert!(session.branch().script().bytes() <= 1 << 20);
        assert!(session.save().unwrap_err().to_string().contains("--record"));
        assert!(session.begins_at() > session.world().origin());
        let digest = session.digest();
        session.seek(Time::ZERO);
        assert_eq!(session.now(), session.begins_at());
        session.run_for(session.ends_at().since(session.now()));
        assert_eq!(session.digest(), digest);
        session.seek(session.begins_at());
        session.fork("from what is left");
        session.apply(&Step::parse("$ run 1s").unwrap());
        session.seek(Time::ZERO);
        assert_eq!(session.now(), session.begins_at());
    }
}
