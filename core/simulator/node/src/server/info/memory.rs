//! The `memory` section of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`). The numbers come from `MemoryStats`.

use super::InfoWriter;
use crate::server::memory::MemoryStats;
use crate::server::process::stats::Stat;
use crate::server::{Mode, Server};

const SYSTEM_MEMORY: u64 = 8 << 30;

pub(super) fn memory(server: &Server, _: &dyn Mode, lines: &mut InfoWriter) {
    let usage = MemoryStats::of(server);
    let (used, resident) = (usage.used(), usage.resident());
    used_lines(lines, &usage);
    lines.field("allocator_allocated", used);
    lines.field("allocator_active", used);
    lines.field("allocator_resident", used);
    bytes_field(lines, "total_system_memory", SYSTEM_MEMORY);
    script_lines(server, lines);
    bytes_field(lines, "maxmemory", server.config.memory_max);
    lines.field("maxmemory_policy", server.config.memory_policy.name());
    for name in ["allocator_frag", "allocator_rss"] {
        lines.field(&format!("{name}_ratio"), "1.00");
        lines.field(&format!("{name}_bytes"), 0);
    }
    let ratio = format!("{:.2}", resident as f64 / used as f64);
    lines.field("rss_overhead_ratio", &ratio);
    lines.field("rss_overhead_bytes", resident - used);
    lines.field("mem_fragmentation_ratio", &ratio);
    lines.field("mem_fragmentation_bytes", resident - used);
    lines.field("mem_not_counted_for_evict", 0);
    lines.field("mem_replication_backlog", usage.backlog);
    lines.field("mem_total_replication_buffers", usage.backlog);
    let buffers = server.replication.replicas.iter().map(|replica| replica.buffer.bytes());
    lines.field("mem_clients_slaves", buffers.max().unwrap_or(0).saturating_sub(usage.backlog));
    lines.field("mem_clients_normal", usage.clients);
    lines.zeros("mem_cluster_links mem_aof_buffer");
    lines.field("mem_allocator", "jemalloc-5.3.0");
    lines.zeros("active_defrag_running lazyfree_pending_objects");
    lines.field("lazyfreed_objects", server.stats.get(Stat::LazyFreed));
}

fn used_lines(lines: &mut InfoWriter, usage: &MemoryStats) {
    let used = usage.used();
    bytes_field(lines, "used_memory", used);
    bytes_field(lines, "used_memory_rss", usage.resident());
    bytes_field(lines, "used_memory_peak", used);
    lines.field("used_memory_peak_perc", "100.00%");
    lines.field("used_memory_overhead", usage.overhead());
    lines.field("used_memory_startup", usage.startup);
    lines.field("used_memory_dataset", usage.dataset());
    lines.field("used_memory_dataset_perc", format!("{:.2}%", usage.dataset_percent()));
}

/// Writes the fields for scripts and functions.
fn script_lines(server: &Server, lines: &mut InfoWriter) {
    let (scripts, bytes) = server.scripts.size();
    let libraries = server.keyspace.libraries();
    lines.field("used_memory_lua", 32_768);
    lines.field("used_memory_vm_eval", 32_768);
    lines.field("used_memory_lua_human", "32.00K");
    lines.field("used_memory_scripts_eval", bytes);
    lines.field("number_of_cached_scripts", scripts);
    lines.field("number_of_functions", libraries.functions_len());
    lines.field("number_of_libraries", libraries.len());
    lines.field("used_memory_vm_functions", 33_792);
    lines.field("used_memory_vm_total", 66_560);
    lines.field("used_memory_vm_total_human", "65.00K");
    lines.field("used_memory_functions", 200);
    lines.field("used_memory_scripts", 200);
    lines.field("used_memory_scripts_human", "200B");
}

/// Writes a byte count and its `_human` form.
fn bytes_field(lines: &mut InfoWriter, name: &str, bytes: u64) {
    lines.field(name, bytes);
    lines.field(&format!("{name}_human"), bytes_to_human(bytes));
}

/// Formats a byte count with a binary unit (`server.c: bytesToHuman`).
fn bytes_to_human(bytes: u64) -> String {
    const UNITS: [(u64, &str); 4] =
        [(1 << 40, "T"), (1 << 30, "G"), (1 << 20, "M"), (1 << 10, "K")];
    match UNITS.iter().find(|(size, _)| bytes >= *size) {
        Some((size, unit)) => format!("{:.2}{unit}", bytes as f64 / *size as f64),
        None => format!("{bytes}B"),
    }
}

#[cfg(test)]
mod tests {
    use super::bytes_to_human;

    #[test]
    fn bytes_have_units_of_1024() {
        for (bytes, text) in
            [(0, "0B"), (200, "200B"), (32_768, "32.00K"), (1_815_168, "1.73M"), (3 << 30, "3.00G")]
        {
            assert_eq!(bytes_to_human(bytes), text);
        }
    }
}
