//! Durations and sizes with their unit symbols, which are the same in every language.

/// Formats milliseconds for display: `640 ms`, `2.1 s`.
pub fn format_ms(millis: u64) -> String {
    match millis {
        0..1_000 => format!("{millis} ms"),
        _ => format!("{}.{} s", millis / 1_000, millis % 1_000 / 100),
    }
}

/// Formats a size for display, with binary units: `256 KB`, `1.5 GB`.
pub fn format_bytes(bytes: u64) -> String {
    let units = [("GB", 30), ("MB", 20), ("KB", 10)];
    let Some((unit, shift)) = units.into_iter().find(|(_, shift)| bytes >> shift > 0) else {
        return format!("{bytes} B");
    };
    match ((u128::from(bytes) * 10) >> shift) as u64 {
        tenths @ ..100 if tenths % 10 > 0 => format!("{}.{} {unit}", tenths / 10, tenths % 10),
        tenths => format!("{} {unit}", tenths / 10),
    }
}
