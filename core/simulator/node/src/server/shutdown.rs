//! SHUTDOWN and SIGTERM.
//!
//! The problem: a master that just exits loses the writes that its replicas lack, and its slots are
//! down until the failure is detected. The idea: wait for the replicas, and tell one to take over.
//!
//! The rule (Redis 7.0, `db.c: shutdownCommand`, `server.c: serverCron, prepareForShutdown,
//! finishShutdown`; Valkey 9, `cluster_legacy.c: clusterAutoFailoverOnShutdown`):
//! 1. SIGTERM starts a shutdown in the next cron run, with the options of `shutdown-on-sigterm`.
//! 2. Without NOW, the server pauses writes and waits for its replicas to catch up, for at most
//!    `shutdown-timeout`.
//! 3. With SAFE and without FORCE, a master with slots keeps running (Valkey 9).
//! 4. The server fsyncs the AOF, and saves a snapshot if there are save points or with SAVE. If
//!    the save fails on a full disk, it keeps running, unless FORCE was given.
//! 5. With FAILOVER, the last replica that has acknowledged the whole stream is told, in the
//!    stream, to run CLUSTER FAILOVER FORCE (Valkey 9).
//!
//! How we differ: a master finds a replica's node id by its port; in Valkey the replica sends it in
//! the handshake.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::Reply;

use super::client_pause::{PauseKind, PausePurpose};
use super::commands::CommandResult;
use super::connection::Response;
use super::replication::ReplicaInfo;
use super::{CommandRules, Mode, Server};
use crate::io::Effect;
use crate::io::fact::Fact;
use crate::io::notice::{Notice, ReplicaState};

/// The shutdown state of a server.
#[derive(Clone, Debug, Default)]
pub(super) struct Shutdown {
    /// Whether SIGTERM has arrived and is not handled yet (`shutdown_asap`).
    is_signalled: bool,
    pending: Option<PendingShutdown>,
}

/// A shutdown that is waiting for replicas to catch up.
#[derive(Clone, Copy, Debug)]
struct PendingShutdown {
    until_ms: u64,
    options: Options,
    /// The client that sent SHUTDOWN; `None` after a signal.
    client: Option<ConnId>,
}

/// A set of shutdown options: one bit for each of [`ALL_OPTIONS`].
#[derive(Clone, Copy, Debug, Default)]
struct Options(u8);

const ALL_OPTIONS: &[&str] = CommandRules::VALKEY_9.shutdown_options;

impl Options {
    /// Parses options, ignoring case; `None` if one is not among `known`.
    fn parse<'a>(mut words: impl Iterator<Item = &'a [u8]>, known: &[&str]) -> Option<Options> {
        words.try_fold(Options::default(), |options, word| {
            let name = known.iter().find(|name| word.eq_ignore_ascii_case(name.as_bytes()))?;
            Some(Options(options.0 | Options::bit(name)))
        })
    }

    /// Parses a value of `shutdown-on-sigterm`, in which `default` adds no option.
    fn parse_setting(text: &str, known: &[&str]) -> Option<Options> {
        let words = text.split(' ').filter(|word| !word.eq_ignore_ascii_case("default"));
        Options::parse(words.map(str::as_bytes), known)
    }

    fn bit(name: &str) -> u8 {
        1 << ALL_OPTIONS.iter().position(|known| *known == name).expect("it is an option")
    }

    fn has(self, name: &str) -> bool {
        self.0 & Options::bit(name) != 0
    }

    fn is_contradictory(self) -> bool {
        self.has("save") && self.has("nosave")
    }
}

/// Validates and normalizes a value of `shutdown-on-sigterm`, with the options of every version.
pub(super) fn normalize_signal_options(text: &str) -> Result<String, &'static str> {
    let options = Options::parse_setting(text, ALL_OPTIONS).ok_or(
        "argument(s) must be one of the following: default, save, nosave, now, force, safe, \
         failover",
    )?;
    if options.is_contradictory() {
        return Err("shutdown options SAVE and NOSAVE can't be used simultaneously");
    }
    let names: Vec<&str> = ALL_OPTIONS.iter().copied().filter(|name| options.has(name)).collect();
    Ok(if names.is_empty() { "default".to_owned() } else { names.join(" ") })
}

/// Rejects a value of `shutdown-on-sigterm` with an option that this version lacks.
pub(super) fn check_signal_options(rules: &CommandRules, text: &str) -> Result<(), String> {
    Options::parse_setting(text, rules.shutdown_options).map(drop).ok_or_else(|| {
        let names = rules.shutdown_options.join(", ");
        format!("argument(s) must be one of the following: default, {names}")
    })
}

/// SHUTDOWN.
pub(super) fn command(
    server: &mut Server,
    mode: &mut dyn Mode,
    client: ConnId,
    args: &[Bytes],
) -> CommandResult {
    let words = args[1..].iter().map(|word| &word[..]);
    if args.len() > 1 && words.clone().all(|word| word.eq_ignore_ascii_case(b"abort")) {
        return server.abort_shutdown().map(Response::Reply);
    }
    let options = Options::parse(words, server.profile.commands.shutdown_options);
    let options = options.filter(|it| !it.is_contradictory()).ok_or_else(Reply::syntax_error)?;
    if options.has("failover") && !server.config.cluster_enabled.is_on() {
        return Err(Reply::error("ERR SHUTDOWN FAILOVER is only supported in cluster mode."));
    }
    if let Some(error) = server.scripts.busy_error().filter(|_| !options.has("nosave")) {
        return Err(error);
    }
    server.prepare_for_shutdown(mode, options, Some(client))?;
    Ok(Response::Nothing)
}

impl Server {
    /// Schedules a shutdown for the next cron run (`sigShutdownHandler`).
    pub fn on_sigterm(&mut self) {
        self.shutdown.is_signalled = true;
    }

    /// Starts the shutdown after a signal (rule 1), or completes a pending one (rule 2).
    pub(super) fn shutdown_cron(&mut self, mode: &dyn Mode) {
        let is_signalled = std::mem::take(&mut self.shutdown.is_signalled);
        if let Some(pending) = self.shutdown.pending {
            self.shutdown_if_ready(mode, pending);
        } else if is_signalled {
            let text: Option<String> = self.config.stored("shutdown-on-sigterm");
            let options = text.and_then(|text| Options::parse_setting(&text, ALL_OPTIONS));
            // A signal has no client that could get the error.
            let _ = self.prepare_for_shutdown(mode, options.unwrap_or_default(), None);
        }
    }

    /// Exits, or starts to wait for the replicas (rule 2). `Err` is the error reply.
    fn prepare_for_shutdown(
        &mut self,
        mode: &dyn Mode,
        options: Options,
        client: Option<ConnId>,
    ) -> Result<(), Reply> {
        self.log(Notice::ShutdownAsked);
        let (ready, all) = self.replication.replicas_in_sync();
        if options.has("now") || ready == all {
            return self.finish_shutdown(mode, options);
        }
        let until_ms = self.now_ms() + self.config.shutdown_timeout_s * 1_000;
        self.log(Notice::WaitsForReplicas);
        self.shutdown.pending = Some(PendingShutdown { until_ms, options, client });
        self.pause_clients(PausePurpose::Shutdown, PauseKind::Writes, u64::MAX);
        self.replication.request_acks();
        Ok(())
    }

    fn shutdown_if_ready(&mut self, mode: &dyn Mode, pending: PendingShutdown) {
        let (ready, all) = self.replication.replicas_in_sync();
        if ready != all && self.now_ms() < pending.until_ms {
            return;
        }
        if let (Err(error), Some(client)) =
            (self.finish_shutdown(mode, pending.options), pending.client)
        {
            self.reply_to_client(client, &error);
        }
    }

    /// Applies rules 3 to 5 and exits. `Err` is the error reply.
    fn finish_shutdown(&mut self, mode: &dyn Mode, options: Options) -> Result<(), Reply> {
        let pending = self.shutdown.pending.take();
        self.log_lagging_replicas();
        if options.has("safe") && !options.has("force") && mode.is_master_with_slots() {
            return Err(self.fail_shutdown(pending));
        }
        if self.config.append_only.is_on() {
            self.close_aof();
            self.log(Notice::AofForced);
        }
        let has_save_points = !self.config.save_points().is_empty();
        if options.has("save") || has_save_points && !options.has("nosave") {
            self.log(Notice::FinalSave);
            self.kill_saving_child();
            if !self.save_in_foreground("shutdown") && !options.has("force") {
                return Err(self.fail_shutdown(pending));
            }
        }
        if options.has("failover") {
            self.fail_over_on_shutdown(mode);
        }
        self.log(Notice::Bye);
        self.out.push(Effect::Exit);
        Ok(())
    }

    /// Ends the pause of a shutdown that has failed, and returns the error reply.
    fn fail_shutdown(&mut self, pending: Option<PendingShutdown>) -> Reply {
        if pending.is_some() {
            self.unpause_clients(PausePurpose::Shutdown);
        }
        Reply::error("ERR Errors trying to SHUTDOWN. Check logs.")
    }

    /// Tells a replica that is in sync to take over, if there is one (rule 5).
    fn fail_over_on_shutdown(&mut self, mode: &dyn Mode) {
        let end = self.replication.offset();
        let replicas = self.replication.replica_infos(self.now.seconds());
        let in_sync = replicas.filter(|it| it.state == ReplicaState::Online && it.acked == end);
        let Some(id) = in_sync.filter_map(|it| mode.replica_id(it.addr)).last() else {
            return;
        };
        let words = ["CLUSTER", "FAILOVER", "FORCE", "REPLICAID", &id.to_string()];
        let call = words.map(|word| Bytes::copy_from_slice(word.as_bytes()));
        self.feed_replication_stream(call.into());
    }

    /// Logs the lagging replicas and the number of replicas in sync at shutdown.
    fn log_lagging_replicas(&mut self) {
        let end = self.replication.offset;
        let lagging =
            self.replication.replica_infos(self.now.seconds()).filter(|one| one.acked != end);
        for ReplicaInfo { addr: replica, state, acked, lag_s } in lagging {
            let behind = end.saturating_sub(acked);
            let lags = Notice::ReplicaLags { replica, behind, lag_s, state };
            self.out.note(Fact::Logged(lags));
        }
        let (ready, all) = self.replication.replicas_in_sync();
        if all > 0 {
            self.log(Notice::ReplicasInSync { ready, all });
        }
    }

    fn abort_shutdown(&mut self) -> Result<Reply, Reply> {
        let was_signalled = std::mem::take(&mut self.shutdown.is_signalled);
        if self.shutdown.pending.take().is_some() {
            self.unpause_clients(PausePurpose::Shutdown);
        } else if !was_signalled {
            return Err(Reply::error("ERR No shutdown in progress."));
        }
        Ok(Reply::ok())
    }
}
