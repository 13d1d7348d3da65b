//! The settings of a Sentinel for one master.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelSetCommand`): numbers must be above 0, except for
//! `master-reboot-down-after-period`, and the paths of scripts cannot be changed while the Sentinel
//! runs. `rename-command` takes two values: a command, and the name under which the Sentinel sends
//! it to all instances of this master (`sentinelInstanceMapCommand`).

use std::collections::BTreeMap;
use std::sync::Arc;

use hashslot_store::{Reply, parse_integer};

use crate::server::config::renames::RENAME_COMMAND;

#[derive(Clone, Debug)]
pub(crate) struct Settings {
    /// How many Sentinels must see the master as down.
    pub quorum: u64,
    pub down_after_ms: u64,
    /// How long a restarted master may go without a PONG; 0 is no limit.
    pub reboot_down_after_ms: u64,
    pub failover_timeout_ms: u64,
    /// How many replicas are reconfigured to a new master at a time.
    pub parallel_syncs: u64,
    /// The `auth-user` for the monitored servers; empty if unset, like the password.
    pub user: String,
    pub password: String,
    pub renames: Renames,
}

/// The names from `rename-command`, by the upper-case name of their command.
#[derive(Clone, Debug, Default)]
pub(crate) struct Renames(Arc<BTreeMap<String, String>>);

impl Renames {
    /// The name under which the Sentinel sends `command`, which is in upper case.
    pub fn name_of<'a>(&'a self, command: &'a str) -> &'a str {
        self.0.get(command).map_or(command, String::as_str)
    }

    fn set(&mut self, command: &str, name: &str) {
        Arc::make_mut(&mut self.0).insert(command.to_ascii_uppercase(), name.to_owned());
    }
}

/// The kind of option that SENTINEL SET changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Changed {
    Number,
    User,
    Password,
    Rename,
}

enum OptionKind {
    /// A number, with its minimum.
    Number(i64, fn(&mut Settings) -> &mut u64),
    Login(fn(&mut Settings) -> &mut String, Changed),
    Rename,
    Refused(&'static str),
}

const SCRIPT: OptionKind = OptionKind::Refused(
    "ERR Reconfiguration of scripts path is denied for security reasons. Check the \
     deny-scripts-reconfig configuration directive in your Sentinel configuration",
);
pub(super) const UNSUPPORTED_ERROR: &str = "ERR hashslot does not simulate this option of Sentinel";

const OPTIONS: &[(&str, OptionKind)] = &[
    ("quorum", OptionKind::Number(1, |settings| &mut settings.quorum)),
    ("down-after-milliseconds", OptionKind::Number(1, |settings| &mut settings.down_after_ms)),
    ("failover-timeout", OptionKind::Number(1, |settings| &mut settings.failover_timeout_ms)),
    ("parallel-syncs", OptionKind::Number(1, |settings| &mut settings.parallel_syncs)),
    ("auth-user", OptionKind::Login(|settings| &mut settings.user, Changed::User)),
    ("auth-pass", OptionKind::Login(|settings| &mut settings.password, Changed::Password)),
    ("notification-script", SCRIPT),
    ("client-reconfig-script", SCRIPT),
    (RENAME_COMMAND, OptionKind::Rename),
    (
        "master-reboot-down-after-period",
        OptionKind::Number(0, |settings| &mut settings.reboot_down_after_ms),
    ),
];

impl Settings {
    pub fn new(quorum: u64) -> Settings {
        Settings {
            quorum,
            down_after_ms: 30_000,
            reboot_down_after_ms: 0,
            failover_timeout_ms: 180_000,
            parallel_syncs: 1,
            user: String::new(),
            password: String::new(),
            renames: Renames::default(),
        }
    }

    /// The number of values that the option `name` takes.
    pub fn arity(name: &str) -> usize {
        if name.eq_ignore_ascii_case(RENAME_COMMAND) { 2 } else { 1 }
    }

    /// Sets one option; the error is the reply.
    pub(super) fn set(&mut self, name: &str, values: &[String]) -> Result<Changed, Reply> {
        let entry = OPTIONS.iter().find(|(known, _)| name.eq_ignore_ascii_case(known));
        let wrong = |what: &str| Reply::error(format!("ERR {what} for SENTINEL SET '{name}'"));
        let value = values.first().filter(|_| values.len() == Settings::arity(name));
        let ((_, kind), value) =
            entry.zip(value).ok_or_else(|| wrong("Unknown option or number of arguments"))?;
        match *kind {
            OptionKind::Number(min, field) => {
                let number = parse_integer(value.as_bytes()).filter(|&number| number >= min);
                let number = number.ok_or_else(|| wrong(&format!("Invalid argument '{value}'")))?;
                *field(self) = number.unsigned_abs();
                Ok(Changed::Number)
            }
            OptionKind::Login(field, changed) => {
                field(self).clone_from(value);
                Ok(changed)
            }
            OptionKind::Rename if values.iter().any(String::is_empty) => {
                Err(wrong("Invalid argument ''"))
            }
            OptionKind::Rename => {
                self.renames.set(value, &values[1]);
                Ok(Changed::Rename)
            }
            OptionKind::Refused(error) => Err(Reply::error(error)),
        }
    }
}
