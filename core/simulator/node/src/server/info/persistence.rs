//! The `persistence` section of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`). How we differ: copy-on-write and the size
//! of the AOF are not modeled, and a rewrite is never in progress.

use super::InfoWriter;
use crate::server::{Mode, Server};

pub(super) fn persistence(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    let status = |has_failed| if has_failed { "err" } else { "ok" };
    let child = server.work.child.as_ref().map(|child| server.now.since(child.job.began));
    lines.field("loading", u8::from(server.is_loading()));
    lines.zeros("async_loading current_cow_peak current_cow_size current_cow_size_age");
    lines.field("current_fork_perc", "0.00");
    lines.zeros("current_save_keys_processed current_save_keys_total");
    lines.field("rdb_changes_since_last_save", server.changes_since_save());
    lines.field("rdb_bgsave_in_progress", u8::from(child.is_some()));
    lines.field("rdb_last_save_time", server.disk.saved_at_s());
    lines.field("rdb_last_bgsave_status", status(server.has_failed_save()));
    lines.field("rdb_last_bgsave_time_sec", if server.disk.saves() > 0 { 0 } else { -1 });
    lines.field("rdb_current_bgsave_time_sec", child.map_or(-1, |it| it.millis() as i64 / 1_000));
    lines.field("rdb_saves", server.disk.saves());
    lines.zeros("rdb_last_cow_size rdb_last_load_keys_expired rdb_last_load_keys_loaded");
    lines.field("aof_enabled", u8::from(server.config.append_only.is_on()));
    lines.zeros("aof_rewrite_in_progress aof_rewrite_scheduled");
    lines.field("aof_last_rewrite_time_sec", -1);
    lines.field("aof_current_rewrite_time_sec", -1);
    lines.field("aof_last_bgrewrite_status", "ok");
    lines.zeros("aof_rewrites aof_rewrites_consecutive_failures");
    lines.field("aof_last_write_status", status(server.has_aof_error()));
    lines.zeros("aof_last_cow_size module_fork_in_progress module_fork_last_cow_size");
    if server.config.append_only.is_on() {
        lines.zeros("aof_current_size aof_base_size aof_pending_rewrite aof_buffer_length");
        lines.zeros("aof_pending_bio_fsync aof_delayed_fsync");
    }
    if let Some(job) = server.loading_job() {
        let done = job.done_bytes(server.now);
        lines.field("loading_start_time", job.began.seconds());
        lines.field("loading_total_bytes", job.bytes);
        lines.field("loading_rdb_used_mem", job.bytes);
        lines.field("loading_loaded_bytes", done);
        let percent = done as f64 * 100.0 / job.bytes.max(1) as f64;
        lines.field("loading_loaded_perc", format!("{percent:.2}"));
        lines.field("loading_eta_seconds", job.ends.since(server.now).millis() / 1_000);
    }
}
