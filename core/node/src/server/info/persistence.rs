//! The `persistence` section of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`). How we differ: saving takes no time and
//! does not fail, so nothing is ever in progress.

use super::InfoWriter;
use crate::server::{Mode, Server};

pub(super) fn persistence(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    lines.zeros("loading async_loading current_cow_peak current_cow_size current_cow_size_age");
    lines.field("current_fork_perc", "0.00");
    lines.zeros("current_save_keys_processed current_save_keys_total");
    lines.field("rdb_changes_since_last_save", server.changes_since_save());
    lines.field("rdb_bgsave_in_progress", 0);
    lines.field("rdb_last_save_time", server.disk.saved_at_s());
    lines.field("rdb_last_bgsave_status", "ok");
    lines.field("rdb_last_bgsave_time_sec", if server.disk.saves() > 0 { 0 } else { -1 });
    lines.field("rdb_current_bgsave_time_sec", -1);
    lines.field("rdb_saves", server.disk.saves());
    lines.zeros("rdb_last_cow_size rdb_last_load_keys_expired rdb_last_load_keys_loaded");
    lines.field("aof_enabled", u8::from(server.config.append_only.is_on()));
    lines.zeros("aof_rewrite_in_progress aof_rewrite_scheduled");
    lines.field("aof_last_rewrite_time_sec", -1);
    lines.field("aof_current_rewrite_time_sec", -1);
    lines.field("aof_last_bgrewrite_status", "ok");
    lines.zeros("aof_rewrites aof_rewrites_consecutive_failures");
    lines.field("aof_last_write_status", "ok");
    lines.zeros("aof_last_cow_size module_fork_in_progress module_fork_last_cow_size");
    if server.config.append_only.is_on() {
        lines.zeros("aof_current_size aof_base_size aof_pending_rewrite aof_buffer_length");
        lines.zeros("aof_pending_bio_fsync aof_delayed_fsync");
    }
}
