//! Client authentication: AUTH and HELLO.
//!
//! The rule (Redis 7.0, `acl.c: authCommand, authRequired`, `networking.c: helloCommand`): a new
//! client is the user `default`, and is authenticated if that user has no password (`requirepass`).
//! Otherwise it must authenticate first, as any user; until then it may send only AUTH, HELLO, QUIT
//! and RESET, with tight protocol limits. An authenticated client stays so, even if the password
//! changes, until RESET. Failures are recorded in ACL LOG.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Group, Protocol, Reply, Spec};

use super::Server;
use super::acl::DEFAULT_USER;
use super::acl::clients::log_auth_failure;
use super::client::Client;
use super::commands::{CONNECTED, Handler, NO_AUTH_OK, ServerCommand, arg_text};
use crate::server::commands::role;

/// Whether a client is authenticated, by a password or because none was required when it connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AuthState {
    Authenticated,
    Required,
}

pub(super) const COMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: Spec {
            name: "auth",
            arity: -2,
            flags: NO_AUTH_OK,
            usage: "[username] password",
            summary: "Authenticate the connection.",
            group: Group::Connection,
            hides: |args, place| args.len() <= 3 && place > 0,
            ..Spec::BLANK
        },
        run: Handler::Reply(auth),
    },
    ServerCommand {
        spec: Spec {
            name: "hello",
            arity: -1,
            flags: NO_AUTH_OK,
            usage: "[protover [AUTH username password] [SETNAME clientname]]",
            summary: "Negotiate the protocol version, and optionally authenticate.",
            since: "6.0.0",
            group: Group::Connection,
            hides: |args, place| Spec::is_after(args, "auth", 2, place, 2),
            ..Spec::BLANK
        },
        run: Handler::Reply(hello),
    },
];

fn auth(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let (user, password) = match args {
        [_, _] if !server.acl.has_password() => {
            return Err(Reply::error(
                "ERR AUTH <password> called without any password configured for the default user. \
                 Are you sure your configuration is correct?",
            ));
        }
        [_, password] => (&DEFAULT_USER[..], password),
        [_, user, password] => (&user[..], password),
        _ => return Err(Reply::syntax_error()),
    };
    server.authenticate(conn, &args[0], (user, password))?;
    Ok(Reply::ok())
}

fn hello(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    let protocol = args.get(1).map(|version| match hashslot_store::parse_integer(version) {
        Some(2) => Ok(Protocol::Resp2),
        Some(3) => Ok(Protocol::Resp3),
        Some(_) => Err(Reply::error("NOPROTO unsupported protocol version")),
        None => Err(Reply::error("ERR Protocol version is not an integer or out of range")),
    });
    let protocol = protocol.transpose()?;
    apply_hello_options(server, conn, args)?;
    if server.client(conn).is_some_and(|client| server.auth_required(client)) {
        return Err(Reply::error(
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the \
             HELLO AUTH <user> <pass> option can be used to authenticate the client and select the \
             RESP protocol version at the same time",
        ));
    }
    let client = server.client_mut(conn).expect(CONNECTED);
    if let Some(protocol) = protocol {
        client.protocol = protocol;
    }
    Ok(role::hello(server, conn))
}

/// Applies the options of HELLO in order. An error does not undo earlier options.
fn apply_hello_options(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Result<(), Reply> {
    let mut options = args.get(2..).unwrap_or_default();
    while let [option, values @ ..] = options {
        options = match values {
            [user, password, rest @ ..] if option.eq_ignore_ascii_case(b"AUTH") => {
                server.authenticate(conn, &args[0], (user, password))?;
                rest
            }
            [name, rest @ ..] if option.eq_ignore_ascii_case(b"SETNAME") => {
                super::commands::client::check_name(name)?;
                server.client_mut(conn).expect(CONNECTED).name = name.clone();
                rest
            }
            _ => {
                let option = arg_text(option);
                return Err(Reply::error(format!("ERR Syntax error in HELLO option '{option}'")));
            }
        };
    }
    Ok(())
}

impl Server {
    /// Whether a client must authenticate before it can run other commands.
    pub(super) fn auth_required(&self, client: &Client) -> bool {
        client.login == AuthState::Required && self.acl.default_auth() == AuthState::Required
    }

    /// Authenticates a client as `user`. `Err` is the error reply; `command` is the command name
    /// for the ACL log.
    pub(super) fn authenticate(
        &mut self,
        conn: ConnId,
        command: &[u8],
        (user, password): (&[u8], &[u8]),
    ) -> Result<(), Reply> {
        if !self.acl.accepts(user, password) {
            log_auth_failure(self, conn, command, user);
            let error = "WRONGPASS invalid username-password pair or user is disabled.";
            return Err(Reply::error(error));
        }
        if let Some(client) = self.client_mut(conn) {
            client.login = AuthState::Authenticated;
            client.user = Bytes::copy_from_slice(user);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    const WRONG: &str = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

    #[test]
    fn unauthenticated_clients_are_restricted() {
        let mut server = TestServer::start();
        let early = server.connect();
        assert_eq!(server.send(early, "CONFIG SET requirepass sesame"), "+OK\r\n");
        assert_eq!(server.send(early, "PING"), "+PONG\r\n");
        let late = server.connect();
        let missing = "-NOAUTH Authentication required.\r\n";
        for (line, reply) in [
            ("PING", missing),
            ("COMMAND COUNT", missing),
            ("GET", "-ERR wrong number of arguments for 'get' command\r\n"),
            ("AUTH x", WRONG),
            ("AUTH nobody sesame", WRONG),
            ("HELLO 3 AUTH default x", WRONG),
            ("HELLO 4", "-NOPROTO unsupported protocol version\r\n"),
            ("RESET", "+RESET\r\n"),
            ("AUTH sesame", "+OK\r\n"),
            ("PING", "+PONG\r\n"),
            ("RESET", "+RESET\r\n"),
            ("PING", missing),
            ("AUTH default sesame", "+OK\r\n"),
            ("PING", "+PONG\r\n"),
            ("CONFIG SET requirepass \"\"", "+OK\r\n"),
            ("AUTH default whatever", "+OK\r\n"),
        ] {
            assert_eq!(server.send(late, line), reply, "{line}");
        }
    }
}
