//! Container commands, that is, commands with subcommands.
//!
//! The rule (Redis 7.0, `server.c: lookupCommandLogic, commandCheckExistence`): the first argument
//! selects the subcommand. Omitting it is an arity error, unless the container is a command by
//! itself. The container has its own spec, which COMMAND reports.

use bytes::Bytes;
use hashslot_store::{Categories, Group, Reply, Spec};

use crate::server::commands::{
    Command, ServerCommand, client, function, help, introspection, module, pubsub,
};
use crate::server::mode::Mode;
use crate::server::{acl, config, latency, memory, scripting, slow_log};

/// A container command and its server subcommands. Subcommands on keys are in the data tables, and
/// cluster subcommands come from the server's `Mode`.
pub(in crate::server) struct Container {
    pub spec: Spec,
    /// The command to run when no subcommand is given, if any.
    bare: Option<&'static ServerCommand>,
    pub rows: &'static [ServerCommand],
}

const fn container(
    name: &'static str,
    since: &'static str,
    group: Group,
    rows: &'static [ServerCommand],
    summary: &'static str,
) -> Container {
    let spec = Spec {
        name,
        since,
        group,
        arity: -2,
        usage: "subcommand [argument ...]",
        summary,
        categories: Some(Categories::NONE),
        ..Spec::BLANK
    };
    Container { spec, bare: None, rows }
}

pub(in crate::server) const CONTAINERS: &[Container] = &[
    container("cluster", "3.0.0", Group::Cluster, &[], "Inspect and configure the cluster."),
    container("pubsub", "2.8.0", Group::PubSub, pubsub::SUBCOMMANDS, "Inspect Pub/Sub state."),
    container("client", "2.4.0", Group::Connection, client::SUBCOMMANDS, "Manage connections."),
    container(
        "config",
        "2.0.0",
        Group::Server,
        config::command::SUBCOMMANDS,
        "Manage the configuration.",
    ),
    container(
        "script",
        "2.6.0",
        Group::Scripting,
        scripting::eval::SCRIPT_SUBCOMMANDS,
        "Manage Lua scripts.",
    ),
    container("function", "7.0.0", Group::Scripting, function::SUBCOMMANDS, "Manage functions."),
    container(
        "object",
        "2.2.3",
        Group::Generic,
        help::OBJECT_SUBCOMMANDS,
        "Inspect key internals.",
    ),
    container(
        "xgroup",
        "5.0.0",
        Group::Stream,
        help::XGROUP_SUBCOMMANDS,
        "Manage consumer groups.",
    ),
    container("xinfo", "5.0.0", Group::Stream, help::XINFO_SUBCOMMANDS, "Inspect streams."),
    container(
        "memory",
        "4.0.0",
        Group::Server,
        memory::command::SUBCOMMANDS,
        "Inspect memory usage.",
    ),
    container("latency", "2.8.13", Group::Server, latency::SUBCOMMANDS, "Inspect latency."),
    container("slowlog", "2.2.12", Group::Server, slow_log::SUBCOMMANDS, "Inspect the slow log."),
    container("module", "4.0.0", Group::Server, module::SUBCOMMANDS, "Manage modules."),
    container(
        "acl",
        "6.0.0",
        Group::Server,
        acl::subcommands::SUBCOMMANDS,
        "Manage users and permissions.",
    ),
    Container {
        spec: introspection::COMMAND.spec,
        bare: Some(&introspection::COMMAND),
        rows: introspection::SUBCOMMANDS,
    },
];

impl Container {
    /// Iterates over the specs of all subcommands.
    pub(in crate::server) fn subcommands(
        &self,
        mode: &dyn Mode,
    ) -> impl Iterator<Item = &'static Spec> {
        let of_data = hashslot_store::subcommands(self.spec.name).map(|row| &row.spec);
        let is_own = |spec: &&Spec| spec.name.split('|').next() == Some(self.spec.name);
        let of_mode = mode.commands().into_iter().filter(is_own);
        of_data.chain(self.rows.iter().map(|row| &row.spec)).chain(of_mode)
    }

    /// Looks up the subcommand named by `args[1]`. `Err` is the error reply.
    pub(in crate::server) fn find(
        &self,
        args: &[Bytes],
        mode: Option<&dyn Mode>,
    ) -> Result<Command, Reply> {
        let Some(subcommand) = args.get(1) else {
            return self.bare.map(Command::Server).ok_or_else(|| self.spec.wrong_arity());
        };
        let prefix = self.spec.name.len() + "|".len();
        let named = |spec: &Spec| subcommand.eq_ignore_ascii_case(&spec.name.as_bytes()[prefix..]);
        if let Some(row) = self.rows.iter().find(|row| named(&row.spec)) {
            return Ok(Command::Server(row));
        }
        if let Some(spec) = mode.and_then(|mode| mode.subcommand(self.spec.name, subcommand)) {
            return Ok(Command::Mode(spec));
        }
        let of_data = hashslot_store::subcommands(self.spec.name).find(|row| named(&row.spec));
        of_data.map(Command::Data).ok_or_else(|| hashslot_store::unknown_subcommand(args))
    }
}
