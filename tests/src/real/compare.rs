//! Byte-for-byte comparison of the replies of two connections.

use super::{Connection, parse_command};

/// Sends each line on both connections and asserts that the replies are byte-identical.
pub fn assert_same_replies(real: &mut Connection, ours: &mut Connection, lines: &[&str]) {
    let mut differences = String::new();
    for line in lines {
        let [real, ours] = [real.call(&parse_command(line)), ours.call(&parse_command(line))];
        if real.bytes != ours.bytes {
            let (real, ours) = (real.bytes.escape_ascii(), ours.bytes.escape_ascii());
            differences += &format!("{line}\n  real: {real}\n  ours: {ours}\n");
        }
    }
    assert!(differences.is_empty(), "{differences}");
}
