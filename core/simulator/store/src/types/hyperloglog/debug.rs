//! PFDEBUG and PFSELFTEST: the HyperLogLog debugging commands.
//!
//! The rule (Redis 7.0, `hyperloglog.c: pfdebugCommand`): GETREG and TODENSE convert a sparse value
//! to dense, and are propagated if they did. DECODE lists the runs: `z` and `Z` for one-byte and
//! two-byte runs of empty registers, `v` for a rank and its run length.
//!
//! How we differ: on a real server PFSELFTEST runs a self-test for about a second; here it only
//! replies OK.

use super::sparse::Run;
use super::stored::{HllEncoding, make_dense};
use super::{HYPERLOGLOG, look_up};
use crate::execute::{Call, CommandResult};
use crate::types::string::WRITE_GROW;
use crate::{DataCommand, Flags, KeySpec, KeyUse, Reply, Spec, c_text};

pub(crate) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "pfdebug",
            arity: 3,
            flags: WRITE_GROW.with(Flags::ADMIN),
            keys: KeySpec::new(2, 2, 1),
            usage: "subcommand key",
            summary: "Inspect the internals of a HyperLogLog",
            uses: &[KeyUse::INSPECTS],
            ..HYPERLOGLOG
        },
        run: pfdebug,
    },
    DataCommand {
        spec: Spec {
            name: "pfselftest",
            arity: 1,
            flags: Flags::ADMIN,
            keys: KeySpec::NONE,
            summary: "Run the HyperLogLog self-test",
            ..HYPERLOGLOG
        },
        run: |_| Ok(Reply::ok().into()),
    },
];

fn pfdebug(call: &mut Call) -> CommandResult {
    let (word, key) = (&call.args[1], &call.args[2]);
    let missing = || Reply::error("ERR The specified key does not exist");
    let stored = look_up(call, key)?.ok_or_else(missing)?;
    let form = stored.form;
    let reply = match word.to_ascii_lowercase().as_slice() {
        b"encoding" if form == HllEncoding::Dense => Reply::simple("dense"),
        b"encoding" => Reply::simple("sparse"),
        b"decode" if form == HllEncoding::Dense => {
            return Err(Reply::error("ERR HLL encoding is not sparse"));
        }
        b"decode" => Reply::bulk(stored.runs().map(format_run).collect::<Vec<_>>().join(" ")),
        b"getreg" => {
            let ranks = stored.ranks()?.into_iter();
            let ranks = ranks.map(|rank| Reply::Integer(rank.into())).collect();
            return convert_to_dense(call, form, Reply::Array(ranks));
        }
        b"todense" => {
            return convert_to_dense(
                call,
                form,
                Reply::Integer((form == HllEncoding::Sparse).into()),
            );
        }
        _ => {
            let word = String::from_utf8_lossy(c_text(word, word.len()));
            return Err(Reply::error(format!("ERR Unknown PFDEBUG subcommand '{word}'")));
        }
    };
    Ok(reply.into())
}

/// Converts the value to the dense encoding if it is sparse, then replies with `reply`.
fn convert_to_dense(call: &mut Call, from: HllEncoding, reply: Reply) -> CommandResult {
    if from == HllEncoding::Dense {
        return Ok(reply.into());
    }
    call.modify_string(&call.args[2], make_dense)??;
    // No key is touched, so WATCH is not triggered.
    Ok(call.changed(reply, Vec::new()))
}

fn format_run(run: Run) -> String {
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
