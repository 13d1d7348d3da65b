//! Access control lists (ACL): users and their permissions.
//!
//! The rule (Redis 7.0, `acl.c`): the user `default` always exists, and clients that have not
//! authenticated act as that user. Until its rules are changed it has all permissions, and its
//! password is `requirepass`. Changing that setting makes the new value its only password. CONFIG
//! REWRITE persists the users; they are not replicated.
//!
//! How we differ: there is no ACL file.

mod check;
pub(super) mod clients;
mod commands;
mod describe;
mod log;
mod selector;
mod sha256;
pub(super) mod subcommands;
mod user;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use super::Config;
use super::auth::AuthState;

pub(super) use check::AclDenied;
use log::AclLog;
use user::{Passwords, State, User};

/// The name of the user that always exists.
pub(super) const DEFAULT_USER: Bytes = Bytes::from_static(b"default");

/// Users by name.
pub type Users = BTreeMap<Bytes, Arc<User>>;

/// The ACL state of a server: its users and the ACL log.
#[derive(Clone, Debug)]
pub(super) struct Acl {
    users: Users,
    /// Whether any user lacks some permission. If not, ACL checks are skipped.
    has_restrictions: bool,
    /// The authentication state in which new clients start.
    default_auth: AuthState,
    /// The value of `requirepass` that was last applied to the user `default`.
    require_pass: String,
    log: AclLog,
}

impl Acl {
    /// Creates the ACL state of a server that starts with `config`.
    pub(super) fn new(config: &Config) -> Acl {
        let users =
            if config.users.is_empty() { default_users(config) } else { config.users.clone() };
        let require_pass = config.require_pass.clone();
        let mut acl = Acl {
            users,
            has_restrictions: false,
            default_auth: AuthState::Authenticated,
            require_pass,
            log: AclLog::default(),
        };
        acl.refresh_cache();
        acl
    }

    /// Returns the users for CONFIG REWRITE to persist; empty if `config` alone yields the same
    /// users.
    pub(super) fn users_to_persist(&self, config: &Config) -> Users {
        if self.users == default_users(config) { Users::default() } else { self.users.clone() }
    }

    /// Applies a changed `requirepass` to the user `default`.
    pub(super) fn apply_config(&mut self, config: &Config) {
        if self.require_pass == config.require_pass {
            return;
        }
        self.require_pass = config.require_pass.clone();
        let mut user = self.default_user().clone();
        user.set_only_password(&config.require_pass);
        self.put(DEFAULT_USER, user);
    }

    /// Whether any user lacks some permission.
    pub(super) fn has_restrictions(&self) -> bool {
        self.has_restrictions
    }

    /// Returns the authentication state in which a new client starts
    /// (`networking.c: clientSetDefaultAuth`).
    pub(super) fn default_auth(&self) -> AuthState {
        self.default_auth
    }

    /// Whether `default` has a password.
    pub(super) fn has_password(&self) -> bool {
        self.default_user().passwords != Passwords::Any
    }

    pub(super) fn accepts(&self, name: &[u8], password: &[u8]) -> bool {
        self.user(name).is_some_and(|user| user.accepts(password))
    }

    pub(super) fn user(&self, name: &[u8]) -> Option<&User> {
        self.users.get(&Bytes::copy_from_slice(name)).map(|user| &**user)
    }

    /// The names of all users but `default`.
    pub(super) fn added_users(&self) -> impl Iterator<Item = &Bytes> {
        self.users.keys().filter(|name| **name != DEFAULT_USER)
    }

    fn default_user(&self) -> &User {
        self.user(&DEFAULT_USER).expect("it cannot be deleted")
    }

    fn put(&mut self, name: Bytes, user: User) {
        self.users.insert(name, Arc::new(user));
        self.refresh_cache();
    }

    fn remove(&mut self, name: &Bytes) -> Option<Arc<User>> {
        let removed = self.users.remove(name);
        self.refresh_cache();
        removed
    }

    /// Recomputes the cached `restrains` and `newcomer` after the users changed.
    fn refresh_cache(&mut self) {
        self.has_restrictions = !self.users.values().all(|user| user.is_unrestricted());
        let is_open = !self.has_password() && self.default_user().state == State::On;
        self.default_auth = if is_open { AuthState::Authenticated } else { AuthState::Required };
    }
}

/// Returns the users of a server without ACL rules: only `default`.
fn default_users(config: &Config) -> Users {
    [(DEFAULT_USER, Arc::new(User::default_user(&config.require_pass)))].into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::test_client::TestServer;

    #[test]
    fn the_password_of_the_default_user_follows_the_setting() {
        let mut server = TestServer::start();
        let conn = server.connect();
        for (line, reply) in [
            ("CONFIG SET requirepass a", "+OK\r\n"),
            ("ACL SETUSER default >b", "+OK\r\n"),
            ("AUTH a", "+OK\r\n"),
            ("AUTH b", "+OK\r\n"),
            ("CONFIG SET requirepass a maxclients 99", "+OK\r\n"),
            ("AUTH b", "+OK\r\n"),
            ("CONFIG SET requirepass c", "+OK\r\n"),
            ("AUTH b", "-WRONGPASS invalid username-password pair or user is disabled.\r\n"),
            ("ACL SETUSER default off", "+OK\r\n"),
            ("AUTH c", "-WRONGPASS invalid username-password pair or user is disabled.\r\n"),
            ("PING", "+PONG\r\n"),
        ] {
            assert_eq!(server.send(conn, line), reply, "{line}");
        }
        let late = server.connect();
        assert_eq!(server.send(late, "PING"), "-NOAUTH Authentication required.\r\n");
    }

    #[test]
    fn users_are_there_again_after_a_start() {
        let mut config = Config { require_pass: "a".to_owned(), ..Config::default() };
        let mut acl = Acl::new(&config);
        assert!(acl.users_to_persist(&config).is_empty() && !acl.has_restrictions());
        let mut user = User::default_user("b");
        user.state = State::Off;
        acl.put(Bytes::from("bob"), user);
        config.users = acl.users_to_persist(&config);
        let again = Acl::new(&config);
        assert_eq!(again.users, acl.users);
        assert!(again.accepts(b"default", b"a") && !again.accepts(b"bob", b"b"));
    }
}
