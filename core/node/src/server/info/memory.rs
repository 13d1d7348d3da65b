//! The `memory` section of INFO.
//!
//! The rule (Redis 7.0, `server.c: genRedisInfoString`). The numbers come from `Figures`.

use super::Lines;
use crate::server::memory::Figures;
use crate::server::process::stats::Stat;
use crate::server::{Mode, Server};

const TOTAL: u64 = 8 << 30;

pub(super) fn memory(server: &Server, _: &dyn Mode, lines: &mut Lines) {
    let figures = Figures::of(server);
    let (used, resident) = (figures.used(), figures.resident());
    used_lines(lines, &figures);
    lines.line("allocator_allocated", used);
    lines.line("allocator_active", used);
    lines.line("allocator_resident", used);
    both(lines, "total_system_memory", TOTAL);
    script_lines(server, lines);
    both(lines, "maxmemory", server.config.memory_max);
    lines.line("maxmemory_policy", server.config.memory_policy.name());
    for name in ["allocator_frag", "allocator_rss"] {
        lines.line(&format!("{name}_ratio"), "1.00");
        lines.line(&format!("{name}_bytes"), 0);
    }
    let ratio = format!("{:.2}", resident as f64 / used as f64);
    lines.line("rss_overhead_ratio", &ratio);
    lines.line("rss_overhead_bytes", resident - used);
    lines.line("mem_fragmentation_ratio", &ratio);
    lines.line("mem_fragmentation_bytes", resident - used);
    lines.line("mem_not_counted_for_evict", 0);
    lines.line("mem_replication_backlog", figures.backlog);
    lines.line("mem_total_replication_buffers", figures.backlog);
    lines.line("mem_clients_slaves", 0);
    lines.line("mem_clients_normal", figures.clients);
    lines.zeros("mem_cluster_links mem_aof_buffer");
    lines.line("mem_allocator", "jemalloc-5.3.0");
    lines.zeros("active_defrag_running lazyfree_pending_objects");
    lines.line("lazyfreed_objects", server.stats.of(Stat::FreedAside));
}

fn used_lines(lines: &mut Lines, figures: &Figures) {
    let used = figures.used();
    both(lines, "used_memory", used);
    both(lines, "used_memory_rss", figures.resident());
    both(lines, "used_memory_peak", used);
    lines.line("used_memory_peak_perc", "100.00%");
    lines.line("used_memory_overhead", figures.overhead());
    lines.line("used_memory_startup", figures.startup);
    lines.line("used_memory_dataset", figures.dataset());
    lines.line("used_memory_dataset_perc", format!("{:.2}%", figures.dataset_percent()));
}

/// Writes the fields for scripts and functions.
fn script_lines(server: &Server, lines: &mut Lines) {
    let (scripts, bytes) = server.scripts.size();
    let libraries = server.keyspace.libraries();
    lines.line("used_memory_lua", 32_768);
    lines.line("used_memory_vm_eval", 32_768);
    lines.line("used_memory_lua_human", "32.00K");
    lines.line("used_memory_scripts_eval", bytes);
    lines.line("number_of_cached_scripts", scripts);
    lines.line("number_of_functions", libraries.functions_len());
    lines.line("number_of_libraries", libraries.len());
    lines.line("used_memory_vm_functions", 33_792);
    lines.line("used_memory_vm_total", 66_560);
    lines.line("used_memory_vm_total_human", "65.00K");
    lines.line("used_memory_functions", 200);
    lines.line("used_memory_scripts", 200);
    lines.line("used_memory_scripts_human", "200B");
}

/// Writes a byte count and its `_human` form.
fn both(lines: &mut Lines, name: &str, bytes: u64) {
    lines.line(name, bytes);
    lines.line(&format!("{name}_human"), human(bytes));
}

/// Formats a byte count with a binary unit (`server.c: bytesToHuman`).
fn human(bytes: u64) -> String {
    const UNITS: [(u64, &str); 4] =
        [(1 << 40, "T"), (1 << 30, "G"), (1 << 20, "M"), (1 << 10, "K")];
    match UNITS.iter().find(|(size, _)| bytes >= *size) {
        Some((size, unit)) => format!("{:.2}{unit}", bytes as f64 / *size as f64),
        None => format!("{bytes}B"),
    }
}

#[cfg(test)]
mod tests {
    use super::human;

    #[test]
    fn bytes_have_units_of_1024() {
        for (bytes, text) in
            [(0, "0B"), (200, "200B"), (32_768, "32.00K"), (1_815_168, "1.73M"), (3 << 30, "3.00G")]
        {
            assert_eq!(human(bytes), text);
        }
    }
}
