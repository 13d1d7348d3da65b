//! The shebang line of a script, which declares its engine and flags.
//!
//! The rule (Redis 7.0, `eval.c: evalExtractShebangFlags`): a script that starts with `#!lua`
//! declares its behavior, with `flags=` listing the flags. A script without a shebang is checked
//! command by command.

use hashslot_base::split_bytes;
use hashslot_store::ScriptFlags;

/// Splits a script into its declared flags (`None` without a shebang) and its code. The code keeps
/// the line break, so that line numbers are preserved.
pub(in crate::server) fn parse(body: &[u8]) -> Result<(Option<ScriptFlags>, &[u8]), String> {
    if !body.starts_with(b"#!") {
        return Ok((None, body));
    }
    let end = body.iter().position(|&byte| byte == b'\n');
    let (line, rest) = body.split_at(end.ok_or("Invalid script shebang")?);
    let text = |word: &[u8]| String::from_utf8_lossy(word).into_owned();
    let words = split_bytes(line).ok().filter(|words| !words.is_empty());
    let words = words.ok_or("Invalid engine in script shebang")?;
    if words[0] != "#!lua" {
        return Err(format!("Unexpected engine in script shebang: {}", text(&words[0])));
    }
    let mut abilities = ScriptFlags::default();
    for word in &words[1..] {
        let Some(flags) = word.strip_prefix(b"flags=") else {
            return Err(format!("Unknown lua shebang option: {}", text(word)));
        };
        for flag in flags.split(|&byte| byte == b',').filter(|_| !flags.is_empty()) {
            let unknown = || format!("Unexpected flag in script shebang: {}", text(flag));
            abilities = abilities.with(ScriptFlags::named(flag).ok_or_else(unknown)?);
        }
    }
    Ok((Some(abilities), rest))
}
