//! DEBUG: what a person does to a node to see what comes of it.
//!
//! The rule (Redis 7.0, `debug.c: debugCommand`, `cluster.c: clusterProcessPacket`): SLEEP stops
//! the process for some seconds, as a call that takes too long would; a text that is no number is
//! zero. CLUSTERLINK KILL ends the links with a peer, one way or both; the node opens its own again
//! at the next tick. DROP-CLUSTER-PACKET-FILTER makes the node deaf to one type of bus message,
//! given by its number; it is counted as received all the same. ERROR answers with any error.
//! `keys` has what is about keys, `reply` the kinds of replies, `internals` what lies behind both.
//!
//! How we differ: nodes run as with `enable-debug-command yes`, and there are no other subcommands.
//! LOG is answered, and its text is not kept. Where the real server ends with a failed assertion (a
//! link that is not there, CLUSTERLINK without more words), this one answers.

pub(in crate::server) mod help;
mod internals;
pub(in crate::server) mod keys;
pub(in crate::server) mod reply;

use bytes::Bytes;

use crate::data::{Flags, Group, Reply, Spec};
use crate::port::Effect;
use crate::port::fact::Fact;
use crate::server::Server;
use crate::server::commands::help::lines;
use crate::server::commands::{ADMIN, Done, Run, ServerRow, wrong_subcommand};
use crate::server::connection::Answer;
use crate::server::mode::Mode;
use crate::server::script::Denied;
use crate::words::{ConnId, Span};
use internals::{debug_internals, is_fault};
use keys::debug_keys;
use reply::debug_protocol;

pub(in crate::server) const ROWS: &[ServerRow] = &[ServerRow {
    spec: Spec {
        name: "debug",
        arity: -2,
        flags: ADMIN.with(Flags::PROTECTED),
        // redis-cli asks for COMMAND DOCS when it starts. So this text is in recorded runs, and a
        // longer one would change how they replay; DEBUG HELP names all subcommands.
        usage: "SLEEP seconds | CLUSTERLINK KILL to|from|all node-id | \
                DROP-CLUSTER-PACKET-FILTER type",
        summary: "Disturb this node.",
        since: "1.0.0",
        group: Group::Server,
        ..Spec::BLANK
    },
    run: Run::Asks(debug),
}];

fn debug(server: &mut Server, mode: &mut dyn Mode, conn: ConnId, args: &[Bytes]) -> Done {
    let is = |place: usize, word: &str| args[place].eq_ignore_ascii_case(word.as_bytes());
    if is_fault(&args[1]) {
        server.out.push(Effect::Exit);
        return Ok(Answer::Nothing);
    }
    Ok(Answer::One(match args.len() {
        2 if is(1, "help") => lines(help::DEBUG),
        3 if is(1, "sleep") => sleep(server, &args[2]),
        3 if is(1, "protocol") => debug_protocol(server, conn, &args[2]),
        3 if is(1, "error") => Reply::error(String::from_utf8_lossy(&args[2])),
        3 if is(1, "log") => Reply::ok(),
        3 if is(1, "set-disable-deny-scripts") => {
            server.scripts.denied = if is(2, "0") { Denied::Some } else { Denied::Nothing };
            Reply::ok()
        }
        _ => {
            let about_keys = debug_keys(server, args);
            let answer = about_keys.or_else(|| mode.debug(server, conn, args));
            let answer = answer.or_else(|| debug_internals(server, args));
            answer.unwrap_or_else(|| wrong_subcommand(args))
        }
    }))
}

fn sleep(server: &mut Server, seconds: &[u8]) -> Reply {
    let span = Span::from_micros((leading_number(seconds) * 1e6) as u64);
    server.out.note(Fact::FellAsleep { span_ms: span.millis() });
    server.out.push(Effect::Busy { span, awaits: None });
    server.slow_log.taken = span;
    Reply::ok()
}

/// The number that a text begins with, as C's `strtod` reads it; 0 if there is none.
pub(in crate::server) fn leading_number(text: &[u8]) -> f64 {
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
