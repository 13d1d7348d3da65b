//! The subcommands of ACL.
//!
//! The rule (Redis 7.0, `acl.c: aclCommand`). How we differ: GENPASS uses the server's seeded RNG,
//! so that runs are reproducible. Its passwords must not be used outside the simulation.

use std::fmt::Write;

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Categories, Flags, Group, Reply, Spec};

use super::clients::cut_off_by;
use super::commands::Table;
use super::selector::{Allowed, Basis, has_spaces};
use super::user::User;
use super::{DEFAULT_USER, check, describe};
use crate::server::Server;
use crate::server::commands::{
    self, ADMIN, ANY_DATA, CONNECTED, Done, Run, ServerRow, help, introspection, typed,
    wrong_subcommand,
};
use crate::server::connection::Answer;
use crate::server::mode::Mode;

const fn spec(name: &'static str, arity: i32, usage: &'static str, summary: &'static str) -> Spec {
    const COMMON: Spec = Spec { flags: ADMIN, since: "6.0.0", group: Group::Server, ..Spec::BLANK };
    Spec { name, arity, usage, summary, ..COMMON }
}

/// Removes the `admin` flag from a subcommand's spec.
const fn common(spec: Spec) -> Spec {
    Spec { flags: ANY_DATA.with(Flags::NOSCRIPT), ..spec }
}

pub(in crate::server) const ROWS: &[ServerRow] = &[
    ServerRow {
        spec: common(spec("acl|cat", -2, "[category]", "The categories, or the commands in one.")),
        run: Run::Asks(|_, mode, _, args| categories(mode, args)),
    },
    ServerRow {
        spec: spec("acl|deluser", -3, "username [username ...]", "Remove users."),
        run: Run::Answer(delete),
    },
    ServerRow {
        spec: Spec {
            since: "7.0.0",
            ..spec("acl|dryrun", -4, "username command [arg ...]", "Whether a user may say this.")
        },
        run: Run::Asks(dry_run),
    },
    ServerRow {
        spec: common(spec("acl|genpass", -2, "[bits]", "A password that is hard to guess.")),
        run: Run::Reply(make_password),
    },
    ServerRow {
        spec: spec("acl|getuser", 3, "username", "What is known of a user."),
        run: Run::Asks(|server, mode, _, args| {
            let user = server.acl.user(&args[2]);
            Ok(user.map_or(Reply::Null, |user| describe::details(&table(mode), user)).into())
        }),
    },
    ServerRow {
        spec: Spec { flags: ANY_DATA, ..spec("acl|help", 2, "", "What there is of this command.") },
        run: Run::Reply(|_, _, _| Ok(help::lines(help::ACL))),
    },
    ServerRow {
        spec: spec("acl|list", 2, "", "The rules of all users."),
        run: Run::Asks(|server, mode, _, _| {
            let table = table(mode);
            let users = server.acl.users.iter();
            let lines = users.map(|(name, user)| Reply::bulk(describe::line(&table, name, user)));
            Ok(Reply::Array(lines.collect()).into())
        }),
    },
    ServerRow { spec: spec("acl|load", 2, "", "Read the users from a file."), run: no_file() },
    ServerRow {
        spec: spec("acl|log", -2, "[count|RESET]", "Who was refused, and why."),
        run: Run::Reply(log),
    },
    ServerRow { spec: spec("acl|save", 2, "", "Write the users into a file."), run: no_file() },
    ServerRow {
        spec: Spec {
            hides: |_, place| place >= 2,
            ..spec("acl|setuser", -3, "username [rule [rule ...]]", "Make or change a user.")
        },
        run: Run::Asks(set),
    },
    ServerRow {
        spec: spec("acl|users", 2, "", "The names of all users."),
        run: Run::Reply(|server, _, _| {
            Ok(Reply::Array(server.acl.users.keys().cloned().map(Reply::Bulk).collect()))
        }),
    },
    ServerRow {
        spec: common(spec("acl|whoami", 2, "", "The user of this connection.")),
        run: Run::Reply(|server, conn, _| {
            Ok(Reply::Bulk(server.client(conn).expect(CONNECTED).user.clone()))
        }),
    },
];

const fn no_file() -> Run {
    Run::Reply(|_, _, _| {
        Err(Reply::error(
            "ERR This Redis instance is not configured to use an ACL file. You may want to specify \
             users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have \
             a Redis configuration file set) in order to store users in the Redis configuration.",
        ))
    })
}

fn table(mode: &dyn Mode) -> Table {
    Table::new(introspection::everything(mode))
}

fn categories(mode: &dyn Mode, args: &[Bytes]) -> Done {
    let names = match &args[2..] {
        [] => Categories::all_names().map(Reply::bulk).collect(),
        [name] => {
            let unknown = || Reply::error(format!("ERR Unknown category '{}'", typed(name)));
            introspection::names_in(mode, Categories::named(name).ok_or_else(unknown)?)
        }
        _ => return Err(wrong_subcommand(args)),
    };
    Ok(Reply::Array(names).into())
}

fn set(server: &mut Server, mode: &mut dyn Mode, conn: ConnId, args: &[Bytes]) -> Done {
    let (name, rules) = (&args[2], &args[3..]);
    if has_spaces(name) {
        return Err(Reply::error("ERR Usernames can't contain spaces or null characters"));
    }
    let everywhere = server.config.shown.contains_key("acl-pubsub-default");
    let channels = if everywhere { Allowed::All } else { Allowed::NOTHING };
    let basis = Basis { table: table(mode), channels };
    let before = server.acl.user(name);
    let after = User::following(before, &basis, rules)?;
    let lost = before.map(|before| cut_off_by(server, name, before, &after)).unwrap_or_default();
    server.acl.put(name.clone(), after);
    Ok(answer_and_end(server, conn, Reply::ok(), &lost))
}

fn delete(server: &mut Server, conn: ConnId, args: &[Bytes]) -> Done {
    let names = &args[2..];
    if names.contains(&DEFAULT_USER) {
        return Err(Reply::error("ERR The 'default' user cannot be removed"));
    }
    let mut deleted = 0;
    let mut lost = Vec::new();
    for name in names {
        if server.acl.remove(name).is_some() {
            deleted += 1;
            lost.extend(server.clients_of(name));
        }
    }
    Ok(answer_and_end(server, conn, Reply::Integer(deleted), &lost))
}

/// Replies to `conn` and closes the connections in `lost`. If `conn` is among them, it is closed
/// after the reply.
fn answer_and_end(server: &mut Server, conn: ConnId, reply: Reply, lost: &[ConnId]) -> Answer {
    lost.iter().filter(|&&other| other != conn).for_each(|&other| server.end_client(other));
    if !lost.contains(&conn) {
        return reply.into();
    }
    server.reply_to_client(conn, &reply);
    server.close_after_reply(conn);
    Answer::Nothing
}

fn dry_run(server: &mut Server, mode: &mut dyn Mode, _: ConnId, args: &[Bytes]) -> Done {
    let call = &args[3..];
    let Some(user) = server.acl.user(&args[2]) else {
        return Err(Reply::error(format!("ERR User '{}' not found", typed(&args[2]))));
    };
    let family = || commands::family(&call[0]).filter(|_| call.len() == 1);
    let found = commands::find(call, Some(mode)).ok().map(commands::Command::spec);
    let Some(spec) = found.or_else(|| family().map(|family| &family.spec)) else {
        return Err(Reply::error(format!("ERR Command '{}' not found", typed(&call[0]))));
    };
    if let Some(error) = spec.check_arity(call) {
        return Err(error);
    }
    let lack = check::lack(user, spec, call);
    Ok(lack.map_or(Reply::ok(), |lack| lack.in_dry_run(spec, call)).into())
}

fn make_password(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    const BITS_MAX: i64 = 4096;
    const DIGITS_PER_DRAW: usize = 16;
    let bits = match &args[2..] {
        [] => 256,
        [bits] => hashslot_store::integer_argument(bits)?,
        _ => return Err(wrong_subcommand(args)),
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
        let drawn = server.key_dice.bits();
        write!(password, "{drawn:016x}").expect("a string takes all that is written");
    }
    password.truncate(digits);
    Ok(Reply::bulk(password))
}

fn log(server: &mut Server, _: ConnId, args: &[Bytes]) -> Result<Reply, Reply> {
    const TOLD_USUALLY: i64 = 10;
    let count = match &args[2..] {
        [] => TOLD_USUALLY,
        [word] if word.eq_ignore_ascii_case(b"reset") => {
            server.acl.log.clear();
            return Ok(Reply::ok());
        }
        [count] => hashslot_store::integer_argument(count)?,
        _ => return Err(wrong_subcommand(args)),
    };
    Ok(server.acl.log.tell(count.max(0) as usize, server.now))
}

#[cfg(test)]
mod tests {
    use crate::server::test_client::Server;

    #[test]
    fn a_password_has_as_many_bits_as_are_wanted() {
        let mut server = Server::start();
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
            assert_eq!(server.ask(conn, line).lines().next(), Some(head), "{line}");
        }
        assert_ne!(server.ask(conn, "ACL GENPASS"), server.ask(conn, "ACL GENPASS"));
    }
}
