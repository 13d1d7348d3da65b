//! ACL checks for connected clients, and disconnection after a rule change.
//!
//! The rule (Redis 7.0, `acl.c: ACLFreeUserAndKillClients, ACLKillPubsubClientsIfNeeded`): the
//! connections of a deleted user are closed; a client that deletes its own user gets its reply
//! first. A client subscribed to a channel or pattern that its user may no longer access is
//! disconnected too. All other clients continue under the new rules.
//!
//! How we differ: of a replica's commands only PSYNC is checked, and after a denial the replica
//! retries once a second, not immediately.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{KeyAccess, Spec, glob_matches};

use super::check::{AclDenied, check_user, has_unrestricted_key_access};
use super::log::Denial;
use super::selector::{Allowed, Channels};
use super::user::User;
use crate::server::client::Client;
use crate::server::pubsub::SubscriptionKind;
use crate::server::{Server, commands};

/// Checks a command against the ACL rules of the client's user. Returns `None` if it is allowed.
pub(in crate::server) fn check_permissions(
    server: &Server,
    client: &Client,
    spec: &Spec,
    args: &[Bytes],
) -> Option<AclDenied> {
    if !server.acl.has_restrictions() {
        return None;
    }
    check_user(server.acl.user(&client.user)?, spec, args)
}

impl Server {
    /// Returns the user of a client that sends AUTH with these credentials, and the name of the
    /// command in `args`, if that user may not run it.
    pub(crate) fn missing_permission(
        &self,
        (user, password): (&str, &str),
        args: &[Bytes],
    ) -> Option<(String, &'static str)> {
        let is_accepted =
            !password.is_empty() && self.acl.accepts(user.as_bytes(), password.as_bytes());
        let user = if is_accepted { user } else { "default" };
        let spec = commands::lookup_command(args, None).ok()?.spec();
        check_user(self.acl.user(user.as_bytes())?, spec, args)?;
        Some((user.to_owned(), spec.name))
    }
}

/// Returns whether a client's command may read all keys or only those among its arguments.
pub(in crate::server) fn key_access(
    server: &Server,
    conn: ConnId,
    spec: &Spec,
    args: &[Bytes],
) -> KeyAccess {
    let user = || server.acl.user(&server.client(conn)?.user);
    let is_free = !server.acl.has_restrictions()
        || user().is_none_or(|user| has_unrestricted_key_access(user, spec, args));
    if is_free { KeyAccess::AllKeys } else { KeyAccess::NamedKeys }
}

/// Records a denied command in the ACL log.
pub(in crate::server) fn log_denial(
    server: &mut Server,
    conn: ConnId,
    denial: AclDenied,
    (spec, args): (&Spec, &[Bytes]),
) {
    let Some(client) = server.client_or_replica(conn) else { return };
    let context = if server.scripts.is_running() { "lua" } else { context(client) };
    let whose = (context, client.user.clone());
    log(server, conn, Denial::from_command(denial, spec, args, whose));
}

/// Whether the replica's user may run the replication command `command`. Logs a denial.
pub(in crate::server) fn may_replicate(
    server: &mut Server,
    conn: ConnId,
    command: &'static str,
) -> bool {
    if !server.acl.has_restrictions() {
        return true;
    }
    let call = [Bytes::from_static(command.as_bytes())];
    let denial = server.client_or_replica(conn).and_then(|client| {
        let spec = commands::lookup_command(&call, None).ok()?.spec();
        check_permissions(server, client, spec, &call).map(|denial| (denial, spec))
    });
    if let Some((denial, spec)) = denial {
        log_denial(server, conn, denial, (spec, &call));
    }
    denial.is_none()
}

/// Records a failed authentication in the ACL log; `command` is the command name.
pub(in crate::server) fn log_auth_failure(
    server: &mut Server,
    conn: ConnId,
    command: &[u8],
    user: &[u8],
) {
    let Some(client) = server.client(conn) else { return };
    let context = context(client);
    let (object, user) = (Bytes::copy_from_slice(command), Bytes::copy_from_slice(user));
    log(server, conn, Denial { reason: "auth", context, object, user });
}

fn context(client: &Client) -> &'static str {
    if client.queue().is_some() { "multi" } else { "toplevel" }
}

fn log(server: &mut Server, conn: ConnId, refusal: Denial) {
    let max_len = server.config.integer("acllog-max-len");
    let client = server.client_info_string(conn);
    server.acl.log.add(refusal, server.now, client, max_len.try_into().unwrap_or(usize::MAX));
}

/// Returns the clients of user `name` whose subscriptions the new rules no longer allow.
pub(super) fn clients_to_kill(
    server: &Server,
    name: &[u8],
    before: &User,
    after: &User,
) -> Vec<ConnId> {
    let Some(allowed) = allowed_channels(after) else { return Vec::new() };
    let is_kept = |channel: &Bytes| allowed.contains(&channel);
    if allowed_channels(before).is_some_and(|before| before.into_iter().all(is_kept)) {
        return Vec::new();
    }
    let matches = |channel: &Bytes| allowed.iter().any(|pattern| glob_matches(pattern, channel));
    let may_go_on = |conn| {
        server.pubsub.names_of(conn, SubscriptionKind::Pattern).iter().all(is_kept)
            && server.pubsub.names_of(conn, SubscriptionKind::Channel).iter().all(matches)
            && server.pubsub.names_of(conn, SubscriptionKind::Shard).iter().all(matches)
    };
    let own = server.clients().filter(|(_, client)| client.user == name);
    own.map(|(conn, _)| conn).filter(|&conn| !may_go_on(conn)).collect()
}

/// Returns the channel patterns allowed by any selector, or `None` if one allows all channels.
fn allowed_channels(user: &User) -> Option<Vec<&Bytes>> {
    let mut all = Vec::new();
    for selector in user.selectors() {
        match &selector.channels {
            Channels::All => return None,
            Allowed::Matching(patterns) => all.extend(patterns),
        }
    }
    Some(all)
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn what_a_user_may_not_do_is_refused_and_logged() {
        let mut server = TestServer::start_standalone();
        let (admin, bob) = (server.connect(), server.connect());
        server.send(admin, "ACL SETUSER bob on >secret ~b* +get +set +multi +exec +publish");
        let no_command = "NOPERM this user has no permissions to run the 'del' command\r\n";
        for (line, reply) in [
            ("AUTH bob x", "-WRONGPASS invalid username-password pair or user is disabled.\r\n"),
            ("AUTH bob secret", "+OK\r\n"),
            ("SET b 1", "+OK\r\n"),
            ("DEL b", &format!("-{no_command}")),
            (
                "SET a 1",
                "-NOPERM this user has no permissions to access one of the keys used as \
                 arguments\r\n",
            ),
            (
                "PUBLISH a 1",
                "-NOPERM this user has no permissions to access one of the channels used as \
                 arguments\r\n",
            ),
            ("MULTI", "+OK\r\n"),
            ("DEL b", &format!("-{no_command}")),
            ("EXEC", "-EXECABORT Transaction discarded because of previous errors.\r\n"),
        ] {
            assert_eq!(server.send(bob, line), reply, "{line}");
        }
        let log = server.send(admin, "ACL LOG");
        let words: Vec<&str> = log.lines().filter(|line| !line.starts_with(['$', '*'])).collect();
        let objects: Vec<_> =
            words.chunks(14).map(|entry| (entry[3], entry[5], entry[7])).collect();
        assert_eq!(
            objects,
            [
                ("command", "multi", "del"),
                ("channel", "toplevel", "a"),
                ("key", "toplevel", "a"),
                ("command", "toplevel", "del"),
                ("auth", "toplevel", "AUTH"),
            ]
        );
    }

    #[test]
    fn a_queued_call_is_checked_again_when_it_runs() {
        let mut server = TestServer::start_standalone();
        let (admin, bob) = (server.connect(), server.connect());
        server.send(admin, "ACL SETUSER bob on nopass ~* +@all");
        for line in ["AUTH bob x", "MULTI", "SET a 1", "GET a"] {
            server.send(bob, line);
        }
        server.send(admin, "ACL SETUSER bob -set");
        let refused = "-NOPERM ACLs rules changed between the moment the transaction was \
                       accumulated and the EXEC call. This command is no longer allowed for the \
                       following reason: no permission to execute the command or subcommand";
        assert_eq!(server.send(bob, "EXEC"), format!("*2\r\n{refused}\r\n$-1\r\n"));
    }

    #[test]
    fn reading_unnamed_keys_requires_all_keys() {
        let mut server = TestServer::start_standalone();
        let (admin, bob) = (server.connect(), server.connect());
        server.send(admin, "RPUSH l 1");
        server.send(admin, "ACL SETUSER bob on nopass ~l +sort");
        server.send(bob, "AUTH bob x");
        let denied = "option of SORT denied due to insufficient ACL permissions.";
        assert_eq!(server.send(bob, "SORT l BY w*"), format!("-ERR BY {denied}\r\n"));
        assert_eq!(server.send(bob, "SORT l GET #"), format!("-ERR GET {denied}\r\n"));
        server.send(admin, "ACL SETUSER bob %R~*");
        assert_eq!(server.send(bob, "SORT l BY w* GET #"), "*1\r\n$1\r\n1\r\n");
    }

    #[test]
    fn a_rule_change_kills_forbidden_subscribers() {
        for (rules, stays) in [
            ("&a* &b &c", true),
            ("allchannels", true),
            ("resetchannels &a* &b", true),
            ("resetchannels &a*", false),
            ("resetchannels &a &b", false),
            ("off -@all", true),
        ] {
            let mut server = TestServer::start();
            let (admin, bob) = (server.connect(), server.connect());
            server.send(admin, "ACL SETUSER bob on nopass +@all &a* &b");
            for line in ["AUTH bob x", "PSUBSCRIBE a*", "SUBSCRIBE b"] {
                server.send(bob, line);
            }
            assert_eq!(server.send(admin, &format!("ACL SETUSER bob {rules}")), "+OK\r\n");
            assert_eq!(server.send(admin, "CLIENT LIST").contains("user=bob"), stays, "{rules}");
        }
    }

    #[test]
    fn a_deleted_user_has_no_clients() {
        let mut server = TestServer::start();
        let (admin, bob) = (server.connect(), server.connect());
        server.send(admin, "ACL SETUSER bob on nopass +@all");
        server.send(bob, "AUTH bob x");
        assert_eq!(server.send(bob, "ACL WHOAMI"), "$3\r\nbob\r\n");
        assert_eq!(server.send(bob, "ACL DELUSER bob nobody"), ":1\r\n");
        assert_eq!(server.send(bob, "PING"), "");
        assert!(!server.send(admin, "CLIENT LIST").contains("user=bob"));
        let error = "-ERR The 'default' user cannot be removed\r\n";
        assert_eq!(server.send(admin, "ACL DELUSER default"), error);
    }
}
