//! The command of a customer, made from a template.

use bytes::Bytes;
use hashslot_store::{Args, Flags, find_data_command};

use crate::requests::Request;

const NUMBER_MARK: &[u8] = b"<n>";
/// The limit of [`stored_bytes`] for a template.
pub(crate) const ORDER_BYTES_MAX: u64 = 4 << 20;
/// The estimated memory of a key without its name and value.
const KEY_OVERHEAD_BYTES: u64 = 128;

/// Replaces each `<n>` with `number`.
pub(super) fn fill(template: &[Bytes], number: u64) -> Args {
    let number = number.to_string();
    let fill_arg = |arg: &Bytes| {
        let mut filled = Vec::with_capacity(arg.len());
        for &byte in arg.iter() {
            filled.push(byte);
            if filled.ends_with(NUMBER_MARK) {
                filled.truncate(filled.len() - NUMBER_MARK.len());
                filled.extend_from_slice(number.as_bytes());
            }
        }
        Bytes::from(filled)
    };
    template.iter().map(fill_arg).collect()
}

/// Returns the first key unless it has `<n>`, and whether the command writes.
pub(super) fn fixed_key(template: &[Bytes]) -> Option<(&Bytes, bool)> {
    let spec = &find_data_command(template.first()?)?.spec;
    let key = spec.keys_of(template).next()?;
    key.windows(NUMBER_MARK.len()).all(|part| part != NUMBER_MARK).then_some((key, spec.is_write()))
}

/// Returns `None` unless `args` is a data command that has a key and does not block.
pub(crate) fn request_of(args: &[Bytes]) -> Option<Request> {
    let row =
        find_data_command(args.first()?).filter(|row| !row.flags.contains(Flags::BLOCKING))?;
    Request::of(&row.spec, args).filter(|request| request.key.is_some())
}

/// Estimates the memory that a write takes, including the padding up to an offset.
pub(crate) fn stored_bytes(args: &[Bytes]) -> u64 {
    let number = |arg: &Bytes| std::str::from_utf8(arg).ok()?.parse::<u64>().ok();
    let padding = match args {
        [name, _, offset, _] if name.eq_ignore_ascii_case(b"setrange") => number(offset),
        [name, _, bit, _] if name.eq_ignore_ascii_case(b"setbit") => number(bit).map(|bit| bit / 8),
        _ => None,
    };
    let sent: u64 = args.iter().map(|arg| arg.len() as u64).sum();
    padding.unwrap_or(0).saturating_add(sent + KEY_OVERHEAD_BYTES)
}
