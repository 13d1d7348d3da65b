//! The DEBUG command: fault injection and inspection of a node.
//!
//! The rule (Redis 7.0, `debug.c: debugCommand`, `cluster.c: clusterProcessPacket`): SLEEP blocks
//! the process for some seconds, like a slow command; a non-numeric argument counts as zero.
//! CLUSTERLINK KILL closes the inbound or outbound link with a peer, or both; the node reopens its
//! own in the next cron run. DROP-CLUSTER-PACKET-FILTER drops one type of bus message, given by its
//! number; the message still counts as received. ERROR replies with an arbitrary error. Submodules
//! handle the subcommands for keys, reply types and internals.
//!
//! How we differ: nodes behave as with `enable-debug-command yes`, and there are no other
//! subcommands. LOG replies OK but discards its text. Where Redis fails an assertion (a missing
//! link, CLUSTERLINK without arguments), this server replies.

pub(super) mod help;
mod internals;
pub(super) mod keys;
pub(super) mod reply;

use bytes::Bytes;
use hashslot_base::{ConnId, SimDuration};
use hashslot_store::{Flags, Group, Reply, Spec};

use crate::io::Effect;
use crate::io::fact::Fact;
use crate::server::Server;
use crate::server::commands::help::lines;
use crate::server::commands::{
    ADMIN, CommandResult, Handler, ServerCommand, subcommand_syntax_error,
};
use crate::server::connection::Response;
use crate::server::mode::Mode;
use crate::server::scripting::DeniedCommands;
use internals::{debug_internals, is_crash};
use keys::debug_keys;
use reply::debug_protocol;

pub(super) const COMMANDS: &[ServerCommand] = &[ServerCommand {
    spec: Spec {
        name: "debug",
        arity: -2,
        flags: ADMIN.with(Flags::PROTECTED),
        // redis-cli sends COMMAND DOCS at startup, so this text is part of recorded runs, and a
        // longer one would change their replay. DEBUG HELP lists all subcommands.
        usage: "SLEEP seconds | CLUSTERLINK KILL to|from|all node-id | \
                DROP-CLUSTER-PACKET-FILTER type",
        summary: "Inspect internals or inject faults, for testing.",
        since: "1.0.0",
        group: Group::Server,
        ..Spec::BLANK
    },
    run: Handler::WithMode(debug),
}];

fn debug(server: &mut Server, mode: &mut dyn Mode, conn: ConnId, args: &[Bytes]) -> CommandResult {
    let is = |place: usize, word: &str| args[place].eq_ignore_ascii_case(word.as_bytes());
    if is_crash(&args[1]) {
        server.out.push(Effect::Exit);
        return Ok(Response::Nothing);
    }
    Ok(Response::Reply(match args.len() {
        2 if is(1, "help") => lines(help::DEBUG),
        3 if is(1, "sleep") => sleep(server, &args[2]),
        3 if is(1, "protocol") => debug_protocol(server, conn, &args[2]),
        3 if is(1, "error") => Reply::error(String::from_utf8_lossy(&args[2])),
        3 if is(1, "log") => Reply::ok(),
        3 if is(1, "set-disable-deny-scripts") => {
            server.scripts.denied =
                if is(2, "0") { DeniedCommands::NoScript } else { DeniedCommands::Nothing };
            Reply::ok()
        }
        _ => {
            let about_keys = debug_keys(server, args);
            let answer = about_keys.or_else(|| mode.debug(server, conn, args));
            let answer = answer.or_else(|| debug_internals(server, args));
            answer.unwrap_or_else(|| subcommand_syntax_error(args))
        }
    }))
}

fn sleep(server: &mut Server, seconds: &[u8]) -> Reply {
    let span = SimDuration::from_micros((leading_number(seconds) * 1e6) as u64);
    server.out.note(Fact::FellAsleep { span_ms: span.millis() });
    server.out.push(Effect::Busy { span, awaits: None });
    server.slow_log.current_duration = span;
    Reply::ok()
}

/// Parses the numeric prefix of `text` like C's `strtod`; 0 if there is none.
pub(super) fn leading_number(text: &[u8]) -> f64 {
    let text = std::str::from_utf8(text).unwrap_or_default().trim_start();
    let is_part = |c: char| c.is_ascii_digit() || matches!(c, '.' | '-' | '+' | 'e' | 'E');
    let end = text.find(|c| !is_part(c)).unwrap_or(text.len());
    (0..=end).rev().find_map(|end| text[..end].parse().ok()).unwrap_or(0.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_read_as_far_as_it_goes() {
        for (text, number) in [
            ("1.5", 1.5),
            (" 2x", 2.0),
            ("1e", 1.0),
            ("1e1", 10.0),
            ("x", 0.0),
            ("", 0.0),
            ("-", 0.0),
            ("-3", -3.0),
        ] {
            assert_eq!(leading_number(text.as_bytes()), number, "{text:?}");
        }
    }
}
