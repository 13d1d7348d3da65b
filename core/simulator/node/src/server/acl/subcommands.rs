//! The subcommands of ACL.
//!
//! The rule (Redis 7.0, `acl.c: aclCommand`). How we differ: GENPASS uses the server's seeded RNG,
//! so that runs are reproducible. Its passwords must not be used outside the simulation.

use std::fmt::Write;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Categories, Flags, Group, Reply, Spec};

use super::clients::clients_to_kill;
use super::commands::AclCommandTable;
use super::selector::{Allowed, RuleContext, has_spaces};
use super::user::User;
use super::{DEFAULT_USER, check, describe};
use crate::server::Server;
use crate::server::commands::{
    self, ADMIN, CONNECTED, CommandResult, Handler, LOADING_STALE, ServerCommand, arg_text, help,
    introspection, subcommand_syntax_error,
};
use crate::server::connection::Response;
use crate::server::mode::Mode;

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec { flags: ADMIN, since: "6.0.0", group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

/// Removes the `admin` flag from a subcommand's spec.
const fn non_admin(spec: Spec) -> Spec {
    Spec { flags: LOADING_STALE.with(Flags::NOSCRIPT), ..spec }
}

pub(in crate::server) const SUBCOMMANDS: &[ServerCommand] = &[
    ServerCommand {
        spec: non_admin(spec(
            "acl|cat",
            -2,
            "[category]",
            "List ACL categories, or the commands in one.",
        )),
        run: Handler::WithMode(|_, mode, _, args| categories(mode, args)),
    },
    ServerCommand {
        spec: spec("acl|deluser", -3, "username [username ...]", "Delete ACL users."),
        run: Handler::Response(deluser),
    },
    ServerCommand {
        spec: Spec {
            since: "7.0.0",
            ..spec(
                "acl|dryrun",
                -4,
                "username command [arg ...]",
                "Check whether a user may run a command.",
            )
        },
        run: Handler::WithMode(dry_run),
    },
    ServerCommand {
        spec: non_admin(spec("acl|genpass", -2, "[bits]", "Generate a random password.")),
        run: Handler::Reply(genpass),
    },
    ServerCommand {
        spec: spec("acl|getuser", 3, "username", "Get a user's ACL rules."),
        run: Handler::WithMode(|server, mode, _, args| {
            let user = server.acl.user(&args[2]);
            Ok(user.map_or(Reply::Null, |user| describe::getuser_reply(&table(mode), user)).into())
        }),
    },
    ServerCommand {
        spec: Spec { flags: LOADING_STALE, ..spec("acl|help", 2, "", "List the subcommands.") },
        run: Handler::Reply(|_, _, _| Ok(help::lines(help::ACL))),
    },
    ServerCommand {
        spec: spec("acl|list", 2, "", "List all users with their ACL rules."),
        run: Handler::WithMode(|server, mode, _, _| {
            let table = table(mode);
            let users = server.acl.users.iter();
            let lines =
                users.map(|(name, user)| Reply::bulk(describe::describe_user(&table, name, user)));
            Ok(Reply::Array(lines.collect()).into())
        }),
    },
    ServerCommand {
        spec: spec("acl|load", 2, "", "Reload users from the ACL file."),
        run: no_file(),
    },
    ServerCommand {
        spec: spec("acl|log", -2, "[count|RESET]", "List or clear ACL denials."),
        run: Handler::Reply(log),
    },
    ServerCommand { spec: spec("acl|save", 2, "", "Save users to the ACL file."), run: no_file() },
    ServerCommand {
        spec: Spec {
            hides: |_, place| place >= 2,
            ..spec("acl|setuser", -3, "username [rule [rule ...]]", "Create or modify an ACL user.")
        },
        run: Handler::WithMode(setuser),
    },
    ServerCommand {
        spec: spec("acl|users", 2, "", "List all usernames."),
        run: Handler::Reply(|server, _, _| {
            Ok(Reply::Array(server.acl.users.keys().cloned().map(Reply::Bulk).collect()))
        }),
    },
    ServerCommand {
        spec: non_admin(spec("acl|whoami", 2, "", "Get the connection's username.")),
        run: Handler::Reply(|server, conn, _| {
            Ok(Reply::Bulk(server.client(conn).expect(CONNECTED).user.clone()))
        }),
    },
];

const fn no_file() -> Handler {
    Handler::Reply(|_, _, _| {
        Err(Reply::error(
            "ERR This Redis instance is not configured to use an ACL file. You may want to specify \
             users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have \
             a Redis configuration file set) in order to store users in the Redis configuration.",
        ))
    })
}

fn table(mode: &dyn Mode) -> AclCommandTable {
    AclCommandTable::new(introspection::all_specs(mode))
}

fn categories(mode: &dyn Mode, args: &[Bytes]) -> CommandResult {
    let names = match &args[2..] {
        [] => Categories::all_names().map(Reply::bulk).collect(),
        [name] => {
            let unknown = || Reply::error(format!("ERR Unknown category '{}'", arg_text(name)));
            introspection::names_in(mode, Categories::named(name).ok_or_else(unknown)?)
        }
        _ => return Err(subcommand_syntax_error(args)),
    };
    Ok(Reply::Array(names).into())
}

fn setuser(
    server: &mut Server,
    mode: &mut dyn Mode,
    conn: ConnId,
    args: &[Bytes],
) -> CommandResult {
    let (name, rules) = (&args[2], &args[3..]);
    if has_spaces(name) {
        return Err(Reply::error("ERR Usernames can't contain spaces or null characters"));
    }
    let everywhere = server.config.shown.contains_key("acl-pubsub-default");
    let channels = if everywhere { Allowed::All } else { Allowed::NOTHING };
    let context = RuleContext { table: table(mode), channels };
    let before = server.acl.user(name);
    let after = User::with_rules(before, &context, rules)?;
    let to_kill =
        before.map(|before| clients_to_kill(server, name, before, &after)).unwrap_or_default();
    server.acl.put(name.clone(), after);
    Ok(reply_and_kill(server, conn, Reply::ok(), &to_kill))
}

fn deluser(server: &mut Server, conn: ConnId, args: &[Bytes]) -> CommandResult {
    let names = &args[2..];
    if names.contains(&DEFAULT_USER) {
        return Err(Reply::error("ERR The 'default' user cannot be removed"));
    }
    let mut deleted = 0;
    let mut to_kill = Vec::new();
    for name in names {
        if server.acl.remove(name).is_some() {
            deleted += 1;
            to_kill.extend(server.clients_of(name));
        }
    }
    Ok(reply_and_kill(server, conn, Reply::Integer(deleted), &to_kill))
}

/// Replies to `conn` and closes the connections in `to_kill`. If `conn` is among them, it is closed
/// after the reply.
fn reply_and_kill(server: &mut Server, conn: ConnId, reply: Reply, to_kill: &[ConnId]) -> Response {
    to_kill.iter().filter(|&&other| other != conn).for_each(|&other| server.kill_client(other));
    if !to_kill.contains(&conn) {
        return reply.into();
    }
    server.reply_to_client(conn, &reply);
    server.close_after_reply(conn);
    Response::Nothing
}

fn dry_run(server: &mut Server, mode: &mut dyn Mode, _: ConnId, args: &[Bytes]) -> CommandResult {
    let call = &args[3..];
    let Some(user) = server.acl.user(&args[2]) else {
        return Err(Reply::error(format!("ERR User '{}' not found", arg_text(&args[2]))));
    };
    let family = || commands::container(&call[0]).filter(|_| call.len() == 1);
    let found = commands::lookup_command(call, Some(mode)).ok().map(commands::Command::spec);
    let Some(spec) = found.or_else(|| family().map(|family| &family.spec)) else {
        return Err(Reply::error(format!("ERR Command '{}' not found", arg_text(&call[0]))));
    };
    if let Some(error) = spec.check_arity(call) {
        return Err(error);
    }
    let denial = check::check_user(user, spec, call);
    Ok(denial.map_or(Reply::ok(), |denial| denial.dry_run_reply(spec, call)).into())
}

fn genpass(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    const BITS_MAX: i64 = 4096;
    const DIGITS_PER_DRAW: usize = 16;
    let bits = match &args[2..] {
        [] => 256,
        [bits] => hashslot_store::integer_argument(bits)?,
        _ => return Err(subcommand_syntax_error(args)),
    };
    if !(1..=BITS_MAX).contains(&bits) {
        return Err(Reply::error(format!(
            "ERR ACL GENPASS argument must be the number of bits for the output password, a \
             positive number up to {BITS_MAX}"
        )));
    }
    let digits = (bits as usize).div_ceil(4);
    let mut password = String::new();
    for _ in 0..digits.div_ceil(DIGITS_PER_DRAW) {
        let drawn = server.key_rng.next_u64();
        write!(password, "{drawn:016x}").expect("a string takes all that is written");
    }
    password.truncate(digits);
    Ok(Reply::bulk(password))
}

fn log(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    const DEFAULT_COUNT: i64 = 10;
    let count = match &args[2..] {
        [] => DEFAULT_COUNT,
        [word] if word.eq_ignore_ascii_case(b"reset") => {
            server.acl.log.clear();
            return Ok(Reply::ok());
        }
        [count] => hashslot_store::integer_argument(count)?,
        _ => return Err(subcommand_syntax_error(args)),
    };
    Ok(server.acl.log.to_reply(count.max(0) as usize, server.now))
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::TestServer;

    #[test]
    fn a_password_has_as_many_bits_as_are_wanted() {
        let mut server = TestServer::start();
        let conn = server.connect();
        for (line, head) in [
            ("ACL GENPASS", "$64"),
            ("ACL GENPASS 1", "$1"),
            ("ACL GENPASS 5", "$2"),
            ("ACL GENPASS 4096", "$1024"),
            ("ACL GENPASS x", "-ERR value is not an integer or out of range"),
            (
                "ACL GENPASS 0",
                "-ERR ACL GENPASS argument must be the number of bits for the output password, a \
                 positive number up to 4096",
            ),
        ] {
            assert_eq!(server.send(conn, line).lines().next(), Some(head), "{line}");
        }
        assert_ne!(server.send(conn, "ACL GENPASS"), server.send(conn, "ACL GENPASS"));
    }
}
