//! The exports of the wasm module, which takes a script's text and returns its digest. It imports
//! nothing, so it has no clock, no entropy and no I/O.

#![allow(unsafe_code)]

use std::cell::RefCell;

thread_local! {
    /// The buffer to which the host writes the script and from which it reads a panic message.
    static TEXT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Allocates `length` bytes for the host to write the script to.
#[unsafe(no_mangle)]
pub extern "C" fn alloc(length: usize) -> *mut u8 {
    TEXT.with_borrow_mut(|text| {
        *text = vec![0; length];
        text.as_mut_ptr()
    })
}

/// Runs the script in the buffer and returns its digest. Traps on error; [`said`] then points to
/// the message.
#[unsafe(no_mangle)]
pub extern "C" fn run() -> u64 {
    std::panic::set_hook(Box::new(|panic| TEXT.set(panic.to_string().into_bytes())));
    let text = TEXT.take();
    let source = std::str::from_utf8(&text).expect("a script is UTF-8 text");
    match crate::digest(source) {
        Ok(digest) => digest,
        Err(error) => panic!("{error}"),
    }
}

/// The length of the panic message in bytes.
#[unsafe(no_mangle)]
pub extern "C" fn said_length() -> usize {
    TEXT.with_borrow(Vec::len)
}

/// A pointer to the panic message.
#[unsafe(no_mangle)]
pub extern "C" fn said() -> *const u8 {
    TEXT.with_borrow(|text| text.as_ptr())
}
