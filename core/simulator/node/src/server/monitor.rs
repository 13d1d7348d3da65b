//! MONITOR: clients that receive a feed of all executed commands.
//!
//! The rule (Redis 7.0, `replication.c: monitorCommand, replicationFeedMonitors`, `server.c:
//! call`): a command is shown after it has run and been answered, with the time, database, client
//! address and all arguments. Admin commands are not shown, nor are rejected or merely queued ones.
//! A replica also shows the commands of its master's stream. Passwords are redacted. A monitor
//! counts as a replica and may not access keys; a repeated MONITOR gets no reply.

use bytes::Bytes;
use hashslot_base::{ConnId, push_quoted};
use hashslot_store::{Flags, Reply, Spec};

use super::Server;
use super::commands::{CONNECTED, CommandResult};
use super::connection::Response;

/// MONITOR.
pub(super) fn monitor(server: &mut Server, conn: ConnId, _: &[Bytes]) -> CommandResult {
    if server.client(conn).expect(CONNECTED).queue().is_some() {
        return Err(Reply::error("ERR MONITOR isn't allowed for DENY BLOCKING client"));
    }
    if server.monitors.contains(&conn) {
        return Ok(Response::Nothing);
    }
    server.monitors.push(conn);
    Ok(Response::Reply(Reply::ok()))
}

impl Server {
    /// Sends an executed command, from a client or the master, to the monitors.
    pub(super) fn feed_monitors(&mut self, conn: ConnId, spec: &Spec, args: &[Bytes]) {
        let hidden = |flags| spec.flags.contains(flags);
        if self.monitors.is_empty() || hidden(Flags::ADMIN) || hidden(Flags::SKIP_MONITOR) {
            return;
        }
        if let Some((from, _)) = self.caller(conn) {
            self.send_to_monitors(&from, spec, args);
        }
    }

    /// Sends a command that starts a script to the monitors, ahead of the script's own commands.
    pub(super) fn feed_monitors_script_start(&mut self, conn: ConnId, args: &[Bytes]) {
        if let Some((from, _)) = self.caller(conn) {
            self.send_to_monitors(&from, &Spec::BLANK, args);
        }
    }

    /// Sends a command issued by a script to the monitors.
    pub(super) fn feed_monitors_from_script(&mut self, spec: &Spec, args: &[Bytes]) {
        let hidden = |flags| spec.flags.contains(flags);
        if !hidden(Flags::ADMIN) && !hidden(Flags::SKIP_MONITOR) {
            self.send_to_monitors("lua", spec, args);
        }
    }

    fn send_to_monitors(&mut self, from: &str, spec: &Spec, args: &[Bytes]) {
        if self.monitors.is_empty() {
            return;
        }
        let (seconds, micros) = (self.now.seconds(), self.now.micros() % 1_000_000);
        let mut line = format!("{seconds}.{micros:06} [0 {from}]");
        for (index, arg) in args.iter().enumerate() {
            line.push(' ');
            let hidden = (spec.hides)(args, index);
            push_quoted(&mut line, if hidden { b"(redacted)" } else { arg });
        }
        let line = Reply::Simple(line.into());
        for monitor in self.monitors.clone() {
            self.send_to_client(monitor, &line);
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn a_monitor_sees_what_others_ran_and_touches_no_key() {
        let mut server = TestServer::start();
        let (eye, other) = (server.connect(), server.connect());
        assert_eq!(server.send(eye, "MONITOR"), "+OK\r\n");
        server.send(other, "ECHO \"a\\xff\"");
        let line = "+1000.000000 [0 127.0.0.1:40002] \"ECHO\" \"a\\xff\"\r\n";
        assert_eq!(server.output(eye), line);
        server.send(other, "NOSUCH");
        server.send(other, "GET foo");
        server.send(other, "CLIENT LIST");
        assert_eq!(server.output(eye), "");
        server.send(other, "AUTH secret");
        let line = "+1000.000000 [0 127.0.0.1:40002] \"AUTH\" \"(redacted)\"\r\n";
        assert_eq!(server.output(eye), line);
        server.send(other, "HELLO 2 AUTH default secret SETNAME me");
        let line = "+1000.000000 [0 127.0.0.1:40002] \"HELLO\" \"2\" \"AUTH\" \"(redacted)\" \
                    \"(redacted)\" \"SETNAME\" \"me\"\r\n";
        assert_eq!(server.output(eye), line);
        let error = "-ERR Replica can't interact with the keyspace\r\n";
        assert_eq!(server.send(eye, "DBSIZE"), error);
        assert_eq!(
            server.send(eye, "PING"),
            "+PONG\r\n+1000.000000 [0 127.0.0.1:40001] \"PING\"\r\n"
        );
        assert_eq!(server.send(eye, "RESET"), "+RESET\r\n");
        server.send(other, "PING");
        assert_eq!(server.output(eye), "");
    }

    #[test]
    fn what_exec_runs_is_shown_before_exec() {
        let mut server = TestServer::start();
        let (eye, other) = (server.connect(), server.connect());
        server.send(eye, "MONITOR");
        server.send(other, "MULTI");
        server.output(eye);
        server.send(other, "PING");
        assert_eq!(server.output(eye), "");
        server.send(other, "MONITOR");
        let error = "-ERR MONITOR isn't allowed for DENY BLOCKING client";
        assert_eq!(server.send(other, "EXEC"), format!("*2\r\n+PONG\r\n{error}\r\n"));
        let shown = server.output(eye);
        let (ping, exec) = (shown.find("\"PING\""), shown.find("\"EXEC\""));
        assert!(ping.is_some() && ping < exec, "{shown}");
    }
}
