//! PFDEBUG and PFSELFTEST: the HyperLogLog debugging commands.
//!
//! The rule (Redis 7.0, `hyperloglog.c: pfdebugCommand`): GETREG and TODENSE convert a sparse value
//! to dense, and are propagated if they did. DECODE lists the runs: `z` and `Z` for one-byte and
//! two-byte runs of empty registers, `v` for a rank and its run length.
//!
//! How we differ: on a real server PFSELFTEST runs a self-test for about a second; here it only
//! replies OK.

use super::sparse::Run;
use super::stored::{Form, make_dense};
use super::{HYPERLOGLOG, look_up};
use crate::execute::{Call, Done};
use crate::types::string::WRITE_GROW;
use crate::{Flags, KeySpec, KeyUse, Reply, Row, Spec, c_text};

pub(crate) const ROWS: &[Row] = &[
    Row {
        spec: Spec {
            name: "pfdebug",
            arity: 3,
            flags: WRITE_GROW.with(Flags::ADMIN),
            keys: KeySpec::new(2, 2, 1),
            usage: "subcommand key",
            summary: "Look into a HyperLogLog",
            uses: &[KeyUse::LOOKS_INTO],
            ..HYPERLOGLOG
        },
        run: pfdebug,
    },
    Row {
        spec: Spec {
            name: "pfselftest",
            arity: 1,
            flags: Flags::ADMIN,
            keys: KeySpec::NONE,
            summary: "Test the code for HyperLogLogs",
            ..HYPERLOGLOG
        },
        run: |_| Ok(Reply::ok().into()),
    },
];

fn pfdebug(call: &mut Call) -> Done {
    let (word, key) = (&call.args[1], &call.args[2]);
    let missing = || Reply::error("ERR The specified key does not exist");
    let stored = look_up(call, key)?.ok_or_else(missing)?;
    let form = stored.form;
    let reply = match word.to_ascii_lowercase().as_slice() {
        b"encoding" if form == Form::Dense => Reply::simple("dense"),
        b"encoding" => Reply::simple("sparse"),
        b"decode" if form == Form::Dense => {
            return Err(Reply::error("ERR HLL encoding is not sparse"));
        }
        b"decode" => Reply::bulk(stored.runs().map(shown).collect::<Vec<_>>().join(" ")),
        b"getreg" => {
            let ranks = stored.ranks()?.into_iter();
            let ranks = ranks.map(|rank| Reply::Integer(rank.into())).collect();
            return become_dense(call, form, Reply::Array(ranks));
        }
        b"todense" => {
            return become_dense(call, form, Reply::Integer((form == Form::Sparse).into()));
        }
        _ => {
            let word = String::from_utf8_lossy(c_text(word, word.len()));
            return Err(Reply::error(format!("ERR Unknown PFDEBUG subcommand '{word}'")));
        }
    };
    Ok(reply.into())
}

/// Converts the value to the dense encoding if it is sparse, then replies with `reply`.
fn become_dense(call: &mut Call, from: Form, reply: Reply) -> Done {
    if from == Form::Dense {
        return Ok(reply.into());
    }
    call.change_text(&call.args[2], make_dense)??;
    // No key is touched, so WATCH is not triggered.
    Ok(call.changed(reply, Vec::new()))
}

fn shown(run: Run) -> String {
    match run {
        Run { rank: 0, len, bytes: 1 } => format!("z:{len}"),
        Run { rank: 0, len, .. } => format!("Z:{len}"),
        Run { rank, len, .. } => format!("v:{rank},{len}"),
    }
}

#[cfg(test)]
mod tests {
    use crate::test_server::Server;

    #[test]
    fn registers_are_shown_as_on_the_real_server() {
        Server::master().replies(&[
            ("PFADD s a b c", "(integer) 1"),
            ("PFDEBUG DECODE s", "\"Z:8436 v:1,1 Z:4274 v:2,1 Z:3068 v:1,1 Z:603\""),
            ("PFDEBUG todense s", "(integer) 1"),
            ("PFDEBUG todense s", "(integer) 0"),
            ("PFDEBUG DECODE s", "(error) ERR HLL encoding is not sparse"),
            ("PFDEBUG nope s", "(error) ERR Unknown PFDEBUG subcommand 'nope'"),
            ("PFDEBUG nope k", "(error) ERR The specified key does not exist"),
        ]);
    }
}
